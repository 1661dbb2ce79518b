"""A day in a bar, by touch: what staff do on a phone and on a tablet."""

import datetime

from case import equal
from connection import MODEL
from lab import wait_for
from sites import numbered, salvo
from venue import SIZES, Venue

WALL = [f"bar-wall-{number}" for number in range(1, 5)]
WALL_TILE, TV_1, TV_2 = "[data-wall='Main wall']", "[data-screen=bar-tv-1]", "[data-screen=bar-tv-2]"
PLACES = """return [...document.querySelectorAll(
    "#rooms .tile:not(.wall-block *), .wall-block, #sources > *, #salvo-buttons > *, .action-area, .toast-place")]
  .map((e) => JSON.stringify(e.getBoundingClientRect()))"""
ABILITIES = ["bezel", "captions", "fallback", "message", "mute", "name", "power", "rotate", "tile", "volume"]


def sports_bar(lab):
    """18 simulated screens, of which four are a wall, and three presets."""
    venue = Venue(
        lab,
        {"Bar": numbered("Wall", 4) + numbered("TV", 8), "Terrace": numbered("TV", 6)},
        ["Football", "Tennis", "News"],
        real=False,
    )
    screens = [node for node, body in venue.crowd.nodes.items() if body["role"] == "consumer"]
    for screen in screens:
        venue.crowd.update(screen, can=ABILITIES)
    wait_for(
        "what the screens support",
        lambda: all(device["can"] for node, device in venue.control.devices().items() if node in screens),
    )
    venue.put("walls", "Main wall", layout="2x2", screens=WALL)
    salvo(venue, "Open", "news")
    venue.put(
        "salvos",
        "Match day",
        lines=[{"screen": "Main wall", "source": "football"}, {"screen": "room:Terrace", "source": "football"}],
    )
    venue.put("salvos", "Close", lines=[{"screen": "*", "set": {"power": "off"}}], ask=True)
    return venue


def schedule_close(venue, minutes):
    """Gives its time."""
    due = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=minutes)
    venue.put("schedules", "Close", salvo="Close", date=f"{due:%F}", times=[f"{due:%H:%M}"])
    return due


def wait_screens(venue, screens, **members):
    wait_for(
        f"{screens} have {members}",
        lambda: all(
            members.items() <= {**device, **device["settings"]}.items()
            for node, device in venue.control.devices().items()
            if node in screens
        ),
    )


def taps(person, *whats, answer):
    for what in whats:
        person.tap(what)
    person.wait_answer(answer)


def open_and_switch(venue, anna):
    taps(anna, "Open", answer="Open: done All screens: News")
    anna.wait_text("#salvo-buttons [aria-pressed=true]", "Open")
    anna.wait_text(".totals", "18 playing")
    equal(anna.text("#actions"), None, "actions without a selection")
    taps(anna, TV_1, TV_2, "Tennis", answer="Done Tennis on 2 screens Bar TV 1-2: Tennis")
    wait_screens(venue, ["bar-tv-1", "bar-tv-2"], shows="tennis")
    anna.wait("no active preset", lambda: not anna.texts("#salvo-buttons [aria-pressed=true]"))
    taps(anna, "Undo", answer="Undone Bar TV 1-2: News")
    wait_screens(venue, ["bar-tv-1", "bar-tv-2"], shows="news")


def change_the_wall(venue, anna):
    taps(anna, "Match day", answer="Match day: done")
    anna.wait_text(WALL_TILE, "Main wall Football")
    taps(anna, WALL_TILE, "Tennis", answer="Done Tennis on 4 screens")
    wait_screens(venue, WALL, shows="tennis")
    equal(
        [venue.control.devices()[screen]["tile"] for screen in WALL],
        [[2, 2, row, column] for row in (1, 2) for column in (1, 2)],
        "the wall's tiles",
    )
    anna.wait_text(WALL_TILE, "Main wall Tennis")


def use_the_actions(venue, anna):
    taps(anna, TV_1, "Off", answer="Done Power off for 1 screen")
    anna.wait_text(f"{TV_1}[data-tone=off][aria-pressed=true]", "Off")
    anna.wait_text("#selection-hint", "Off, not confirmed.")
    taps(anna, "Undo", answer="Undone Bar TV 1: power on")
    wait_screens(venue, ["bar-tv-1"], power="on")
    anna.act("Message", anna.tap)
    anna.tap("Text")
    anna.keys("Last orders")
    anna.tap("Show")
    anna.wait_text(TV_1, "Last orders")
    equal(
        venue.control.devices()["bar-tv-1"]["settings"]["message"]["text"],
        "Last orders",
        "the message that the screen has confirmed",
    )
    venue.call_as("Marc", "PUT", "/locks", {"screens": ["bar-tv-1"]})
    anna.wait(
        "the lock beside the message",
        lambda: anna.text(f"{TV_1} .mark-lock") is not None and anna.text(f"{TV_1} .mark-message"),
    )
    anna.tap("Clear")


def delay_closing(venue, anna, is_phone):
    due = schedule_close(venue, 20)
    anna.wait_text("#next-run", f"Close runs at {due:%H:%M}")
    equal(anna.text("#next-run [name=delay]"), None, "Delay, 20 minutes before")
    due = schedule_close(venue, 14)
    anna.wait_text("#next-run", f"Close runs at {due:%H:%M}")
    later = f"Close runs at {due + datetime.timedelta(minutes=30):%H:%M}"
    taps(anna, *(["#next-run .run-words"] if is_phone else []), "Delay 30 min", answer=later)
    anna.wait_text("#next-run", f"{later} Delayed by Anna")
    equal(
        [(run["status"], len(run["screens"])) for run in venue.control.call("GET", "/upcoming")["runs"]],
        [("delayed", 18)],
        "the next run",
    )
    if is_phone:
        anna.tap("Done")


def bar_day(lab, size):
    venue = sports_bar(lab)
    with venue.page("Anna", "staff", size=size) as anna:
        anna.find(TV_1)
        places = anna.run(PLACES)
        open_and_switch(venue, anna)
        change_the_wall(venue, anna)
        use_the_actions(venue, anna)
        delay_closing(venue, anna, size == SIZES[2])
        anna.hold_timers(4000)
        taps(anna, "#salvo-buttons [title=Close]", "Confirm", answer="17 of 18 changed Bar TV 1: locked by Marc")
        wait_screens(venue, [*WALL, "terrace-tv-6"], power="off")
        anna.wait_text(".totals", "1 playing 17 off")
        anna.run("byId('rooms').scrollTop = 0")
        equal(anna.run(PLACES), places, "the places at the end of the day")
        anna.audit(axe=False)
        before = anna.run(MODEL)
        anna.open(anna.home + "?again")
        anna.wait_status("live")
        equal(before, anna.run(MODEL), "the model before and after a reload")


def test_staff_run_a_day_on_a_phone(lab):
    bar_day(lab, SIZES[2])


def test_staff_run_a_day_on_a_tablet(lab):
    bar_day(lab, SIZES[1])
