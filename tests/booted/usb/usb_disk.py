"""A mounted disk loses nothing under systemd and udev, with the package's own units."""

import history
import machine
import manual
import usb
from case import equal, true
from debian_guest import UPGRADE, DebianGuest
from guest import BOOT_LIMIT_S, KEYBOARD, STORAGE
from lab import BUILD, ROOT, command
from numbered import Writer
from usb_page import PAGE, install
from usb_port import find_disk

SOURCE, PORT = "yoke-agent@disk", "yoke-agent@port"
PAIR = "yoke pair port disk --wait active --timeout 120"
RECORDER = """[Service]
ExecStart=/bin/sh /run/{}.sh
KillMode=mixed
StandardError=append:/run/writer.log
"""


class Service(Writer):
    """A writer that is a service with the manual's drop-in."""

    def start(self) -> None:
        self.guest.write(f"/etc/systemd/system/{self.name}.service", RECORDER.format(self.name), 0o644)
        self.guest.follow(manual.blocks(PAGE, "A permanent disk")[-1].replace("NAME", self.name))
        self.guest.run(f"systemctl start {self.name}", BOOT_LIMIT_S)


def share_disk(lab, packages=BUILD / "deb") -> tuple[DebianGuest, DebianGuest]:
    attic, server = install(lab, 12, 13, packages)
    attic.format_stick()
    command(["e2label", attic.stick, "DATA"])
    attic.plug("4", STORAGE)
    attic.wait_for("the stick", "ls /sys/block | grep sd")
    invitation = attic.follow("yoke add usb-device disk --device 46f4:0001\nyoke invite\n").splitlines()[-1]
    server.follow("yoke join\n", pasted=invitation)
    server.follow(f"yoke add usb-port port\n{PAIR}\n")
    return attic, server


def mount(server: DebianGuest, folder: str) -> None:
    server.wait_for("the disk is mounted", f"mkdir -p {folder} && mount {find_disk(server)} {folder}")


def wait_says(server: DebianGuest, text: str) -> None:
    server.wait_for(text, f"yoke why port | grep -F '{text}'", BOOT_LIMIT_S)


def check_upgrade_and_unpair(attic: DebianGuest, server: DebianGuest) -> None:
    mount(server, "/mnt")
    writer = Writer(server, "first")
    agents = {attic: SOURCE, server: PORT}
    before = {computer: computer.run(f"systemctl show -P MainPID {unit}") for computer, unit in agents.items()}
    upgrades = {computer: computer.send(f"dpkg -i /{UPGRADE}") for computer in agents}
    for computer, unit in agents.items():
        equal(computer.wait(upgrades[computer], BOOT_LIMIT_S).status, 0, "the upgrade's exit status")
        true(computer.run(f"systemctl show -P MainPID {unit}") != before[computer], f"{unit} has restarted")
    wait_says(server, "no problems found")
    writer.check_goes_on("the upgrade")
    server.run("yoke unpair port")
    wait_says(server, "at /mnt is in use")
    writer.check_goes_on("the unpair")
    writer.end()
    usb.wait_ports(server, 0)
    writer.check_stored(attic)
    true(server.call("echo late >/mnt/late").status != 0, "a later write fails")
    server.run("umount /mnt")


def check_hidden_mount(attic: DebianGuest, server: DebianGuest) -> None:
    """The unit's sandbox hides /home."""
    server.run(PAIR, BOOT_LIMIT_S)
    mount(server, "/home/stick")
    server.run(f"systemctl restart {PORT} && echo kept >/home/stick/hidden && yoke unpair port", BOOT_LIMIT_S)
    wait_says(server, "at /home/stick is in use")
    server.run("umount /home/stick")
    usb.wait_ports(server, 0)
    equal((attic.read_stick("hidden"), attic.stick_damage()), (b"kept\n", ""), "the file, and the stick's damage")


def make_permanent(server: DebianGuest) -> None:
    (line,) = (text for text in (ROOT / PAGE).read_text().splitlines() if text.startswith("LABEL=DATA"))
    line = line.replace("PORT", "port")
    server.run(f"echo '{line}' >/etc/fstab && systemctl daemon-reload && systemctl start mnt-data.automount")


def check_permanent_disk(attic: DebianGuest, server: DebianGuest) -> None:
    """The writer is no service, so systemd cannot unmount the disk."""
    server.run(PAIR, BOOT_LIMIT_S)
    make_permanent(server)
    writer = Writer(server, "second", "/mnt/data")
    for computer, unit in ((server, PORT), (attic, SOURCE)):
        computer.run(f"systemctl restart {unit}", BOOT_LIMIT_S)
        writer.check_goes_on(f"a restart of {unit}")
    writer.end()
    server.run(f"systemctl stop {PORT}", BOOT_LIMIT_S)
    equal(usb.ports(server), [], "the imports after a stop")
    writer.check_stored(attic)
    server.run(f"systemctl start {PORT} && echo again >/mnt/data/third", BOOT_LIMIT_S)
    attic.run("yoke remove disk", BOOT_LIMIT_S)
    usb.wait_ports(server, 0)
    equal((attic.read_stick("third"), attic.stick_damage()), (b"again\n", ""), "the file, and the stick's damage")


def test_a_disk_loses_nothing_in_an_upgrade_an_unpair_and_a_stop(lab) -> None:
    computers = share_disk(lab)
    check_upgrade_and_unpair(*computers)
    check_hidden_mount(*computers)
    check_permanent_disk(*computers)


def check_upgrade_from_0_11(attic: DebianGuest, server: DebianGuest, recorder: Service) -> None:
    """The old agent detaches the disk. The source's agent is held, so that the disk returns late."""
    Service(server, "unused", "/mnt/data")
    server.run("systemctl stop unused")
    attic.write(f"/etc/systemd/system/{SOURCE}.service.d/held.conf", "[Service]\nWatchdogSec=0\n", 0o644)
    attic.run(f"systemctl daemon-reload && systemctl restart {SOURCE}", BOOT_LIMIT_S)
    wait_says(server, "no problems found")
    agent = attic.run(f"systemctl show -P MainPID {SOURCE}").strip()
    attic.run(f"kill -STOP {agent}")
    server.run(f"dpkg -i /{UPGRADE}", BOOT_LIMIT_S)
    server.wait_for("the service is stopped", f"! systemctl is-active {recorder.name}")
    equal(usb.ports(server), [], "the imports at the end of the upgrade")
    attic.run(f"kill -CONT {agent}")
    recorder.check_goes_on("the upgrade", BOOT_LIMIT_S)
    server.wait_for("nothing waits any more", "! systemctl list-units 'run-*.service' | grep yoke-agent")
    equal(server.call("systemctl is-active unused").out, "inactive\n", "a service that was stopped before")
    attic.run(f"dpkg -i /{UPGRADE}", BOOT_LIMIT_S)
    recorder.check_goes_on("the source's upgrade")


def test_the_service_of_a_permanent_disk_outlasts_upgrades_restarts_and_a_further_device(lab) -> None:
    attic, server = share_disk(lab, history.build(history.COMMITS["0.11.0"]))
    make_permanent(server)
    recorder = Service(server, "recorder", "/mnt/data")
    check_upgrade_from_0_11(attic, server, recorder)
    first_import = server.run("cat /sys/block/sd*/diskseq")
    attic.plug("1", KEYBOARD)
    attic.wait_for("the keyboard", "grep -x 0627 /sys/bus/usb/devices/*/idVendor")
    for computer, line in (
        (server, f"systemctl restart {PORT}"),
        (server, f"dpkg -i /{UPGRADE}"),
        (attic, "yoke change disk --device 46f4:0001,0627:0001"),
    ):
        computer.run(line, BOOT_LIMIT_S)
        recorder.check_goes_on(line)
    usb.wait_ports(server, 2)
    equal(server.run("cat /sys/block/sd*/diskseq"), first_import, "the number of the disk's import")
    server.run(f"systemctl stop {PORT}", BOOT_LIMIT_S)
    equal(usb.ports(server), [], "the imports after a stop")
    recorder.check_stored(attic)


test_a_disk_loses_nothing_in_an_upgrade_an_unpair_and_a_stop.limit_s = machine.INSTALL_LIMIT_S
test_the_service_of_a_permanent_disk_outlasts_upgrades_restarts_and_a_further_device.limit_s = machine.INSTALL_LIMIT_S
