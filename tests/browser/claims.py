"""What the page and the log say about presets and files is true."""

import datetime

from case import equal
from content import IMAGE, Menu, choose_files, take_shot
from engineer import dialog, wait_device
from lab import Lab
from venue import SIZES, Person, Venue

DESKTOP = (1280, 800)
TVS = ["bar-tv-1", "bar-tv-2"]
WALL = ["hall-left", "hall-right"]
SAVE_ANYWAY = "[aria-label='Save this change?'] .danger"


def take_shots(person: Person, name: str) -> None:
    take_shot(person, name)
    person.resize(SIZES[2])
    take_shot(person, f"{name}-phone")
    person.resize(DESKTOP)


def check_update_from_current(venue: Venue, anna: Person) -> None:
    def saved() -> tuple[object, object]:
        preset = venue.control.call("GET", "/salvos/Match")
        return preset["lines"], preset["channels"]

    venue.put("salvos", "Match", lines=[{"screen": "room:Bar", "source": "sky"}], channels={"sky": "206"})
    venue.control.switch(TVS, "news")
    anna.tab("salvos")
    with dialog(anna, "Update from current", SAVE_ANYWAY):
        anna.press("Update")
        anna.wait_text("dialog", "The preset will lose the TV channel of these sources: Sky.")
        take_shots(anna, "lost-channel")
    equal(saved(), ([{"screen": "room:Bar", "source": "news"}], {}), "the preset, when the room agrees")
    edit = next(row for row in venue.control.call("GET", "/log")["rows"] if row["what"] == "edit")
    equal(edit["summary"], "updated preset Match: current routing recorded", "the log")

    venue.control.switch(TVS[:1], "sky")
    with dialog(anna, "Update from current", SAVE_ANYWAY):
        anna.press("Update")
        anna.wait_text("dialog", "The preset will no longer switch screens that are added to: Bar.")
    equal(saved()[0], [{"screen": TVS[0], "source": "sky"}, {"screen": TVS[1], "source": "news"}], "the single lines")


def check_tvs_that_are_off(venue: Venue, anna: Person) -> None:
    venue.control.call("POST", "/switch", {"screens": TVS, "set": {"power": "off"}})
    for screen in TVS:
        wait_device(venue, screen, off="setting")
    anna.tab("log")
    anna.press("Failures only")
    anna.wait_text("#hint", "No matching entries")
    venue.control.call("POST", "/salvos/Match/run", {})
    anna.wait_text(".log tr", "Switched All of Bar: the TV is off")
    anna.command("POST", "/refresh")
    anna.press("Failures only")
    anna.wait_text("#hint", "1 entry")
    take_shots(anna, "log-tv-off")


def check_two_faults(venue: Venue, anna: Person) -> None:
    wall = [{"screen": screen, "source": "films", "tile": [1, 2, 1, place + 1]} for place, screen in enumerate(WALL)]
    venue.put("salvos", "Cinema", lines=[{"screen": TVS[1], "source": "sky"}, *wall])
    for node in ("films", TVS[1]):
        venue.crowd.stop(node)
        venue.control.wait_heard(node, heard=False)
    anna.tab("screens")
    anna.does("Cinema", answer="Bar TV 2: offline")
    anna.wait_answer("Source offline: Films")
    take_shots(anna, "two-faults")
    anna.tab("log")
    anna.wait_text(".log tr", "Source offline: Films")


def check_removed_screen(venue: Venue, anna: Person) -> None:
    venue.put("salvos", "Match", lines=[{"screen": screen, "source": "news"} for screen in (TVS[1], "door")])
    venue.put("schedules", "Night", salvo="Match", days=["mon"], times=["23:00"])
    venue.put("screens", TVS[1], number=None)
    anna.command("POST", "/refresh")
    anna.wait_text(".log tr", "Cinema Bar TV 2: Sky")  # only the row of its removal has this name
    anna.tab("salvos")
    anna.press("Match")
    anna.wait_text(".preset-editor tr", "Removed News")
    anna.wait_text(".preset-editor tr", "Door News")
    take_shots(anna, "removed-line")
    anna.run("openSchedule('Night')")
    anna.wait_text("dialog .notice", "Needs attention Preset Match cannot run completely")


def test_presets_and_their_runs(lab: Lab) -> None:
    rooms = {"Bar": ["TV 1", "TV 2"], "Hall": ["Left", "Right"], None: ["Door"]}
    venue = Venue(lab, rooms, ["Sky", "News", "Films"], real=False)
    venue.crowd.update("sky", can=["tv_channel"], tuned={"channel": "206"})
    for screen in TVS + WALL:
        venue.crowd.update(screen, can=["power", "tile"])
        wait_device(venue, screen, can=["power", "tile"])
    with venue.page(size=DESKTOP) as anna:
        for check in (check_update_from_current, check_tvs_that_are_off, check_two_faults, check_removed_screen):
            check(venue, anna)


def test_files_that_play_at_other_times(lab: Lab) -> None:
    menu = Menu(lab)
    day = datetime.datetime.now(datetime.UTC).date() + datetime.timedelta(days=3)
    with menu.venue.page("admin", size=DESKTOP) as admin:
        admin.tab(f"content/{menu.id}")
        choose_files(admin, menu.file("always.png", IMAGE), menu.file("breakfast.png", IMAGE))
        menu.wait_order(admin, "always.png", "breakfast.png")
        menu.call("PUT", f"{menu.path}/{menu.stored('id')[1]}", {"first_day": str(day), "hours": "06:00-11:00"})
        admin.run("contentTab.reload(arguments[0])", menu.id)
        admin.wait_text(".file", "Plays now")
        with dialog(admin, "Remove breakfast.png", "Cancel"):
            equal("Menu will" in admin.text("dialog"), False, "whether a file that leaves no gap has the warning")
        with dialog(admin, "Remove always.png", "Cancel"):
            admin.wait_text("dialog", f"Menu will have nothing to play until {day:%a} {day.day} {day:%b %Y}")
            take_shots(admin, "remove-file")

        menu.box.cut_power()
        admin.run("contentTab.reload(arguments[0])", menu.id)
        admin.wait("no claim", lambda: "Plays now" not in admin.text("#tab-content"))
        equal("in a loop" in admin.text("#tab-content .detail"), False, "whether the panel has a loop")
        take_shots(admin, "box-offline")
