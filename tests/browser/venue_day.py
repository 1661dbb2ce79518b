"""Power, volume, fallback and schedules, from the page alone."""

import datetime
from typing import Any

import device_panel
from case import equal, true
from engineer import choose, dialog, press, wait_shows, write
from lab import Lab, wait_for
from venue import SIZES, Person, Venue
from week_view import field, fill

TVS = ["bar-tv-1", "bar-tv-2"]


def wait_settings(venue: Venue, screens: list[str], **settings: Any) -> None:
    for screen in screens:
        wait_for(
            f"{screen} has {settings}",
            lambda screen=screen: settings.items() <= venue.control.devices()[screen]["settings"].items(),
        )


def create_presets(venue: Venue, admin: Person) -> None:
    admin.tab("salvos")
    for name, source, power, volume in (("Open", "Sport", "On", "40"), ("Close", "No source", "Off", "")):
        with dialog(admin, "New preset"):
            admin.keys(name)
            choose(admin, source)
            choose(admin, power, field(admin, "Power"))
            write(admin, "Volume (0 to 100)", volume)
            admin.press("All of Bar")
        admin.wait_text(".listing", f"All of Bar {source} Power {power.lower()}")
    admin.press("Open")
    with dialog(admin, "Add screens"):
        choose(admin, "Music")
        admin.press("TV 2")
    admin.wait_text(".listing", "The rest of Bar Sport Power on, volume 40 Settings also apply to Bar TV 2")
    with dialog(admin, "Add screens"):  # settings alone leave the sources of the preset as they are
        press(admin, "All of Bar")
        choose(admin, "No change")
        choose(admin, "Not muted", field(admin, "Sound"))
        admin.audit("the preset editor")
    equal(
        venue.control.call("GET", "/salvos/Open")["lines"],
        [
            {"screen": "room:Bar", "source": "sport", "set": {"power": "on", "volume": 40, "mute": False}},
            {"screen": "bar-tv-2", "source": "music"},
        ],
        "Open",
    )


def create_schedule(venue: Venue, admin: Person) -> None:
    year = datetime.datetime.now(datetime.UTC).year + 2
    with dialog(admin, "Add schedule"):
        choose(admin, "Once", field(admin, "Repeat"))
        fill(admin, "Date", f"{year}-01-01")
        fill(admin, "Time", "01:00")
    admin.wait_answer(f"1 Jan {year} 01:00")
    equal(
        [
            [schedule[member] for member in ("salvo", "days", "date", "times")]
            for schedule in venue.control.call("GET", "/schedules")["schedules"]
        ],
        [["Open", None, f"{year}-01-01", ["01:00"]]],
        "the schedules",
    )


def run_the_day(venue: Venue, admin: Person) -> None:
    admin.tab("screens")
    admin.does("Open", answer="Open: done")
    wait_settings(venue, TVS, power="on", volume=40)
    wait_shows(venue, "sport", "bar-tv-1")
    wait_shows(venue, "music", "bar-tv-2")
    admin.hold_timers(4000)
    admin.does("Close", "Confirm", answer="Close: done")
    wait_settings(venue, TVS, power="off")
    admin.wait_text("[data-screen=bar-tv-1]", "Off")
    admin.does("Undo", answer="Undone")
    wait_settings(venue, TVS, power="on")
    admin.select("bar-tv-1")
    admin.does("Mute", answer="Done Bar TV 1: muted")
    admin.find("Unmute")
    admin.tab("salvos")
    admin.press("Open")
    with dialog(admin, "Update from current", "Save anyway"):  # the Bar's screens disagree, so it loses its line
        admin.press("Update")
    admin.wait_text(".listing", "Bar TV 1 Sport Muted")
    admin.wait_text(".listing", "All of Bar Power on, volume 40")
    admin.tab("log")
    admin.wait_text(".listing", "Settings Bar TV 1: muted Done")
    admin.does("Revert", answer="Undone Bar TV 1: not muted")


def test_open_and_close_are_set_up_from_the_page(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Sport", "Music"])
    with venue.page("admin", "admin", size=SIZES[1]) as admin:
        create_presets(venue, admin)
        create_schedule(venue, admin)
        run_the_day(venue, admin)
        device_panel.open_device(admin, "bar-tv-1", advanced=True)
        device_panel.choose_setting(admin, "Rotation", "90\u00b0")
        admin.press(device_panel.field("Automatic power"))
        wait_settings(venue, TVS[:1], rotate=90, power="auto")


def test_staff_delay_a_closing_that_belongs_to_the_evening_before(lab: Lab) -> None:
    venue = Venue(
        lab, {"Bar": [f"TV {number}" for number in range(1, 13)], "Terrace": ["TV 1"]}, ["Sport", "Music"], real=False
    )
    venue.put("salvos", "Close", lines=[{"screen": f"room:{room}", "source": None} for room in ("Bar", "Terrace")])
    year = datetime.datetime.now(datetime.UTC).year + 2
    venue.put("schedules", "Close", salvo="Close", times=["01:00"], night_until="06:00", date=f"{year}-01-01")
    with venue.page("Anna", "staff", ["Bar"], size=SIZES[2]) as anna:
        anna.wait_text("#next-run", "2 Jan at 01:00")
        anna.does(".run-words", "Delay 30 min", answer="2 Jan at 01:30")
        equal(
            [(run["status"], len(run["screens"])) for run in venue.control.call("GET", "/schedules/Close")["deferred"]],
            [("delayed", 12)],
            "the delay",
        )
        anna.wait_text("dialog", "01:30 Delayed by Anna")
        anna.does("Skip", answer="Close is skipped once")
        anna.wait_text("#next-run", "Close skipped 2 Jan")
        anna.audit("the next runs")
        anna.does("Undo skip", answer="01:30")
        anna.does("Undo delay", answer="01:00")
    true(
        any(
            row.get("summary", "").startswith("skipped the run of schedule Close")
            for row in venue.control.call("GET", "/log")["rows"]
        ),
        "the skip is logged",
    )
