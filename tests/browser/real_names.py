"""Screens and Grid with names of up to 20 characters that differ only in their last word, on common displays.

YOKE_SHOTS names a folder for screenshots.
"""

import datetime

import sight
import sites
from bar_day import ABILITIES, PLACES
from case import equal, true
from content import take_shot
from venue import Venue, id_of

PHONE, UPRIGHT_TABLET, TABLET = (390, 844), (820, 1180), (1180, 820)
LAPTOPS = ((1280, 720), (1366, 768))
DISPLAYS = (PHONE, UPRIGHT_TABLET, TABLET, *LAPTOPS, (1920, 1080))
SOURCES = [
    *(f"Gull Sports {end}" for end in ("Football", "Racing", "News", "1", "2")),
    *(f"Meadow Cinema {end}" for end in ("Comedy", "Crime")),
]
ROOMS = {
    "Bar": [*sites.numbered("Wall", 4), *sites.numbered("Behind the counter", 4)],
    "Lounge": [f"{place} {side}" for place in ("Pool table", "Window booth") for side in ("left", "right")],
    "Terrace": [f"Garden awning {end}" for end in ("north", "south", "middle", "end")],
}
SCREENS = [id_of(room, name) for room, names in ROOMS.items() for name in names]
PRESETS = [
    "Open",
    "Close",
    "Happy hour",
    "Quiz night",
    "Coast League Tuesday",
    "Coast League Sunday",
    "Match day inside",
    "Match day outside",
]
WALL, RUN = "Main wall by the bar", "Late closing weekend"
RUN_PATH = "/schedules/" + RUN.replace(" ", "%20")
# The widest of these names may lose letters before their last word.
ON_TILES = (".caption > b", ".caption > span.cut")
ALWAYS_WHOLE = (".mark-warning", "#salvo-buttons > *", "#next-run .run-lines", ".tile .picture-words:not(:empty)")
# For each row above the tiles, whether it has more than the next run and the problem button.
HEADER_ROWS = """const rows = new Map();
for (const e of document.querySelectorAll("#titles:not(.unseen), #salvo-buttons > *, .room-filter, #next-run, #problems")) {
  const {y, height} = e.getBoundingClientRect(), row = Math.floor((y + height / 2 - 10) / 50);
  if (height > 0) rows.set(row, rows.get(row) || !e.matches("#next-run, #problems"));
}
return [...rows.values()]"""
SHOWS_SOUND = """const icon = document.querySelector(`[data-screen=${arguments[0]}] .tile-volume .glyph`);
icon.closest(".tile").scrollIntoView();
const box = icon.getBoundingClientRect();
return icon.parentNode.contains(document.elementFromPoint(box.x + 2, box.y + box.height / 2))"""
WORDS_OVER_SEAMS = """const words = document.querySelector(".wall .picture-words"), box = words.getBoundingClientRect();
const layers = document.elementsFromPoint(box.x + box.width / 2, box.y + box.height / 2);
return layers.find((e) => e.matches(".seams, .picture-words")) === words &&
    getComputedStyle(words).backgroundColor.startsWith("rgb(")"""


def quiet_bar(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    for screen in SCREENS:
        venue.crowd.update(screen, can=ABILITIES)
    for number, screen in enumerate(SCREENS):
        venue.control.switch([screen], id_of(SOURCES[number % len(SOURCES)]))
    venue.put("walls", WALL, layout="2x2", screens=SCREENS[:4])
    venue.control.switch([WALL], "gull-sports-racing")
    for name in PRESETS:
        sites.salvo(venue, name, "gull-sports-racing" if name == PRESETS[4] else "gull-sports-1", WALL)
    return venue


def make_busy(venue):
    """A delayed run, a message on all screens, a lock, a source that is offline, and a fallback."""
    due = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=14)
    venue.put("schedules", RUN, salvo="Close", date=f"{due:%F}", times=[f"{due:%H:%M}"])
    venue.call_as("Marc", "POST", f"{RUN_PATH}/delay", {"minutes": 30})
    venue.control.call(
        "POST",
        "/switch",
        {"screens": ["*"], "set": {"message": {"text": "Last orders", "for": "30m"}, "fallback": "gull-sports-news"}},
    )
    venue.call_as("Marc", "PUT", "/locks", {"screens": [SCREENS[8]]})
    venue.crowd.stop("gull-sports-racing")
    for screen, device in venue.control.devices().items():
        if device.get("shows") == "gull-sports-racing":
            venue.crowd.fail(screen, "pending", "source gull-sports-racing is offline")
    venue.crowd.faults[SCREENS[15]]["showing"] = "gull-sports-news"


def wait_busy(person):
    person.wait_text("#next-run", "Delayed by Marc")
    person.wait_text("#problems summary", "1 problem")
    person.wait_text(".mark-warning", "Gull Sports Racing offline")
    for tile in (".wall", f"[data-screen={SCREENS[8]}]"):
        person.wait_text(tile, "Source offline")
        person.wait_text(tile, "Last orders")


def at_each(person, sizes):
    for size in sizes:
        person.resize(size)
        person.run("renderFrame()")
        yield size


def expect_whole(person, selector, where):
    texts = sight.read(person, selector)
    true(texts, f"{selector} is shown {where}")
    equal([seen for text, seen in texts if seen != text], [], f"what is cut in {selector} {where}")


def check_screens(person, size, where):
    for selector in (*ON_TILES, ".source-name"):
        names = sight.read(person, selector)
        true(len(names) > len(SOURCES), f"{selector} is shown {where}")
        spoilt = [
            seen
            for name, seen in names
            if seen.count("~") > 1 or not (seen.startswith(name[:6]) and seen.endswith(name.split()[-1]))
        ]
        equal(spoilt, [], f"names without their beginning or their last word {where}")
        equal(len({(name, seen) for name, seen in names}), len({seen for _, seen in names}), f"distinct names {where}")
    for selector in ALWAYS_WHOLE + (ON_TILES if size == PHONE else (".source-name",)):
        expect_whole(person, selector, where)
    equal(sight.overlaps(person, "#head, .preset-row, #rooms, .source"), [], f"overlaps {where}")
    true(person.run(WORDS_OVER_SEAMS), f"the wall's words lie over its seams {where}")
    if size != PHONE:
        true((rows := person.run(HEADER_ROWS)) in ([True], [True, True]), f"the header's rows {where}: {rows}")


def check_tile_counts(person):
    for width, height in (*LAPTOPS, (1200, 800), (1440, 900)):
        laptop, tablet = (sight.tiles_in_view(person) for _ in at_each(person, [(width, height), (TABLET[0], height)]))
        true(laptop >= tablet > 0, f"{laptop} tiles at {width}x{height}, and {tablet} on a tablet of that height")


def check_grid(person):
    person.tab("grid")
    for size in at_each(person, DISPLAYS):
        take_shot(person, f"names-grid-{size[0]}")
        expect_whole(person, ".grid-frame th", f"at {size}")
        equal(sight.overlaps(person, ".grid-frame"), [], f"overlaps in the Grid at {size}")
    person.tab("screens")


def check_sound_icons(venue, person):
    venue.control.call("POST", "/switch", {"screens": [SCREENS[4]], "set": {"mute": True}})
    person.wait_text(f"[data-screen={SCREENS[4]}]", "Muted")
    person.select(SCREENS[4])
    for size in at_each(person, (PHONE, LAPTOPS[0])):
        true(person.run(SHOWS_SOUND, SCREENS[4]), f"the muted icon beside a long name at {size}")
    true(person.run(SHOWS_SOUND, SCREENS[5]), "the speaker beside a long name")
    equal(person.text(f"[data-screen={SCREENS[4]}] b > :last-child"), "counter 1", "a number stays with its word")
    person.run("clearSelection(); byId('rooms').scrollTop = 0")


def check_filter_in_top_bar(venue, person):
    sites.salvo(venue, "WORLD CUP FINAL", "gull-sports-1", WALL)
    sites.salvo(venue, "Racing", "gull-sports-1", WALL)
    person.wait_text("#salvo-buttons", "Racing")
    for size in at_each(person, (TABLET, LAPTOPS[0])):
        equal(person.run(HEADER_ROWS), [True, True], f"the header's rows with ten presets at {size}")
        expect_whole(person, "#salvo-buttons > *", f"with ten presets at {size}")
        equal(person.run("return overflows(document.querySelector('.room-filter'))"), False, f"hidden rooms at {size}")
        take_shot(person, f"names-filter-{size[0]}")
    person.audit("the room filter in the top bar", axe=False)
    person.tab("log")
    expect_whole(person, "#site", "on another tab")


def check_distant_run(venue, person):
    venue.put("schedules", RUN, date=f"{datetime.datetime.now(datetime.UTC).year + 2}-05-30", times=["22:00"])
    venue.call_as("Marc", "POST", f"{RUN_PATH}/skip", {})
    person.wait_text("#next-run", "30 May")
    person.wait_text("#next-run", "Skipped by Marc")
    for size in at_each(person, (PHONE, UPRIGHT_TABLET)):
        expect_whole(person, "#next-run .run-lines", f"with a date at {size}")
        true(person.run("return byId('next-run').firstChild.offsetHeight") <= 44, f"the run fits its row at {size}")


def test_names_can_be_told_apart_and_the_tiles_get_the_room(lab):
    venue = quiet_bar(lab)
    with venue.page("Anna", "admin") as anna:
        anna.find(".wall")
        check_sound_icons(venue, anna)
        anna.resize(PHONE[::-1])
        true(anna.run("return byId('rooms').offsetHeight") > 210, "room on a phone's side")
        places = {size: anna.run(PLACES) for size in at_each(anna, DISPLAYS)}
        anna.find("[data-source=gull-sports-news] [data-initials=GSN]")
        make_busy(venue)
        wait_busy(anna)
        true(anna.text(".run-title")[-1].isdigit(), "a 24-hour time")
        for size in at_each(anna, DISPLAYS):
            equal(anna.run(PLACES), places[size], f"the places with a next run and a problem at {size}")
            check_screens(anna, size, f"with 24-hour times at {size}")
        check_grid(anna)
        for role in ("staff", "admin"):
            venue.put("accounts", "Anna", role=role)
            anna.devtools("Emulation.setLocaleOverride", locale="en-US")
            anna.command("POST", "/refresh")
            wait_busy(anna)
            true(anna.text(".run-title").endswith("M"), "a 12-hour time")
            for size in at_each(anna, DISPLAYS):
                take_shot(anna, f"names-{role}-{size[0]}")
                check_screens(anna, size, f"as {role} at {size}")
        check_tile_counts(anna)

        venue.grow({"Cellar": sites.numbered("Below the stairs", 44)}, [], real=False)
        venue.put("rooms", "Cellar", place=0)
        anna.wait_text(".filter-row", "All rooms 60 Cellar")
        check_tile_counts(anna)
        for size in at_each(anna, (TABLET, *LAPTOPS)):
            equal(anna.run(HEADER_ROWS), [True, True], f"the header's rows with the room filter at {size}")
            for selector in ("#salvo-buttons > *", "#next-run .run-lines"):
                expect_whole(anna, selector, f"with the room filter at {size}")
        check_distant_run(venue, anna)
        check_filter_in_top_bar(venue, anna)


def test_a_site_without_presets_has_no_lone_plus(lab):
    venue = Venue(lab, {}, [])
    sites.one(venue)
    with venue.page("admin") as admin:
        for size in at_each(admin, (*DISPLAYS[1:], PHONE[::-1])):
            take_shot(admin, f"one-screen-{size[0]}")
            equal(sight.read(admin, ".save-preset"), [["Save as preset"] * 2], f"the button at {size}")
            equal(sight.tiles_in_view(admin), 1, f"whole tiles at {size}")
            true(admin.text("#head .save-preset"), f"the button takes no row of its own at {size}")
            expect_whole(admin, "#site", f"at {size}")
