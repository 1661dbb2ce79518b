"""Three screens on one source: skew, delay from the wire, lip sync and audio dropouts."""

import contextlib
import dataclasses
import enum
import itertools
import os
import signal
import sys

import screen
import sound_card
from figures import say
from lab import Host
from media import bursts, film, tap
from media.display import Display
from media.studio import GROUP, KEYFRAME_PERIOD_S, Studio, processes_of
from media.summary import median, p95, percent, worst

SCREENS = 3
SETTLE_S = 2.0
STALL_AFTER_S, STALL_S = 0.7, 0.3
LIP_SYNC_MAX_S = 0.2  # a beep farther from its frame counts as missed
RELAY_PORT = 6000
SPARE_S = 3  # of the film, for each round's switching and for the start


class Sender(enum.Enum):
    YOKE = enum.auto()
    FFMPEG = enum.auto()
    BURSTY = enum.auto()


@dataclasses.dataclass(frozen=True)
class Scenario:
    name: str
    sender: Sender
    has_sound: bool
    seconds: float  # measured in each round
    stalls: bool = False


SCENARIOS = (
    Scenario("yoke.silent", Sender.YOKE, False, 1.5),
    Scenario("yoke.silent.stall", Sender.YOKE, False, 1.5, stalls=True),
    Scenario("yoke.sound", Sender.YOKE, True, 3),
    Scenario("yoke.sound.stall", Sender.YOKE, True, 2, stalls=True),
    Scenario("ffmpeg.sound", Sender.FFMPEG, True, 9),
    Scenario("bursty.silent", Sender.BURSTY, False, 2),
)


@dataclasses.dataclass
class Results:
    skews_ms: list[float] = dataclasses.field(default_factory=list)
    round_skews_ms: list[float] = dataclasses.field(default_factory=list)
    delays_ms: list[float] = dataclasses.field(default_factory=list)
    lip_syncs_ms: list[float] = dataclasses.field(default_factory=list)
    screen_lip_syncs_ms: list[float] = dataclasses.field(default_factory=list)  # medians of one screen in one round
    shown: int = 0
    skipped: int = 0
    missed_beeps: int = 0
    dropouts: int = 0
    played_s: float = 0

    def add_pictures(self, shown: list[dict[int, float]], arrivals: dict[int, float]) -> None:
        """`shown` has each screen's display times by stamp."""
        common = set(shown[0]).intersection(*shown[1:])
        skews = [
            1000 * (max(times[number] for times in shown) - min(times[number] for times in shown)) for number in common
        ]
        self.skews_ms += skews
        self.round_skews_ms.append(median(skews))
        for times in shown:
            self.delays_ms += [1000 * (at - arrivals[number]) for number, at in times.items() if number in arrivals]
            self.shown += len(times)
            self.skipped += sum(max(0, later - earlier - 1) for earlier, later in itertools.pairwise(times))

    def add_sound(self, times: dict[int, float], heard: sound_card.Heard, seconds: float) -> None:
        """Lip sync is positive when the sound is late."""
        due = [at for number, at in times.items() if number % film.RATE == 0]
        offsets = [1000 * (beep - at) for at in due for beep in heard.beeps if abs(beep - at) < LIP_SYNC_MAX_S]
        self.missed_beeps += max(0, len(due) - len(offsets))
        self.lip_syncs_ms += offsets
        self.screen_lip_syncs_ms.append(median(offsets))
        self.dropouts += heard.dropouts
        self.played_s += seconds


def start_sender(studio: Studio, scenario: Scenario, video: film.Film) -> Host:
    host: Host = studio.host("source")
    path = video.path(scenario.has_sound)
    if scenario.sender is Sender.YOKE:
        # The same size as the other senders; at 720p, the encoder and three screens saturate two cores.
        studio.add_source(host, {"source": f"file:{path}", "size": f"{film.SIZE.width}x{film.SIZE.height}"})
        return host
    studio.add_source(host, {})
    destination = f"{GROUP}:{screen.PORT}"
    if scenario.sender is Sender.BURSTY:
        host.spawn("bursts", [sys.executable, bursts.__file__, RELAY_PORT, GROUP, screen.PORT]).wait_log("listening")
        destination = f"127.0.0.1:{RELAY_PORT}"
    host.spawn(
        "ffmpeg",
        [
            "ffmpeg",
            "-nostdin",
            "-v",
            "error",
            "-re",
            "-stream_loop",
            "-1",
            "-i",
            path,
            "-c:v",
            "copy",
            "-c:a",
            "aac",
            "-f",
            "mpegts",
            f"udp://{destination}?pkt_size=1316",
        ],
    )
    return host


def stall(studio: Studio, display: Display) -> None:
    """Freezes the agent and the player of one screen."""

    def send(number: signal.Signals) -> None:
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    studio.watch(STALL_AFTER_S)
    pids = processes_of(display.host)
    send(signal.SIGSTOP)
    studio.watch(STALL_S)
    send(signal.SIGCONT)


def play_round(studio: Studio, source: Host, scenario: Scenario, results: Results) -> None:
    """The screens join one after the other, so each starts at a different frame."""
    for display in studio.displays:
        studio.show(display, source)
    if scenario.stalls:
        stall(studio, studio.displays[-1])
    studio.watch(SETTLE_S)
    start, end = studio.watch(scenario.seconds)
    shown = [{sighting.number: sighting.at for sighting in display.seen_since(start)} for display in studio.displays]
    if scenario.has_sound:
        studio.watch(LIP_SYNC_MAX_S + 0.05)  # the sound cards log with a delay
        for display, times in zip(studio.displays, shown, strict=True):
            results.add_sound(times, sound_card.heard(display.host, start, end), end - start)
    for request in [studio.request("unpair", display.name) for display in studio.displays]:
        request.wait()
    frames = tap.video_frames(studio.tap.between(start - KEYFRAME_PERIOD_S - 1, end))
    results.add_pictures(shown, film.arrival_times(frames))


def report(scenario: Scenario, results: Results) -> None:
    figures: dict[str, float] = {
        "skew_ms": median(results.skews_ms),
        "skew_p95_ms": p95(results.skews_ms),
        "skew_worst_round_ms": worst(results.round_skews_ms),
        "wire_to_screen_ms": median(results.delays_ms),
        "skipped_pct": percent(results.skipped, results.skipped + results.shown),
    }
    if scenario.has_sound:
        figures |= {
            "lip_sync_ms": median(results.lip_syncs_ms),
            "lip_sync_worst_ms": worst(results.screen_lip_syncs_ms),
            "beeps": len(results.lip_syncs_ms),
            "missed_beeps": results.missed_beeps,
            "dropouts": results.dropouts,
            "played_s": round(results.played_s),
        }
    say(f"sync.{scenario.name}", **figures)


def run(rounds: int) -> None:
    """Scenarios with the same stream share a lab. The film outlasts each lab, so no round includes its end."""
    groups = [
        list(group) for _, group in itertools.groupby(SCENARIOS, lambda scenario: (scenario.sender, scenario.has_sound))
    ]
    longest_s = max(sum(scenario.seconds + SETTLE_S + SPARE_S for scenario in group) for group in groups)
    video = film.Film(round(rounds * longest_s + SPARE_S))
    for group in groups:
        with Studio(film.SIZE) as studio:
            source = start_sender(studio, group[0], video)
            for _ in range(SCREENS):
                studio.add_screen(group[0].has_sound)
            studio.wait_for_stream()
            for scenario in group:
                results = Results()
                for _ in range(rounds):
                    play_round(studio, source, scenario, results)
                report(scenario, results)
