"""A KVM desk types into the computer that it shows, and into no other."""

import contextlib
import json
import re
from collections.abc import Iterator

import case
import usb
from building import Building
from follow import put
from lab import wait_for
from node import KEY_FILE, WAIT_S
from office import NULL, Computer, Desk, office
from watcher import REL_WHEEL, REL_X, REL_Y, name_of

# Linux's codes of the keys that HID's keyboard page has.
HID_KEYS = [*range(1, 84), *range(85, 101), *range(102, 112), *range(113, 118), 119, *range(121, 139), *range(183, 195)]
LOCK_KEYS = [58, 69, 70]
BUTTONS = [*range(272, 280)]


@contextlib.contextmanager
def fake_input(desk: Desk, arguments: str) -> Iterator[None]:
    guest = desk.guest
    guest.run("modprobe uinput")
    known = desk.input.log().count("reading /dev/input")
    process = guest.spawn("fake.log", f"fake_input {arguments}")
    wait_for("the desk reads the device", lambda: desk.input.log().count("reading /dev/input") > known, WAIT_S)
    guest.run(f"kill -USR1 {process}")
    yield
    guest.run(f"kill {process}")
    guest.wait_for("the device is gone", "rmmod uinput")


def wait_caps_lock(desk: Desk, is_on: bool) -> None:
    desk.guest.wait_for(
        f"Caps Lock's LED is {is_on:d}",
        f"grep -qx {is_on:d} /sys/bus/usb/devices/1-1:1.0/*:*/input/*/*::capslock/brightness",
    )


def check_mouse(desk: Desk, computer: Computer) -> None:
    desk.guest.move(700, -300)
    for button in ("wheel-up", "left", "right"):
        desk.guest.button(button, True)
        desk.guest.button(button, False)
    computer.input.expect("<left><right>")
    case.equal(
        [computer.input.motion[axis] for axis in (REL_X, REL_Y, REL_WHEEL)],
        [700, -300, 1],
        f"the motion at {computer.id}",
    )


def check_fast_mouse(desk: Desk, computer: Computer) -> None:
    computer.input.motion.clear()
    with fake_input(desk, "mouse"):
        wait_for("the pointer moves", lambda: computer.input.motion[REL_X] > 8000, WAIT_S)
        desk.type("while it moves")
        computer.input.expect("while it moves")


def test_text_arrives_whole_on_both_sides_of_the_hotkey(building: Building) -> None:
    with office(building) as (desk, linux, board):
        desk.type("nobody")
        for computer in (board, linux):
            desk.select(computer)
            desk.check_types_at(computer, f"hello {computer.number}")
        for key, before, after in ((2, linux, board), ("spc", board, linux), ("spc", linux, board), (1, board, linux)):
            desk.type("before")
            desk.hotkey(key)
            desk.type("after")
            before.input.expect("before")
            after.input.expect("after")
            desk.wait_shows(after)
        desk.hotkey(9)  # not on the list
        linux.input.expect(name_of(97) + name_of(10))
        desk.check_types_at(linux)

        for before, after in ((linux, board), (board, linux)):
            desk.guest.hold("x")
            wait_for("the key repeats", lambda seen=before.input, count=before.input.repeats: seen.repeats > count)
            desk.select(after)
            before.input.expect("x")
            desk.check_types_at(after)
            desk.guest.release("x")

        desk.screen.pair(board.id)
        desk.check_types_at(board)
        desk.screen.unpair()
        board.wait_free()
        desk.type("nobody")
        desk.select(board)
        desk.check_types_at(board)
        case.equal((linux.input.opened, board.input.opened), (2, 2), "the devices that each computer has ever seen")


def test_all_keys_the_mouse_and_the_leds_work(building: Building) -> None:
    with office(building) as (desk, linux, board):
        for computer, other in ((linux, board), (board, linux)):
            desk.select(computer)
            check_mouse(desk, computer)
            for keys in (HID_KEYS + LOCK_KEYS, BUTTONS):  # a program reads two devices in any order
                with fake_input(desk, "keys " + " ".join(map(str, keys))):
                    computer.input.expect("".join(map(name_of, keys)))
            desk.chord("caps_lock")
            wait_caps_lock(desk, True)
            desk.select(other)
            wait_caps_lock(desk, False)
            desk.select(computer)
            wait_caps_lock(desk, True)
            desk.chord("caps_lock")
            wait_caps_lock(desk, False)
            computer.input.expect("<caps><caps>")
        interfaces = board.guest.run("cat /sys/devices/platform/dummy_hcd.0/usb*/*-1/*:1.*/modalias")
        case.equal(re.findall(r"ic03isc01ip(..)", interfaces), ["01", "02"], "the boot protocols")


def test_a_fast_mouse_loses_no_key(building: Building) -> None:
    with office(building) as (desk, linux, board):
        for computer in (linux, board):
            desk.select(computer)
            check_fast_mouse(desk, computer)


def test_keystrokes_are_in_no_log_and_no_capture(building: Building) -> None:
    secret = "correcthorsebatterystaple"
    chord = sum(1 << code for code in (16, 30, 44)).to_bytes(32, "little")  # Q, A and Z in a report
    with office(building) as (desk, linux, board):
        for computer in (linux, board):
            desk.select(computer)
            logs = [node.log() for node in (desk.input, computer.port)]
            with desk.guest.capture() as capture:
                desk.type(secret)
                desk.chord("q", "a", "z")
                computer.input.expect(secret + "qaz")
            traffic = capture.read_bytes()
            case.true(traffic.count(b"\x17\x03\x03") >= len(secret), "the capture has the TLS records")
            case.true(chord not in traffic and secret.encode() not in traffic, "the capture has no keys")
            for node, before in zip((desk.input, computer.port), logs, strict=True):
                added = node.log().removeprefix(before)
                case.true(
                    secret not in added and added.count("\n") < len(secret) / 2, f"{node.id} logs no keys: {added}"
                )


def test_a_second_desk_watches_until_the_computer_is_free(building: Building) -> None:
    with office(building) as (first, linux, board):
        second = Desk(building, linux.guest, "desk-2")
        second.wait_ready()
        first.select(board)
        second.hotkey(board.number)
        second.type("early")
        second.wait_shows(board)
        wait_for(
            "yoke why names the holder",
            lambda: "desk-1 has" in second.screen.yoke("why desk-2").out,
            WAIT_S,
            lambda: second.screen.yoke("why desk-2"),
        )
        second.type("watching")
        first.check_types_at(board)
        first.select(linux)
        second.check_types_at(board)
        first.check_types_at(linux)  # the second desk is on that host, and must not read yoke's own keyboard


def test_usb_devices_follow_the_screen_to_the_computer(building: Building) -> None:
    desk = building.desk
    computers = {"pc-1": building.screen, "pc-2": building.attic}
    usb.export(building, "1-1").start()
    building.node(desk, "monitor", "consumer", NULL, kind="hdmi").start()
    desk.write("/disk/control.json", json.dumps({"psk_file": KEY_FILE, "database": "/disk/control.db"}))
    control = desk.spawn("control.log", "yoke control --config /disk/control.json")
    for name, guest in computers.items():
        building.node(guest, name, "producer", NULL, kind="hdmi", media={"of": name}).start()
        usb.importer(building, guest, f"{name}-usb").start()
        put(desk, f"/screens/{name}-usb", {"belongs": name})
    put(desk, "/sources/devices", {"belongs": "monitor"})
    for shown in ("pc-1", "pc-2", None):
        desk.call(f"yoke switch monitor {f'--to {shown}' if shown else '--off'}")  # an emulated screen may answer late
        for name, guest in computers.items():
            usb.wait_ports(guest, int(name == shown))
        if shown:
            usb.press_until_seen(desk, computers[shown])
    desk.run(f"kill {control}")
    desk.wait_for("control has ended", f"! kill -0 {control}")
