"""The Screens tab with real agents: by mouse, finger and keyboard."""

import case
from case import equal
from content import take_shot
from sites import numbered, salvo
from venue import SIZES, Venue

BAR = [f"bar-tv-{number}" for number in range(1, 11)]
PLACES = """return [...document.querySelectorAll(".tile, .room-all, #sources button, #salvo-buttons button, .action-area, .toast-place")]
  .map((e) => JSON.stringify(e.getBoundingClientRect()))"""
SOURCE_FIRST_MS = 10000  # also how long a toast stays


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


def hints(anna, *presses, hint):
    for what in presses:
        anna.press(what)
    anna.wait_hint(hint)


def two_presses(venue, anna, press):
    """All bar TVs to Satellite 3; TV 7 back in two presses, and in one."""
    anna.wait_hint("Select screens, then a source.")
    press("Select all in Bar")
    anna.wait_hint("All of Bar Select a source.")
    press(satellite(3))
    anna.wait_answer("Done 10 screens switched All of Bar: Satellite 3")
    wait_shown(venue, "satellite-3", *BAR)
    press(tv(7))
    anna.wait_hint("Bar TV 7 Showing Satellite 3.")
    anna.act("Previous", press)
    anna.wait_answer("Done Satellite 1 on 1 screen Bar TV 7: Satellite 1")
    wait_shown(venue, "satellite-1", "bar-tv-7")
    press("Undo")
    anna.wait_answer("Undone Bar TV 7: Satellite 3")
    wait_shown(venue, "satellite-3", "bar-tv-7")


def check_source_first(venue, anna):
    """The source stays selected for each screen, and the next source starts a job of its own."""
    anna.hold_timers(SOURCE_FIRST_MS)
    hints(anna, satellite(2), hint="Satellite 2 On no screens.")
    anna.does(tv(1, "terrace"), answer="Done Terrace TV 1: Satellite 2")
    anna.does(tv(2, "terrace"), answer="Done Terrace TV 2: Satellite 2")
    hints(anna, satellite(1), hint="Satellite 1 On no screens.")
    wait_shown(venue, "satellite-2", "terrace-tv-1", "terrace-tv-2")
    anna.does(tv(1, "terrace"), answer="Done Terrace TV 1: Satellite 1")
    hints(anna, "Done", hint="Select screens, then a source.")
    hints(anna, satellite(3), hint="Satellite 3 On all of Bar.")
    anna.run("held.splice(0).forEach((act) => act())")
    anna.wait_hint("Select screens, then a source.")
    equal(anna.text(".toast"), None, "the toast after 10 s")


def test_the_second_press_switches_and_nothing_moves(lab):
    venue = bar(lab)
    with venue.page() as anna:
        anna.find(tv(1))
        places = anna.run(PLACES)
        equal(anna.text("#actions"), None, "actions without a selection")
        two_presses(venue, anna, anna.press)
        check_source_first(venue, anna)
        anna.press(tv(1), to=tv(3))
        anna.press(tv(7))
        anna.press(tv(9), shift=True)
        anna.does(tv(8), satellite(2), answer="Done Bar: TV 1-3, 7, 9: Satellite 2")
        anna.press(satellite(2), nth=2)
        hints(anna, tv(4), hint="Bar TV 4 Showing Satellite 3.")
        anna.act("Identify")
        anna.wait_answer("Name shown for one minute Bar TV 4")
        anna.does(satellite(3), answer="Done Bar TV 4: Satellite 3")
        equal(anna.text(".toast-offer"), None, "Undo after a switch that changed nothing")
        anna.does("Open", answer="Open: done All screens: Satellite 2")
        venue.agents["satellite-2"].stop()
        anna.wait_text(satellite(2), "Offline Set on 12 screens")
        anna.wait_text(f"{tv(7)}[data-tone=red]", "No picture Source offline")
        hints(anna, "1 problem", "Affected: All screens", hint="All screens Select a source.")
        hints(anna, "Clear", tv(7), hint="Bar TV 7 Satellite 2 has been offline since HH:MM.")
        anna.hold_timers(4000)
        anna.press("Close")
        anna.press("Confirm", nth=2)
        anna.find("Confirm")
        equal(anna.run(PLACES), places, "the places, with a selection, trouble and a question")
        anna.run("held.pop()()")  # four seconds have passed
        anna.does("Close", "Confirm", answer="Close: done All screens: No source")
        equal([row.get("salvo") for row in venue.control.call("GET", "/log?limit=2&problems=false")["rows"]], ["Close", "Open"], "it ran once")
        hints(anna, tv(7), hint="Bar TV 7 No source.")
        anna.does(satellite(2), answer="Switched, but Satellite 2 is offline.")


def test_a_finger_switches_on_a_phone_and_undo_survives_a_reload(lab):
    venue = bar(lab)
    with venue.page(size=SIZES[2]) as anna:
        def undo_from_menu():
            anna.tap("#person summary")
            anna.tap("Undo last change")
        two_presses(venue, anna, anna.tap)
        venue.put("accounts", "Anna", rooms=["Terrace"])
        anna.resize(SIZES[1])
        anna.wait("only her room", lambda: len(anna.texts(".tile")) == 2)
        undo_from_menu()
        anna.wait_answer("Anna has no access to Bar")
        below = anna.find(tv(2, "terrace"))
        anna.tap("#person summary")
        equal(anna.run("return document.elementFromPoint(...arguments).tagName", below["x"], below["y"]), "SUMMARY", "beside an open menu")
        anna.tap("#person summary")
        anna.tap("Select all screens")
        anna.tap(satellite(3))
        anna.wait_answer("Done All of Terrace: Satellite 3")
        anna.switch("satellite-2", "terrace-tv-2", answer="Done Terrace TV 2: Satellite 2")
        anna.open(anna.home + "?tiles")  # an earlier release's address; the server knows what Undo means
        undo_from_menu()
        wait_shown(venue, "satellite-3", "terrace-tv-1", "terrace-tv-2")


def test_the_keyboard_does_it_all(lab):
    venue = bar(lab)
    with venue.page() as anna:
        def region_after(key):
            anna.keys(key)
            return anna.run("return document.activeElement.closest('[id]').id")
        anna.find(tv(1))
        equal([region_after("F6") for _ in range(4)], ["rooms", "sources", "salvo-buttons", "rooms"], "F6")
        anna.keys("Enter", "s3", "Space")
        anna.wait_answer("Done All of Bar: Satellite 3")
        wait_shown(venue, "satellite-3", *BAR)
        anna.keys("t7", "Enter")
        venue.put("screens", "bar-tv-7", place=1)
        anna.wait_text(".tile:first-child:focus[aria-pressed=true]", "TV 7")
        anna.find(".tile[title^='Bar TV 7'][title$='Showing Satellite 3.']")
        equal([region_after("Tab") for _ in range(2)], ["sources", "actions"], "one stop for the screens, and one for the sources")
        anna.wait("Previous", lambda: anna.keys("Tab") or anna.run("return document.activeElement.textContent") == "Previous")
        anna.keys("Enter")
        anna.wait_answer("Done Bar TV 7: Satellite 1")
        anna.wait_text(".tile:focus", "TV 7")
        anna.chord("Control", "z")
        anna.wait_answer("Undone Bar TV 7: Satellite 3")
        anna.keys("t1", "Down", "Up")
        anna.chord("Shift", "Right")
        anna.wait_hint("Bar TV 1-2 Select a source.")
        anna.chord("Control", "a")
        anna.wait_hint("All screens Select a source.")
        anna.keys("Escape")
        anna.wait_hint("Select screens, then a source.")


def check_viewer(venue, anna):
    venue.put("accounts", "Anna", role="viewer")
    anna.keys("Escape")
    anna.wait_hint("View only This account cannot switch screens.")
    hints(anna, tv(3), hint="Bar TV 3 Showing Satellite 1.")
    equal(anna.run("return buttonsIn(byId('actions')).filter((e) => e.checkVisibility()).map((e) => e.innerText)"), ["Clear"], "a viewer's actions")
    hints(anna, satellite(2), hint="Satellite 2 On Bar TV 7.")
    equal(venue.control.devices()["bar-tv-3"]["shows"], "satellite-1", "what a viewer's presses have switched")
    anna.audit("a viewer", axe=False)


def test_two_people_share_the_screens(lab):
    venue = bar(lab)
    with venue.page() as anna:
        venue.call_as("Marc", "PUT", "/locks", {"screens": BAR[:2]})
        anna.wait_text(f"{tv(1)} .mark-lock", "Marc")
        hints(anna, tv(1), hint="Locked by Marc until HH:MM.")
        anna.wait_text("#actions [aria-disabled]", "Lock")
        hints(anna, "Select all in Bar", hint="All of Bar 2 locked screens will not switch.")
        anna.does(satellite(3), answer="8 of 10 switched Bar TV 1-2: locked by Marc until HH:MM")
        venue.control.switch(["bar-tv-7"], "satellite-2")
        anna.wait_text(tv(7), "Satellite 2")
        anna.does("Undo", answer="7 of 8 undone Bar TV 7: overridden by a later switch to Satellite 2")
        wait_shown(venue, "satellite-1", *BAR[:6], *BAR[7:])
        anna.select("room:Terrace")
        anna.press("Lock")
        anna.wait_text("dialog", "Lock 2 screens Select a duration. Only you will be able to switch them.")
        anna.does("2 hours", answer="Locked All of Terrace: until HH:MM")
        equal(venue.control.switch(["terrace-tv-1"], None), {"terrace-tv-1": "locked"}, "for others")
        case.pair(venue.agents["terrace-tv-1"], "terrace-tv-1", "satellite-3")
        anna.wait_text("#bars", "Terrace TV 1: lock bypassed at HH:MM (command line on")
        anna.does("Revert", answer="Undone Terrace TV 1: Satellite 1")
        for number in (2, 3):
            source = f"satellite-{number}"
            case.pair(venue.agents["terrace-tv-1"], "terrace-tv-1", source)
            anna.wait("the bypass", lambda: anna.run("return frame.passedLocks.at(-1).lines[0].source") == source)
            anna.wait_text(tv(1, "terrace"), f"Satellite {number}")
        anna.run("wantRender()")
        anna.settle()
        equal(anna.text("#bars").count("lock bypassed"), 1, "banners after two switches")
        anna.does("Revert", answer="Satellite 1 on 1 screen Terrace TV 1: Satellite 1")
        hints(anna, tv(1, "terrace"), "Unlock", hint="Terrace TV 1")
        anna.wait_text("dialog", "Unlock 1 screen Terrace TV 1: locked by Anna until HH:MM. Unlock, or select a new duration.")
        take_shot(anna, "own-lock")
        anna.does("Unlock", answer="Unlocked Terrace TV 1")
        venue.control.call("DELETE", "/locks/terrace-tv-2?reason=closing")
        anna.wait_notice("Terrace TV 2: root removed Anna's lock: closing")
        venue.put("accounts", "Anna", role="admin")
        hints(anna, tv(1), tv(2), "Unlock", hint="Bar TV 1-2")
        anna.wait_text("dialog", "Unlock 2 screens")
        anna.keys("he has left")
        anna.does("Unlock", answer="Unlocked Bar TV 1-2")
        equal(venue.control.call("GET", "/state")["locks"], [], "locks")
        check_viewer(venue, anna)


def check_usb_moves(venue, anna):
    venue.control.wait_heard(venue.add("desk", "consumer", "Desk", "usb"))
    venue.agents["desk"].wait_status("hears the keys", lambda status: any(node["id"] == "keys" for node in status["nodes"]))
    venue.control.switch(["seat"], "keys")
    anna.switch("keys", "desk", answer="Done Desk: Keys Seat: released Keys")
    anna.switch("keys", "seat", "desk", answer="Keys can serve only one port at a time")
    venue.control.call("PUT", "/locks", {"screens": ["desk"]})
    anna.switch("keys", "seat", answer="Not switched Seat: Keys is in use at Desk, locked by root until HH:MM")
    venue.put("salvos", "Both", lines=[{"screen": port, "source": "keys"} for port in ("seat", "desk")])
    anna.tab("salvos/Both")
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
        anna.switch("keys", "bar-tv-1", answer="Not switched Bar TV 1: requires a video source")
        check_usb_moves(venue, anna)
        anna.wait_text("[data-screen=dark]", "No picture No signal")
        hints(anna, "Dark", hint="No signal since HH:MM. The stream from Camera is not reaching this screen.")
        hints(anna, "Clear", "Player failed", hint="Player failed since HH:MM. No player at")
        anna.act("Details")
        anna.wait_text("dialog", "Player failed since HH:MM. No player at")
        anna.keys("Escape")
        venue.crowd.refusals["odd"] = "unknown-producer"
        anna.switch("satellite-1", "odd", answer="Odd: this source no longer exists")
        venue.crowd.refusals.clear()
        venue.crowd.fail("odd", "error", "the appliance refuses this channel")
        anna.switch("satellite-2", "odd", answer="Odd: the appliance refuses this channel")
        venue.crowd.fail("odd", "active", "a fifth is missing", ["packet-loss"])
        hints(anna, "[data-screen=odd][data-tone=amber]", hint="Packet loss since HH:MM. A fifth is missing.")
        venue.crowd.refusals["odd"] = "superseded"
        anna.does(satellite(1), answer="Odd: overridden by a later switch")
        venue.crowd.refusals["odd"] = None
        anna.select("odd")
        anna.press(satellite(3))
        anna.wait_text("[data-screen=odd] .caption", "Odd Switching to Satellite 3")
        anna.wait_answer("Odd: no response yet")
        anna.wait_text("[data-screen=odd] .caption", "Odd Satellite 2")
        venue.agents["bar-tv-4"].stop()
        anna.wait_text(f"{tv(4)}[data-tone=red]", "No picture Screen offline")
        hints(anna, tv(4), hint="Offline since HH:MM. Check its power and network cable.")
        anna.does(satellite(3), answer="Bar TV 4: offline, will switch when it reconnects")
        hints(anna, tv(4), hint="It will switch when it reconnects.")
        venue.agents["bar-tv-4"].start()
        anna.wait_hint("Bar TV 4 Showing Satellite 3.")
        venue.crowd.stop("odd")
        for one in venue.agents.values():
            one.stop()
        venue.control.wait_heard("odd", *venue.agents, heard=False)
        anna.does(satellite(2), answer="Bar TV 4: offline, try again when it reconnects")
