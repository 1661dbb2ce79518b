"""Renders the channels to video files, and keeps them for the next run."""

import contextlib
import os
import pathlib
import tempfile

import channels
from lab import BUILD, command

FOLDER = BUILD / "demo"
WIDTH, HEIGHT, RATE = 480, 270, 15  # small, so that all encoders and players fit on a part of one core
SECONDS = 7  # does not divide the interval between previews, so that each one differs from the last


def publish(draft: pathlib.Path, path: pathlib.Path) -> None:
    """Renames a finished file in FOLDER. Under sudo, both still belong to the owner of the build."""
    owner = BUILD.stat()
    for made in (FOLDER, draft):
        with contextlib.suppress(OSError):  # a user namespace maps only the user's own group
            os.chown(made, owner.st_uid, owner.st_gid)
    draft.replace(path)


def path_of(channel: channels.Channel) -> pathlib.Path:
    return FOLDER / f"{channel.__name__}.mp4"


def is_current(channel: channels.Channel) -> bool:
    path = path_of(channel)
    return path.exists() and all(
        path.stat().st_mtime > os.stat(code).st_mtime for code in (__file__, channels.__file__)
    )


def render(channel: channels.Channel, scratch: pathlib.Path) -> None:
    FOLDER.mkdir(exist_ok=True)
    draft = path_of(channel).with_suffix(f".{os.getpid()}.part")  # another demo may render it too
    with tempfile.TemporaryDirectory(dir=scratch) as frames:
        for number in range(RATE * SECONDS):
            drawing = channels.frame(channel, number / (RATE * SECONDS), WIDTH, HEIGHT)
            pathlib.Path(frames, f"{number}.svg").write_text(drawing, encoding="utf-8")
        command(
            [
                "ffmpeg",
                "-nostdin",
                "-loglevel",
                "error",
                "-y",
                "-framerate",
                str(RATE),
                "-i",
                "%d.svg",
                "-vf",
                "scale=out_color_matrix=bt709,format=yuv420p",
                "-colorspace",
                "bt709",
                "-c:v",
                "libx264",
                "-preset",
                "ultrafast",
                "-crf",
                "18",
                "-f",
                "mp4",
                draft,
            ],
            cwd=frames,
        )
    publish(draft, path_of(channel))
