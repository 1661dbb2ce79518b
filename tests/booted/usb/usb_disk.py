"""A mounted disk loses nothing under systemd and udev, with the package's own units."""

import machine
import usb
from case import equal, true
from debian_guest import DebianGuest
from guest import BOOT_LIMIT_S, STORAGE
from lab import ROOT
from numbered import Writer
from usb_page import PAGE, install
from usb_port import find_disk

SOURCE, PORT = "yoke-agent@disk", "yoke-agent@port"
PAIR = "yoke pair port disk --wait active --timeout 120"


def share_disk(lab) -> tuple[DebianGuest, DebianGuest]:
    attic, server = install(lab, 12, 13)
    attic.format_stick()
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
    upgrades = {computer: computer.send(f"dpkg -i /{machine.PACKAGES}/yoke_*.deb") for computer in agents}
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


def check_permanent_disk(attic: DebianGuest, server: DebianGuest) -> None:
    (line,) = (text for text in (ROOT / PAGE).read_text().splitlines() if text.startswith("LABEL=DATA"))
    server.run(PAIR, BOOT_LIMIT_S)
    line = line.replace("LABEL=DATA", find_disk(server)).replace("PORT", "port")
    server.run(f"echo '{line}' >/etc/fstab && systemctl daemon-reload && systemctl start mnt-data.automount")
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


test_a_disk_loses_nothing_in_an_upgrade_an_unpair_and_a_stop.limit_s = machine.INSTALL_LIMIT_S
