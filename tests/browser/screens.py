"""The Screens tab with real agents: by mouse, finger and keyboard."""

import case
from case import equal
from sites import numbered, salvo
from venue import SIZES, Venue

BAR = [f"bar-tv-{number}" for number in range(1, 11)]
PLACES = """return [...document.querySelectorAll(".tile, #sources button, #actions button, #salvo-buttons button, #tv-controls > *")]
  .map((e) => JSON.stringify(e.getBoundingClientRect()))"""


def bar(lab):
    venue = Venue(lab, {"Bar": numbered("TV", 10), "Terrace": numbered("TV", 2)}, numbered("Satellite", 3))
    venue.control.switch(["*"], "satellite-1")
    salvo(venue, "Open", "satellite-2")
    salvo(venue, "Close", None)
    return venue


def tv(number, room="bar"):
    return f"[data-screen={room}-tv-{number}]"


def satellite(number):
    return f"[data-source=satellite-{number}]"


def wait_shown(venue, source, *screens):
    for screen in screens:
        venue.agents[screen].wait_shows(source)


def two_presses(venue, anna, press):
    """All bar TVs to Satellite 3; TV 7 back in two presses, and in one."""
    anna.wait_answer("Select screens, then a source Or a source, then one screen or room")
    press("Bar")
    anna.wait_answer("10 screens: select a source All of Bar")
    press(satellite(3))
    anna.wait_answer("Done All of Bar: Satellite 3")
    wait_shown(venue, "satellite-3", *BAR)
    press(tv(7))
    anna.wait_answer("Bar TV 7 Showing Satellite 3.")
    anna.wait_text("#actions", "Previous Satellite 1")
    press("Previous")
    anna.wait_answer("Done Bar TV 7: Satellite 1")
    wait_shown(venue, "satellite-1", "bar-tv-7")
    press("Undo")
    anna.wait_answer("Undone Bar TV 7: Satellite 3")
    wait_shown(venue, "satellite-3", "bar-tv-7")


def test_the_second_press_switches_and_nothing_moves(lab):
    venue = bar(lab)
    with venue.page() as anna:
        anna.find(tv(1))
        anna.settle()
        places = anna.run(PLACES)
        equal(anna.texts("#actions [aria-disabled]"), ["Undo", "Previous", "Lock", "Clear"], "pale at first")
        two_presses(venue, anna, anna.press)
        anna.does(satellite(2), answer="Satellite 2: select a screen or room On no screens")
        anna.does(tv(2, "terrace"), answer="Done Terrace TV 2: Satellite 2")
        anna.press(tv(1), to=tv(3))
        anna.press(tv(7))
        anna.press(tv(9), shift=True)
        anna.does(tv(8), satellite(2), answer="Done Bar TV 1-3, 7, 9: Satellite 2")
        anna.press(satellite(2), nth=2)
        anna.press(tv(4), nth=2)
        anna.does(satellite(2), answer="On Bar TV 1-3, 7, 9; Terrace TV 2")
        anna.does("Clear", tv(4), "#person", "Identify 1 screen", answer="Name shown for one minute Bar TV 4")
        anna.does("Open", answer="Open: done All screens: Satellite 2")
        venue.agents["satellite-2"].stop()
        anna.wait_text(satellite(2), "Offline")
        anna.wait_text(tv(7), "Source offline")
        anna.does("1 problem", "Affected: All screens", "Clear", tv(7), answer="Satellite 2 has been offline since HH:MM.")
        anna.hold_timers(4000)
        anna.press("Close")
        anna.press("Close: confirm", nth=2)
        anna.find("Close: confirm")
        equal(anna.run(PLACES), places, "the places, with a selection, trouble and a question")
        anna.run("held.pop()()")  # four seconds have passed
        anna.does("Close", "Close: confirm", answer="Close: done All screens: No source")
        equal([row.get("salvo") for row in venue.control.call("GET", "/log?limit=2&problems=false")["rows"]], ["Close", "Open"], "it ran once")
        anna.does(tv(7), answer="Bar TV 7 No source.")
        anna.does(satellite(2), answer="Switched, but Satellite 2 is offline.")


def test_a_finger_switches_on_a_phone_and_in_a_small_room(lab):
    venue = bar(lab)
    with venue.page(size=SIZES[2]) as anna:
        two_presses(venue, anna, anna.tap)
        anna.tap(tv(10))
        anna.find("Lock")
        anna.wait("the selected row above the sheet", lambda: anna.run(
            "return document.querySelector('.selected').getBoundingClientRect().bottom <= byId('desk').offsetTop"))
        anna.tap("Clear")
        venue.put("accounts", "Anna", rooms=["Terrace"])
        anna.resize(SIZES[1])
        anna.wait_answer("Select a source for a screen The current source is highlighted")
        anna.tap("Undo")
        anna.wait_answer("Anna has no access to Bar")
        below = anna.find("TV 2: Satellite 2")
        anna.tap("#person")
        equal(anna.run("return document.elementFromPoint(...arguments).tagName", below["x"], below["y"]), "SUMMARY", "beside an open menu")
        anna.tap("#person")
        anna.tap("All screens: Satellite 3")
        anna.wait_answer("Done All of Terrace: Satellite 3")
        anna.tap("TV 2: Satellite 2")
        anna.wait_answer("Done Terrace TV 2: Satellite 2")
        anna.wait_text(f"{tv(2, 'terrace')} [aria-pressed=true]", "Satellite 2")
        anna.open(anna.home + "?tiles")  # the server knows what Undo means
        anna.find(".tile")
        anna.tap("Undo")
        wait_shown(venue, "satellite-3", "terrace-tv-1", "terrace-tv-2")


def test_the_keyboard_does_it_all(lab):
    venue = bar(lab)
    with venue.page() as anna:
        def region_after(key):
            anna.keys(key)
            return anna.run("return document.activeElement.closest('[id]').id")
        anna.find(tv(1))
        equal([region_after("F6") for _ in range(4)], ["wall", "sources", "salvo-buttons", "wall"], "F6")
        anna.keys("Enter", "s3", "Space")
        anna.wait_answer("Done All of Bar: Satellite 3")
        wait_shown(venue, "satellite-3", *BAR)
        anna.keys("t7", "Enter")
        venue.put("screens", "bar-tv-7", place=1)
        anna.wait_text(".tile:first-child:focus[aria-pressed=true]", "TV 7")
        anna.find(".tile[aria-label^='Bar TV 7'][aria-label$='Showing Satellite 3.']")
        equal([region_after("Tab") for _ in range(3)], ["desk", "actions", "sources"], "one stop a region")
        anna.chord("Shift", "Tab")
        anna.keys("Right", "Enter")
        anna.wait_answer("Done Bar TV 7: Satellite 1")
        anna.chord("Control", "z")
        anna.wait_answer("Undone Bar TV 7: Satellite 3")
        anna.keys("t1", "Down", "Up")
        anna.chord("Shift", "Right")
        anna.wait_answer("2 screens: select a source Bar TV 1-2")
        anna.chord("Control", "a")
        anna.wait_answer("12 screens: select a source All screens")
        anna.keys("Escape")
        anna.wait_answer("Select screens, then a source")


def test_two_people_share_the_screens(lab):
    venue = bar(lab)
    with venue.page() as anna:
        venue.call_as("Marc", "PUT", "/locks", {"screens": BAR[:2]})
        anna.wait_text(tv(1), "Marc until HH:MM")
        anna.does(tv(1), answer="Locked by Marc until HH:MM.")
        equal(anna.texts("#actions [aria-disabled]"), ["Undo", "Lock"], "she cannot release it")
        anna.does("Bar", answer="10 screens: select a source All of Bar 2 locked screens will not switch")
        anna.does(satellite(3), answer="8 of 10 switched Bar TV 1-2: locked by Marc until HH:MM")
        venue.control.switch(["bar-tv-7"], "satellite-2")
        anna.wait_text(tv(7), "Satellite 2")
        anna.does("Undo", answer="7 of 8 switched Bar TV 7: overridden by a later switch to Satellite 2")
        wait_shown(venue, "satellite-1", *BAR[:6], *BAR[7:])
        anna.does("Terrace", "Lock", answer="Lock 2 screens Select a duration. Only you will be able to switch them.")
        anna.does("2 hours", answer="Locked All of Terrace: until HH:MM")
        equal(venue.control.switch(["terrace-tv-1"], None), {"terrace-tv-1": "locked"}, "for others")
        case.pair(venue.agents["terrace-tv-1"], "terrace-tv-1", "satellite-3")
        anna.wait_text("#bars", "Terrace TV 1: lock bypassed at HH:MM (command line on")
        anna.does("Revert", answer="Undone Terrace TV 1: Satellite 1")
        anna.does(tv(1, "terrace"), "Lock", "Unlock", answer="Unlocked Terrace TV 1")
        venue.control.call("DELETE", "/locks/terrace-tv-2?reason=closing")
        anna.wait_text("#bars", "Terrace TV 2: root removed Anna's lock: closing")
        venue.put("accounts", "Anna", role="admin")
        anna.does(tv(1), tv(2), "Lock", "#locking input", answer="Unlock 2 screens")
        anna.keys("he has left")
        anna.does("Unlock", answer="Unlocked Bar TV 1-2")
        equal(venue.control.call("GET", "/state")["locks"], [], "locks")
        venue.put("accounts", "Anna", role="viewer")
        anna.keys("Escape")
        anna.wait_answer("View only This account cannot switch screens")


def check_usb_moves(venue, anna):
    keys, seat, desk = "[data-source=keys]", "[data-screen=seat]", "[data-screen=desk]"
    venue.control.wait_heard(venue.add("desk", "consumer", "Desk", "usb"))
    venue.control.switch(["seat"], "keys")
    anna.keys("Escape")
    anna.does(desk, keys, answer="Done Desk: Keys Seat: released Keys")
    anna.does(seat, desk, keys, answer="Keys can serve only one port at a time")
    venue.control.call("PUT", "/locks", {"screens": ["desk"]})
    anna.keys("Escape")
    anna.does(seat, keys, answer="Not switched Seat: Keys is in use at Desk, locked by root until HH:MM")
    anna.keys("Escape")
    venue.put("salvos", "Both", lines=[{"screen": port, "source": "keys"} for port in ("seat", "desk")])
    anna.tab("salvos")
    anna.wait_text(".listing", "Keys")
    anna.does("Confirm before running", answer="Saved with a warning This preset gives keys to 2 USB ports")
    anna.tab("screens")


def test_faults_and_refusals_are_said_in_words(lab):
    venue = bar(lab)
    venue.control.wait_heard(
        venue.add("keys", "producer", "Keys", "usb"), venue.add("seat", "consumer", "Seat", "usb"),
        venue.add("silent", "producer", "Camera", media=case.MEDIA), venue.add("odd", "consumer", "Odd", real=False),
        venue.add("dark", "consumer", "Dark", driver={"type": "igmp", "interface": "eth0"}),
        venue.add("bare", "consumer", "Bare", driver={"type": "igmp", "interface": "eth0", "player": "screen"}))
    venue.control.switch(["dark", "bare"], "silent")
    with venue.page() as anna:
        anna.does(tv(1), "[data-source=keys]", answer="Not switched Bar TV 1: requires a video source")
        check_usb_moves(venue, anna)
        anna.wait_text("[data-screen=dark]", "No signal")
        anna.does("Dark", answer="No signal since HH:MM. The stream from Camera is not reaching this screen.")
        anna.does("Clear", "Player failed", answer="Player failed since HH:MM. No player at")
        venue.crowd.refusals["odd"] = "unknown-producer"
        anna.does("Clear", "Odd", satellite(1), answer="Odd: this source no longer exists")
        venue.crowd.refusals.clear()
        venue.crowd.fail("odd", "error", "the appliance refuses this channel")
        anna.does("Odd", satellite(2), answer="Odd: the appliance refuses this channel")
        venue.crowd.fail("odd", "active", "a fifth is missing", ["packet-loss"])
        anna.does("Packet loss", answer="Packet loss since HH:MM. A fifth is missing.")
        venue.crowd.refusals["odd"] = "superseded"
        anna.does(satellite(1), answer="Odd: overridden by a later switch")
        venue.crowd.refusals["odd"] = None
        anna.does("Odd", satellite(3), answer="Odd: no response yet")
        venue.agents["bar-tv-4"].stop()
        anna.wait_text(tv(4), "Offline")
        anna.does(tv(4), answer="Offline since HH:MM. Check its power and network cable.")
        anna.does(satellite(3), answer="Bar TV 4: offline, will switch when it reconnects")
        anna.does(tv(4), answer="It will switch if it reconnects by ")
        venue.agents["bar-tv-4"].start()
        anna.wait_answer("Bar TV 4 Showing Satellite 3.")
        venue.crowd.stop("odd")
        for one in venue.agents.values():
            one.stop()
        venue.control.wait_heard("odd", *venue.agents, heard=False)
        anna.does(satellite(2), answer="Bar TV 4: offline, try again when it reconnects")
