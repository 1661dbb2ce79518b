"""A mounted disk loses nothing in switches, outages, restarts, crashes and changes of its source. YOKE_SEED chooses their order."""

import os
import random
import time

import agent
import case
import node
import usb
from building import Building
from guest import Guest
from lab import wait_for
from node import Node
from numbered import Writer
from usb_address import LEASE, with_addresses
from usb_encrypted import ENCRYPTED, NEXT_KEY, identity_of, reload_keys
from usb_port import (
    KEYBOARD_ID,
    LONG_S,
    SERIAL_ID,
    STICK_ID,
    expect_file,
    find_disk,
    paired,
    says,
    stick_port,
    unwritten_file,
)

SEED = int(os.environ.get("YOKE_SEED", "1"))
OUTAGE_S = 36  # longer than the fixed timeout of the poll for removable media
IN_USE = f"disk {STICK_ID} at /mnt is in use"
ENDING = "ending its import"


def mount(building: Building, guest: Guest) -> None:
    if building.desk.file_system == "vfat":
        guest.run("modprobe -a vfat nls_cp437 nls_ascii")
    guest.wait_for("the stick is mounted", f"mount -t {building.desk.file_system} {find_disk(guest)} /mnt")


def wait_keeps(port: Node) -> None:
    me = says(port, IN_USE)
    case.equal((me["state"], me["keeps"]), ("error", "devices"), f"{port.id}'s state and the disk's source")
    case.true("usb-disk-busy" in me["faults"], repr(me))


def outage(guest: Guest, seconds: float) -> None:
    guest.cable(False)
    time.sleep(seconds)
    guest.cable(True)


class Scene:
    """A source, the port that has its stick, another port, and a writer."""

    def __init__(self, building: Building, file_system: str, *others: str, **driver: bool) -> None:
        self.building, self.files = building, 0
        building.desk.format_stick(file_system)
        self.source, self.port = paired(building, STICK_ID, *others, **driver)
        self.other = usb.importer(building, building.attic, "second").start()
        self.other.wait_hears("devices", "seat")
        self.begin_writing()

    def begin_writing(self) -> None:
        self.files += 1
        mount(self.building, self.port.guest)
        self.writer = Writer(self.port.guest, f"file{self.files}")

    def leave(self) -> None:
        self.port.unpair(wait="applied")
        self.other.pair("devices", wait="applied")
        wait_keeps(self.port)
        self.writer.check_goes_on("a switch")

    def follow(self) -> None:
        self.writer.end()
        self.port.wait_state("idle", LONG_S)
        self.other.wait_state("active", LONG_S)
        self.writer.check_stored(self.building.desk)
        self.port.guest.run("umount /mnt")
        self.port, self.other = self.other, self.port

    def switch(self) -> None:
        self.leave()
        self.follow()
        self.begin_writing()

    def switch_and_back(self) -> None:
        self.leave()
        self.other.unpair()
        self.port.pair("devices", wait="applied")

    def outage(self) -> None:
        outage(self.port.guest, OUTAGE_S)

    def unpair_in_an_outage(self) -> None:
        self.source.guest.cable(False)
        self.port.unpair(wait="applied")
        says(self.port, "cannot be flushed")
        self.source.guest.cable(True)
        wait_keeps(self.port)
        self.port.pair("devices", wait="applied")

    def restart_port(self) -> None:
        self.port.restart()

    def restart_source(self) -> None:
        self.source.restart()

    def restart_both(self) -> None:
        self.port.guest.run(f"kill -INT {self.port.process}")
        self.port.wait_ended()
        self.source.restart()
        self.port.start()

    def select(self, *busids: str) -> None:
        self.source.config["driver"]["busids"] = list(busids)
        self.source.configure()
        self.source.restart()

    def add_and_remove_a_device(self) -> None:
        for busids in ([STICK_ID, KEYBOARD_ID], [STICK_ID]):
            self.select(*busids)
            usb.wait_ports(self.port.guest, len(busids))

    def remove_the_disk_and_add_it_again(self) -> None:
        self.select(KEYBOARD_ID)
        wait_keeps(self.port)
        self.select(STICK_ID)

    def crash_port(self) -> None:
        self.port.kill()
        self.port.start()

    def crash_source(self) -> None:
        self.source.kill()
        self.source.start()

    def finish(self) -> None:
        self.writer.end()
        self.port.unpair()
        self.writer.check_stored(self.building.desk)
        self.port.guest.run("umount /mnt")


def check_no_line_is_lost(building: Building, file_system: str, **driver: bool) -> None:
    scene = Scene(building, file_system, **driver)
    events = [
        scene.switch,
        scene.switch_and_back,
        scene.outage,
        scene.unpair_in_an_outage,
        scene.restart_port,
        scene.restart_source,
        scene.restart_both,
        scene.add_and_remove_a_device,
        scene.remove_the_disk_and_add_it_again,
        scene.crash_port,
        scene.crash_source,
    ]
    random.Random(f"{SEED} {file_system} {driver}").shuffle(events)
    print(f"seed {SEED}:", *(event.__name__ for event in events))
    for event in events:
        event()
        scene.source.wait_state("active", LONG_S)
        scene.port.wait_state("active", LONG_S)
        scene.writer.check_goes_on(event.__name__, LONG_S)
    scene.finish()


def test_no_line_is_lost_on_ext4_plain(building: Building) -> None:
    check_no_line_is_lost(building, "ext4")


def test_no_line_is_lost_on_ext4_encrypted(building: Building) -> None:
    check_no_line_is_lost(building, "ext4", **ENCRYPTED)


def test_no_line_is_lost_on_fat_plain(building: Building) -> None:
    check_no_line_is_lost(building, "vfat")


def test_no_line_is_lost_on_fat_encrypted(building: Building) -> None:
    check_no_line_is_lost(building, "vfat", **ENCRYPTED)


def test_a_disk_that_leaves_the_list_waits_until_it_is_free(building: Building) -> None:
    """The only selected device is not plugged in, so the source has nothing else to announce."""
    scene = Scene(building, "ext4", **ENCRYPTED)
    scene.select("1-9")
    wait_keeps(scene.port)
    time.sleep(OUTAGE_S + 5)  # longer than a source waits for any other importer
    for one in (scene.source, scene.port):
        one.restart()
        says(scene.source, "1-9: not plugged in")
        wait_keeps(scene.port)
        scene.writer.check_goes_on(f"a restart of {one.id}")
    why = scene.other.yoke("why seat").out
    case.true(IN_USE in why, why)
    scene.writer.end()
    wait_for("the source's host has the stick back", lambda: usb.driver_of(building.desk, STICK_ID) == "usb", LONG_S)
    scene.writer.check_stored(building.desk)
    case.true("may be lost" not in scene.source.log(), "the source has cut nothing off")
    scene.port.guest.run("umount /mnt")


def test_a_disk_that_leaves_the_list_is_cut_off_at_a_stock_client(building: Building) -> None:
    desk, attic = building.desk, building.attic
    devices = usb.export(building, STICK_ID, KEYBOARD_ID).start()
    devices.wait_state("active")
    for busid in (STICK_ID, KEYBOARD_ID):
        attic.wait_for("attach by hand", f"usbip attach -r {desk.address} -b {busid}")
    usb.wait_ports(attic, 2)
    devices.kill()  # a restart would be a stop, since no port has the disk
    devices.config["driver"]["busids"] = [SERIAL_ID]
    devices.configure()
    devices.start()
    usb.wait_ports(attic, 0)
    steps = [f"{KEYBOARD_ID}: unbound", f"{STICK_ID}: still imported, so unwritten", f"{STICK_ID}: unbound"]
    devices.wait_log(steps[-1])
    log = devices.log()
    case.equal(sorted(steps, key=log.index), steps, "the order in the source's log")


def test_a_new_key_ends_the_import_of_a_disk_that_has_left_the_list(building: Building) -> None:
    scene = Scene(building, "ext4", **ENCRYPTED)
    scene.select(KEYBOARD_ID)
    wait_keeps(scene.port)
    scene.source.kill()
    building.desk.write(node.KEY_FILE, NEXT_KEY)
    scene.source.start().wait_log(f"{STICK_ID}: {ENDING}: it began with another site key")
    usb.wait_ports(scene.port.guest, 0)
    scene.writer.end()
    scene.port.guest.run("umount /mnt")


def sysfs_folder(guest: Guest) -> str:
    return find_disk(guest).replace("/dev", "/sys/block")


def wait_timeout(guest: Guest, folder: str) -> None:
    guest.wait_for("a command times out", f"! grep -x 0x0 {folder}/device/iotmo_cnt", LONG_S)


def test_an_idle_disk_outlasts_an_outage_with_and_without_a_mount(building: Building) -> None:
    desk, screen = building.desk, building.screen
    desk.format_stick()
    _, seat = paired(building, STICK_ID, **ENCRYPTED)
    folder, reading = sysfs_folder(screen), f"dd if={find_disk(screen)} of=/dev/null iflag=direct count=1"
    with unwritten_file(building, "file"):
        screen.wait_for("it is not polled", f"grep -x 0 {folder}/events_poll_msecs")
        outage(desk, OUTAGE_S)
        screen.run(reading, LONG_S)  # as udev does after a change of the medium
    expect_file(building, "file")
    screen.wait_for("it is polled again", f"grep -x -- -1 {folder}/events_poll_msecs")
    desk.cable(False)
    wait_timeout(screen, folder)
    desk.cable(True)
    screen.wait_for("the disk is read", reading, LONG_S)
    case.equal(seat.wait_state("active", LONG_S)["faults"], [], "the faults")
    case.true("reattaching" not in seat.log(), "it is still the first import")


def scan_in_an_outage(building: Building, options: str, meanwhile: str = ":") -> Node:
    """Opens the mounted stick as vgs and blkid do. Returns the port."""
    desk, screen = building.desk, building.screen
    desk.format_stick()
    _, seat = paired(building, STICK_ID, **ENCRYPTED)
    mount(building, screen)
    folder = sysfs_folder(screen)
    screen.run(f"echo kept >/mnt/file; sync; mount -o remount,{options} /mnt")
    screen.wait_for("it is not polled", f"grep -x 0 {folder}/events_poll_msecs")
    desk.cable(False)
    scan = screen.spawn(
        "scan.log", f"sh -c 'dd if={find_disk(screen)} of=/dev/null count=1 & sleep 5; {meanwhile}; wait'"
    )
    wait_timeout(screen, folder)
    desk.cable(True)
    screen.wait_for("the scan has ended", f"! kill -0 {scan}", LONG_S)
    return seat


def expect_replaced(building: Building, seat: Node) -> None:
    seat.wait_log("has a disk that no longer answers")
    seat.wait_me("has it again", lambda me: me["state"] == "active" and "usb-not-flushed" in me["faults"], LONG_S)
    building.screen.run("umount /mnt")
    mount(building, building.screen)
    case.equal(building.screen.run("cat /mnt/file; umount /mnt"), "kept\n", "the file after the new import")


def test_a_scan_in_an_outage_that_kills_a_mount_is_reported(building: Building) -> None:
    expect_replaced(building, scan_in_an_outage(building, "rw", "seq 9000 >/mnt/lost; sync"))


def test_a_scan_in_an_outage_also_ends_an_idle_mount_that_is_writable(building: Building) -> None:
    """The port cannot tell it from one whose unwritten files the kernel has discarded."""
    expect_replaced(building, scan_in_an_outage(building, "rw"))


def test_a_read_only_mount_outlasts_a_scan_in_an_outage(building: Building) -> None:
    screen = building.screen
    seat = scan_in_an_outage(building, "ro")
    screen.wait_for("the file is read", "dd if=/mnt/file bs=4096 iflag=direct | grep -x kept", LONG_S)
    screen.run("umount /mnt")
    screen.wait_for("the port has examined it", f"grep -x -- -1 {sysfs_folder(screen)}/events_poll_msecs")
    case.equal(seat.wait_state("active", LONG_S)["faults"], [], "the faults")
    case.true("reattaching" not in seat.log(), "it is still the first import")


def test_a_disk_that_has_failed_is_reported_and_replaced(building: Building) -> None:
    """The test withholds the settings, so that a timeout breaks the disk."""
    screen = building.screen
    building.desk.format_stick()
    _, seat = paired(building, STICK_ID, **ENCRYPTED)
    mount(building, screen)
    folder, quirk = sysfs_folder(screen), f"/sys/bus/usb/devices/{stick_port(screen)[0].local}/avoid_reset_quirk"
    screen.wait_for("the settings are made", f"grep -x 1 {quirk} && grep -x 0 {folder}/events_poll_msecs")
    screen.run(f"echo kept >/mnt/file; sync; echo 0 >{quirk}; mount --bind /dev/null {quirk}")
    screen.run(f"echo 3 >{folder}/device/timeout")
    screen.drop_port(3240, "sport")  # so the stick gets a command, and waits for the rest of it
    screen.spawn("reader.log", "dd if=/mnt/file of=/dev/null bs=4096 iflag=direct")
    wait_timeout(screen, folder)
    screen.open_ports()
    expect_replaced(building, seat)


def test_the_keyboard_leaves_and_returns_while_both_ports_name_the_disk(building: Building) -> None:
    desk, screen, attic = building.desk, building.screen, building.attic
    scene = Scene(building, "ext4", KEYBOARD_ID, **ENCRYPTED)
    scene.leave()
    usb.press_until_seen(desk, attic)
    for port in (scene.port, scene.other):
        port.wait_me("names the fault", lambda me: me["verdict"]["code"] == "usb-disk-busy", LONG_S)
        why = port.yoke(f"why {port.id}").out
        case.true(IN_USE in why and "close its files" in why, why)
    refusal = scene.other.yoke("pair second devices --wait active --timeout 5")
    case.true(refusal.status != 0 and IN_USE in refusal.out + refusal.err, repr(refusal))

    spare = usb.export(building, KEYBOARD_ID, guest=attic, node_id="spare", **ENCRYPTED).start()
    spare.wait_state("active")
    scene.port.wait_hears("spare")
    scene.port.pair("spare", wait="applied")
    scene.writer.check_goes_on("a switch to another source")
    wait_keeps(scene.port)
    case.equal(usb.status(attic, KEYBOARD_ID), 1, "the other source's keyboard")

    scene.other.unpair()
    scene.port.pair("devices", wait="applied")
    usb.press_until_seen(desk, screen)
    scene.writer.check_goes_on("the switch back")
    scene.finish()


def test_a_kept_disk_outlasts_a_key_rotation_and_restarts(building: Building) -> None:
    scene = Scene(building, "ext4", **ENCRYPTED)
    scene.leave()
    for key, second in ((agent.KEY, NEXT_KEY), (NEXT_KEY, agent.KEY), (NEXT_KEY, None)):
        for one in (scene.port, scene.other, scene.source):
            reload_keys(one, key, second)
    scene.source.restart()
    building.desk.wait_for(
        "the import counts as having the new key",
        f"""grep -F '["{identity_of(NEXT_KEY)}",""]' /disk/devices.state.usbip""",
        LONG_S,
    )
    for one in (scene.source, scene.port):
        one.restart()
        scene.source.wait_state("active")
        wait_keeps(scene.port)
        scene.writer.check_goes_on(f"a restart of {one.id}")
    case.true(ENDING not in scene.source.log(), "the source has ended nothing")
    scene.follow()


def test_a_restart_with_another_key_cuts_off_an_active_thief(building: Building) -> None:
    desk, screen = building.desk, building.screen
    desk.format_stick()
    devices, thief = paired(building, STICK_ID, KEYBOARD_ID, **ENCRYPTED)
    mount(building, screen)
    desk.write(node.KEY_FILE, NEXT_KEY)
    devices.restart()
    usb.wait_ports(screen, 0)
    case.equal(desk.stick_damage(), "", "the stick's damage, since the source has stopped in order")
    screen.run("umount /mnt")

    devices.stop()
    desk.write(node.KEY_FILE, agent.KEY)
    devices.start()
    thief.wait_state("active", LONG_S)
    devices.kill()  # like a restart in which only the new agent sees the new key
    desk.write(node.KEY_FILE, NEXT_KEY)
    devices.start().wait_log("it began with another site key or transport")
    usb.wait_ports(screen, 0)


def test_ctrl_c_in_a_terminal_releases_a_mounted_disk(building: Building) -> None:
    screen = building.screen
    building.desk.format_stick()
    _, seat = paired(building, STICK_ID, **ENCRYPTED)
    seat.stop()
    seat.process = int(
        screen.run(f"setsid -c yoke agent --config {seat.config_file} </dev/ttyS0 >/dev/null 2>&1 & echo $!")
    )
    seat.wait_state("active", LONG_S)
    mount(building, screen)
    screen.run(f"kill -INT {seat.process}")
    seat.wait_ended()
    case.equal((usb.ports(screen), building.desk.stick_damage()), ([], ""), "the imports, and the stick's damage")
    screen.run("umount /mnt")


def test_a_mounted_disk_is_replaced_if_the_address_has_changed_while_the_agent_was_down(building: Building) -> None:
    screen = building.screen
    building.desk.format_stick()
    _, seat = paired(building, STICK_ID, **ENCRYPTED)
    mount(building, screen)
    screen.wait_for("the journal has the mount", "grep -q mounted /disk/seat.state.usbip")
    seat.kill()
    with with_addresses(screen, LEASE):
        seat.start().wait_log("former address")
        seat.wait_me("has it again", lambda me: me["state"] == "active" and "usb-not-flushed" in me["faults"], LONG_S)
        screen.run("umount /mnt")
        screen.wait_for("the stick is read", f"dd if={find_disk(screen)} of=/dev/null iflag=direct count=1")
        seat.unpair()


def test_no_dead_device_is_active_after_a_power_cut_at_a_plain_source(building: Building) -> None:
    desk, screen = building.desk, building.screen
    devices, seat = paired(building, "1-2")
    desk.cut_power()
    says(seat, "offline")
    desk.boot()
    devices.start()
    seat.wait_state("active", LONG_S)
    case.equal(usb.status(desk, "1-2"), 2, "the device's status when its port is first active")
    case.equal(len(usb.ports(screen)), 1, "the imports")
