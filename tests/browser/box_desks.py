"""An admin adds a computer and a desk to a real box that has no input devices."""

import json

import usb_sound
from box_host import FAKE_ENCODER, BoxHost
from box_sources import PROBLEM, SUBMIT, add, field
from case import equal, true
from engineer import choose, write
from lab import wait_for
from networks import keep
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


def add_a_second_computer(venue, admin, box):
    venue.control.call(
        "POST", f"/boxes/{box.id}/nodes", {"type": "stream", "name": "Till", "url": "rtsp://127.0.0.1/till"}
    )
    add(admin, "Computer")
    choose(admin, "Till", field("picture"))
    admin.press(SUBMIT)
    admin.wait_text(PROBLEM, f'The computer "{COMPUTER}" uses this box\'s USB device port')
    keep(admin, "second-computer")
    box.controller.with_name("test.1").mkdir()
    admin.does(SUBMIT, answer="Done Added")
    return next(key for key, device in venue.control.devices().items() if device["name"] == "Till")


def remove_a_listed_computer(venue, admin, box, removed, kept):
    venue.control.call("PUT", f"/boxes/{box.id}/nodes/{box.id}-input", {"computers": [removed, kept]})
    admin.tab(f"devices/{removed}")
    admin.wait_text(".box-panel", "Camera or stream")
    admin.press("More actions for this device")
    admin.press("Remove")
    admin.wait_text("dialog[open]", "Till keyboard is removed with it.")
    admin.wait_text("dialog[open]", "These desks will lose a computer, so later ones get lower numbers: Bar TV.")
    admin.does(SUBMIT, answer="Done Removed Till")
    wait_for("the desk's new list", lambda: driver(box, f"{box.id}-input")["computers"] == [kept])


def add_a_usb_port(venue, admin):
    add(admin, "USB port")
    admin.wait_text("dialog[open]", "Room")
    equal(admin.run("return document.querySelector(arguments[0])?.value", field("room")), "Bar", "the port's room")
    write(admin, field("name"), "Printer port")
    keep(admin, "usb-port-form")
    admin.does(SUBMIT, answer="Added Printer port to Bar")
    equal(
        [one["room"] for one in venue.control.devices().values() if one["name"] == "Printer port"], ["Bar"], "its room"
    )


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
        admin.tab("devices")
        second = add_a_second_computer(venue, admin, box)
        remove_a_listed_computer(venue, admin, box, second, computer)
        add_a_usb_port(venue, admin)


def rooms_of(venue, source):
    """The rooms that list it, and whether all offer it."""
    state = venue.control.call("GET", "/state")
    rooms = [room["name"] for room in state["rooms"] if source in room["sources"]]
    return rooms, any(each["everywhere"] for each in state["sources"] if each["id"] == source)


def add_a_computer_with_sound(admin, box):
    add(admin, "Computer")
    admin.wait_text(field("device"), "video0")
    admin.wait_text("dialog[open]", "Available only to accounts with access to all rooms.")
    write(admin, field("name"), "Payroll")
    choose(admin, "The card's own", field("sound_input"))
    choose(admin, "Office", field("room"))
    for size, name in ((SIZES[2], "phone"), (SIZES[0], "desktop")):
        admin.resize(size)
        admin.audit(f"a computer's form on a {name}")
        keep(admin, f"computer-form-{name}")
    admin.press(SUBMIT)
    admin.wait_text("body", "Added Payroll to Office.")
    return next(box.etc.glob("*-input.json")).stem.removesuffix("-input")


def add_the_keyboard_again(admin, box, computer, before=lambda: None):
    """Opens the form for a source that exists."""
    admin.run("return askBox('DELETE', arguments[0], pathOf('nodes', arguments[1]))", box.id, f"{computer}-input")
    wait_for("the keyboard's removal", lambda: not list(box.etc.glob("*-input.json")))
    before()
    admin.wait("the page to drop it", lambda: not admin.run("return findDevice(arguments[0])", f"{computer}-input"))
    add(admin, "Computer")
    admin.wait_text(field("picture"), "Payroll")
    choose(admin, "Payroll", field("picture"))


def test_a_computers_form_asks_for_its_room(lab):
    venue = Venue(lab, {"Office": ["Desk"]}, [], real=False)
    box = adopt_box_with_card(venue)
    usb_sound.plug_in(box.host, 2, 1)
    with venue.page("admin") as admin:
        admin.tab("devices")
        computer = add_a_computer_with_sound(admin, box)
        equal(rooms_of(venue, computer), (["Office"], False), "a new computer")
        equal(driver(box, computer)["low_delay"], True, "its delay")

        add_the_keyboard_again(admin, box, computer)
        admin.wait_text("dialog[open]", "It stays available in: Office.")
        admin.does(SUBMIT, answer="Done Added")
        equal(rooms_of(venue, computer), (["Office"], False), "a source that has a room")

        def offer_the_card():
            source = "model.sources.get(arguments[0])"
            admin.wait("an ordinary source", lambda: admin.run(f"return !{source}.computer", computer))
            venue.control.offer(computer)
            admin.wait("its offer", lambda: admin.run(f"return {source}.everywhere", computer))

        add_the_keyboard_again(admin, box, computer, before=offer_the_card)
        admin.wait_text("dialog[open]", "Available only to accounts")
        admin.does(SUBMIT, answer="Done Added")
        venue.control.wait_heard(f"{computer}-input")
        equal(rooms_of(venue, computer), ([], False), "a source that all rooms had")
