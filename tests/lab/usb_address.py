"""USB and a desk's keyboard when a host's addresses change, or when it has several."""

import contextlib
import time
from collections.abc import Iterator

import case
import usb
from building import Building
from guest import Guest
from office import office
from usb_encrypted import ENCRYPTED
from usb_port import KEY_UP, KEYBOARD_ID, LONG_S, STICK_ID, TEXT, find_disk, hold_key, paired, says, unwritten_file

LEASE = "10.77.0.13"
FACTORY = "192.168.1.100"
OUTAGE_S = 14  # longer than a port waits for its old address


def set_addresses(guest: Guest, *addresses: str) -> None:
    adding = "".join(f"ip address add {address}/24 dev eth0; " for address in addresses)
    guest.run(f"ip address flush dev eth0; {adding}ip route replace default dev eth0")


@contextlib.contextmanager
def with_addresses(guest: Guest, *addresses: str) -> Iterator[None]:
    set_addresses(guest, *addresses)
    yield
    set_addresses(guest, guest.address)


def check_new_lease(building: Building, **driver: bool) -> None:
    desk, screen = building.desk, building.screen
    desk.format_stick()
    _, seat = paired(building, KEYBOARD_ID, STICK_ID, **driver)
    # The stick is then cut off in the middle of a command, and works again only if it is reset.
    reading = f"dd if={find_disk(screen)} of=/dev/null bs=1M iflag=direct"
    screen.run(f"(while {reading}; do :; done) >/dev/null 2>&1 &")
    hold_key(building)
    with with_addresses(screen, LEASE):
        screen.wait_for("the key is up", KEY_UP)
        desk.release("a")
        screen.wait_for("both are given up", "test $(grep -c 'former address' /run/seat.log) -ge 2", LONG_S)
        seat.wait_state("active", LONG_S)
        usb.press_until_seen(desk, screen)
        screen.wait_for("the stick is mounted", f"mount -t ext4 {find_disk(screen)} /mnt")
        screen.run("echo moved >/mnt/file; umount /mnt")
        case.equal(desk.read_stick("file"), b"moved\n", "the file")
        seat.unpair()


def test_an_encrypted_import_follows_a_new_lease(building: Building) -> None:
    check_new_lease(building, **ENCRYPTED)


def test_a_plain_import_follows_a_new_lease(building: Building) -> None:
    check_new_lease(building)


def test_a_mounted_disk_survives_an_address_that_returns(building: Building) -> None:
    """While the lease is gone, the route leads through a static address, and then through another interface."""
    desk, screen = building.desk, building.screen
    desk.format_stick()
    with with_addresses(screen, screen.address, "10.77.0.14"):
        _, seat = paired(building, STICK_ID, **ENCRYPTED)
        before = usb.wait_ports(screen, 1)
        with unwritten_file(building, "kept"):
            screen.run(f"ip address add {LEASE}/24 dev eth0")
            set_addresses(screen, "10.77.0.14")
            time.sleep(OUTAGE_S)
            set_addresses(screen, screen.address)
            screen.run(f"dd if={find_disk(screen)} of=/dev/null iflag=direct count=1", LONG_S)
            screen.cable(False)
            screen.run(
                "ip address flush dev eth0; ip address add 192.168.7.2/32 dev lo; "
                "ip route add default dev lo src 192.168.7.2 metric 600"
            )
            time.sleep(OUTAGE_S)
            screen.cable(True)
            set_addresses(screen, screen.address)
            screen.run("sync; ip route del default dev lo; ip address del 192.168.7.2/32 dev lo", LONG_S)
        case.equal(desk.read_stick("kept"), TEXT.encode(), "the file")
        case.equal(usb.ports(screen), before, "the import")
        seat.wait_state("active", LONG_S)
        seat.unpair()


def test_a_source_s_second_address_is_not_called_a_firewall(building: Building) -> None:
    desk, screen = building.desk, building.screen
    screen.run("ip route replace 224.0.0.0/4 dev eth0; ip route replace default via 10.77.0.99")
    with with_addresses(desk, FACTORY, desk.address):
        devices, seat = usb.room(building, STICK_ID, **ENCRYPTED)
        seat.pair("devices", wait="applied")
        error = says(seat, FACTORY, "driver.host")["err"]
        case.true("firewall blocks" not in error, error)
        screen.run("ip route del default")
        says(seat, "Network is unreachable", "driver.host")
        devices.stop()
        usb.export(building, STICK_ID, node_id="named", host=desk.address, **ENCRYPTED).start()
        seat.wait_hears("named")
        seat.pair("named")
        seat.unpair()
    set_addresses(screen, screen.address)


def test_a_desk_s_keyboard_follows_a_new_lease_and_names_a_second_address(building: Building) -> None:
    with office(building) as (desk, linux, _):
        desk.select(linux)
        with with_addresses(linux.guest, LEASE):
            linux.guest.wait_for("it has connected again", f"netstat -tn | grep -q '{LEASE}:.*ESTABLISHED'", LONG_S)
            desk.check_types_at(linux)
        linux.guest.run("ip route replace 224.0.0.0/4 dev eth0; ip route replace default via 10.77.0.99")
        with with_addresses(desk.guest, FACTORY, desk.guest.address):
            says(linux.port, FACTORY, "driver.host")
        set_addresses(linux.guest, linux.guest.address)
        desk.check_types_at(linux)
