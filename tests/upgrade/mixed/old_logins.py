"""The cameras' logins that the control server keeps, beside the last release."""

import json
import shutil

from avahi import start_bus
from box_host import FAKE_ENCODER
from case import equal
from continuing import new_box, wait_heirs
from control import Control
from lab import wait_for
from old_nodes import RELEASE
from old_restore import released_boxes

URL = "rtsp://viewer:Planted@127.0.0.1/door"


def with_dead_camera_box(lab):
    control, bar = Control(lab.host("office"), http={}), new_box(lab, "bar")
    start_bus(control.host)
    control.start().call("POST", "/boxes", {"code": bar.code, "address": bar.host.address, "name": "Bar"})
    door = control.call("POST", f"/boxes/{bar.id}/nodes", {"type": "stream", "name": "Door", "url": URL})["node"]
    control.wait_heard(door)
    wait_for("the login is saved", lambda: b"Planted" in control.database.read_bytes())
    bar.cut_power()
    control.wait_heard(bar.id, door, heard=False)
    return control, bar, door


def test_an_old_spare_gets_them(lab):
    control, bar, door = with_dead_camera_box(lab)
    (spare,) = released_boxes(lab, "spare")
    shutil.copy(FAKE_ENCODER, lab.dir / RELEASE / "yoke-encoder")
    control.call("POST", "/boxes", {"code": spare.code, "address": spare.host.address, "replaces": bar.id})
    wait_heirs(control.call, spare)
    node = json.loads((spare.etc / f"{door.replace(bar.id, spare.id)}.json").read_text())
    equal(node["driver"]["source"], URL, "the camera")
