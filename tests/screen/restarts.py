"""A screen gets the picture of a source that restarts unheard, and keeps it when a copy of that source starts."""

import os
import shutil
import signal
import threading
import time

import agent
import case
import file_source
import repair
from clock import Clock
from defaults import DRIVER
from encoding import need_encoder, source
from encryption import Tap, seal_of, wait_fault
from lab import wait_for
from screen import BLUE, PORT, RED, Screen
from settings import change
from stream_key import is_notice

OTHER = {"red": "blue", "blue": "red"}


class Menu:
    """A source of one colour, on a disk of its own."""

    def __init__(self, lab, name, group, colour="red", node_id=None, **members):
        need_encoder()
        self.image, self.colour = lab.dir / f"{name}.png", colour
        self.image.write_bytes(file_source.image(colour))
        self.host = lab.host(name)
        self.agent = case.encoder(
            lab,
            node_id or name,
            self.host,
            media={"group": group, "port": PORT},
            driver=source(f"file:{self.image}", **members),
            state_dir=lab.dir / f"{name}.disk",
            start=False,
        )
        self.host.run(["mount", "-t", "tmpfs", "-o", "size=64k,mode=0700", "tmpfs", self.agent.state_dir])
        self.state_file = self.host.root / str(self.agent.state_file).lstrip("/")

    def start(self, env=None):
        if not self.state_file.exists():
            self.agent.commission()
        self.agent.lives += 1
        self.agent.process = self.host.spawn(
            f"{self.host.name}.{self.agent.lives}",
            [agent.YOKE, "agent", "--config", self.agent.config_file],
            agent.SANITIZER_ENV | (env or {}),
        )
        return self

    def restart(self, env=None):
        """After a power cut, with the other colour, so that a held picture cannot pass for the new stream."""
        self.agent.kill()
        self.colour = OTHER[self.colour]
        self.image.write_bytes(file_source.image(self.colour))
        self.start(env)

    def fill_disk(self):
        self.host.call(["dd", "if=/dev/zero", f"of={self.agent.state_dir}/logs"])

    def make_disk_read_only(self):
        self.agent.kill()
        self.host.run(["mount", "--options-mode=ignore", "-o", "remount,ro", self.agent.state_dir])

    def cut_control_frames(self):
        """As a broker that is down does. The stream still passes."""
        for hook in ("input", "output"):
            chain = f"add chain ip cut {hook} {{ type filter hook {hook} priority 0; }}"
            self.host.run(["nft", f"add table ip cut; {chain}; add rule ip cut {hook} udp dport {agent.PORT} drop"])


def add_screen(lab, screen_id, menu):
    class Named(Screen):
        name = node = screen_id

    screen = Named(lab, has_agent=True)
    screen.decoder = case.decoder(lab, screen_id, screen.host, driver=DRIVER)
    screen.decoder.wait_hears(menu.agent.id)
    case.pair(screen.decoder, screen_id, menu.agent.id)
    screen.eye.wait(menu.colour)
    return screen


def wait_verdict(at, node_id, code):
    def verdict():
        return next(node["verdict"] or {} for node in at.yoke("list", "--json").json() if node["id"] == node_id)

    wait_for(f"{code} for {node_id}", lambda: verdict().get("code") == code, explain=lambda: str(verdict()))


class Pair:
    """A source with the defaults and a plain one, each on a screen."""

    def __init__(self, lab):
        self.menus = [Menu(lab, "menu", RED).start(), Menu(lab, "plain", BLUE, encrypt=False).start()]
        self.screens = [add_screen(lab, f"tv-{menu.agent.id}", menu) for menu in self.menus]
        case.equal([bool(menu.agent.status()["self"]["media"].get("seal")) for menu in self.menus], [1, 0], "seals")

    def expect_return(self, env=None):
        for menu in self.menus:
            menu.restart(env)
        encrypted, plain = (screen.eye.wait(self.menus[0].colour) for screen in self.screens)
        case.within(encrypted - plain, 5, "from the plain picture to the encrypted one")


def test_the_picture_returns_with_a_full_disk(lab):
    pair = Pair(lab)
    for menu in pair.menus:
        menu.fill_disk()
    pair.expect_return()
    wait_verdict(pair.screens[0].decoder, "menu", "state-not-saved")


def test_the_picture_returns_five_times_with_a_read_only_disk(lab):
    pair = Pair(lab)
    for menu in pair.menus:
        menu.make_disk_read_only()
    for _ in range(5):
        pair.expect_return()
    wait_verdict(pair.screens[0].decoder, "menu", "state-not-saved")


def test_the_picture_returns_with_a_clock_that_is_ahead_and_after_its_correction(lab):
    pair = Pair(lab)
    pair.expect_return(Clock(lab, "local-time", 7200).env)
    wait_fault(pair.screens[0].decoder, "source-unreachable")
    pair.expect_return()
    pair.expect_return()
    case.true("clock" in pair.menus[0].agent.yoke("why", "menu").out, "yoke why names the clock")


def test_the_picture_returns_without_control_frames(lab):
    case.need_program("nft")
    pair = Pair(lab)
    for menu in pair.menus:
        menu.cut_control_frames()
    pair.expect_return()  # the screen still takes the source for live, and repeats its attach
    wait_fault(pair.screens[0].decoder, "source-unreachable")
    pair.expect_return()
    stream = repair.wait_stream(pair.screens[0].decoder, "the stream", lambda stream: stream["arrives"])["stream"]
    case.equal((stream["lost_packets"], stream["decoder_errors"]), (0, 0), "loss, decoder errors")


def test_a_source_and_its_fallback_both_return_unheard(lab):
    case.need_program("nft")
    menu, spare = Menu(lab, "menu", RED).start(), Menu(lab, "spare", BLUE, "blue").start()
    screen = add_screen(lab, "screen-1", menu)
    screen.decoder.wait_hears("spare")
    change(screen.decoder, "fallback=spare")
    for one in (menu, spare):
        one.cut_control_frames()
    spare.colour = "red"
    spare.restart()
    menu.agent.kill()
    screen.eye.wait("blue")
    spare.restart()
    screen.eye.wait("red")
    menu.restart()
    screen.eye.wait("blue")
    screen.decoder.process.wait_log("fallback ended")


def test_a_recording_another_source_and_a_forged_notice_stay_off_the_screen(lab):
    case.need_program("nft")
    old, other = Tap(lab), Tap(lab, BLUE)
    menu = Menu(lab, "menu", RED, "blue").start()
    wait_for("a recording", lambda: sum(map(is_notice, old.datagrams)) > 1)
    recording = list(old.datagrams)
    menu.restart()
    screen = add_screen(lab, "tv", menu)
    start, seal = time.monotonic(), seal_of(menu.agent)
    Menu(lab, "news", BLUE, "blue").start()  # later, so that its number is higher
    wait_for("another source's stream", lambda: sum(map(is_notice, other.datagrams)) > 1)
    forged = f"{seal[:9]}{'f' * 32}-{os.urandom(16).hex()}".encode()
    menu.agent.stop()

    for datagrams in (recording, list(other.datagrams), [forged, os.urandom(200)]):
        done = threading.Event()
        lab.on_close(done.set)
        threading.Thread(target=old.send, args=[datagrams, done], daemon=True).start()
        count = len(old.datagrams)
        wait_for("it is sent for 3 s", lambda count=count: len(old.datagrams) > count + 1500)
        done.set()
    case.true("blue" not in screen.eye.seen_since(start), f"colours: {screen.eye.seen_since(start)}")
    case.true("decrypting with" not in screen.decoder.process.log(), screen.decoder.process.log())


def start_copy(lab, original, group, **members):
    copy = Menu(lab, "copy", group, "blue", node_id=original.agent.id, **members)
    shutil.copy(original.state_file, copy.state_file)
    return copy.start()


def expect_original_stays(screen, copy, since):
    """For longer than a screen waits for a host that has fallen silent."""
    desk = case.observe(copy.host.lab)
    wait_verdict(screen.decoder, copy.agent.id, "duplicate-id")
    for _ in range(2):
        mark = desk.mark()
        wait_for("the screen's announcements", lambda mark=mark: len(desk.select("ann", screen.node, since=mark)) > 3)
        copy.agent.stop()
        copy.start().agent.wait_state("active")
    case.equal(screen.eye.seen_since(since), ["red"], "colours")


def test_a_copy_of_the_source_is_shown_only_after_the_original(lab):
    menu = Menu(lab, "menu", RED).start()
    screen = add_screen(lab, "tv", menu)
    since = time.monotonic()
    expect_original_stays(screen, start_copy(lab, menu, RED), since)
    os.kill(screen.player(), signal.SIGKILL)
    screen.eye.wait("black")
    screen.eye.wait("red")
    menu.agent.kill()
    screen.eye.wait("blue")
    screen.decoder.wait_state("active")


def test_a_copy_of_a_plain_source_is_shown_only_after_the_original(lab):
    menu = Menu(lab, "menu", RED, encrypt=False).start()
    screen = add_screen(lab, "tv", menu)
    since = time.monotonic()
    expect_original_stays(screen, start_copy(lab, menu, RED, encrypt=False), since)
    menu.agent.kill()
    screen.eye.wait("blue")


def test_a_copy_of_the_fallback_on_another_group_is_shown_only_after_the_original(lab):
    menu = Menu(lab, "menu", RED).start()
    screen = add_screen(lab, "screen-1", menu)
    change(screen.decoder, "fallback=menu")
    case.pair(screen.decoder, screen.node, "absent", "--blind", wait="applied")
    screen.decoder.wait_status("the fallback", lambda status: status["self"].get("showing") == "menu")
    since = screen.eye.wait("red")
    expect_original_stays(screen, start_copy(lab, menu, BLUE), since)
    menu.agent.kill()
    screen.eye.wait("blue")
