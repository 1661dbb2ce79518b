"""From the start of a source's agent until its paired screen shows a picture, beside a restart of GStreamer's
sender."""

import functools
import random
import time
from collections.abc import Callable

import case
from figures import say
from lab import Process
from media import viewing
from media.display import SMALL, Display
from media.studio import Studio
from media.summary import median

STARTS_PER_ROUND = 3
PAUSE_S = (0.7, 1.0)  # the last picture stands still, and no text covers it yet
MOTION_FRAMES, MOTION_S = 4, 0.5
SOURCES: dict[str, tuple[dict[str, object], str]] = {
    "pattern": (
        {"source": "test"},
        f"videotestsrc is-live=true horizontal-speed=4 ! video/x-raw,width={SMALL.width},height={SMALL.height}",
    ),
    "card": ({"source": "capture:/dev/video0", "audio": "default"}, viewing.GSTREAMER_CARD),
}


def first_motion(studio: Studio, display: Display) -> float:
    """The time of the first of several new frames in quick succession."""
    changes: list[float] = []
    grid = display.grid()

    def moves() -> bool:
        nonlocal grid
        if (seen := display.grid()) != grid:
            grid = seen
            changes.append(time.monotonic())
        return len(changes) >= MOTION_FRAMES and changes[-1] - changes[-MOTION_FRAMES] < MOTION_S

    studio.watch_until(f"{display.name} shows a moving picture", moves)
    return changes[-MOTION_FRAMES]


def restarts(
    studio: Studio, display: Display, sender: Process, start: Callable[[], Process], count: int
) -> list[float]:
    times = []
    for _ in range(count):
        first_motion(studio, display)
        studio.watch(1)
        sender.end()
        studio.watch(random.uniform(*PAUSE_S))
        started_at = time.monotonic()
        sender = start()
        times.append(1000 * (first_motion(studio, display) - started_at))
    return times


def measure_yoke(settings: dict[str, object], count: int) -> list[float]:
    with Studio(SMALL) as studio:
        stick = viewing.small_stick(studio)
        source = studio.add_source(stick.host, {"size": str(SMALL), **settings}, env=stick.env)
        display = studio.add_screen(True)
        studio.request("pair", display.name, source.id)
        assert source.process is not None
        return restarts(studio, display, source.process, lambda: source.start(wait=False, env=stick.env).process, count)


def measure_gstreamer(video: str, count: int) -> list[float]:
    with Studio(SMALL) as studio:
        display = studio.add_display()
        viewing.start_gstreamer_screen(display)
        start = functools.partial(viewing.start_gstreamer_sender, studio, viewing.small_stick(studio), video)
        return restarts(studio, display, start(), start, count)


def run(rounds: int) -> None:
    case.need_program("gst-launch-1.0")
    for name, (settings, video) in SOURCES.items():
        own: list[float] = []
        peer: list[float] = []
        for _ in range(rounds):
            own += measure_yoke(settings, STARTS_PER_ROUND)
            peer += measure_gstreamer(video, STARTS_PER_ROUND)
        say(
            f"start.{name}",
            median_ms=median(own),
            worst_ms=max(own),
            gstreamer_ms=median(peer),
            ratio=median(own) / median(peer),
        )
