"""What must not mislead staff: similar names, repeated taps, a room's delay, and a preset for all screens."""

import itertools
import time

from bar_day import TV_1, WALL, WALL_TILE, schedule_close, sports_bar, taps, wait_screens
from case import equal
from engineer import choose, dialog
from sites import salvo
from venue import SIZES

# The ends of long names that are shown whole.
ENDS = """return [...document.querySelectorAll(".keeps-end > :last-child")]
    .filter((e) => e.scrollWidth <= e.clientWidth &&
  e.getBoundingClientRect().right <= e.parentNode.getBoundingClientRect().right + 1).map((e) => e.textContent).sort()"""


def tell_names_apart(anna):
    for size in SIZES:
        anna.resize(size)
        anna.wait(
            f"the ends of the names at {size}",
            lambda: (
                anna.run(ENDS) == ["Main Event 1", "Main Event 2", "Tuesday", "Wednesday", "side TV 1", "side TV 2"]
            ),
        )


def tap_twice(anna):
    anna.run(
        "const real = fetch; window.posts = 0; fetch = (url, options) => { posts += /(run|switch)$/.test(url); "
        "return real(url, options); }"
    )
    for first, what, answer in (((), "Open", "Open: done"), ((TV_1,), "Off", "Power off")):
        for tile in first:
            anna.tap(tile)
        place, start = anna.find(what), time.time()
        for when, kind in itertools.product((start, start + 0.25), ("mousePressed", "mouseReleased")):
            anna.devtools("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, timestamp=when, **place)
        anna.wait_answer(answer)
        anna.wait_text(".toast", "Undo")
    equal(anna.run("return posts"), 2, "requests after two double taps")


def switch_a_locked_wall(venue, anna):
    venue.control.switch(["Main wall"], "football")
    venue.call_as("Marc", "PUT", "/locks", {"screens": [WALL[2]]})
    taps(anna, WALL_TILE, "[data-source=news]", answer="Not switched Bar Wall 3: locked by Marc")
    anna.tap(WALL_TILE)
    anna.wait("the selection instead of the toast", lambda: anna.text(".toast") is None)
    taps(anna, "[data-source=news]", answer="Not switched Bar Wall 3: locked by Marc")
    venue.control.call("DELETE", f"/locks/{WALL[2]}?reason=over")
    anna.wait("that the refusal ends with the lock", lambda: anna.text(".toast") is None)
    venue.call_as("Marc", "PUT", "/locks", {"screens": [WALL[2]]})


def delay_one_room(venue, anna):
    schedule_close(venue, 14)
    venue.control.call("POST", "/schedules/Close/delay", {"screens": ["room:Terrace"], "minutes": 10})
    venue.control.call("POST", "/schedules/Close/delay", {"screens": ["room:Bar"], "minutes": 30})
    anna.wait_text("#next-run", "Only Terrace")


def name_the_day(anna):
    """On a phone, with a run whose day began or begins in so many hours. The date and time are among the widest."""
    for hours, status, wanted in (
        (-1, "on-time", "runs at 04:00"),
        (1, "on-time", "tomorrow at 04:00"),
        (48, "on-time", "30 May at 04:00"),
        (-1, "skipped", "skipped at 04:00"),
        (1, "skipped", "skipped tomorrow"),
        (48, "skipped", "skipped 30 May"),
    ):
        equal(
            anna.run(
                """const from = serverNow() + arguments[0] * 3600,
                    times = {time: from + 4 * 3600, time_local: "2030-05-30 04:00", today_from: from};
                          model.upcoming = {...model.upcoming,
                              runs: [{...model.upcoming.runs[0], ...times, status: arguments[1]}]};
                          renderFrame();
                          const [name, when] = document.querySelector("#next-run .run-title").children;
                          return [when.textContent, name.scrollWidth - name.clientWidth]""",
                hours,
                status,
            ),
            [wanted, 0],
            "the next run, and what its name loses",
        )


def test_staff_are_not_misled(lab):
    venue = sports_bar(lab)
    for number, (source, day) in enumerate((("football", "Tuesday"), ("tennis", "Wednesday")), 1):
        venue.put("screens", f"bar-tv-{number}", name=f"Window side TV {number}")
        venue.put("sources", source, name=f"Sports Channel Main Event {number}")
        salvo(venue, f"Champions League {day}", source)
    with venue.page("Anna", "staff") as anna:
        tell_names_apart(anna)
        tap_twice(anna)
        switch_a_locked_wall(venue, anna)
        delay_one_room(venue, anna)
        name_the_day(anna)


def test_a_preset_for_all_screens_keeps_the_wall(lab):
    venue = sports_bar(lab)
    with venue.page() as anna:
        anna.tab("salvos")
        with dialog(anna, "New preset", "Save"):
            anna.keys("Morning")
            choose(anna, "Tennis")
            anna.press("All screens")
            anna.find("Keep walls as one picture")
        venue.control.call("POST", "/salvos/Morning/run", {})
        wait_screens(venue, [*WALL, "terrace-tv-1"], shows="tennis")
        equal(venue.control.call("GET", "/walls/Main%20wall")["state"], "joined", "the wall")

        venue.crowd.stop(WALL[3])
        venue.control.wait_heard(WALL[3], heard=False)
        venue.put("screens", WALL[3], number=None)
        anna.wait("a wall without that screen", lambda: not anna.run("return model.screens.has(arguments[0])", WALL[3]))
        anna.press("New preset")
        choose(anna, "Tennis")
        anna.press("All screens")
        anna.wait_text(".form-warning", "Main wall: will be split, because a screen is missing")
