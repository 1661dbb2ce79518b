"""A still image at 1080p30: the encoder's CPU time, beside that of release 0.2.0."""

import dataclasses
import pathlib
import time

import history
from figures import say
from file_source import FileSource, ffmpeg
from lab import BUILD, command
from media.display import FULL_HD
from media.latency import default_kbits_per_s
from media.studio import KEYFRAME_PERIOD_S, Studio
from media.summary import median
from rest import cpu_s

RELEASE = "0.2.0"
RATE = 30
SETTLE_S = 4  # the period then begins and ends at rest


@dataclasses.dataclass(frozen=True)
class Round:
    cpu_pct: float
    frames_per_s: float


def measure(program: pathlib.Path, image: pathlib.Path) -> Round:
    with FileSource(
        image, size=str(FULL_HD), rate=RATE, kbits=str(default_kbits_per_s(FULL_HD, RATE)), program=program
    ) as source:
        source.recording(SETTLE_S)
        used, frames = cpu_s(source.process.pid), len(source.times)
        time.sleep(KEYFRAME_PERIOD_S)
        return Round(
            100 * (cpu_s(source.process.pid) - used) / KEYFRAME_PERIOD_S,
            (len(source.times) - frames) / KEYFRAME_PERIOD_S,
        )


def run(rounds: int) -> None:
    package = next(history.build(history.COMMITS[RELEASE]).glob("yoke-encoder_*.deb"))
    with Studio(FULL_HD) as studio:
        command(["dpkg-deb", "-x", package, studio.dir / "release"])
        image = ffmpeg(
            f"-f rawvideo -pix_fmt bgr0 -s {FULL_HD} -i - -pix_fmt rgb24",
            studio.dir / "page.png",
            studio.add_desktop().original(0),
        )
        pairs = [
            (
                measure(BUILD / "yoke-encoder", image),
                measure(studio.dir / "release/usr/libexec/yoke/yoke-encoder", image),
            )
            for _ in range(rounds)
        ]
    for name, results in zip(("yoke", RELEASE), zip(*pairs, strict=True), strict=True):
        say(
            f"image.1080p30.{name}",
            cpu_pct=median([one.cpu_pct for one in results]),
            frames_per_s=median([one.frames_per_s for one in results]),
        )
    say("image.1080p30.ratio", cpu=median([current.cpu_pct / released.cpu_pct for current, released in pairs]))
