"""Encrypted USB lets no stranger in. OpenSSL's own client and server are the independent peers."""

import base64
import hashlib
import hmac

import agent
import case
import node
import usb
import usb_port
from guest import SERIAL, STORAGE_TEXT
from usb_port import KEYBOARD_ID, SERIAL_ID, STICK_ID, says

ENCRYPTED = {"encrypt": True, "usbipd": False}
NEXT_KEY = b"the key that replaces it"
KEY_A_REPORT = bytes([0, 0, 4, 0, 0, 0, 0, 0])
OTHER_SOURCE, NOT_EXPORTED, BUSY = 1, 2, 3


def secret_of(key):
    return hmac.digest(key, b"yoke usb link 1\x01", "sha256").hex()


def identity_of(key):
    return hashlib.sha256(b"yoke key" + key).hexdigest()[:8]


def request(source, busid):
    return b"YUL1" + b"tester".ljust(65, b"\0") + source.encode().ljust(65, b"\0") + busid.encode().ljust(32, b"\0")


def ask(building, message, key=agent.KEY, identity=None, options="", port=3240):
    """Returns what the source answers inside TLS before it closes the connection."""
    building.attic.write("/tmp/request", message)
    answer = building.attic.run(
        f"openssl s_client -quiet -connect {building.desk.address}:{port} -psk {secret_of(key)} "
        f"-psk_identity {identity or identity_of(key)} {options} </tmp/request | base64"
    )
    return base64.b64decode(answer)


def refusal(answer):
    return b"YUL1" + bytes([answer]) + bytes(5)


def links(guest):
    return guest.call("pidof yoke-usb-link").out.split()


def reload_keys(one, key, second):
    one.guest.write(node.KEY_FILE, key)
    one.config.pop("psk_file_next", None)
    if second is not None:
        one.guest.write("/disk/next.psk", second)
        one.config["psk_file_next"] = "/disk/next.psk"
    one.configure()
    one.guest.run(f"kill -HUP {one.process}")
    one.wait_log(f"key {identity_of(key)}, second key {identity_of(second) if second else 'none'}")


def use_devices(building):
    """Returns the traffic of some typing and of reading the stick."""
    disk = usb_port.find_disk(building.screen)
    with building.screen.capture() as capture:
        for _ in range(3):
            usb.press_until_seen(building.desk, building.screen)
            building.screen.wait_for(
                "the stick is read", f"dd if={disk} bs=4096 count=1 iflag=direct | grep -qa 'a block'"
            )
    return capture.read_bytes()


def test_a_capture_contains_neither_keys_nor_blocks(building):
    for driver, is_readable in (({}, True), (ENCRYPTED, False)):
        usb_port.paired(building, KEYBOARD_ID, STICK_ID, **driver)
        traffic = use_devices(building)
        case.true(len(traffic) > 3 * 4096, "the capture has the traffic")
        # A reply's header ends with 8 bytes of padding. They tell the report from other bytes of a capture.
        case.equal(
            (STORAGE_TEXT in traffic, bytes(16) + KEY_A_REPORT in traffic),
            (is_readable, is_readable),
            f"readable with {driver}",
        )
        building.tidy()


def test_only_the_site_key_opens_only_the_sources_own_devices(building):
    desk, attic = building.desk, building.attic
    other = usb.export(building, STICK_ID, node_id="other", port=3241, **ENCRYPTED).start()
    devices, seat = usb.room(building, KEYBOARD_ID, **ENCRYPTED)
    other.wait_state("active")
    case.equal(sorted(devices.me()["media"]), ["busids", "host", "tls_port"], "the media's members")
    case.true(attic.call(f"usbip attach -r {desk.address} -b {KEYBOARD_ID}").status != 0, "plain USB/IP fails")
    devices.wait_log(f"refused a connection from {attic.address}: the peer does not speak TLS 1.3")
    wanted = request("devices", KEYBOARD_ID)
    case.equal(ask(building, wanted, key=b"another key"), b"", "with another key")
    devices.wait_log("no site key in common")
    case.equal(
        ask(building, wanted, key=b"another key", identity=identity_of(agent.KEY)), b"", "with the key's ID only"
    )
    case.equal(ask(building, wanted, options="-tls1_2"), b"", "with TLS 1.2")
    case.equal(ask(building, wanted[:-1] + b"x"), b"", "an invalid request")
    devices.wait_log("the peer sent an invalid message")
    case.equal(ask(building, request("other", STICK_ID)), refusal(OTHER_SOURCE), "another source")
    case.equal(ask(building, request("devices", STICK_ID)), refusal(NOT_EXPORTED), "another source's device")
    case.equal(
        (usb.status(desk, KEYBOARD_ID), usb.status(desk, STICK_ID), usb.ports(attic)), (1, 1, []), "nothing is imported"
    )
    seat.pair("devices")
    devices.wait_log(f"{KEYBOARD_ID}: imported by seat at {building.screen.address}")
    case.equal(ask(building, wanted), refusal(BUSY), "a device in use")
    usb.press_until_seen(desk, building.screen)
    for guest in (desk, building.screen):
        case.true(len(links(guest)) > 0, f"{guest.name} has a link process")
        status = guest.read(f"/proc/{min(map(int, links(guest)))}/status")
        for line in ("Uid:\t65534\t65534\t65534\t65534", "CapPrm:\t0000000000000000", "Seccomp:\t2"):
            case.true(line in status, f"{line!r} in {status}")


def test_idle_and_stalled_connections_are_limited(building):
    desk, attic = building.desk, building.attic
    devices, seat = usb.room(building, KEYBOARD_ID, **ENCRYPTED)
    flood = attic.spawn(
        "flood.log",
        "sh -c 'for n in $(seq 30); do sleep 600 | nc %s 3240 & "
        '(printf "\\026"; sleep 600) | nc %s 3240 & done; echo done; wait\'' % (desk.address, desk.address),
    )
    devices.wait_log("too many unfinished handshakes")
    case.true(len(links(desk)) <= 16, "the number of link processes")
    seat.pair("devices")
    usb.press_until_seen(desk, building.screen)
    devices.wait_log("the TLS handshake stalled")
    devices.wait_log(f"closed an idle connection from {attic.address}")
    desk.wait_for("only the import's process is left", "[ $(pidof yoke-usb-link | wc -w) = 1 ]")
    attic.run(f"kill -- -{flood}")


def test_a_port_names_a_peer_that_is_not_the_source(building):
    attic = building.attic
    attic.run(
        "openssl req -config /dev/null -x509 -newkey ed25519 -nodes -subj /CN=desk -keyout /tmp/key -out /tmp/cert"
    )
    media = {"host": attic.address, "tls_port": 3240, "busids": [KEYBOARD_ID]}
    building.node(building.desk, "devices", "producer", {"type": "null"}, media=media).start()
    seat = usb.importer(building).start()
    seat.wait_hears("devices")
    seat.pair("devices", wait="applied")
    says(seat, "the connection was refused")
    server = "openssl s_server -quiet -accept 3240"
    for command, cause in (
        (f"{server} -key /tmp/key -cert /tmp/cert", "has a certificate instead of the site key"),
        (
            f"{server} -nocert -psk {secret_of(b'other')} -psk_identity {identity_of(agent.KEY)}",
            "no site key in common",
        ),
        ("nc -ll -p 3240 -e sleep 600", "the TLS handshake stalled"),
    ):
        peer = attic.spawn("peer.log", f"sh -c 'sleep 600 | {command}'")
        says(seat, cause)
        case.equal(usb.ports(building.screen), [], "imports")
        attic.run(f"kill -- -{peer}")


def test_a_link_that_dies_is_named_and_replaced_and_the_other_stays(building):
    desk, screen = building.desk, building.screen
    devices, seat = usb_port.paired(building, KEYBOARD_ID, STICK_ID, **ENCRYPTED)
    for guest, owner in ((screen, seat), (desk, devices)):
        before = links(guest)
        case.equal(len(before), 2, "link processes")
        guest.run(f"kill -9 {before[0]}")
        owner.wait_log("the process yoke-usb-link died")
        guest.wait_for("it is replaced", f"! kill -0 {before[0]} && [ $(pidof yoke-usb-link | wc -w) = 2 ]")
        seat.wait_state("active")
        usb.wait_ports(screen, 2)
        case.true(before[1] in links(guest), "the other link stays")
    usb.press_until_seen(desk, screen)


def test_it_survives_restarts_and_a_key_rotation(building):
    desk, screen = building.desk, building.screen
    devices, seat = usb_port.paired(building, KEYBOARD_ID, **ENCRYPTED)
    for one in (seat, devices):  # a port that starts imports afresh; a source keeps its links
        before = links(screen)
        one.kill()
        usb.press_until_seen(desk, screen)
        one.start().wait_state("active")
    for key, second in ((agent.KEY, NEXT_KEY), (NEXT_KEY, agent.KEY), (NEXT_KEY, None)):
        for one in (seat, devices):
            reload_keys(one, key, second)
        if second is not None:
            case.equal(ask(building, request("devices", KEYBOARD_ID), key=second), refusal(BUSY), "with the second key")
    case.equal(ask(building, request("devices", KEYBOARD_ID)), b"", "with the retired key")
    usb.press_until_seen(desk, screen)
    case.equal(links(screen), before, "the port's link process")
    for one in (seat, devices):
        one.stop()
        usb.wait_ports(screen, 0)
        one.start()
        usb.wait_ports(screen, 1)
    usb.press_until_seen(desk, screen)


def test_the_devices_are_withdrawn_while_usbipd_runs_or_the_key_is_missing(building):
    desk = building.desk
    devices, seat = usb_port.paired(building, KEYBOARD_ID, **ENCRYPTED)
    daemon = desk.spawn("usbipd.log", "usbipd --tcp-port 3299")
    says(devices, f"usbipd (process {daemon})")
    desk.wait_for("the keyboard is unbound", f"[ ! -e {usb.HOST_DRIVER}/{KEYBOARD_ID} ]")
    usb.wait_ports(building.screen, 0)
    desk.run(f"kill {daemon}")
    usb.wait_ports(building.screen, 1)
    seat.stop()
    devices.config["psk_file"] = None
    devices.configure()
    desk.run(f"kill -HUP {devices.process}")
    desk.wait_for("the keyboard is unbound", f"[ ! -e {usb.HOST_DRIVER}/{KEYBOARD_ID} ]")
    devices.wait_log("cannot encrypt without a site key")
    check = desk.call(f"yoke agent --config {devices.config_file} --check")
    case.true(check.status == 78 and "driver.encrypt: needs a site key" in check.err, repr(check))


def test_a_file_is_intact_after_a_replug_and_an_unpair(building):
    usb_port.test_a_file_is_intact_after_another_device_is_replugged_and_after_an_unpair(building, **ENCRYPTED)


def test_a_held_key_is_released_when_the_cable_is_cut(building):
    usb_port.test_a_held_key_is_released_when_the_cable_is_cut_and_the_stick_stays(building, **ENCRYPTED)


def test_a_waiting_port_gets_no_device_that_is_plugged_in_later(building):
    desk = building.desk
    _, seat = usb_port.paired(building, KEYBOARD_ID, SERIAL_ID, **ENCRYPTED)
    second = usb.importer(building, building.attic, "second").start()
    second.wait_hears("devices")
    seat.guest.run(f"kill -STOP {seat.process}")  # so that the waiting port asks first
    desk.unplug("2")
    usb.wait_ports(building.screen, 1)
    desk.plug("2", SERIAL)
    usb.wait_status(desk, SERIAL_ID, 1)
    second.pair("devices", wait="applied")
    desk.wait_for("it is refused", f"grep -q 'refused {SERIAL_ID} of devices to second' /run/devices.log")
    case.equal(usb.ports(building.attic), [], "the waiting port's imports")
    seat.guest.run(f"kill -CONT {seat.process}")
    usb.wait_ports(building.screen, 2)
    seat.unpair()
    usb.wait_ports(building.attic, 2)


def test_a_crashed_computer_frees_its_device(building):
    devices, seat = usb_port.paired(building, KEYBOARD_ID, **ENCRYPTED)
    second = usb.importer(building, building.attic, "second").start()
    second.wait_hears("devices")
    second.pair("devices", wait="applied")
    says(second, f"{KEYBOARD_ID} is busy")
    building.screen.cut_power()
    second.wait_state("active", usb_port.LONG_S)
    devices.wait_log(f"{KEYBOARD_ID}: imported by second")
    usb.press_until_seen(building.desk, building.attic)
    building.screen.boot()
    seat.process = None


def test_a_firewall_is_named(building):
    usb_port.test_a_firewall_that_drops_the_port_is_named(building, **ENCRYPTED)


def test_a_device_that_is_replugged_while_its_port_is_offline_can_be_moved(building):
    desk = building.desk
    _, seat = usb_port.paired(building, SERIAL_ID, **ENCRYPTED)
    second = usb.importer(building, building.attic, "second").start()
    second.wait_hears("devices")
    building.screen.cable(False)
    desk.unplug("2")
    desk.wait_for("it is gone", f"test ! -e /sys/bus/usb/devices/{SERIAL_ID}")
    desk.plug("2", SERIAL)
    usb.wait_status(desk, SERIAL_ID, 1)
    second.pair("devices", wait="applied")
    second.wait_state("active", usb_port.LONG_S)
    usb.wait_ports(building.attic, 1)
    seat.unpair()
    building.screen.cable(True)
    second.unpair()
