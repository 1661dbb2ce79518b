"""A USB port loses no data and leaves no key down. `driver` has further options of the source's driver,
so that other themes can run these tests with another transport."""

import contextlib

import case
import usb
from guest import SERIAL
from lab import PATIENCE

LONG_S = 120 * PATIENCE
KEYBOARD_ID, SERIAL_ID, STICK_ID = "1-1", "1-2", "2-4"
TEXT = "written through the network\n" * 4000
KEY_A = "xxd -p -c 24 /run/keys.log | grep -q 01001e00{:02x}000000$"  # EV_KEY, KEY_A, value
KEY_UP, KEY_REPEAT = KEY_A.format(0), KEY_A.format(2)


def paired(building, *busids, **driver):
    devices, seat = usb.room(building, *busids, **driver)
    seat.pair("devices")
    return devices, seat


def says(node, *parts):
    def has_parts(me):
        text = me["err"] or (me["driver_status"] or {}).get("detail", "")
        return all(part in text for part in parts)

    return node.wait_me(f"says {parts}", has_parts, LONG_S)


def find_disk(guest):
    name = guest.wait_for("the stick is a disk", "ls -l /sys/block | grep vhci_hcd | grep -o 'sd[a-z]*$'", usb.USE_S)
    return f"/dev/{name.strip()}"


def write_command(name):
    return f"yes '{TEXT.splitlines()[0]}' | head -c {len(TEXT)} >/mnt/{name}"


@contextlib.contextmanager
def no_writeback(guest):
    """Only a flush brings written data to the stick."""
    guest.run("echo 0 >/proc/sys/vm/dirty_writeback_centisecs")
    yield
    guest.run("echo 500 >/proc/sys/vm/dirty_writeback_centisecs")


@contextlib.contextmanager
def unwritten_file(building, name):
    """The imported stick is mounted, and has a file that is only in the port's memory."""
    screen = building.screen
    with no_writeback(screen):
        screen.wait_for("the stick is mounted", f"mount -t ext4 -o commit=600 {find_disk(screen)} /mnt")
        screen.run(write_command(name))
        case.true(building.desk.read_stick(name) != TEXT.encode(), "the file is not on the stick yet")
        yield
        screen.run("umount /mnt")


def expect_file(building, name):
    found = building.desk.read_stick(name)
    case.true(found == TEXT.encode(), f"{name} on the source's stick: {len(found)} of {len(TEXT)} bytes")


def hold_key(building):
    screen = building.screen
    event = screen.wait_for(
        "the keyboard is an input device",
        "grep -A 5 'Name=.*USB Keyboard' /proc/bus/input/devices | grep -o 'event[0-9]*'",
    ).strip()
    screen.run("rm -f /run/keys.log")
    reader = screen.spawn("keys.log", f"cat /dev/input/{event}")  # it ends with the import
    screen.wait_for("the keyboard is read", f"ls -l /proc/{reader}/fd | grep -q {event}")
    building.desk.hold("a")
    screen.wait_for("the key repeats", KEY_REPEAT)
    case.equal(screen.call(KEY_UP).status, 1, "the search for a key-up")


def stick_port(guest):
    return [port for port in usb.ports(guest) if port.devid.startswith("0002")]


def test_a_file_is_intact_after_another_device_is_replugged_and_after_an_unpair(building, **driver):
    desk, screen = building.desk, building.screen
    desk.format_stick()
    _, seat = paired(building, SERIAL_ID, STICK_ID, **driver)
    before = stick_port(screen)
    case.equal(len(before), 1, "imports of the stick")
    with unwritten_file(building, "first"):
        desk.unplug("2")
        seat.wait_me(
            "is active without the adapter",
            lambda me: me["state"] == "active" and SERIAL_ID + " on" not in me["driver_status"]["detail"],
            LONG_S,
        )
        desk.plug("2", SERIAL)
        says(seat, f"{SERIAL_ID} on port", f"{STICK_ID} on port")
        case.equal(stick_port(screen), before, "the stick's import")
        screen.run(write_command("second"))
        seat.unpair()
        expect_file(building, "first")
        expect_file(building, "second")
        notice = f"{STICK_ID} was flushed and detached while mounted at /mnt"
        says(seat, notice)
        seat.wait_log(notice)


def test_a_stop_of_the_agent_flushes_a_disk_that_is_mounted_in_another_namespace(building, **driver):
    screen = building.screen
    building.desk.format_stick()
    _, seat = paired(building, STICK_ID, **driver)
    disk = find_disk(screen)
    screen.wait_for("the disk can be read", f"head -c 512 {disk} >/dev/null")
    with no_writeback(screen):
        holder = screen.spawn(
            "holder.log",
            f'unshare -m sh -c "mount -t ext4 -o commit=600 {disk} /mnt && '
            f'{write_command("file")} && echo written && exec sleep 1000"',
        )
        screen.wait_for("the file is written", "grep -q written /run/holder.log")
        case.true(building.desk.read_stick("file") != TEXT.encode(), "the file is not on the stick yet")
        seat.stop()
        expect_file(building, "file")
        screen.run(f"kill {holder}")


def test_a_flush_to_a_source_that_is_gone_is_given_up_only_by_a_stop(building, **driver):
    building.desk.format_stick()
    _, seat = paired(building, STICK_ID, **driver)
    with unwritten_file(building, "lost"):
        building.desk.cable(False)
        seat.unpair(wait="applied")
        says(seat, f"disk {STICK_ID} at /mnt cannot be flushed while {building.desk.address} is unreachable")
        seat.stop()
        seat.wait_log(f"at /mnt without a complete flush (host {building.desk.address} is unreachable)")
        building.screen.wait_for("the flush has ended", "! pidof yoke-agent")
        building.desk.cable(True)


def test_a_disk_that_its_source_cuts_off_is_named_if_it_was_mounted(building, **driver):
    screen = building.screen
    building.desk.format_stick()
    devices, seat = paired(building, STICK_ID, **driver)
    screen.wait_for("the stick is mounted", f"mount -t ext4 {find_disk(screen)} /mnt")
    screen.run("umount /mnt")
    building.desk.run(f"usbip unbind -b {STICK_ID}")
    devices.stop()
    seat.wait_log("is free: the device was released")
    devices.start().wait_state("active")
    seat.wait_state("active", LONG_S)
    case.equal(seat.me()["faults"], [], "faults after the loss of a disk that was unmounted")
    with unwritten_file(building, "lost"):
        building.desk.run(f"usbip unbind -b {STICK_ID}")
        devices.stop()
        seat.wait_log(f"{STICK_ID} was lost while mounted at /mnt")
        seat.wait_me(
            "warns while the source is offline",
            lambda me: {"source-unreachable", "usb-not-flushed"} <= set(me["faults"]),
            LONG_S,
        )


def test_a_held_key_is_released_when_the_cable_is_cut_and_the_stick_stays(building, **driver):
    desk, screen = building.desk, building.screen
    _, seat = paired(building, KEYBOARD_ID, STICK_ID, **driver)
    before = stick_port(screen)
    for end in (desk, screen):
        hold_key(building)
        end.cable(False)
        screen.wait_for("the key is up", KEY_UP)
        usb.wait_ports(screen, 1)
        desk.release("a")
        end.cable(True)
        usb.wait_ports(screen, 2)
        seat.wait_state("active", LONG_S)
        case.equal(stick_port(screen), before, "the stick's import")
    usb.press_until_seen(desk, screen)


def test_a_silent_or_killed_agent_of_the_source_ends_no_import(building, **driver):
    desk, screen = building.desk, building.screen
    devices, seat = paired(building, KEYBOARD_ID, **driver)
    local = usb.wait_ports(screen, 1)[0].local
    devnum = screen.run(f"cat /sys/bus/usb/devices/{local}/devnum")
    for silence, revive in (
        (lambda: desk.run(f"kill -STOP {devices.process}"), lambda: desk.run(f"kill -CONT {devices.process}")),
        (devices.kill, devices.start),
    ):
        silence()
        says(seat, "offline")  # takes longer than to find a host unreachable
        usb.press_until_seen(desk, screen)
        revive()
        seat.wait_state("active", LONG_S)
    case.equal(screen.run(f"cat /sys/bus/usb/devices/{local}/devnum"), devnum, "the device's number")
    case.true("is released" not in seat.log(), "no release in the log")


def test_autosuspend_is_undone(building, **driver):
    screen = building.screen
    _, seat = paired(building, KEYBOARD_ID, **driver)
    power = f"/sys/bus/usb/devices/{usb.wait_ports(screen, 1)[0].local}/power"
    usb.press_until_seen(building.desk, screen)
    screen.run(f"kill -STOP {seat.process}; echo 0 >{power}/autosuspend_delay_ms; echo auto >{power}/control")
    screen.wait_for("the keyboard is suspended", f"grep -qx suspended {power}/runtime_status")
    screen.run(f"kill -CONT {seat.process}")
    screen.wait_for("it is awake", f"grep -qx on {power}/control && grep -qx active {power}/runtime_status")
    usb.press_until_seen(building.desk, screen)


def test_a_firewall_that_drops_the_port_is_named(building, **driver):
    _, seat = usb.room(building, KEYBOARD_ID, **driver)
    building.desk.drop_port(3240)
    seat.pair("devices", wait="applied")
    says(seat, f"no answer from {building.desk.address}:3240", "firewall")
    building.desk.open_ports()
    seat.wait_state("active", LONG_S)
