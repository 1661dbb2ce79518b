"""A key rotation ends the imports of a former member, and of nobody else."""

import agent
import case
import usb
from usb_encrypted import ENCRYPTED, NEXT_KEY, identity_of, links, reload_keys
from usb_port import KEYBOARD_ID, LONG_S, SERIAL_ID, STICK_ID, expect_file, unwritten_file

ENDING = "ending its import"


def test_a_former_member_loses_its_devices_and_a_starved_member_keeps_its_disk(building):
    desk, screen, attic = building.desk, building.screen, building.attic
    desk.format_stick()
    desk.run(f"usbip bind -b {SERIAL_ID}")
    building.bindings_of_others.append((desk, SERIAL_ID))
    keys = usb.export(building, KEYBOARD_ID, SERIAL_ID, node_id="keys", port=3241, **ENCRYPTED).start()
    stolen = usb.importer(building, attic, "stolen").start()
    disk, seat = usb.room(building, STICK_ID, **ENCRYPTED)
    stolen.wait_hears("keys")
    for port, source in ((seat, "devices"), (stolen, "keys")):
        port.pair(source, wait="applied")
        port.wait_state("active", LONG_S)
    usb.press_until_seen(desk, attic)
    with unwritten_file(building, "file"):
        before = links(screen)
        for key, second in ((agent.KEY, NEXT_KEY), (NEXT_KEY, agent.KEY)):
            for one in (seat, disk, keys):
                reload_keys(one, key, second)
        desk.wait_for(
            "the source has heard its port with the new key",
            f"yoke why seat --config {disk.config_file} | grep -q 'signs with {identity_of(NEXT_KEY)}'",
        )
        screen.run(f"kill -STOP {seat.process}")
        reload_keys(disk, NEXT_KEY, None)
        usb.press_until_seen(desk, attic)
        reload_keys(keys, NEXT_KEY, None)  # last, so that the disk's minute ends first
        desk.wait_for("both imports are ended", f"[ $(grep -c '{ENDING}' /run/keys.log) = 2 ]", 2 * LONG_S)
        usb.wait_ports(attic, 0)
        for busid in (KEYBOARD_ID, SERIAL_ID):
            usb.wait_status(desk, busid, 1)
        screen.run(f"kill -CONT {seat.process}")
        reload_keys(seat, NEXT_KEY, None)
        seat.wait_state("active", LONG_S)
        case.true(ENDING not in disk.log(), "the disk's source has ended nothing")
        case.equal(links(screen), before, "the member's link process")
    expect_file(building, "file")
    case.equal(usb.ports(attic), [], "the former member's imports")
