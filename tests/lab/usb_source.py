"""What a source takes from its host, and how it watches and frees its imports."""

import time

import case
import usb
from guest import HUB, KEYBOARD, MOUSE, STORAGE_TEXT
from lab import PATIENCE, wait_for

LONG_S = 120 * PATIENCE
PAST_THE_GRACE_S = 15  # a probe and the source's grace take 9 s


def says(node, text):
    return node.wait_me(f"says {text!r}", lambda me: text in (me["err"] or ""))


def wait_exports(node, *busids):
    return node.wait_me(
        f"exports {busids}",
        lambda me: me["state"] == "active" and sorted((me["media"] or {}).get("busids", [])) == sorted(busids),
    )


def export_sockets(building, *sockets, node_id="devices", **driver):
    return building.node(
        building.desk, node_id, "producer", {"type": "usbip", **usb.PLAIN, "sockets": list(sockets), **driver}
    )


def local_stick(desk):
    return "/dev/" + desk.wait_for("the stick is a disk", "cd /dev && ls sd? && head -c 1 sd? >/dev/null").strip()


def waiting_port(building):
    second = usb.importer(building, building.attic, "second").start()
    second.wait_hears("devices")
    second.pair("devices", wait="applied")
    says(second, "busy")
    return second


def test_a_mounted_stick_is_left_to_its_host_until_it_is_unmounted(building):
    desk = building.desk
    desk.format_stick()
    disk = local_stick(desk)
    desk.run(f"mount {disk} /mnt && echo precious >/mnt/file")
    devices, seat = usb.export(building, "1-1", "2-4").start(), usb.importer(building).start()
    says(devices, f"2-4: not exported: {disk[5:]} is mounted at /mnt; unmount it")
    seat.wait_hears("devices")
    seat.pair("devices")
    usb.press_until_seen(desk, building.screen)
    desk.run("umount /mnt")
    wait_exports(devices, "1-1", "2-4")
    case.equal(desk.read_stick("/file"), b"precious\n", "the file")


def test_swap_and_a_mount_in_another_namespace_are_left_to_the_host(building):
    desk = building.desk
    disk = local_stick(desk)
    desk.run(f"mkswap {disk} && swapon {disk}")
    devices = usb.export(building, "2-4").start()
    says(devices, f"is used as swap; run swapoff {disk}")
    devices.stop()
    desk.run(f"swapoff {disk}")
    desk.format_stick()
    holder = desk.spawn("holder.log", f"unshare -m sh -c 'mount {disk} /mnt && exec sleep 1000'")
    desk.wait_for("it is mounted there", f"grep {disk} /proc/{holder}/mounts")
    says(devices.start(), "is mounted in a container")
    desk.run(f"kill {holder}")
    wait_exports(devices, "2-4")


def test_a_socket_exports_whatever_is_plugged_in(building):
    desk = building.desk
    devices = export_sockets(building, "1-5").start()
    wait_exports(devices)
    case.equal(devices.me()["faults"], [], "faults of an empty socket")
    desk.plug("5", MOUSE)
    wait_exports(devices, "1-5")
    desk.unplug("5")
    wait_exports(devices)
    desk.plug("5", HUB)
    desk.plug("5.1", HUB)
    desk.plug("5.1.2", KEYBOARD)
    wait_exports(devices, "1-5.1.2")
    seat = usb.importer(building).start()
    seat.wait_hears("devices")
    seat.pair("devices")
    usb.press_until_seen(desk, building.screen)
    before = usb.ports(building.screen)
    devices.kill()
    wait_exports(devices.start(), "1-5.1.2")
    case.equal(usb.ports(building.screen), before, "the import after the source's crash")
    seat.stop()
    devices.stop()
    desk.reboot()  # removes the hubs


def test_unplugged_devices_leave_the_table_of_usbip_host(building):
    desk = building.desk
    desk.run("dmesg -c >/dev/null")
    devices, seat = export_sockets(building, "1-5").start(), usb.importer(building).start()
    seat.wait_hears("devices")
    seat.pair("devices", wait="applied")
    for plugged, busid in (({"5": MOUSE}, "1-5"), ({"5": HUB, "5.1": MOUSE}, "1-5.1"), ({"5": MOUSE}, "1-5")):
        for socket, device in plugged.items():
            desk.plug(socket, device)
        wait_exports(devices, busid)
        seat.wait_state("active", LONG_S)
        case.equal(usb.bound(desk), ([busid], [busid]), "bindings and table")
        desk.unplug("5")  # a hub goes together with its device
        wait_for("the table is empty", lambda: usb.bound(desk) == ([], []))
        seat.wait_state("pending")
        usb.wait_ports(building.screen, 0)
    desk.wait_for("nothing is pinned", f"! ls -l /proc/{devices.process}/fd | grep /dev/bus/usb")
    case.equal(desk.call("dmesg | grep -E 'BUG|Oops|WARNING|rebind failed'").out, "", "the kernel's complaints")


def test_a_socket_follows_a_change_of_id(building):
    desk = building.desk
    devices = export_sockets(building, "1-2").start()
    wait_exports(devices, "1-2")
    desk.unplug("2")
    desk.plug("2", MOUSE)
    desk.wait_for("the new device is bound", f"grep 0627 {usb.HOST_DRIVER}/1-2/idVendor")
    wait_exports(devices, "1-2")
    devices.stop()
    desk.reboot()  # restores the serial adapter


def test_a_socket_covers_both_of_its_buses_and_overlapping_sources_share_nothing(building):
    first = export_sockets(building, "1-3", "1-4").start()
    wait_exports(first, "1-3.1", "2-4")
    second = export_sockets(building, "1-1", "1-3", node_id="more", port=3241).start()
    detail = wait_exports(second, "1-1")["driver_status"]["detail"]
    case.true("1-3.1 is exported by another source" in detail, detail)
    first.stop()
    wait_exports(second, "1-1", "1-3.1")


def test_a_crashed_computer_frees_its_device_and_another_programs_import_stays(building):
    devices, seat = usb.room(building, "1-1", "1-2")
    seat.pair("devices")
    # An import that begins while the seat still enumerates its devices could be one of them, and would protect it.
    building.screen.wait_for("the serial port is ready", "test -e /dev/ttyUSB0")
    second = waiting_port(building)
    usb.bind_by_hand(building, building.desk, "1-3.1")
    usb.import_by_hand(building, building.attic, building.desk, "1-3.1")
    building.screen.cut_power()
    second.wait_state("active", LONG_S)
    devices.wait_log("seat at 10.77.0.2 is unreachable")
    usb.press_until_seen(building.desk, building.attic)
    building.screen.boot()


def test_a_computer_that_returns_from_a_crash_gets_its_device_again(building):
    devices, seat = usb.room(building, "1-1")
    seat.pair("devices")
    devices.wait_log("1-1: imported by 10.77.0.2 (seat)")
    second = waiting_port(building)  # by now the source has seen that the first is active
    second.stop()
    building.screen.cut_power()
    building.screen.boot()
    seat.start().wait_state("active", LONG_S)
    devices.wait_log("seat at 10.77.0.2 no longer has it")


def test_a_silent_agent_behind_a_firewall_keeps_its_stick(building):
    devices, seat = usb.room(building, "2-4")
    seat.pair("devices")
    before = usb.wait_ports(building.screen, 1)
    second = waiting_port(building)
    building.screen.drop_port("1-65535 tcp flags syn")
    seat.kill()
    wait_for("the source misses the port", lambda: not devices.nodes()["seat"]["live"], LONG_S)
    time.sleep(PAST_THE_GRACE_S)
    case.equal(usb.ports(building.screen), before, "the import")
    usb.read_block(building.screen, STORAGE_TEXT.decode())
    second.stop()
    building.screen.open_ports()
    seat.start().wait_state("active", LONG_S)


def test_a_stranger_is_named_and_left_alone(building):
    devices, seat = usb.room(building, "1-1")
    theirs = usb.import_by_hand(building, building.attic, building.desk, "1-1")
    devices.wait_log("1-1: imported by 10.77.0.3")
    devices.wait_log("no paired port explains the import by 10.77.0.3")
    me = devices.wait_me("warns", lambda me: "usb-unknown-importer" in me["faults"])
    case.equal(me["state"], "active", "the source's state")
    why = devices.yoke("why devices").out
    case.true("usb-unknown-importer" in why, why)
    seat.pair("devices", wait="applied")
    says(seat, "busy")
    time.sleep(PAST_THE_GRACE_S)
    case.equal(usb.ports(building.attic), [theirs], "the stranger's import")
    building.attic.run(f"usbip detach -p {theirs.number}")
    building.imports_of_others = []
    seat.wait_state("active", LONG_S)
    devices.wait_me("stops warning", lambda me: not me["faults"])
