"""A USB port follows a screen: one switch brings a source's picture and the devices plugged in at that source."""

import json

import case
import usb
from node import KEY_FILE

NULL = {"type": "null"}


def put(guest, path, body):
    guest.wait_for(f"PUT {path}", f"curl -sf --unix-socket /run/yoke-control/api.sock -X PUT -d '{json.dumps(body)}' http://localhost/api/v1{path}")


def test_one_switch_brings_picture_keyboard_and_mouse(building):
    desk, screen, attic = building.guests
    _, seat = usb.room(building, "1-1", "1-3.1")
    usb.export(building, "1-1", guest=attic, node_id="spare").start()
    for guest, name in ((desk, "pc-1"), (attic, "pc-2")):
        building.node(guest, name, "producer", NULL, kind="hdmi", media={"of": name}).start()
    monitor = building.node(screen, "monitor", "consumer", NULL, kind="hdmi").start()
    attic.write("/disk/control.json", json.dumps({"psk_file": KEY_FILE, "database": "/disk/control.db"}))
    control = attic.spawn("control.log", "yoke control --config /disk/control.json")
    put(attic, "/screens/seat", {"follows": "monitor"})
    for devices, computer, guest, count in (("devices", "pc-1", desk, 2), ("spare", "pc-2", attic, 1)):
        put(attic, f"/sources/{devices}", {"belongs": computer})
        attic.call(f"yoke switch monitor --to {computer}")  # an emulated screen may answer late
        for node, source in ((monitor, computer), (seat, devices)):
            node.wait_me(f"shows {source}", lambda me, s=source: (me["pairing"]["producer"], me["state"]) == (s, "active"))
        usb.wait_ports(screen, count)
        usb.press_until_seen(guest, screen)
        screen.wait_for("the mouse is that computer's", f"[ $(grep -c 'Name=.*USB Mouse' /proc/bus/input/devices) = {count - 1} ]")
    case.true("seat follows to spare" in attic.run("yoke log"), "the log has the follower")
    attic.run(f"kill {control}")
    attic.wait_for("control has ended", f"! kill -0 {control}")
