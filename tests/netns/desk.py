"""A desk's switching, with real agents. Keyboards are FIFOs, and ports have the null driver: tests/lab delivers
keys."""

import json
import os
import signal
import socket
import struct
import time

import agent
import case
from lab import DEADLINE_S, Lab, preload, wait_for
from snoop_check import keeps_all, started

EV_KEY, RIGHT_CTRL = 1, 97
KEYS = {"1": 2, "2": 3, "space": 57}


def mock_keyboard() -> dict[str, str]:
    return {
        "LD_PRELOAD": preload("mock_keyboard"),
        "ASAN_OPTIONS": agent.SANITIZER_ENV["ASAN_OPTIONS"] + ":verify_asan_link_order=0",
    }


class Desk:
    def __init__(self, lab: Lab, name: str) -> None:
        self.keyboard = lab.dir / f"{name}.keyboard"
        os.mkfifo(self.keyboard)
        driver = {"type": "input", "computers": ["pc-1", "pc-2"], "devices": [str(self.keyboard)]}
        self.screen = case.decoder(lab, name)
        self.input = agent.Agent(self.screen.host, f"{name}-input", "producer", "usb", driver=driver).start(
            env=mock_keyboard()
        )

    def press(self, *keys: str, ports: tuple[str, ...] = ("pc-1-input", "pc-2-input")) -> None:
        """Presses these keys while the hotkey is held."""
        self.input.wait_state("active")
        case.wait_both(self.input, self.screen)
        for port in ports:
            self.input.wait_hears(port)
        never_stale = int(time.clock_gettime(time.CLOCK_BOOTTIME)) + 3600
        changes = [(RIGHT_CTRL, 1), *((KEYS[key], down) for key in keys for down in (1, 0)), (RIGHT_CTRL, 0)]
        self.keyboard.write_bytes(b"".join(struct.pack("llHHi", never_stale, 0, EV_KEY, *change) for change in changes))

    def wait_has(self, port: agent.Agent) -> None:
        self.screen.wait_shows(port.id.removesuffix("-input"))
        port.wait_shows(self.input.id)

    def wait_why(self, text: str) -> None:
        wait_for(f"yoke why says {text!r}", lambda: text in self.screen.yoke("why", self.screen.id).out)


def computers(lab: Lab) -> list[agent.Agent]:
    """Starts two computers, and returns their ports."""
    sources = [case.encoder(lab, "pc-1"), case.encoder(lab, "pc-2", media=case.OTHER_MEDIA)]
    return [case.decoder(lab, f"{source.id}-input", source.host, kind="usb") for source in sources]


def test_two_desks_share_two_computers_and_keep_all_rules(lab: Lab) -> None:
    checker = started(lab)
    one, two = computers(lab)
    left, right = Desk(lab, "left"), Desk(lab, "right")
    left.press("1")
    left.wait_has(one)
    case.pair(right.screen, "right", "pc-1")
    right.wait_why("has the keyboard of pc-1")
    left.press("space")
    left.wait_has(two)
    right.wait_has(one)
    right.wait_why("connected to pc-1")
    case.exits(right.screen.yoke("unpair", "right"), 0, "unpair")
    one.wait_state("idle")
    left.press("space", "space", "space")
    left.wait_has(one)
    two.wait_state("idle")
    keeps_all(checker, 20)


def test_a_desk_catches_up_after_a_power_cut_and_unpairs_a_returning_port(lab: Lab) -> None:
    checker = started(lab)
    one, two = computers(lab)
    desk = Desk(lab, "desk")
    desk.press("1")
    desk.wait_has(one)
    desk.input.kill()  # first, so that it repeats no request to a dead port
    one.kill()
    case.pair(desk.screen, "desk", "pc-2")
    desk.input.start(env=mock_keyboard())
    desk.wait_has(two)
    case.equal(one.saved()["pairing"]["producer"], "desk-input", "the old pairing")
    one.start()
    wait_for("the old port is unpaired", lambda: one.saved()["pairing"]["producer"] is None)
    keeps_all(checker, 20)


def test_the_hotkey_works_with_a_new_site_key(lab: Lab) -> None:
    one, two = computers(lab)
    desk = Desk(lab, "desk")
    desk.press("1")
    desk.wait_has(one)
    agent.key_file(lab.agent_dir, agent.KEY[::-1] + b"\n")
    for node in lab.agents:
        node.process.signal(signal.SIGHUP)
    for node in lab.agents:
        node.process.wait_log("configuration reloaded")
    desk.press("2")
    desk.wait_has(two)
    one.wait_state("idle")


def test_the_hotkey_wakes_a_computer_that_was_last_heard_before_a_restart(lab: Lab) -> None:
    source = case.encoder(lab, "pc-1")
    port = agent.Agent(source.host, "pc-1-input", "consumer", "usb", driver={"type": "input"}).start(
        env=mock_keyboard()
    )
    mac = json.loads(source.host.run(["ip", "-j", "link", "show", "eth0"]))[0]["address"]
    desk = Desk(lab, "desk")
    wait_for("the saved address", lambda: any(lab.agent_dir.rglob("*.wake")))
    for node in (port, source, desk.input):
        node.stop()
    desk.input.start(env=mock_keyboard())
    with source.host.entered(), socket.socket(type=socket.SOCK_DGRAM) as card:
        card.bind(("", 9))
        card.settimeout(DEADLINE_S)
        desk.press("1", ports=())
        case.equal(card.recv(200), b"\xff" * 6 + bytes.fromhex(mac.replace(":", "")) * 16, "the magic packet")


def test_why_names_a_stopped_input_node(lab: Lab) -> None:
    computers(lab)
    desk = Desk(lab, "desk")
    desk.press("1")
    desk.screen.wait_state("active")
    desk.input.stop()
    desk.wait_why("next: yoke why desk-input")
