"""A planned stop of a USB source or port loses no data. There is no systemd here, so the tests send
the signals that it would send."""

import hashlib

import case
import usb
from usb_port import KEYBOARD_ID, LONG_S, STICK_ID, TEXT, paired, says, unwritten_file

MAY_BE_LOST = f"{STICK_ID}: still imported, so unwritten data may be lost"


def expect_checksum(building, name):
    case.equal(
        hashlib.sha256(building.desk.read_stick(name)).hexdigest(),
        hashlib.sha256(TEXT.encode()).hexdigest(),
        f"the checksum of {name} on the stick",
    )


def wait_faults(seat, *faults):
    seat.wait_me(
        f"is active with {faults}", lambda me: me["state"] == "active" and me["faults"] == list(faults), LONG_S
    )


def test_a_file_survives_a_stop_a_change_an_upgrade_and_a_reboot_of_its_source(building):
    desk = building.desk
    desk.format_stick()
    devices, seat = paired(building, KEYBOARD_ID, STICK_ID)

    def stop():
        devices.stop()
        case.equal(desk.stick_damage(), "", "the stick's damage")

    def change():
        devices.config["driver"].update(usbipd=False, encrypt=True)  # for the remaining rounds
        devices.configure()
        desk.run(f"kill -INT {devices.process}")  # a restart that changes the transport is a stop
        devices.wait_ended()

    def upgrade():
        desk.run("cd /usr/local/bin && cp yoke-agent new && mv new yoke-agent")
        devices.stop()
        case.true(MAY_BE_LOST not in devices.log(), "no disk was cut off")

    for action in (stop, change, upgrade, desk.reboot):
        with unwritten_file(building, action.__name__):
            action()
            expect_checksum(building, action.__name__)
            devices.start()
            wait_faults(seat, "usb-was-mounted")
        wait_faults(seat)


def test_a_rename_keeps_the_mount_and_a_restart_of_the_port_keeps_its_warning(building):
    building.desk.format_stick()
    devices, seat = paired(building, STICK_ID)
    with unwritten_file(building, "file"):
        devices.config["node"]["name"] = "Bench"
        devices.configure()
        building.desk.run(f"kill -HUP {devices.process}")
        devices.wait_me("has its new name", lambda me: me["name"] == "Bench")
        wait_faults(seat)
        seat.stop()
        expect_checksum(building, "file")
        seat.start()
        wait_faults(seat, "usb-was-mounted")
        why = seat.yoke("why seat").out
        case.true("/mnt" in why and "no problems found" not in why, f"yoke why names the mount: {why}")
    wait_faults(seat)


def test_a_program_that_opens_its_file_for_each_line_is_stopped_between_two(building):
    screen = building.screen
    building.desk.format_stick()
    devices, seat = paired(building, STICK_ID)
    with unwritten_file(building, "file"):
        writer = screen.spawn("writer.log", "sh -c 'while echo more >>/mnt/growing; do echo more; usleep 20000; done'")
        screen.wait_for("the writer runs", "test -s /mnt/growing")
        devices.stop()
        expect_checksum(building, "file")
        screen.wait_for("the writer has ended", f"! kill -0 {writer}")
        *written, refusal = screen.read("/run/writer.log").splitlines()
        case.true("Read-only file system" in refusal, refusal)
        case.equal(building.desk.read_stick("growing").decode().splitlines(), written, "the lines")


def test_a_source_stops_and_warns_when_its_port_hangs_or_is_off(building):
    desk, screen = building.desk, building.screen
    desk.format_stick()
    devices, seat = paired(building, STICK_ID)
    with unwritten_file(building, "lost"):
        screen.run(f"kill -STOP {seat.process}")
        desk.run(f"kill {devices.process}")
        says(devices, "stopping; waiting for the port")
        case.equal(usb.status(desk, STICK_ID), 2, "the stick's status during the wait")
        devices.stop()  # a second SIGTERM
        case.true(MAY_BE_LOST in devices.log(), "the source warns")
        case.true("stopping {}" not in devices.log(), "the second signal has ended the wait")
        screen.run(f"kill -CONT {seat.process}")
        seat.wait_me("warns too", lambda me: "usb-not-flushed" in me["faults"], LONG_S)
    desk.run(f"rm /run/{devices.log_file}")
    devices.start()
    seat.wait_state("active", LONG_S)
    screen.cable(False)
    desk.run(f"kill {devices.process}")
    desk.wait_for("the source has stopped", f"! kill -0 {devices.process}", LONG_S)
    case.true(MAY_BE_LOST in devices.log() and "stopping {}" in devices.log(), "the source warns, and stops in order")
    screen.cable(True)
