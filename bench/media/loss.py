"""Packet loss on a 720p30 desktop stream: what it does to the screens that have it, and to one that does not."""

import dataclasses
import itertools
import math
import re
import time

import case
from figures import say
from media import quality, tap
from media.display import HD, Display
from media.painter import Painter
from media.studio import GROUP, KEYFRAME_PERIOD_S, Studio
from media.summary import percent

LOSS_PCTS = (0.1, 1.0)
BAD_CABLE_PCT = 10.0
SETTLE_S = 1.0
LOSS_ROUND_S = 8
SAMPLE_INTERVAL_S = 0.05
# A picture is damaged if this share of its points is off by more than that many levels, or if it is that late.
WRONG_SHARE, WRONG_LEVELS, LATE_S = 0.005, 32, 0.2


@dataclasses.dataclass(frozen=True)
class Sample:
    at: float
    number: int | None
    grid: bytes


def start_screens(studio: Studio, count: int) -> Painter:
    painter = studio.add_desktop()
    studio.add_desktop_source(painter.display)
    for _ in range(count):
        studio.add_screen()
    studio.wait_for_stream()
    for display in studio.displays:
        studio.show(display, painter.display.host)
    studio.watch(SETTLE_S)
    return painter


def set_loss(display: Display, loss_pct: float) -> None:
    """Drops that share of the stream's datagrams at random, repair data included."""
    display.host.run(
        [
            "nft",
            "add table ip cable; flush table ip cable; "
            "add chain ip cable input { type filter hook input priority 0; }; "
            f"add rule ip cable input ip daddr {GROUP} numgen random mod 10000 < {round(loss_pct * 100)} counter drop",
        ]
    )


def lost_datagrams(display: Display) -> int:
    return int(re.findall(r"counter packets (\d+)", display.host.run(["nft", "list table ip cable"]))[0])


def can_judge(sample: Sample, intact: list[Sample]) -> bool:
    """False where the intact screen stood still or skipped this frame, as it does on a busy machine."""
    return sum(abs(frame.at - sample.at) <= LATE_S for frame in intact) >= 2 and (
        sample.number is None or any(frame.number == sample.number for frame in intact)
    )


def is_damaged(sample: Sample, intact: list[Sample]) -> bool:
    """Compares it with the intact screen's frames of about the same time."""
    recent = [frame.grid for frame in intact if abs(frame.at - sample.at) <= LATE_S]
    if sample.grid in recent:
        return False
    # A sample that was taken during drawing is part one frame and part the next.
    return not any(
        sum(
            abs(level - old) > WRONG_LEVELS and abs(level - new) > WRONG_LEVELS
            for level, old, new in zip(sample.grid, *frames, strict=True)
        )
        < WRONG_SHARE * len(sample.grid)
        for frames in itertools.pairwise(recent)
    )


def report_damage(name: str, samples: list[Sample], intact: list[Sample], lost: int) -> None:
    verdicts = [is_damaged(sample, intact) for sample in samples if can_judge(sample, intact)]
    longest = max((len(list(run)) for damaged, run in itertools.groupby(verdicts) if damaged), default=0)
    say(
        name,
        damaged_pct=percent(sum(verdicts), len(verdicts)),
        longest_damage_ms=round(1000 * SAMPLE_INTERVAL_S * longest),
        lost_datagrams=lost,
        unjudged_pct=percent(len(samples) - len(verdicts), len(samples)),
    )


def keyframes(datagrams: list[tap.Datagram]) -> int:
    return sum(frame.is_key for frame in tap.video_frames(datagrams))


def report_stream(datagrams: list[tap.Datagram], seconds: float) -> None:
    total = tap.kbits_per_s(datagrams, seconds)
    repair = tap.kbits_per_s([datagram for datagram in datagrams if datagram.is_repair()], seconds)
    say(
        "loss.stream",
        seconds=round(seconds),
        kbits_per_s=round(total),
        datagrams_per_s=len(datagrams) / seconds,
        repair_extra_pct=percent(repair, total - repair),
        keyframes_per_s=keyframes(datagrams) / seconds,
        burst_1ms_kib=tap.largest_burst(datagrams, 0.001) / 1024,
    )


def run(rounds: int) -> None:
    case.need_program("nft")
    with Studio(HD) as studio:
        start_screens(studio, 1 + len(LOSS_PCTS))
        reference, *lossy = studio.displays
        for display, loss_pct in zip(lossy, LOSS_PCTS, strict=True):
            set_loss(display, loss_pct)
        intact: list[Sample] = []
        samples: dict[Display, list[Sample]] = {display: [] for display in lossy}

        def record(changed: list[Display]) -> None:
            now = time.monotonic()
            if reference in changed:
                intact.append(Sample(now, reference.number(), reference.grid()))
            for display, taken in samples.items():
                if not taken or now // SAMPLE_INTERVAL_S > taken[-1].at // SAMPLE_INTERVAL_S:
                    taken.append(Sample(now, display.number(), display.grid()))

        start, end = studio.watch(rounds * LOSS_ROUND_S, record)
        lost = [lost_datagrams(display) for display in lossy]
        datagrams = studio.tap.between(start, end)
    for loss_pct, taken, count in zip(LOSS_PCTS, samples.values(), lost, strict=True):
        report_damage(
            f"loss.{loss_pct:g}pct", [one for one in taken if start + LATE_S < one.at < end - LATE_S], intact, count
        )
    report_stream(datagrams, end - start)


def run_bad_cable(rounds: int) -> None:
    """Measures one screen while the other has no loss, and then heavy loss."""
    case.need_program("nft")
    seconds = KEYFRAME_PERIOD_S * math.ceil(rounds / 3)
    with Studio(HD) as studio:
        painter = start_screens(studio, 2)
        healthy, neighbor = studio.displays
        for loss_pct in (0, BAD_CABLE_PCT):
            set_loss(neighbor, loss_pct)
            studio.watch(SETTLE_S)
            start = time.monotonic()
            screenshots = quality.take_screenshots(studio, healthy, seconds)
            count = keyframes(studio.tap.between(start, start + seconds))
            ssim = quality.ssim(painter, screenshots)
            say(f"cable.neighbor_loses_{loss_pct:g}pct", keyframes_per_s=count / seconds, **quality.figures(ssim))
