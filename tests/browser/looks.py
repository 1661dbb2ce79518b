"""The Screens tab at each size, with few screens, many, and awkward names. `make pictures` audits more states."""

import sites
from bar_day import WALL, WALL_TILE, sports_bar
from case import equal
from venue import SIZES, Venue

NAMES = ["x", "W" * 64, "\u5c4f" * 64, "\u05de\u05e1\u05da 7", "<img src=x onerror=alert(1)>", "__proto__"]
SCROLLING = """return [...document.querySelectorAll("#rooms, #actions, .summary")].filter((e) => e.scrollWidth > e.clientWidth + 1).map((e) => e.id || e.className)"""
COLUMNS = "return getComputedStyle(byId('rooms')).getPropertyValue('--columns')"
SHAPE = "const box = document.querySelector(arguments[0]).getBoundingClientRect(); return Math.round(100 * box.width / box.height) / 100"
CELLS = """const tiles = [...document.querySelectorAll(".wall-block .tile")].map((e) => e.getBoundingClientRect());
return tiles.map(({x, y, width, height}) => [Math.round((x - tiles[0].x) / width), Math.round((y - tiles[0].y) / height)])"""
AROUND = "return [...document.querySelectorAll('.tiles > *')].map((e) => JSON.stringify(e.getBoundingClientRect()))"


def test_each_site_fits_each_size(lab):
    venue = Venue(lab, {}, [])
    with venue.page() as anna:
        anna.wait_text("#tab-screens", "No screens yet")
        for screens, grow in sites.GROWTH.items():
            grow(venue)
            sites.lengthen_names(venue)
            anna.open(anna.home)  # with the whole site, not a part of its changes
            for size, columns in zip(SIZES, "553"):
                anna.resize(size)
                anna.wait(f"{screens} tiles in {columns} columns", lambda: (len(anna.texts(".tile")), anna.run(COLUMNS)) == (screens, columns))
                equal(anna.text(".filter-row .segments") is not None, screens > 16, f"the room filter with {screens} screens")
                if screens < 400:
                    anna.set_theme("dark" if size == SIZES[1] else "light")
                    anna.audit(f"{screens} screens at {size}", axe=screens == 60)
                equal(anna.run(SCROLLING), [], f"what scrolls sideways with {screens} screens at {size}")
        anna.select("bar-tv-9")
        anna.press("Press")
        anna.wait("one room", lambda: len(anna.texts(".tile")) == 16)
        anna.audit("one room of many", axe=False)
        anna.does("Select all in Press", "[data-source=quiz]", answer="Done Bar TV 9; All of Press: Quiz")


def test_walls_and_rotated_screens_have_their_real_shape(lab):
    venue = sports_bar(lab)
    venue.control.switch(["*"], "news")
    row = [f"terrace-tv-{number}" for number in range(1, 6)]
    with venue.page() as anna:
        for size in SIZES:
            anna.resize(size)
            anna.find("[data-screen=bar-wall-4]")
            anna.run("byId('rooms').scrollTop = 0")
            places = anna.run(AROUND)
            equal(anna.run(CELLS), [[0, 0], [1, 0], [0, 1], [1, 1]], f"the cells of a split wall at {size}")
            venue.control.switch(["Main wall"], "football")
            anna.wait_text(WALL_TILE, "Main wall Football")
            equal((anna.run(SHAPE, f"{WALL_TILE} .picture"), anna.run(AROUND)), (1.78, places), f"a joined wall at {size}")
            venue.control.switch(WALL, "news")
        venue.put("walls", "Strip", layout="1x5", screens=row)
        venue.control.switch(["Strip"], "tennis")
        anna.wait_text("[data-wall=Strip]", "Tennis")
        equal(anna.run(SHAPE, "[data-wall=Strip] .picture"), 8.89, "a wall that is wider than a phone")
        venue.control.call("POST", "/switch", {"screens": [*row, "bar-tv-1"], "set": {"rotate": 90}, "timeout_ms": 100})
        anna.wait("portrait pictures", lambda: [anna.run(SHAPE, f"{tile} .picture") for tile in ("[data-wall=Strip]", "[data-screen=bar-tv-1]")] == [2.81, 0.56])
        venue.control.switch(row, "news")
        anna.find("[data-screen=terrace-tv-5]")
        anna.audit("a split wall that is wider than a phone", axe=False)


def test_names_are_text_and_break_no_layout(lab):
    venue = Venue(lab, {}, [], name=NAMES[1])
    venue.control.wait_heard(*(venue.add(f"{role}-{number}", role, name, real=False)
                               for role in ("producer", "consumer") for number, name in enumerate(NAMES)))
    for number, name in enumerate(NAMES):
        venue.put("rooms", name, screens=[f"consumer-{number}"])
        venue.put("sources", f"producer-{number}", note=name)
        sites.salvo(venue, name, f"producer-{number}")
        venue.control.switch([f"consumer-{number}"], f"producer-{number}")
    with venue.page("W" * 32) as anna:
        anna.wait_text("[data-screen=consumer-4]", NAMES[4])
        anna.select("consumer-1", "consumer-2")
        for size in SIZES:
            anna.resize(size)
            anna.audit(f"{size}", axe=False, long_names=["W" * 32, *NAMES[1:]])
            equal(anna.run(SCROLLING), [], f"what scrolls sideways at {size}")
        anna.select("consumer-3")
        anna.wait_hint(f"Showing \u2068{NAMES[3]}\u2069.")
        anna.does("[data-source=producer-4]", answer=f"Done \u2068{NAMES[3]}\u2069: {NAMES[4]}")
        anna.does("#salvo-buttons [title^='<img']", answer=f"{NAMES[4]}: done")
        equal(anna.texts("img[src=x]"), [], "markup")
