"""Runs the blocks of the USB page as written, on the kernels of Debian 12 and 13."""

import machine
import manual
from case import equal, true
from debian_guest import STICKS, DebianGuest, make_root
from guest import BOOT_LIMIT_S
from lab import BUILD

PAGE = "docs/devices/usb.md"
NAME = "usb-QEMU_QEMU_USB_SERIAL_{}-if00-port0"
SERVICES = {"A1": "zigbee2mqtt", "B2": "zwave-js"}  # by the serial number of their stick
# It knows nothing of yoke, and fails without its stick. Its output exists only while it has the stick open.
UNIT = """[Service]
RuntimeDirectory=%N
ExecStart=/bin/sh -ec '(stty raw -echo; cat >/run/%N/received) </dev/serial/by-id/{}; exit 1'
[Install]
WantedBy=multi-user.target
"""


def install(lab, attic_kernel, server_kernel, packages=BUILD / "deb"):
    root = make_root(lab.dir / "debian", packages)
    computers = (
        DebianGuest(lab, root, "attic", "10.77.0.1", attic_kernel),
        DebianGuest(lab, root, "server", "10.77.0.2", server_kernel),
    )
    for computer in computers:
        computer.boot()
        computer.follow(*manual.blocks(PAGE, "Install"))
        computer.run("! command -v usbip")
    return computers


def try_without_hardware(computer):
    start, end = manual.blocks(PAGE, "Try it without hardware")
    equal(computer.follow(start).splitlines()[-1], "hello", "the trial's last line")
    path = computer.run("udevadm info -q path /dev/serial/by-id/usb-yoke_trial-if00")
    true("vhci_hcd" in path, f"the adapter is imported: {path}")
    computer.follow(end)
    equal(computer.run("find /etc /var/lib/yoke /dev -name '*trial*'"), "", "what the trial leaves")


def plug(attic, stick):
    attic.plug_stick(stick)
    attic.wait_for("the stick", f"grep -x {stick} /sys/bus/usb/devices/*/serial")


def start_service(server, stick):
    service, name = SERVICES[stick], NAME.format(stick)
    server.write(f"/etc/systemd/system/{service}.service", UNIT.format(name), 0o644)
    server.run(f"systemctl enable {service}")
    (block,) = manual.blocks(PAGE, "Start a service with the stick")
    server.follow(block.replace("NAME", name).replace("zigbee2mqtt", service))
    server.run(f"test ! -L /etc/systemd/system/multi-user.target.wants/{service}.service")  # it would delay a boot


def check_text_arrives(attic, server, stick, line):
    """Returns all lines that this run of the service has received."""
    received = f"/run/{SERVICES[stick]}/received"
    server.wait_for(f"{line}: the service opens the stick", f"sleep 1; test -e {received}", BOOT_LIMIT_S)
    attic.write_to_stick(stick, line)
    return server.wait_for(line, f"grep -qx '{line}' {received} && cat {received}").splitlines()


def share_stick(attic, server):
    source, join, port = manual.blocks(PAGE, "Share a serial stick")
    plug(attic, "A1")
    server.follow(join, pasted=attic.follow(source).splitlines()[-1])
    server.follow(port)
    start_service(server, "A1")
    check_text_arrives(attic, server, "A1", "first")


def check_undisturbed(attic, server):
    equal(check_text_arrives(attic, server, "A1", "again"), ["first", "again"], "one run of the first service")


def share_second_stick(attic, server):
    source, port = manual.blocks(PAGE, "Share a second device")
    plug(attic, "B2")
    said = attic.follow(source)
    true("yoke add usb-port" in said and "yoke pair" not in said, said)
    server.follow(port)
    start_service(server, "B2")
    check_text_arrives(attic, server, "B2", "second")


def test_services_keep_their_sticks_through_a_replug_and_reboots(lab):
    attic, server = install(lab, 12, 13)
    share_stick(attic, server)
    share_second_stick(attic, server)
    check_undisturbed(attic, server)

    attic.unplug(STICKS["A1"])
    server.wait_for("the service stops", f"test ! -e /run/{SERVICES['A1']}")
    plug(attic, "A1")
    check_text_arrives(attic, server, "A1", "replugged")
    for computer in (attic, server):
        computer.reboot()
        for stick in STICKS:
            check_text_arrives(attic, server, stick, f"{computer.name} rebooted")


def test_the_trial_works_on_a_bare_computer_and_beside_a_stick(lab):
    attic, server = install(lab, 13, 12)
    try_without_hardware(attic)
    share_stick(attic, server)
    try_without_hardware(server)
    check_undisturbed(attic, server)


test_services_keep_their_sticks_through_a_replug_and_reboots.limit_s = machine.INSTALL_LIMIT_S
test_the_trial_works_on_a_bare_computer_and_beside_a_stick.limit_s = machine.INSTALL_LIMIT_S
