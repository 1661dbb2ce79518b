"""A screen with nobody there: its memory over hours on one stream, and its CPU time while it is blanked."""

import pathlib
import shlex
import statistics
import time

import sound_card
from figures import cpu_s, say, total
from file_source import ffmpeg
from lab import Host, wait_for
from media import film
from media.display import HD, Display, Size
from media.studio import KEYFRAME_PERIOD_S, Studio, processes_of
from media.summary import mean, worst

TINY = Size(160, 90)  # a leak goes by frames, not by pixels
RATE = 25
MINUTES = 120
SETTLE_S = 12  # a blanked player rests after 10 s


def is_moving(display: Display) -> bool:
    before = display.grid()
    time.sleep(2 / RATE)
    return display.grid() != before and not display.is_black()


def play(studio: Studio) -> tuple[Host, Display]:
    """A file with sound, encoded live, on one screen."""
    clip = ffmpeg(
        f"-f lavfi -i testsrc2=s={studio.size}:r={RATE} -f lavfi -i {shlex.quote(film.AUDIO)} -t {2 * KEYFRAME_PERIOD_S} "
        "-c:v libx264 -preset ultrafast -c:a pcm_s16le",
        studio.dir / "clip.mov",
    )
    source = studio.host("source")
    studio.add_source(source, {"source": f"file:{clip}", "cache_mb": 0, "size": str(studio.size)})
    display = studio.add_screen(has_sound=True)
    studio.wait_for_stream()
    studio.request("pair", display.name, source.name).wait()
    wait_for("the picture moves", lambda: is_moving(display))
    return source, display


def processes_named(host: Host, name: str) -> list[int]:
    found = [pid for pid in processes_of(host) if pathlib.Path(f"/proc/{pid}/exe").readlink().name == name]
    assert found, f"{host.name} runs no {name}"
    return found


def run_hours(_rounds: int) -> None:
    """Counts anonymous memory, because the private share of a library's pages depends on what else is running."""
    with Studio(TINY) as studio:
        source, display = play(studio)
        programs = {
            "source_agent": (source, "yoke-agent"),
            "encoder": (source, "yoke-encoder"),
            "screen_agent": (display.host, "yoke-agent"),
            "player": (display.host, "yoke-screen"),
        }
        pids = {name: processes_named(*program) for name, program in programs.items()}
        samples: dict[str, list[int]] = {name: [] for name in programs}
        for minute in range(1, MINUTES + 1):
            start = time.monotonic()
            time.sleep(60)
            for name, program in programs.items():
                assert processes_named(*program) == pids[name], f"{name} has restarted"
                samples[name].append(total(pids[name], "smaps_rollup", r"^(?:Anonymous|Swap):\s+(\d+)"))
            heard = sound_card.heard(display.host, start, time.monotonic())
            say(
                "hours.kib",
                minute=minute,
                **{name: sizes[-1] for name, sizes in samples.items()},
                beeps=sum(at >= start for at in heard.beeps),
            )
    slopes = {name: statistics.linear_regression(range(60), sizes[-60:]).slope for name, sizes in samples.items()}
    say("hours.last_hour_kib_per_minute", **slopes)


def cpu_pct(pids: list[int]) -> float:
    time.sleep(SETTLE_S)
    before = cpu_s(pids)
    time.sleep(KEYFRAME_PERIOD_S)
    return 100 * (cpu_s(pids) - before) / KEYFRAME_PERIOD_S


def run_blank(rounds: int) -> None:
    playing, blank, returns = [], [], []
    with Studio(HD) as studio:
        _, display = play(studio)
        player = processes_named(display.host, "yoke-screen")
        for _ in range(rounds):
            playing.append(cpu_pct(player))
            studio.request("set", display.name, "power=off").wait()
            blank.append(cpu_pct(player))
            start = time.monotonic()
            studio.request("set", display.name, "power=on")
            wait_for("the picture returns", lambda: is_moving(display))
            returns.append(1000 * (time.monotonic() - start))
    say(
        "blank",
        playing_pct=mean(playing),
        blank_pct=mean(blank),
        ratio=mean(blank) / mean(playing),
        return_worst_ms=worst(returns),
    )
