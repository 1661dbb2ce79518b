"""The cameras' logins that the control server keeps, beside the last release."""

import json
import shutil

from avahi import start_bus
from api import Client
from box_host import FAKE_ENCODER
from case import equal, true
from continuing import PASSWORD, new_box, wait_heirs
from control import Control
from lab import wait_for
from old_nodes import RELEASE, released_yoke, start_with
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


def test_a_server_that_is_rolled_back_to_0_10_0_does_not_hand_them_out(lab):
    control, _, _ = with_dead_camera_box(lab)
    control.call("PUT", "/accounts/boss", {"role": "admin", "password": PASSWORD})
    control.process.end()
    true(b"Planted" in control.database.read_bytes(), "this release has kept the login")
    start_with(released_yoke(lab, "0.10.0"), control)
    admin = Client(control.host).sign_in(name="boss", password=PASSWORD)
    backup = admin.call("POST", "/backup", {"password": PASSWORD})
    true(b"Planted" not in backup and b"/door" in backup, "the download has all but the login")
