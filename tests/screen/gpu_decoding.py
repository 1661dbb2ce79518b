"""The player with a decoder whose frames stay on the GPU. The decoder is simulated: see tests/lib/nvdec.c."""

import dataclasses
import shutil
import signal
import time

import case
from defaults import IdleScreen, add_device, check, expect, pair_with_red, send_red, show_red, wait_stream
from hosts import HUNG, library
from lab import wait_for
from media_capture import Desktop
from screen import BLUE, COLOURS, RED, Screen, Source, held_by, red_and_blue
from settings import wait_box
from stills import wait_rest
from subtitles import hello, set_captions, turn, two_languages, wait_text
from timing import FrameEnds, start_encoder
from wall import WHOLE, Panel, Tile, make_film, show_layouts, sight

QUARTER = Tile(2, 2, 1, 2)
SWITCHES = 100


def add_gpu(screen, **env):
    """The player keeps its default options, except that mpv must accept Mesa's software renderer."""
    shutil.copy(library("nvdec"), screen.folder / "libnvcuvid.so.1")  # its soname is libcuda.so.1
    add_device(screen, "nvidiactl", 0o666)
    screen.env = {"LD_PRELOAD": "libnvcuvid.so.1", "LD_LIBRARY_PATH": str(screen.folder), "LP_NUM_THREADS": "0", **env}
    screen.options += ["--mpv", "gpu-sw=yes"]


def with_gpu(kind, **env):
    """A subclass of a kind of Screen. Its player can be started only once."""

    class WithGpu(kind):
        def start(self):
            add_gpu(self, **env)
            super().start()

    return WithGpu


GpuScreen, GpuPanel = with_gpu(Screen), with_gpu(Panel)


def playing(screen):
    """The facts of the last ordered stream."""
    return screen.wait_fact(
        "a picture and its decoder",
        lambda facts: facts["generation"] == screen.generation and facts["picture_ms"] and facts["decoder"],
    )


def expect_only_nvdec(screen):
    playing(screen)
    seen = {(facts["decoder"], facts["decoding"], facts["starts"]) for facts in screen.facts if facts["decoder"]}
    case.equal(seen, {("nvdec", "on", 1)}, "decoders, their states, and starts of the player")


@case.light
def test_the_decoder_is_chosen_and_reported_without_a_warning(lab):
    screen = GpuScreen(lab, has_agent=True)
    _, agent = pair_with_red(lab, screen)
    stream = wait_stream(agent, "no-device")
    case.equal((stream["decoder"], stream["decoder_problem"]), ("nvdec", None), "the decoder and its warning")
    screen.eye.wait("red")
    screen.eye.wait_moving()
    expect(agent.yoke("list", "--json").out, '"decoder":"nvdec"')
    case.true("hardware decoding" not in agent.yoke("why", screen.node).out + screen.process.log(), "a warning")


@case.light
def test_check_names_the_decoder_of_each_output(lab):
    screen = IdleScreen(lab)
    add_gpu(screen)
    expect(check(screen, "gpu-sw=yes"), "decoder: nvdec\n")
    expect(check(screen, "vo=x11"), "decoder: nvdec-copy\n")


def test_colours_are_those_of_software_decoding(lab):
    Source(lab, RED, make_film(lab, "first"))
    panels = GpuPanel(lab, "gpu"), Panel(lab, "cpu", options=["gpu-sw=yes"])
    points = [((x + 0.5) / 16, (y + 0.5) / 9) for x in range(16) for y in range(9)]
    for tile in (WHOLE, QUARTER):
        for panel in panels:
            panel.play_tile("first", tile)
        ours, theirs = ([level for point in points for level in panel.seen(*point)] for panel in panels)
        error = max(abs(a - b) for a, b in zip(ours, theirs, strict=True))
        case.true(error <= 4, f"{tile}: the colours differ by {error} of 255")
    expect_only_nvdec(panels[0])


def test_the_last_change_of_a_still_desktop_appears(lab):
    desktop = Desktop(lab)
    start_encoder(lab, "desktop", {"DISPLAY": desktop.display}, frame_rate=30, encrypt=False)
    screen, ends = GpuScreen(lab), FrameEnds(lab.host("tap"))
    for tile in ({}, dataclasses.asdict(QUARTER)):
        screen.play(RED, **tile)
        for colour in ("red", "blue"):
            wait_rest(lambda: [at for at, _ in ends.frames])
            desktop.run("xsetroot", "-solid", colour)
            screen.eye.wait(colour)
    expect_only_nvdec(screen)


def test_a_tile_keeps_the_decoder_and_the_hold_of_the_whole_picture(lab):
    """At 5 frames per second, a copying decoder would add 0.4 s to the hold."""
    start_encoder(lab, f"file:{make_film(lab, 'first')}", frame_rate=5, cache_mb=0, encrypt=False)
    panel, holds = GpuPanel(lab), []
    for tile in (WHOLE, QUARTER):
        panel.play_tile("first", tile)
        later = playing(panel)["at"] + 2
        holds.append(panel.wait_fact("a settled hold", lambda facts, later=later: facts["at"] > later)["hold_ms"])
    expect_only_nvdec(panel)
    case.within(holds[1] / 1000, holds[0] / 1000 + 0.3, "the hold of the tile")


def test_tiles_are_cropped_and_turned(lab):
    expect_only_nvdec(show_layouts(lab, kind=GpuPanel))


@case.light
def test_the_players_own_filter_gets_a_tile_in_main_memory(lab):
    Source(lab, RED, make_film(lab, "first"))
    panel = GpuPanel(lab, options=["vf=lavfi=[hflip,vflip]"])
    panel.rotate = 180
    panel.play(RED, **dataclasses.asdict(QUARTER))
    panel.wait_tile("first", Tile(2, 2, 2, 1))
    expect_only_nvdec(panel)


@case.light
def test_a_tile_is_decoded_in_software_if_its_frames_cannot_leave_the_gpu(lab):
    Source(lab, RED, make_film(lab, "first"))
    panel = with_gpu(Panel, NVDEC_CANNOT_COPY="1")(lab)
    panel.play_tile("first", QUARTER)
    panel.wait_fact("software, with a warning", lambda facts: facts["decoder"] == "software" and facts["decoding"])
    case.true(sight("first", WHOLE) not in panel.eye.seen_since(0), panel.eye.changes)
    panel.play_tile("first", WHOLE)
    case.equal(playing(panel)["decoder"], "nvdec", "the decoder of the whole picture")


def test_captions_are_shown_and_turned(lab):
    expect_only_nvdec(turn(lab, kind=GpuScreen))


def test_a_tile_shows_its_part_of_the_captions(lab):
    Source(lab, RED, hello(lab, "red"))
    Source(lab, BLUE, two_languages(lab))
    screen = GpuScreen(lab)
    set_captions(screen)
    screen.play(BLUE, columns=2, rows=2, column=1, row=2)
    wait_box(screen.eye, (80, 100, 320, 140))
    screen.play(RED, columns=2, rows=2, column=1, row=2)
    screen.eye.wait("red")
    wait_text(screen, "a line of twice the size", lambda left, top, right, _: top > 0.6 and right - left > 0.4)
    expect_only_nvdec(screen)


def test_a_hundred_switches_are_never_black_and_leak_nothing(lab):
    red_and_blue(lab)
    screen, held = GpuScreen(lab), []
    for number in range(SWITCHES):
        group = (BLUE, RED)[number % 2]
        screen.play(group, **(dataclasses.asdict(QUARTER) if number % 3 == 1 else {}))
        screen.eye.wait(COLOURS[group])
        held.append(held_by(screen.player()))
    (early, early_open), (late, late_open) = held[9], held[-1]
    case.true(late < early + 20 and late_open <= early_open + 2, f"MiB and descriptors grow: {held}")
    seen = screen.eye.seen_since(0)
    case.equal(set(seen[seen.index("blue") :]), {"red", "blue"}, "colours since the first video")
    expect_only_nvdec(screen)


def stall_display(screen):
    """Stops the X server during a switch, until the player has given up. Returns the facts of the next one."""
    screen.server.send_signal(signal.SIGSTOP)
    starts, since = screen.fact()["starts"], time.monotonic()
    screen.play(RED)
    wait_for(
        "the player hangs",
        lambda: any(facts["at"] > since and "not responding" in facts["trouble"] for facts in screen.facts),
        explain=screen.fact,
    )
    screen.server.send_signal(signal.SIGCONT)
    return screen.wait_fact("the next player", lambda facts: facts["starts"] > starts and facts["decoder"])


def test_only_the_second_stall_of_the_display_ends_hardware_decoding(lab):
    send_red(lab)
    screen = GpuScreen(lab)
    case.equal(show_red(screen)["decoder"], "nvdec", "the first decoder")
    case.equal(stall_display(screen)["decoder"], "nvdec", "the decoder after one stall")
    screen.eye.wait_moving()
    case.true(HUNG not in screen.process.log(), screen.process.log())
    case.true(all(facts["decoding"] != "hung" for facts in screen.facts), "the agent hears of no hung decoder")
    facts = stall_display(screen)
    case.equal((facts["decoder"], facts["decoding"]), ("software", "hung"), "the decoder after two")
    expect(screen.process.log(), HUNG)
