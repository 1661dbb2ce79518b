"""Two quick taps at one place never activate a preset or a power button that only the first tap has put there.

YOKE_TAP_SEED chooses other places.
"""

import os
import random
import time

from bar_day import schedule_close, sports_bar
from case import true
from venue import SIZES

SEED = int(os.environ.get("YOKE_TAP_SEED", "1"))
QUICK_MS = 400
# A click that bubbles up to the document has passed the press guard and activated its button.
WATCH = """window.taps = [];
const grave = (element) => element?.closest("#salvo-buttons button, #actions .power");
const meaning = (button) => button ? button.ariaLabel ?? button.textContent : null;
addEventListener("touchstart", ({touches: [{clientX, clientY}], timeStamp}) =>
  taps.push({at: timeStamp, there: meaning(grave(document.elementFromPoint(clientX, clientY))),
      activated: null}), true);
addEventListener("click", ({target}) => { taps.at(-1).button = meaning(grave(target)); }, true);
document.addEventListener("click", () => { taps.at(-1).activated = taps.at(-1).button; });"""
# The boxes that a finger can hit, by selector, cut to the window.
BOXES = """return [...document.querySelectorAll(arguments[0])].filter((e) => e.checkVisibility())
    .map((e) => e.getBoundingClientRect())
  .map((box) => [box.left, box.top, Math.min(box.right, innerWidth), Math.min(box.bottom, innerHeight)])
  .filter(([left, top, right, bottom]) => right - left > 8 && bottom - top > 8)"""
RESET = (
    "document.querySelector('dialog')?.close(); closePopups(); clearSelection(); confirmSalvo(null); taps.length = 0"
)
# What is pressed first, and where the two taps land. A popup or a dialog can lie over presets and power buttons.
SCENES = [
    ((), "#rooms"),
    ((), ".action-area"),
    ((), "#salvo-buttons button"),
    ((), "#head"),
    ((), "body"),
    (("[data-screen=bar-tv-1]",), "#sources button"),
    (("[data-screen=bar-tv-1]",), "#actions"),
    (("[data-screen=bar-tv-1]", "More actions"), "#actions .power"),
    (("#person summary",), "#salvo-buttons button"),
    (("#problems summary",), "#salvo-buttons button"),
    (("#next-run .run-words",), "dialog .toolbar button"),
    (("[data-source=tennis]",), ".action-area"),
]


def tap_at(person, place, when):
    """The events carry the time of the touch, as a touch screen's do, even if a busy machine delivers them late."""
    person.devtools("Input.dispatchTouchEvent", type="touchStart", touchPoints=[place], timestamp=when)
    person.devtools("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[], timestamp=when)


def tap_twice(person, chance, first, area):
    """Gives the place and both taps."""
    person.run(RESET)
    for what in first:
        person.tap(what)
    person.settle()
    left, top, right, bottom = chance.choice(person.run(BOXES, area))
    place = {"x": chance.uniform(left + 3, right - 3), "y": chance.uniform(top + 3, bottom - 3)}
    person.wait(
        "the end of the guard",
        lambda: person.run(
            "const {x, y} = arguments[0]; taps.length = 0; "
            "return pressGuardDelay(document.elementFromPoint(x, y), x, y) === 0",
            place,
        ),
    )
    start, gap_ms = time.time(), chance.randint(40, 250)
    tap_at(person, place, start)
    person.run("return new Promise((done) => setTimeout(done, arguments[0]))", gap_ms)
    tap_at(person, place, start + gap_ms / 1000)
    person.settle()
    one, two = person.run("return taps")
    true(two["at"] - one["at"] < QUICK_MS, f"the taps are quick: {one}, {two}")
    return place, one, two


def test_a_second_tap_activates_nothing_that_the_first_has_revealed(lab):
    venue = sports_bar(lab)
    schedule_close(venue, 14)
    venue.control.switch(["*"], "football")
    venue.crowd.fail("terrace-tv-6", "active", "packets are lost", ["packet-loss"])
    venue.call_as(
        "Marc", "PUT", "/locks", {"screens": ["terrace-tv-6"]}
    )  # a TV that a tap turns off is no longer a problem
    chance = random.Random(SEED)
    with venue.page("Anna", "staff") as anna:
        anna.run(WATCH)
        activations = 0
        for size in SIZES[1:]:
            anna.resize(size)
            for first, area in chance.sample(SCENES, len(SCENES)):
                place, one, two = tap_twice(anna, chance, first, area)
                activations += one["activated"] is not None
                true(
                    two["activated"] in (None, one["there"]),
                    f"the second tap activated {two['activated']}: seed {SEED}, {size}, after {first}, at {place}",
                )
        true(activations > 0, "a first tap has activated a preset or a power button")
