"""A box with a browser screen, beside a control server or a spare of 0.4.0."""

import shutil

import history
from avahi import start_bus
from box_host import BoxHost, adopted_box
from case import equal, exits, true
from continuing import wait_heirs
from control import Control
from gateway import Gateway
from lab import BUILD, wait_for
from old_nodes import released_yoke


def test_an_old_server_lists_and_removes_a_browser_screen(lab):
    control, box = Control(lab.host("office")), BoxHost(lab).boot()
    control.host.run(["mount", "--bind", released_yoke(lab, "0.4.0").parent, BUILD])
    start_bus(control.host)
    control.start()
    control.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "address": box.host.address})
    Gateway(box.host)
    box.pretend_gateway()
    exits(box.yoke("add", "screen", "patio", "--browser"), 0, "add")
    wait_for("its box", lambda: control.devices().get("patio", {}).get("box") == box.id)
    equal([control.devices()["patio"][key] for key in ("look", "verdict")], ["ok", None], "its state")
    control.call("DELETE", f"/boxes/{box.id}/nodes/patio")
    wait_for("its removal", lambda: set(control.devices()) == {box.id})


def test_an_old_spare_restores_a_browser_screen_after_its_update(lab):
    control, box = adopted_box(lab, encoder=None)
    box.pretend_gateway()
    patio = control.call("POST", f"/boxes/{box.id}/nodes", {"type": "browser_screen", "name": "Patio"})["node"]
    control.wait_heard(patio)
    box.cut_power()
    control.wait_heard(box.id, patio, heard=False)
    update = box.programs.rename(lab.agent_dir / "update")
    history.unpack(history.COMMITS["0.4.0"], box.programs)
    (box.programs / "yoke-player.so").touch()
    spare = BoxHost(lab, "spare").boot()

    def heir():
        wait_heirs(control.call, spare)
        return control.call("GET", f"/boxes/{spare.id}/replacement")["nodes"][0]

    control.call("POST", "/boxes", {"code": spare.code, "address": spare.host.address, "replaces": box.id})
    true("too old for browser screens; update it" in heir()["cause"], "the cause")
    digest = heir()["export"]["link_sha256"]

    spare.cut_power()
    shutil.rmtree(spare.programs)
    update.rename(spare.programs)
    spare.boot().pretend_gateway()
    control.call("POST", f"/boxes/{spare.id}/replacement", {})
    true(digest in (spare.etc / f"{heir()['id']}.json").read_text(), "the link has returned")
