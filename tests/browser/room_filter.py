"""Where the room filter is, and whether every room can be found. YOKE_SHOTS names a folder for screenshots."""

import sites
from case import equal, true
from content import take_shot
from venue import Venue

ROOMS = ["Main bar", "Restaurant", "Terrace", "Games room", "Function room"]
PRESETS = [
    "Open",
    "Close",
    "Match day",
    "Quiz night",
    "Racing",
    "Music",
    "Breakfast",
    "Happy hour",
    "News",
    "Private party",
]
IN_SIGHT = """const filter = document.querySelector(".room-filter"), {left, right} = filter.getBoundingClientRect();
return [...filter.children].filter((e) => {
  const box = e.getBoundingClientRect();
  return box.left >= left - 1 && box.right <= right + 1;
}).map((e) => e.firstChild.textContent)"""
IS_ON_TOP = "return Boolean(document.querySelector('#head .room-filter'))"
PLACE = "return JSON.stringify(document.querySelector('.room-filter').getBoundingClientRect())"


def test_a_filter_that_does_not_fit_gets_its_own_row_and_then_a_button(lab):
    venue = Venue(lab, {room: sites.numbered("TV", 6) for room in ROOMS}, ["Sky", "News"], real=False)
    venue.control.switch(["*"], "sky")
    for name in PRESETS:
        venue.put("salvos", name, lines=[{"screen": "*", "source": "news"}])
    with venue.page() as anna:
        anna.wait_text("#salvo-buttons", "Racing")
        for width in (1920, 1280, 960, 1024):
            anna.resize((width, 768))
            anna.run("renderFrame()")
            take_shot(anna, f"rooms-{width}")
            equal(sorted(anna.run(IN_SIGHT)), sorted(["All rooms", *ROOMS]), f"the rooms at {width}")
            equal(anna.text(".more-rooms"), None, f"the button at {width}")
        true(not anna.run(IS_ON_TOP), "the filter has its own row")
        place = anna.run(PLACE)
        venue.crowd.stop("sky")
        anna.wait_text("#problems summary", "1 problem")
        equal(anna.run(PLACE), place, "the filter beside a problem")

        more = [f"Suite {number}" for number in range(1, 26)]
        venue.grow({room: ["TV"] for room in more}, [], real=False)
        anna.wait_text(".room-filter", "All rooms 55")
        anna.wait_text(".room-filter", "Suite 25")
        anna.audit("thirty rooms")
        take_shot(anna, "rooms-30")
        first = anna.run(IN_SIGHT)
        seen = set(first)
        for _ in more:
            anna.press("More rooms")
            seen.update(now := anna.run(IN_SIGHT))
            if now == first:
                break
        equal(seen, {"All rooms", *ROOMS, *more}, "the rooms that the button reaches")
        true(now == first, "it returns to the first rooms")

        anna.run("filterRooms('Suite 25')")
        anna.wait("one room", lambda: len(anna.texts(".tile")) == 1)
        for width in (1920, 820, 390):
            anna.resize((width, 768))
            anna.wait(f"the chosen room at {width}", lambda: "Suite 25" in anna.run(IN_SIGHT))


def test_a_filter_that_fits_stays_in_the_top_bar(lab):
    venue = Venue(lab, {room: sites.numbered("TV", 9) for room in ("Bar", "Patio")}, ["Sky"], real=False)
    for name in PRESETS:
        venue.put("salvos", name, lines=[{"screen": "*", "source": "sky"}])
    with venue.page() as anna:
        anna.resize((1024, 768))
        anna.wait("the top bar", lambda: anna.run(IS_ON_TOP))
        equal(anna.run(IN_SIGHT), ["All rooms", "Bar", "Patio"], "the rooms")
