"""An HDMI stick whose picture and sound tell when they were on its cable (tests/preload/timed_stick.c,
sound_card.c)."""

import dataclasses
import math
import statistics
import subprocess

import case
import sound_card
from lab import TOOL_LIMIT_S, Host, preload
from screen import hide_devices
from tv_rig import Refresh

BUFFERS = 8
SLOT_SIZE = 4 << 20
PICTURES = 16
PAN_STEP = 4  # pixels from frame to frame
STAMP_NUMBERS = 1 << 24


@dataclasses.dataclass(frozen=True)
class Viewing:
    """What a viewer saw and heard in a period. Delays are medians from the cable, and NaN without samples."""

    frames_per_s: float
    shown_pct: float  # of the signal's frames
    picture_ms: float
    picture_spread_ms: float  # between the 10th and the 90th percentile
    sound_ms: float
    dropouts: int

    @property
    def distance_ms(self) -> float:
        return abs(self.picture_ms - self.sound_ms)


class Stick:
    """Gives a host /dev/video0, and a default sound card that records. Its picture is a pan over fine detail."""

    def __init__(
        self, host: Host, size: str, rate: float, sound: sound_card.Traits = sound_card.IDEAL, pan_step: int = PAN_STEP
    ) -> None:
        case.need_plain_build("a preloaded library")
        self.host, self.rate = host, rate
        width, height = map(int, size.split("x"))
        hide_devices(host)
        pan = (
            f"testsrc2=s={width + pan_step * PICTURES}x{height},trim=end_frame=1,noise=c0s=30,gblur=sigma=1.2,"
            f"loop=-1:1,crop={width}:{height}:{pan_step}*n:0"
        )
        pixels = subprocess.run(
            [
                "ffmpeg",
                "-nostdin",
                "-v",
                "error",
                "-f",
                "lavfi",
                "-i",
                pan,
                "-frames:v",
                str(PICTURES),
                "-pix_fmt",
                "yuyv422",
                "-f",
                "rawvideo",
                "-",
            ],
            stdout=subprocess.PIPE,
            check=True,
            timeout=TOOL_LIMIT_S,
        ).stdout
        picture_size = len(pixels) // PICTURES
        with open(host.root / "dev/video0", "wb") as device:
            device.truncate((BUFFERS + PICTURES) * SLOT_SIZE)
            for index in range(PICTURES):
                device.seek((BUFFERS + index) * SLOT_SIZE)
                device.write(pixels[index * picture_size : (index + 1) * picture_size])
        self.env = {
            "LD_PRELOAD": preload("timed_stick"),
            "TIMED_STICK": f"{width} {height} {round(rate)} {rate} {PICTURES}",
            **sound_card.install_card(host, sound),
        }

    def viewing(self, refresh: Refresh, speaker: Host | None, start: float, end: float) -> Viewing:
        """`speaker` is the screen's host, if that has a sound card. The sound's delay must be under a second."""
        frames = refresh.shown(start, end)
        delays = sorted(
            1000 * ((frame.at - frame.number / self.rate) % (STAMP_NUMBERS / self.rate)) for frame in frames
        ) or [math.nan]
        signal_frames = (frames[-1].number - frames[0].number) % STAMP_NUMBERS + 1 if frames else math.nan
        heard = sound_card.heard(speaker, start, end) if speaker else sound_card.Heard([], 0)
        beeps = [1000 * (at % 1) for at in heard.beeps if start <= at < end] or [math.nan]
        return Viewing(
            len(frames) / (end - start),
            100 * len(frames) / signal_frames,
            statistics.median(delays),
            delays[len(delays) * 9 // 10] - delays[len(delays) // 10],
            statistics.median(beeps),
            heard.dropouts,
        )
