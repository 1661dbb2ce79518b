"""A switch's result has one heading wherever it was started, and lasts no longer than its fault."""

from case import equal
from content import take_shot
from engineer import at, wait_device
from lab import Lab
from undo import TOAST_MS
from venue import SIZES, Person, Venue
from venue_day import wait_settings

TVS = ["bar-tv-1", "bar-tv-2"]


def run_on_presets_tab(anna: Person, heading: str) -> None:
    anna.tab("salvos")
    anna.press("Run")
    anna.wait_text(".preset-report .notice[data-tone=amber] b", heading)


def check_undo_of_first_power_on(venue: Venue, anna: Person) -> None:
    anna.run("sendSettings(arguments[0], {power: 'on'})", TVS)
    anna.does("Undo", answer="Undone, but TVs stay on All of Bar: still on")
    anna.does("Turn off", answer="Done All of Bar: power off")
    wait_settings(venue, TVS, power="off")


def check_tvs_off(venue: Venue, anna: Person) -> None:
    venue.control.call("POST", "/switch", {"screens": TVS, "set": {"power": "off"}})
    run_on_presets_tab(anna, "2 TVs off")
    anna.wait_text(".preset-report", "Switched, but the TV is off")
    take_shot(anna, "preset-tvs-off")
    anna.tab("grid")
    anna.does(at(anna, "Bar (2)", "News"), answer="2 TVs off")
    anna.tab("screens")
    anna.does("Match", answer="2 TVs off")


def check_undo_beside_turn_on(venue: Venue, anna: Person) -> None:
    venue.control.call("POST", "/switch", {"screens": TVS, "set": {"power": "off"}})
    venue.control.switch(TVS, "sport")
    anna.resize(SIZES[2])
    anna.switch("news", *TVS, answer="2 TVs off")
    take_shot(anna, "tvs-off-phone")
    anna.find("Turn on")
    anna.does("Undo", answer="Undone, but the TVs are off")
    equal(anna.texts(".toast-offer"), [], "what has taken the place of Undo")
    anna.switch("news", *TVS, answer="2 TVs off")
    anna.does("Turn on", answer="Done")
    anna.resize(SIZES[0])


def check_source_returns(venue: Venue, anna: Person) -> None:
    venue.crowd.stop("sport")
    venue.control.wait_heard("sport", heard=False)
    anna.does("Match", answer="Source offline")
    run_on_presets_tab(anna, "Source offline")
    anna.tab("screens")
    anna.does("Match", answer="Source offline")
    venue.crowd.add("sport", "producer", "Sport")
    anna.wait("that the message has ended", lambda: anna.text(".toast") is None)


def check_refusal_stays(venue: Venue, anna: Person) -> None:
    venue.call_as("Marc", "PUT", "/locks", {"screens": TVS[:1]})
    venue.crowd.stop("sport")
    venue.control.wait_heard("sport", heard=False)
    anna.does("Match", answer="1 of 2 switched Bar TV 1: locked by Marc")
    venue.crowd.add("sport", "producer", "Sport")
    anna.wait("the source", lambda: anna.run("return !model.sources.get('sport').verdict"))
    anna.wait_answer("1 of 2 switched Bar TV 1: locked by Marc")


def check_refused_undo(venue: Venue, anna: Person) -> None:
    anna.switch("news", TVS[1])
    venue.call_as("Marc", "PUT", "/locks", {"screens": TVS[1:]})
    anna.does("Undo", answer="Not undone Bar TV 2: locked by Marc")
    equal(venue.control.devices()[TVS[1]]["shows"], "news", "the locked screen")


CHECKS = (
    check_undo_of_first_power_on,
    check_tvs_off,
    check_undo_beside_turn_on,
    check_source_returns,
    check_refusal_stays,
    check_refused_undo,
)


def test_a_heading_is_green_only_if_the_switch_has_worked(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Sport", "News"], real=False)
    for screen in TVS:
        venue.crowd.update(screen, can=["power"])
        wait_device(venue, screen, can=["power"])
    venue.put("salvos", "Match", lines=[{"screen": "room:Bar", "source": "sport"}])
    with venue.page() as anna:
        anna.hold_timers(TOAST_MS)
        for check in CHECKS:
            check(venue, anna)
