"""Test videos with a stamp on each frame. Their audio is quiet noise with a beep at each full second."""

import pathlib
import subprocess
import tempfile

from lab import TOOL_LIMIT_S, LabError
from media import stamp
from media.display import SMALL
from media.tap import Frame

SIZE = SMALL
RATE = 30
# The noise gives the audio a realistic bit rate, and lets the sound card tell playback from silence.
AUDIO = "aevalsrc='if(lt(mod(t,1),0.04),0.6*cos(2*PI*1000*t),0.06*(random(0)-0.5))':s=48000:c=stereo"
QUARTERS = ",scale=iw/2:ih/2:flags=area,split,hstack,split,vstack"


def _ffmpeg(arguments: list[str], data: bytes) -> bytes:
    done = subprocess.run(
        ["ffmpeg", "-v", "error", *arguments], input=data, capture_output=True, check=False, timeout=TOOL_LIMIT_S
    )
    if done.returncode != 0:
        raise LabError(f"ffmpeg {' '.join(arguments)}: {done.stderr.decode(errors='replace')}")
    return done.stdout


class Film:
    """One video as two files, with and without audio. For a 2x2 wall, each quarter has the picture and its stamp."""

    def __init__(self, seconds: int, first_number: int = 0, *, is_for_wall: bool = False) -> None:
        self.numbers = range(first_number, first_number + seconds * RATE)
        self._folder = pathlib.Path(tempfile.mkdtemp())
        self._folder.chmod(0o755)
        _ffmpeg(
            [
                "-f",
                "rawvideo",
                "-pix_fmt",
                "gray",
                "-s",
                f"{stamp.CELLS}x1",
                "-r",
                str(RATE),
                "-i",
                "-",
                "-filter_complex",
                f"testsrc2=s={SIZE.width}x{SIZE.height - stamp.HEIGHT}:r={RATE}[picture];"
                f"[0]scale={SIZE.width}:{stamp.HEIGHT}:flags=neighbor,format=yuv420p[stamp];"
                "[picture][stamp]vstack=shortest=1" + (QUARTERS if is_for_wall else ""),
                *f"-c:v libx264 -preset ultrafast -tune zerolatency -g {RATE} -b:v 1200k".split(),
                str(self.path(False)),
            ],
            b"".join(map(stamp.encode, self.numbers)),
        )
        _ffmpeg(
            [
                "-i",
                str(self.path(False)),
                "-f",
                "lavfi",
                "-i",
                AUDIO,
                "-t",
                str(seconds),
                "-c:v",
                "copy",
                "-c:a",
                "pcm_s16le",
                str(self.path(True)),
            ],
            b"",
        )

    def path(self, has_sound: bool) -> pathlib.Path:
        return self._folder / ("sound.mov" if has_sound else "silent.mov")


def arrival_times(frames: list[Frame]) -> dict[int, float]:
    """By stamp. The frames are decoded, because a sender may have dropped or repeated some."""
    first_key = next((index for index, frame in enumerate(frames) if frame.is_key), len(frames))
    frames = frames[first_key:-1]
    levels = _ffmpeg(
        [
            "-f",
            "h264",
            "-i",
            "-",
            "-vf",
            f"crop=iw:2:0:ih-{stamp.HEIGHT // 2},scale={stamp.CELLS}:1:flags=area",
            "-fps_mode",
            "passthrough",
            "-pix_fmt",
            "gray",
            "-f",
            "rawvideo",
            "-",
        ],
        b"".join(frame.h264 for frame in frames),
    )
    if len(levels) != stamp.CELLS * len(frames):
        raise LabError(f"{len(frames)} frames were recorded, but {len(levels) // stamp.CELLS} were decoded")
    times: dict[int, float] = {}
    for index, frame in enumerate(frames):
        if (number := stamp.decode(levels[index * stamp.CELLS : (index + 1) * stamp.CELLS])) is not None:
            times.setdefault(number, frame.at)
    return times
