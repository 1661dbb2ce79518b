"""Screens that share an Xorg with several outputs. tests/devices disconnects TVs on a real kernel."""

import ctypes
import os
import signal
import threading
import time

import case
from defaults import DRIVER, IdleScreen, expect
from hosts import XorgScreen
from lab import wait_ended, wait_for
from screen import BLUE, HEIGHT, PORT, RED, WIDTH, Screen, red_and_blue

MISSING = "unknown or switched off"
ALL_PLANES, Z_PIXMAP = ctypes.c_ulong(-1), 2


class Computer(XorgScreen):
    """Its TVs stand side by side. It remembers each colour that they have shown."""

    def __init__(self, lab, *outputs):
        super().__init__(lab)
        red_and_blue(lab)
        self.xrandr("--newmode", "tv", "4", WIDTH, 330, 340, 350, HEIGHT, 190, 200, 210)
        self.now, self.seen = [], []
        for output in outputs:
            self.connect(output)
        self.is_watching = True
        watcher = threading.Thread(target=self.watch, daemon=True)
        watcher.start()
        lab.on_close(lambda: (setattr(self, "is_watching", False), wait_ended(watcher)))

    def xrandr(self, *words):
        return super().xrandr(*map(str, words))

    def connect(self, output):
        self.xrandr("--addmode", output, "tv")
        self.xrandr(
            "--fb", f"{2 * WIDTH}x{HEIGHT}", "--output", output, "--mode", "tv", "--pos", f"{WIDTH * len(self.now)}x0"
        )
        self.seen.append(set())
        self.now.append(None)

    def watch(self):
        x11, server, root = self.open_display()
        x11.XGetImage.restype = ctypes.c_void_p
        while self.is_watching:
            for place in range(len(self.now)):
                image = ctypes.c_void_p(x11.XGetImage(server, root, WIDTH * place + 9, 9, 1, 1, ALL_PLANES, Z_PIXMAP))
                colour = {0x800000: "red", 0x80: "blue"}.get(x11.XGetPixel(image, 0, 0) & 0x808080, "other")
                x11.XDestroyImage(image)
                self.now[place] = colour
                self.seen[place].add(colour)
            time.sleep(0.01)
        x11.XCloseDisplay(server)

    def start_desktop(self):
        case.need_program("openbox")
        self.host.spawn("openbox", ["openbox"], {"DISPLAY": self.display, "HOME": "/run"})
        wait_for("the desktop", lambda: "desktop:" in self.check("vo=null").stdout)

    def wait(self, *colours):
        wait_for(f"the TVs show {colours}", lambda: tuple(self.now) == colours, explain=lambda: self.now)

    def add(self, name, output, group=None, *options):
        """Without a group, a real agent gives the orders."""
        kind = type("Named", (IdleScreen,), {"name": name})
        named = [f"fs-screen-name={output}"] if output else []
        # mpv's first window would be larger than these TVs.
        screen = kind(self.lab, has_agent=True, options=["vo=x11", "ao=null", "autofit=50%", *named, *options])
        screen.display = self.display
        Screen.start(screen)
        if group:
            screen.connect()
            screen.play(group)
        return screen


def wait_missing(screen, output):
    return screen.wait_fact(f"{output} is missing", lambda facts: f'"{output}": {MISSING}' in facts["trouble"])


def wait_attempt(screen, output):
    starts = wait_missing(screen, output)["starts"]
    screen.wait_fact("two more attempts", lambda facts: facts["starts"] >= starts + 2)


@case.light
def test_a_screen_without_its_tv_says_so_and_plays_when_it_is_there(lab):
    pc = Computer(lab, "DUMMY0")
    pc.add("first", "DUMMY0", RED)
    pc.wait("red")
    second = pc.add("second", "DUMMY1")
    case.encoder(lab, "blue", media={"group": BLUE, "port": PORT})
    agent = case.decoder(lab, second.node, second.host, driver=DRIVER)
    case.pair(agent, second.node, "blue", wait="applied")
    agent.wait_status("the fault", lambda status: "player-failed" in status["self"]["faults"])
    why = agent.yoke("why", second.node)
    expect(why.out, f'output "DUMMY1": {MISSING}')
    pc.connect("DUMMY1")
    pc.wait("red", "blue")
    agent.wait_state("active")
    case.true("blue" not in pc.seen[0], "the second screen has covered the first TV")


@case.light
def test_a_tv_is_not_covered_while_both_screens_start_or_its_player_restarts(lab):
    pc = Computer(lab, "DUMMY0")
    second = pc.add("second", "HDMI-9", BLUE)
    first = pc.add("first", "DUMMY0", RED)
    pc.wait("red")
    os.kill(first.player(), signal.SIGKILL)
    wait_attempt(second, "HDMI-9")
    pc.wait("red")
    case.true("blue" not in pc.seen[0], "the second screen has covered the first TV")


@case.light
def test_a_wrong_name_has_a_picture_while_no_other_screen_uses_the_output(lab):
    pc = Computer(lab, "DUMMY0")
    pc.add("speaker", None, RED, "vo=null")
    wrong = pc.add("wrong", "HDMI-9", BLUE)
    pc.wait("blue")
    unnamed = pc.add("unnamed", None, RED)
    wait_missing(wrong, "HDMI-9")
    pc.wait("red")
    unnamed.process.end()
    pc.wait("blue")


@case.light
def test_only_one_of_two_screens_without_their_tvs_takes_a_free_output(lab):
    pc = Computer(lab, "DUMMY0")
    pc.add("first", "DUMMY1", RED)
    pc.wait("red")
    wait_attempt(pc.add("second", "DUMMY2", BLUE), "DUMMY2")
    case.true("blue" not in pc.seen[0], "the second screen has covered the first")
    pc.connect("DUMMY1")
    wait_for("the first screen is on its own TV", lambda: pc.now[1] == "red", explain=lambda: pc.now)


def switch_off_and_on(pc, has_desktop=False):
    pc.add("first", "DUMMY0", RED)
    second = pc.add("second", "DUMMY1", BLUE)
    pc.wait("red", "blue")
    pc.xrandr("--fb", f"{2 * WIDTH}x{HEIGHT}", "--output", "DUMMY1", "--off")
    wait_missing(second, "DUMMY1")
    wait_for("the first TV's own picture", lambda: pc.now[0] == "red")
    if has_desktop:  # it moves the window to the other TV before the player can close it
        pc.seen[0].clear()
    wait_attempt(second, "DUMMY1")
    pc.xrandr("--output", "DUMMY1", "--mode", "tv", "--pos", f"{WIDTH}x0")
    pc.wait("red", "blue")
    case.equal(("blue" in pc.seen[0], "red" in pc.seen[1]), (False, False), "covered TVs")


@case.light
def test_an_output_is_switched_off_while_it_plays(lab):
    switch_off_and_on(Computer(lab, "DUMMY0", "DUMMY1"))


@case.light
def test_a_desktop_switches_an_output_off(lab):
    pc = Computer(lab, "DUMMY0", "DUMMY1")
    pc.start_desktop()
    switch_off_and_on(pc, has_desktop=True)


@case.light
def test_a_desktop_whose_primary_output_is_not_the_first(lab):
    pc = Computer(lab, "DUMMY0", "DUMMY1")
    pc.xrandr("--output", "DUMMY1", "--primary")
    pc.start_desktop()
    pc.add("second", "DUMMY1", BLUE)
    pc.wait("other", "blue")
    pc.add("first", "DUMMY0", RED)
    pc.wait("red", "blue")


@case.light
def test_a_desktop_that_starts_after_the_players_gives_them_no_title_bar(lab):
    pc = Computer(lab, "DUMMY0", "DUMMY1")
    pc.add("first", "DUMMY0", RED)
    pc.add("second", "DUMMY1", BLUE)
    pc.wait("red", "blue")
    pc.start_desktop()
    pc.wait("red", "blue")  # where the title bars would be


@case.light
def test_a_tile_on_another_tv_leaves_a_wrong_name_its_picture(lab):
    pc = Computer(lab, "DUMMY0", "DUMMY1")
    pc.add("tile", None, BLUE, "fs=no", "border=no", "screen=1", "geometry=50%x50%+0%+0%")
    pc.wait("other", "blue")
    pc.add("wrong", "HDMI-9", RED)
    pc.wait("red", "blue")


@case.light
def test_the_primary_output_need_not_be_the_first(lab):
    """mpv 0.35 would swap the two."""
    pc = Computer(lab, "DUMMY0", "DUMMY1")
    pc.xrandr("--output", "DUMMY1", "--primary")
    pc.add("first", "DUMMY0", RED)
    pc.add("second", "DUMMY1", BLUE, "vo=gpu", "gpu-sw=yes")
    pc.wait("red", "blue")


@case.light
def test_monitors_that_somebody_has_defined_cause_no_fault(lab):
    """They hide the outputs' names from RandR's list of monitors."""
    pc = Computer(lab, "DUMMY0", "DUMMY1")
    for name, output in (("left", "DUMMY0"), ("right", "DUMMY1")):
        pc.xrandr("--setmonitor", name, "auto", output)
    pc.add("first", "DUMMY0", RED)
    pc.add("second", "DUMMY1", BLUE)
    wait_for("both play", lambda: set(pc.now) == {"red", "blue"}, explain=lambda: pc.now)
