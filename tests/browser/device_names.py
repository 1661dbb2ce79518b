"""Devices with generated IDs are called what their owner calls them, also when they are gone or hidden."""

from box_sources import SUBMIT
from case import true
from device_panel import PANEL, field, open_device
from engineer import choose, write
from lab import Lab
from networks import keep
from venue import Person, Venue

TV, SPARE, SKY, PAYROLL = "box-1aaaaaaa", "box-2bbbbbbb", "box-3ccccccc-s1", "box-3ccccccc-s2"
TILE = f"[data-screen={SPARE}]"


def expect(person: Person, selector: str, text: str) -> None:
    person.wait_text(selector, text)
    true("box-" not in person.text(selector), f"no ID in: {person.text(selector)}")


def switch_off(venue: Venue, admin: Person, device: str) -> None:
    venue.agents[device].stop()
    open_device(admin, device)
    admin.wait_text(".notice", "Offline")


def rename_and_replace(venue: Venue, admin: Person) -> None:
    open_device(admin, TV)
    write(admin, field("Name"), "Window", "Tab")
    expect(admin, ".toast", "Renamed Bar TV to Window.")
    switch_off(venue, admin, TV)
    admin.activate("Replace")
    choose(admin, "Stock")
    expect(admin, "dialog[open]", "followers and source of Bar Window")
    admin.press(SUBMIT)
    expect(admin, ".toast", "Replaced Bar Window with Stock.")


def remove_the_source(venue: Venue, admin: Person) -> None:
    switch_off(venue, admin, SKY)
    admin.press(f"{PANEL} .more-menu summary")
    admin.press("Remove")
    expect(admin, "dialog[open]", "Sky will no longer be listed")
    admin.does(SUBMIT, answer="Done Removed Sky")
    admin.wait("that it is gone", lambda: not admin.run("return model.sources.has(arguments[0])", SKY))
    admin.tab("screens")
    expect(admin, TILE, "Sky")
    admin.tab("log")
    admin.wait_text("#tab-log", "Removed source Sky")
    admin.wait_text("#tab-log", "Replaced screen Window with Stock")


def check_what_still_names_it(admin: Person) -> None:
    admin.tab("monitoring")
    admin.wait_text("#tab-monitoring", "Sky")
    shown = admin.text("#tab-monitoring").replace(f"source {SKY} is offline", "")  # an agent's own words
    true("box-" not in shown, f"no ID in: {shown}")
    admin.tab("schedules")
    expect(admin, "#tab-schedules", "one of its sources was removed")
    admin.tab("screens")
    admin.does("Match", answer="Patio: has no screens")
    admin.press("Dismiss")


def test_no_message_dialog_or_tile_shows_a_generated_id(lab: Lab) -> None:
    venue = Venue(lab, {}, [])
    for node, name in ((TV, "TV"), (SPARE, "Stock"), (SKY, "Sky"), (PAYROLL, "Payroll")):
        venue.control.wait_heard(venue.add(node, "consumer" if node in (TV, SPARE) else "producer", name))
    venue.put("rooms", "Bar", screens=[TV])
    venue.control.switch([TV], SKY)
    with venue.page("admin") as admin:
        rename_and_replace(venue, admin)
        venue.put("rooms", "Patio", screens=[])
        venue.put(
            "salvos", "Match", lines=[{"screen": SPARE, "source": SKY}, {"screen": "room:Patio", "source": PAYROLL}]
        )
        venue.put("schedules", "Daily", salvo="Match", days=["mon"], times=["18:00"])
        remove_the_source(venue, admin)
        check_what_still_names_it(admin)
        venue.control.switch([SPARE], PAYROLL)
        venue.control.offer(PAYROLL)

        admin.open("about:blank")
        admin.open(venue.control.link("Anna", "staff", ["Bar"]))
        expect(admin, TILE, "Payroll")
        venue.put("rooms", "Office", sources=[PAYROLL])
        expect(admin, TILE, "A source of another room")
        title = admin.run("return document.querySelector(arguments[0]).title", TILE)
        true(" a source of another room." in title, f"within a sentence: {title}")
        true("Payroll" not in admin.text("body"), "the name is hidden")
        keep(admin, "hidden-source")
