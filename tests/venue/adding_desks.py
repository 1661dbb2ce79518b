"""yoke add, change and remove for desks and computers, on a host without input devices.

tests/booted passes a key through them.
"""

import json
import re
import shutil
import time
from typing import Any

import agent
from box import Box
from box_host import FAKE_ENCODER, BoxHost
from case import equal, exits, refused, true
from lab import Lab, wait_for


class Host(BoxHost):
    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, encoder=FAKE_ENCODER)
        self.isolate_devices()
        exits(self.yoke("keygen", "--interface", "eth0"), 0, "keygen")
        self.tv = self.box.node("tv", "consumer").commission().start()

    def run(self, line: str) -> agent.Result:
        return self.yoke(*line.split())

    def config(self, node: str) -> dict[str, Any]:
        return dict(json.loads((self.etc / f"{node}.json").read_text()))

    def neighbor(self, name: str) -> Box:
        box = Box(self.host.lab, name)
        for file in ("site.json", "site.psk"):
            shutil.copy(self.etc / file, box.etc)
        return box

    def files(self) -> set[str]:
        return {str(path) for path in (*self.etc.parent.rglob("*"), *self.box.state.glob("*.json"))}


def test_a_desk_is_added_whole_or_not_at_all(lab: Lab) -> None:
    host = Host(lab)
    before = host.files()
    for words, said in (
        ("d", "--computers"),
        ("d --computers ,", "empty"),
        ("d --computers a,a", "twice"),
        ("d --computers a/b", "a/b"),
        ("d --computers a --from test", "no such option"),
        ("d" * 59 + " --computers a", "58"),
    ):
        refused(host.run(f"add desk {words}"), 64, said)
    refused(host.run("add desk tv --computers a --audio hw:1"), 73, "already exists")
    host.systemd.before_command = lambda line: (
        "planted failure" if line.startswith("enable") and "-input" in line else None
    )
    for node in ("d", "tv"):
        true(
            "planted failure" in exits(host.run(f"add desk {node} --computers a"), 78, "a failed start").err,
            "its cause",
        )
    host.systemd.before_command = lambda _: None
    equal(host.files(), before, "the files after failures")

    added = exits(host.yoke("add", "desk", "d", "--computers", "a, b", "--name", "Edit"), 0, "add")
    true("takes over all keyboards" in added.err and "b is not a known computer" in added.err, added)
    equal(
        host.config("d-input"),
        {
            "node": {"role": "producer", "kind": "usb", "name": "Edit keyboard"},
            "driver": {"type": "input", "computers": ["a", "b"]},
        },
        "the input node",
    )
    equal(host.config("d")["node"]["name"], "Edit", "the screen's name")
    refused(host.run("add desk tv --computers a"), 73, "already uses this host's keyboards")
    refused(host.run("change d --computers b --name Other"), 64, "two commands")
    refused(host.run("change tv --computers b"), 64, "does not apply")
    refused(host.run("change d --hotkey f13"), 78, "f13", "caps-lock")
    exits(host.run("change d --computers b,a --hotkey menu"), 0, "change")
    equal(host.config("d-input")["driver"], {"type": "input", "computers": ["b", "a"], "hotkey": "menu"}, "the change")
    exits(host.run("remove d"), 0, "remove")
    equal(host.files(), before, "the files after the removal")


def start_computer(host: Host) -> agent.Agent:
    """Returns its port. The screen tv shows it."""
    rack = host.neighbor("rack")
    rack.node("pc", "producer", media={"n": 1}).commission().start()
    exits(host.run("pair tv pc --wait active --timeout 60"), 0, "pair")
    return rack.node("pc-input", "consumer", node={"role": "consumer", "kind": "usb"}).commission().start()


def test_a_removed_desk_frees_its_computer(lab: Lab) -> None:
    host = Host(lab)
    port = start_computer(host)
    exits(host.run("add desk d --computers pc"), 0, "add")
    exits(host.run("pair d pc --timeout 60"), 0, "pair")
    port.wait_shows("d-input")
    pairing = port.saved()["pairing"]
    true("\nyoke unpair pc-input\n" in exits(host.run("remove d --dry-run"), 0, "a dry run").out, "the script")
    equal(port.saved()["pairing"], pairing, "the port after a dry run")
    exits(host.run("remove d"), 0, "remove")
    port.wait_state("idle")
    wait_for("the port forgets the desk", lambda: "d-input" not in [node["id"] for node in port.status()["nodes"]])

    exits(host.run("add desk tv --computers pc"), 0, "add")
    port.wait_shows("tv-input")
    wait_for("the desk hears of that", lambda: re.search(r"\npc-input .* tv-input", host.run("list").out))
    port.stop()
    true(
        '"yoke unpair pc-input"' in exits(host.run("remove tv-input"), 0, "remove").err,
        "the remedy for an offline port",
    )


def test_a_port_stays_paired_while_its_desk_runs(lab: Lab) -> None:
    host = Host(lab)
    port, copy = start_computer(host), host.neighbor("copy")
    exits(host.run("add desk tv --computers pc --no-service"), 0, "add")
    desk = host.box.node("tv-input", "producer", **host.config("tv-input")).start()
    port.wait_shows("tv-input")
    pairing = port.saved()["pairing"]
    exits(host.run("remove tv-input"), 75, "a manually started agent")
    copy.write("tv-input.json", host.config("tv-input"))
    exits(copy.yoke("remove", "tv-input"), 0, "removing a copy")
    copy.write("tv-input.json", host.config("tv-input"))
    copy.write("site.json", {**host.config("site"), "network": {"interface": "missing0"}})
    true(
        "may still be paired with tv-input" in exits(copy.yoke("remove", "tv-input"), 0, "no network").err,
        "the warning",
    )
    equal(port.saved()["pairing"], pairing, "the port")
    desk.stop()
    host.tv.stop()
    exits(host.run("remove tv-input"), 0, "remove, with no agent to ask")
    port.wait_state("idle")


def test_why_waits_for_the_keyboard_on_a_host_without_agents(lab: Lab) -> None:
    host = Host(lab)
    start_computer(host)
    exits(host.run("add desk tv --computers pc"), 0, "add")
    laptop = host.neighbor("laptop")
    started = time.monotonic()
    laptop.yoke("why", "tv")
    true(time.monotonic() - started >= 2.6, "it listens until every node has announced itself")
    wait_for("the keyboard's check", lambda: "keyboard" in laptop.yoke("why", "tv").out)


def test_a_damaged_input_file_is_named(lab: Lab) -> None:
    host = Host(lab)
    before = host.files()
    exits(host.run("add desk d --computers a"), 0, "add")
    (host.etc / "d-input.json").write_text('{"driver": {"type": "input",')
    refused(host.run("change d --computers b"), 78, "d-input.json")
    refused(host.run("add desk tv --computers a"), 78, "d-input.json")
    warning = exits(host.run("remove d"), 0, "remove").err
    true("d-input.json" in warning and '"yoke remove d-input"' in warning, warning)
    exits(host.run("remove d-input"), 0, "the remedy")
    equal(host.files(), before, "the files after the removal")


def test_a_source_with_auto_has_max_pixels_while_it_is_a_computer(lab: Lab) -> None:
    host, own, commands = Host(lab), 3840 * 2160, []
    host.systemd.before_command = commands.append
    added = exits(host.run("add source pc --from capture:/dev/null --json"), 0, "add")
    equal(
        (json.loads(added.out), added.err.count("yoke change pc --size auto")),
        ({"saved": True}, 1),
        "the result and the hint",
    )
    equal(host.config("pc")["driver"], {"type": "igmp", "source": "capture:/dev/null"}, "the default")
    for line, pixels in (("change pc --size auto", None), ("add computer pc", own), ("remove pc-input", None)):
        commands.clear()
        exits(host.run(line), 0, line)
        equal(host.config("pc")["driver"].get("max_pixels"), pixels, f"max_pixels after {line}")
        true(any(command.startswith("restart yoke-agent@pc.") for command in commands), commands)
    host.systemd.before_command = lambda line: "planted failure" if line.startswith("enable") else None
    exits(host.run("add computer pc"), 78, "a failed start")
    true("max_pixels" not in host.config("pc")["driver"], "the source is restored")

    refused(host.run("change pc --from test --size auto"), 64, 'use a size such as "1920x1080"')
    for line, pixels in (
        ("add computer b --size auto", own),
        ("change b --from rtsp://127.0.0.1/a", 1920 * 1080),
        ("change b --from desktop", own),
        ("change b --from test", None),
        ("change b --from desktop --size auto", own),
        ("change b --reset size", own),
        ("remove b-input", own),
        ("change b --size auto", None),
    ):
        result = exits(host.run(line if line.startswith("remove") else f"{line} --no-service"), 0, line)
        equal(
            (host.config("b")["driver"].get("max_pixels"), "--size auto" in result.out),
            (pixels, False),
            f"max_pixels and the hint after {line}",
        )


def test_a_new_source_with_a_chosen_group_is_said_to_be_encrypted(lab: Lab) -> None:
    def warns(*words: str) -> bool:
        return "cannot show it; if they must" in exits(host.yoke(*words), 0, " ".join(words)).err

    host = Host(lab)
    add = ("add", "source", "b", "--dry-run", "--from", "test")
    equal(warns(*add), False, "a warning for a new source")
    equal(warns(*add, "--stream", "239.10.7.8:5004"), True, "a warning for a chosen group")
    equal(warns(*add, "--stream", "239.10.7.8:5004", "--plain"), False, "a warning for a plain source")
    refused(host.yoke(*add, "--plain", "--encrypt"), 64, "--plain cannot be combined with --encrypt")


def test_a_computer_gets_low_delay_with_its_sound(lab: Lab) -> None:
    host = Host(lab)
    card = "--from capture:/dev/null"
    for words, is_low in (
        (f"computer pc {card} --audio hw:1", True),
        (f"computer pc {card} --audio hw:1 --no-low-delay", False),
        (f"computer pc {card}", False),
        (f"source pc {card} --audio hw:1", False),
    ):
        equal('"low_delay": true' in exits(host.run(f"add {words} --dry-run"), 0, words).out, is_low, words)
    refused(host.run(f"add computer pc {card} --audio hw:1 --low-delay --no-low-delay"), 64, "cannot be combined")

    exits(host.run(f"add computer pc {card} --no-service"), 0, "add")
    for words, is_low in (
        ("--audio hw:1", True),
        ("--no-low-delay", None),
        ("--audio hw:2", None),
        ("--reset audio", None),
        ("--audio hw:1 --reset low-delay", None),
    ):
        exits(host.run(f"change pc {words} --no-service"), 0, words)
        equal(host.config("pc")["driver"].get("low_delay"), is_low, f"low delay after {words}")


def test_a_computers_output_suits_its_picture(lab: Lab) -> None:
    host = Host(lab)
    before = host.files()
    for words, output, is_encrypted in (
        ("", "uinput", True),
        ("--from capture:/dev/null", "gadget", True),
        ("--from test --output uinput", "uinput", True),
        ("--from test --output uinput --plain", "uinput", False),
        ("--stream 239.10.7.7:5004", "gadget", False),
    ):
        script = exits(host.run(f"add computer pc --dry-run {words}"), 0, words).out
        true(f'"output": "{output}"' in script and f"/{output}.conf" in script, script)
        equal('"encrypt": true' in script, is_encrypted, f"encryption with {words}")
        equal(
            '"max_pixels": 8294400' in script, words in ("", "--from capture:/dev/null"), f"its own size with {words}"
        )
    refused(host.run("add computer tv"), 73, "not a video source")

    host.neighbor("rack").node("tx", "producer", media={"n": 1}).commission().start()
    exits(host.run("pair tv tx --wait active --timeout 60"), 0, "the source is known")
    exits(host.run("add computer tx --no-service"), 0, "a source on another host")
    equal(
        (host.config("tx-input")["driver"]["output"], (host.etc / "tx.json").exists()),
        ("gadget", False),
        "what is added",
    )
    exits(host.run("remove tx"), 0, "remove")
    added = exits(host.run("add computer pc --size 640x360 --no-service"), 0, "a desktop").out
    true("lightdm.conf.d" in added and "sddm.conf.d" in added, added)
    for words, pixels in (("--frame-rate 10", None), ("--reset size", 3840 * 2160), ("--from test", None)):
        exits(host.run(f"change pc {words} --no-service"), 0, words)
        equal(host.config("pc")["driver"].get("max_pixels"), pixels, f"max_pixels after {words}")
    exits(host.run("remove pc"), 0, "remove")
    shutil.rmtree(host.controller)
    refused(host.run("add computer pc --from test"), 78, "no USB device controller")
    equal(host.files(), before, "the files")

    host.box.node("tv-input", "consumer")
    true(
        "tv-input" not in exits(host.run("remove tv --dry-run"), 0, "remove").out, "a node with another driver is kept"
    )
    host.box.write("site.json", {"network": {"interface": "eth0"}, "psk_file": None})
    true("always encrypted" in exits(host.run("add computer pc"), 78, "a site without a key").err, "its cause")
