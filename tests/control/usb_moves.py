"""What the commands and a panel say when a USB source moves, is held, or is encrypted. The rules are tested in
tests/unit/control/core/test_control_moves.c."""

import case
from case import equal, exits, true
from control import Control
from crowd import Crowd
from lab import wait_for
from panel import Site


def test_a_command_and_a_panel_move_a_source(lab):
    site = Site(lab, screens=1, desks=1)
    control = site.control
    ports = [case.decoder(lab, name, site.wall, kind="usb") for name in ("seat-1", "seat-2")]
    case.encoder(lab, "keys", site.wall, media={"of": "keys"}, kind="usb")
    control.wait_heard("seat-1", "seat-2", "keys")
    for port in ports:
        port.wait_status("hears the source", lambda status: "keys" in [node["id"] for node in status["nodes"]])
    control.switch(["seat-1"], "keys")
    equal(
        exits(control.yoke("switch", "seat-2", "--to", "keys"), 0, "a move").out,
        "saved: seat-2 to keys\nsaved: seat-1 releases keys\n",
        "its results",
    )
    true("seat-1 releases keys" in control.yoke("log").out, "the log")
    done = exits(control.yoke("switch", "seat-*", "--to", "keys"), 1, "several ports")
    equal(done.out.count("keys can serve only one USB port at a time"), 2, done.out)

    line = site.line()
    equal(line.ask("ROUTE seat-1 keys"), "OK ROUTE seat-1 keys", "a panel's move")
    equal([port.saved()["pairing"]["producer"] for port in ports], ["keys", None], "the ports")
    site.call("PUT", "/locks", {"screens": ["seat-1"]})
    equal(line.ask("ROUTE seat-2 keys").split()[:3], ["ERR", "locked", '"root"'], "the holder's lock")
    site.call("DELETE", "/locks/seat-1")
    equal(line.ask("LOCK seat-1 5")[:2], "OK", "the panel's lock")
    done = exits(control.yoke("switch", "seat-2", "--to", "keys"), 75, "a locked holder")
    true("keys is in use at seat-1" in done.out and "yoke lock seat-1 --end" in done.err, repr(done))

    case.pair(ports[0], "seat-2", "keys")
    wait_for("control knows", lambda: control.devices()["seat-2"]["shows"] == "keys")
    done = exits(control.yoke("preset", "--record", "both", "seat-1", "seat-2"), 0, "a preset for both")
    true("gives keys to 2 USB ports" in done.err, repr(done))


def test_why_and_list_name_the_holder(lab):
    desk, crowd = case.decoder(lab, "tv"), Crowd(lab.host("rack"))
    crowd.add("keys", "producer", "keys", "usb")
    crowd.update("keys", media={"busids": ["1-1"], "host": "10.0.0.9", "port": 3240})
    for port in ("holder", "second"):
        crowd.add(port, "consumer", port, "usb")
        crowd.update(port, state="active", pairing={"producer": "keys", "version": [1, "cli"]})
    crowd.fail("second", "pending", "1-1: device busy", ["usb-failed"])
    wait_for(
        "the fault is listed",
        lambda: "in use at holder" in desk.yoke("list").out,
        explain=lambda: repr(desk.yoke("list")),
    )
    done = exits(desk.yoke("why", "second"), 1, "why second")
    equal([done.out.count(text) for text in ("in use at holder", "yoke switch")], [1, 1], done.out)


def test_linked_devices_follow_a_desk(lab):
    control, crowd = Control(lab.host("office")).start(), Crowd(lab.host("rack"))
    crowd.add("desk", "consumer", "Front desk")
    crowd.add("keys", "producer", "Keys", "usb")
    for computer in ("pc-1", "pc-2"):
        crowd.add(computer, "producer", computer)
        crowd.add(f"{computer}-usb", "consumer", f"{computer}-usb", "usb")
    control.wait_heard(*crowd.nodes)
    equal(
        exits(control.yoke("link", "Keys", "Front desk"), 0, "a link by names").out,
        "keys is linked to desk\n",
        "its result",
    )
    for words, error in (
        (("keys", "nope"), "nope: no such"),
        (("nope", "desk"), "nope: no such"),
        (("pc-1-usb", "nope"), "nope: no such"),
        (("pc-1-usb", "desk"), "a USB port to a video source"),
    ):
        done = exits(control.yoke("link", *words), 1, f"link {words}")
        true(error in done.err, repr(done))
    for computer in ("pc-1", "pc-2"):
        exits(control.yoke("link", f"{computer}-usb", computer), 0, "a port's link")
        done = exits(control.yoke("switch", "desk", "--to", computer), 0, "a switch")
    equal(
        done.out, "saved: desk to pc-2\nsaved: pc-1-usb releases keys\nsaved: pc-2-usb follows to keys\n", "its results"
    )
    wait_for("the desk's state", lambda: control.devices()["desk"]["desk"]["computer"] == "pc-2")
    equal(exits(control.yoke("unlink", "keys"), 0, "unlink").out, "keys is not linked\n", "its result")
    equal(control.yoke("switch", "desk", "--to", "pc-1").out, "saved: desk to pc-1\n", "a switch without the link")
