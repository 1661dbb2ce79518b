"""An admin adds a computer and a desk to a real box that has no input devices."""

import json

from box_host import FAKE_ENCODER, BoxHost
from box_sources import PROBLEM, SUBMIT, add, field
from case import equal, true
from engineer import choose, write
from venue import SIZES, Venue

COMPUTER = "<i>Edit</i> PC"


def driver(box, node):
    return json.loads((box.etc / f"{node}.json").read_text())["driver"]


def adopt_box_with_card(venue):
    box = BoxHost(venue.lab, encoder=FAKE_ENCODER)
    box.isolate_devices()
    box.plug_in_card()
    box.boot()
    venue.control.call(
        "POST", "/boxes", {"code": box.code, "name": "Bar TV", "room": "Bar", "address": box.host.address}
    )
    return box


def add_a_computer(admin, box):
    add(admin, "Computer")
    admin.wait_text(field("device"), "video0")
    write(admin, field("name"), COMPUTER)
    admin.audit("a new computer")
    admin.does(SUBMIT, answer=f"Done Added {COMPUTER}")
    node = next(box.etc.glob("*-input.json")).stem.removesuffix("-input")
    equal((driver(box, node)["encrypt"], driver(box, f"{node}-input")["output"]), (True, "gadget"), "the computer")
    equal((driver(box, node)["size"], driver(box, node)["max_pixels"]), ("auto", 3840 * 2160), "its size")
    admin.wait("the page to list it", lambda: admin.run("return model.sources.has(arguments[0])", node))
    return node


def add_a_desk(admin):
    add(admin, "Desk")
    admin.press(SUBMIT)
    admin.wait_text(PROBLEM, "Computers: choose at least one")
    for name in ("News", COMPUTER):
        choose(admin, name, ".computer-choice select")
        admin.press("Add to list")
    admin.press(f"Move {COMPUTER} up")
    admin.audit("a new desk")
    admin.does(SUBMIT, answer="Done Added Bar TV keyboard")
    admin.wait_text(".box-panel", f"Computer 1 {COMPUTER} Computer 2 News")


def test_an_admin_sets_up_a_desk_without_a_shell(lab):
    venue = Venue(lab, {}, ["News"])
    box = adopt_box_with_card(venue)
    with venue.page("admin") as admin:
        admin.tab("devices")
        computer = add_a_computer(admin, box)
        add_a_desk(admin)
        summaries = {row.get("summary") for row in venue.control.call("GET", "/log")["rows"]}
        names = ("Bar TV keyboard", f"{box.id}-input")  # the ID, if the answer overtook the first announcement
        true(summaries & {f"added {name} on Bar TV" for name in names}, summaries)
        admin.resize(SIZES[2])
        admin.activate("Change")
        admin.press("Remove News")
        choose(admin, "Caps Lock", field("hotkey"))
        admin.audit("a desk's list on a phone")
        admin.does(SUBMIT, answer="Done Saved")
        equal(
            driver(box, f"{box.id}-input"),
            {"type": "input", "computers": [computer], "hotkey": "caps-lock"},
            "the desk",
        )
