"""A 2x2 video wall: the skew between its four screens. A stamp can be read only if the screen shows exactly its
tile."""

import peer
from figures import say
from lab import Host
from media import film, sync
from media.studio import Studio
from media.summary import median, p95, percent, worst

SCREENS = 4
SCENARIOS = (
    sync.Scenario("yoke.silent", sync.Sender.YOKE, False, 4),
    sync.Scenario("yoke.sound", sync.Sender.YOKE, True, 4),
    sync.Scenario("ffmpeg.sound", sync.Sender.FFMPEG, True, 4),
)
SOUND_CARDS = 2  # the first screens have one, and the second of them is muted


def play_round(studio: Studio, source: Host, scenario: sync.Scenario, results: sync.Results) -> None:
    names = [display.name for display in studio.displays]
    peer.wait_for_listeners()
    studio.request("pair", *names, source.name, "--wall", "2x2")
    for display in studio.displays:
        studio.wait_for_motion(display)
    studio.watch(sync.SETTLE_S)
    start, _ = studio.watch(scenario.seconds)
    results.add_pictures(
        [{seen.number: seen.at for seen in display.seen_since(start)} for display in studio.displays], {}
    )
    for request in [studio.request("unpair", name) for name in names]:
        request.wait()


def run(rounds: int) -> None:
    round_s = max(scenario.seconds for scenario in SCENARIOS) + sync.SETTLE_S + sync.SPARE_S
    video = film.Film(round(rounds * round_s + 2 * sync.SPARE_S), is_for_wall=True)
    for scenario in SCENARIOS:
        with Studio(film.SIZE) as studio:
            source = sync.start_sender(studio, scenario, video)
            for index in range(SCREENS):
                studio.add_screen(scenario.has_sound and index < SOUND_CARDS)
            studio.request("set", studio.displays[SOUND_CARDS - 1].name, "mute=on").wait()
            studio.wait_for_stream()
            results = sync.Results()
            for _ in range(rounds):
                play_round(studio, source, scenario, results)
            say(
                f"wall.{scenario.name}",
                skew_ms=median(results.skews_ms),
                skew_p95_ms=p95(results.skews_ms),
                skew_worst_round_ms=worst(results.round_skews_ms),
                frames=len(results.skews_ms),
                skipped_pct=percent(results.skipped, results.skipped + results.shown),
            )
