"""A room in which something fails: one screen with yoke-screen, one with a player of its own, and a monitoring page.
`yoke why` names the cause, no list and no page shows a screen as active that does not show its picture, and the
picture comes back by itself. tests/netns has clocks that are wrong (clocks.py) and copied ids (why.py)."""

import functools
import os
import re
import signal
import time

import agent
import case
import web
from lab import command, wait_for
from screen import BLUE, PORT, RED, Desktop, Screen, Source, make_picture, need_everything

PAGE_PORT = 9754
OWN, OTHER = "screen-1", "screen-2"  # yoke-screen, and a command
FFPLAY = ["ffplay", "-loglevel", "error", "-nostats", "-fs", "-an", "-analyzeduration", "1000000", "-sync", "ext", "-framedrop",
          "udp://{group}:{port}?localaddr={address}"]
DRIVERS = {OWN: {"type": "igmp", "interface": "eth0", "player": "screen"},
           OTHER: {"type": "igmp", "interface": "eth0", "command": FFPLAY}}
STILL_S = 1.0  # without movement: the picture stands
QUICK_SWITCHES = 20


class Room:
    def __init__(self, lab):
        need_everything()
        case.need_program("ffplay")
        self.lab = lab
        self.sources, self.encoders = {}, {}
        for colour, group in (("red", RED), ("blue", BLUE)):
            source = Source(lab, group, make_picture(lab.dir / f"{colour}.ts", colour))
            self.sources[colour] = source
            self.encoders[colour] = case.encoder(lab, colour, source.host, driver={"type": "igmp"}, media={"group": group, "port": PORT})
            self.encoders[colour].stream = source  # case.pair needs no other one
        self.screens = {OWN: Screen(lab, has_agent=True), OTHER: Desktop(lab)}
        self.decoders = {name: case.decoder(lab, name, screen.host, driver=DRIVERS[name], start=False)
                         for name, screen in self.screens.items()}
        self.start_decoders()
        self.monitor = lab.host("monitor")
        key = self.encoders["red"].key_file
        self.monitor.spawn("monitor", [agent.YOKE, "snoop", "-q", "--http", PAGE_PORT, "--psk-file", key, "--interface", "eth0"])
        for name, decoder in self.decoders.items():
            decoder.wait_hears("red")
            case.pair(decoder, name, "red")
        self.expect_pictures()

    def start_decoders(self, *names):
        for name in names or self.screens:
            self.decoders[name].start(env={"DISPLAY": self.screens[name].display, "SDL_VIDEODRIVER": "x11"})

    # ---- what is seen, and what is said

    def is_right(self, name):
        eye = self.screens[name].eye
        return eye.now() == "red" and bool(eye.moves) and time.monotonic() - eye.moves[-1] < STILL_S

    def shown_active(self, name):
        """Who calls the screen active."""
        said = []
        for at in (*self.encoders.values(), *self.decoders.values()):
            if at.process.running() and re.search(rf"^{name} .* active ", at.yoke("list").out, re.MULTILINE):
                said.append(f"list on {at.id}")
        nodes = web.ask(self.monitor, PAGE_PORT, "/api/v1/state").json()["nodes"]
        if any(n["id"] == name and n["presence"] == "live" and n["state"] == "active" for n in nodes):
            said.append("the page")
        return said

    def expect_fault(self, pattern, *names):
        """`why` on the screen's host names it first, and nobody calls a screen active whose picture is wrong."""
        for name in names or self.screens:
            told = [""]

            def is_named(name=name, told=told):
                told[0] = self.decoders[name].yoke("why", name).out
                return any(re.search(pattern, line) for line in told[0].splitlines() if line.startswith("BROKEN"))
            wait_for(f"why names {pattern} for {name}", is_named, explain=lambda told=told: told[0])
            wait_for(f"{name} is not called active", lambda name=name: self.is_right(name) or not self.shown_active(name),
                     explain=lambda name=name: f"{self.screens[name].eye.now()} is seen, active say {self.shown_active(name)}")

    def expect_pictures(self):
        for name, decoder in self.decoders.items():
            wait_for(f"the picture of {name}", functools.partial(self.is_right, name),
                     explain=lambda name=name: f"{self.screens[name].eye.now()} is seen: {self.decoders[name].yoke('why', name).out}")
            decoder.wait_state("active")


# ---- the encoder

def test_an_encoder_without_its_cable(lab):
    room = Room(lab)
    room.sources["red"].host.unplug()
    room.expect_fault("^BROKEN +source .*(is offline|was not found)")
    room.sources["red"].host.plug()
    room.expect_pictures()


def test_an_encoder_that_sends_nothing(lab):
    room = Room(lab)
    room.sources["red"].process.kill()
    room.expect_fault("stream .*no packets received")
    room.sources["red"].start()
    room.expect_pictures()


def test_an_encoder_whose_agent_is_gone_while_it_sends(lab):
    room = Room(lab)
    room.encoders["red"].kill()
    room.expect_fault("^BROKEN +source .*(is offline|was not found)")
    time.sleep(2)  # the agent would have written by now
    case.equal([room.is_right(name) for name in room.screens], [True, True], "the pictures go on")
    room.screens[OWN].eye.wait_ink(lambda ink: ink == 0)  # words about a slow player go again
    room.encoders["red"].start()
    room.expect_pictures()


def test_two_encoders_in_one_group(lab):
    """The second one has a copied configuration."""
    room = Room(lab)
    copy, blue = Source(lab, RED, lab.dir / "blue.ts"), room.encoders["blue"]
    blue.config["media"]["group"] = RED
    blue.write_config()
    blue.stop()
    blue.start()
    room.expect_fault("media .*two sources")
    case.equal(room.is_right(OWN), True, "yoke-screen goes on with the first one")
    room.decoders[OTHER].wait_state("pending")
    copy.process.kill()
    blue.config["media"]["group"] = BLUE
    blue.write_config()
    blue.stop()
    blue.start()
    room.expect_pictures()


# ---- the network

def test_a_firewall_on_the_decoder(lab):
    case.need_program("nft")
    room = Room(lab)
    for screen in room.screens.values():
        screen.host.run(["nft", "add table ip f; add chain ip f i { type filter hook input priority 0; }; "
                                f"add rule ip f i udp dport {PORT} drop"])
    room.expect_fault("stream .*firewall")
    for screen in room.screens.values():
        screen.host.run(["nft", "delete table ip f"])
    room.expect_pictures()


def test_a_decoder_without_its_cable(lab):
    room = Room(lab)
    for screen in room.screens.values():
        screen.host.unplug()
    room.expect_fault("no carrier")
    for screen in room.screens.values():
        screen.host.plug()
    room.expect_pictures()


def test_a_switch_that_forgets_who_wants_the_stream(lab):
    """It heard one query and then none; its memory is cut from 260 s to 5 s."""
    room = Room(lab)
    command(["ip", "link", "set", "br0", "type", "bridge", "mcast_querier", "0", "mcast_membership_interval", "500"])
    room.monitor.query_groups()
    room.expect_fault("querier|switch")
    command(["ip", "link", "set", "br0", "type", "bridge", "mcast_querier", "1", "mcast_membership_interval", "26000"])
    room.monitor.query_groups()
    room.expect_pictures()


# ---- the decoder

def test_a_decoder_whose_agent_is_killed(lab):
    room = Room(lab)
    for decoder in room.decoders.values():
        decoder.kill()
    room.expect_fault("^BROKEN +screen ")
    case.equal(room.is_right(OWN), True, "yoke-screen goes on")
    room.start_decoders()
    room.expect_pictures()


def test_a_player_that_hangs_and_one_that_is_not_there(lab):
    room = Room(lab)
    player = room.decoders[OTHER].status()["self"]["driver_status"]["detail"]
    player = int(re.search(r" pid (\d+)", player)[1])
    os.kill(player, signal.SIGSTOP)
    room.screens[OWN].process.kill()
    room.expect_fault("is stopped by a signal", OTHER)
    room.expect_fault("no player at", OWN)
    os.kill(player, signal.SIGCONT)
    room.screens[OWN].start()
    room.expect_pictures()


def test_a_player_that_is_not_installed(lab):
    room = Room(lab)
    decoder = room.decoders[OTHER]
    decoder.config["driver"] = {**DRIVERS[OTHER], "command": ["ffplai", *FFPLAY[1:]]}
    decoder.write_config()
    decoder.stop()
    room.start_decoders(OTHER)
    room.expect_fault("driver .*ffplai", OTHER)
    decoder.config["driver"] = DRIVERS[OTHER]
    decoder.write_config()
    decoder.stop()
    room.start_decoders(OTHER)
    room.expect_pictures()


# ---- all of them

def test_a_power_cut_after_which_the_screens_are_back_first(lab):
    room = Room(lab)
    for process in (*room.encoders.values(), *room.decoders.values(), *(source.process for source in room.sources.values())):
        process.kill()
    room.start_decoders()
    room.expect_fault("^BROKEN +source .*(is offline|was not found)")
    for colour, source in room.sources.items():
        source.start()
        room.encoders[colour].start()
    room.expect_pictures()


def test_somebody_who_switches_again_and_again(lab):
    room = Room(lab)
    start = time.monotonic()
    for number in range(QUICK_SWITCHES):
        for name, decoder in room.decoders.items():
            case.pair(decoder, name, ("blue", "red")[number % 2], wait="applied")
    room.expect_pictures()
    seen = room.screens[OWN].eye.seen_since(start)
    case.true(set(seen) <= {"red", "blue"}, f"seen by yoke-screen: {seen}")
