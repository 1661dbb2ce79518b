"""Switching a screen between two of yoke's encoders: the time from starting `yoke pair` to the new picture."""

import dataclasses
import itertools
import random
import time

import peer
import screen
from figures import say
from lab import Host
from media import film
from media.display import Display
from media.studio import Studio
from media.summary import median, p95

GROUPS = (screen.RED, screen.BLUE)
FILM_S = 10
SWITCHES_PER_ROUND = 3
DWELL_S = (0.6, 0.9)  # random, so that requests come at any point of a frame


@dataclasses.dataclass(frozen=True)
class Switch:
    picture_ms: float
    motion_ms: float  # to the second new frame
    was_black: bool


def switch(studio: Studio, display: Display, source: Host, numbers: range) -> Switch:
    peer.wait_for_listeners()
    was_black = False

    def check_black() -> None:
        nonlocal was_black
        was_black |= display.number() is None and display.is_black()

    def has_moved() -> bool:
        check_black()
        return all(sighting.number in numbers for sighting in display.sightings[-2:])

    start = time.monotonic()
    studio.request("pair", display.name, source.name)
    studio.watch_until(f"{display.name} shows {source.name}", has_moved)
    first, second = display.sightings[-2:]
    studio.watch(random.uniform(*DWELL_S), lambda _: check_black())
    return Switch(1000 * (first.at - start), 1000 * (second.at - start), was_black)


def measure(videos: list[film.Film], has_sound: bool, count: int) -> list[Switch]:
    with Studio(film.SIZE) as studio:
        sources = [(studio.host(f"source-{index}"), video) for index, video in enumerate(videos)]
        for (host, video), group in zip(sources, GROUPS, strict=True):
            studio.add_source(host, {"source": f"file:{video.path(has_sound)}", "cache_mb": 0}, group)
        display = studio.add_screen(has_sound)
        studio.wait_for_stream()
        studio.show(display, sources[-1][0])
        studio.watch(1)
        return [
            switch(studio, display, host, video.numbers)
            for host, video in itertools.islice(itertools.cycle(sources), count)
        ]


def run(rounds: int) -> None:
    videos = [film.Film(FILM_S, index * FILM_S * film.RATE) for index in range(len(GROUPS))]
    for name, has_sound in (("silent", False), ("sound", True)):
        switches = measure(videos, has_sound, rounds * SWITCHES_PER_ROUND)
        times = [one.picture_ms for one in switches]
        say(
            f"switch.{name}",
            median_ms=median(times),
            p95_ms=p95(times),
            motion_ms=median([one.motion_ms for one in switches]),
            switches=len(switches),
            black=sum(one.was_black for one in switches),
        )
