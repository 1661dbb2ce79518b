"""A site whose tiles are blank while they are out of view."""

from case import equal, true
from sites import numbered
from venue import SIZES, Venue

LAST = "[data-screen=bar-tv-90]"
BLANK_IN_VIEW = """const view = byId("rooms").getBoundingClientRect();
return [...document.querySelectorAll(".tile.blank")].filter((e) => {
  const box = e.getBoundingClientRect();
  return box.bottom > view.top && box.top < view.bottom;
}).map((e) => e.textContent)"""
# Changes a screen as the event stream would, and gives the tiles that then ignore presses.
GUARDED_AFTER = """const start = performance.now(), tiles = ["bar-tv-1", "bar-tv-2", "bar-tv-3"];
handleChange("screen", {...model.screens.get("bar-tv-2"), ...arguments[0]});
renderFrame();
return new Promise((done) => setTimeout(done, arguments[1])).then(() =>
  tiles.filter((id) => pressGuardDelay(document.querySelector(`[data-screen=${id}]`), 0, 0, start) > 0))"""


def large_bar(lab):
    venue = Venue(lab, {"Bar": numbered("TV", 90)}, ["News", "Tennis"], real=False)
    venue.control.switch(["*"], "news")
    return venue


def test_a_tile_is_drawn_when_it_comes_into_view_or_gets_the_focus(lab):
    venue = large_bar(lab)
    with venue.page() as anna:
        anna.press("Select all in Bar")
        venue.control.switch(["bar-tv-90"], "tennis")
        venue.put("screens", "bar-tv-90", name="TV 99")
        anna.wait("only the name, out of view", lambda: anna.text(LAST) == "TV 99")
        text, pressed = anna.run(
            "const e = document.querySelector(arguments[0]); e.focus(); return [e.textContent, e.ariaPressed]", LAST
        )
        true("Tennis" in text and pressed == "true", f"what a screen reader gets with the focus: {text}, {pressed}")
        for size in SIZES:
            anna.resize(size)
            for part in (0, 0.37, 1):
                anna.run("byId('rooms').scrollTop = arguments[0] * byId('rooms').scrollHeight", part)
                anna.settle()
                equal(anna.run(BLANK_IN_VIEW), [], f"blank tiles in view at {size}, scrolled to {part}")
        equal(anna.text("[data-screen=bar-tv-1]"), "TV 1", "a tile that has left the view")


def test_only_tiles_that_have_moved_ignore_presses(lab):
    with large_bar(lab).page() as anna:
        anna.ignore_updates("screen", "bar-tv-2")  # a new screen gets its number a few seconds later
        for wait_ms, name, wanted in (
            (100, "TV 2a", []),
            (100, "TV 3a", ["bar-tv-2", "bar-tv-3"]),
            (0, "TV 2", ["bar-tv-2", "bar-tv-3"]),
        ):
            for number in (1, 2, 3):
                anna.find(f"[data-screen=bar-tv-{number}]")
            equal(
                anna.run(GUARDED_AFTER, {"name": name}, wait_ms), wanted, f"guarded {wait_ms} ms after the name {name}"
            )
