"""A noisy 1080p30 video with sound, for sources that prepare it and play it in a loop."""

import pathlib

from agent import Agent
from file_source import X264, ffmpeg
from lab import Lab, wait_for

SIZE = "1920x1080"
RATE = 30
PREPARE_S = 300


def make(ground: Lab) -> pathlib.Path:
    """Encodes it once for each lab."""
    path: pathlib.Path = ground.dir / "full-hd.mp4"
    if not path.exists():
        picture = f"testsrc2=s={SIZE}:r={RATE},noise=alls=6:allf=t"
        ffmpeg(f"-f lavfi -i {picture} -f lavfi -i sine -t 5 {X264} -b:v 12M", path)
    return path


def wait_prepared(source: Agent) -> None:
    wait_for("the clip is prepared", lambda: source.process and "is prepared" in source.process.log(), PREPARE_S)
