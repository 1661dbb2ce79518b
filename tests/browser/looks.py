"""The Screens tab at each size, with few screens, many, and awkward names. `make pictures` audits more states."""

import sites
from case import equal
from venue import SIZES, Venue

NAMES = ["x", "W" * 64, "\u5c4f" * 64, "\u05de\u05e1\u05da 7", "<img src=x onerror=alert(1)>", "__proto__"]
SCROLLING = """return [...document.querySelectorAll("#wall, #small-room, #sources, #salvo-buttons, .answer, .room-dots")]
  .filter((e) => e.scrollHeight > e.clientHeight + 1 || e.scrollWidth > e.clientWidth + 1).map((e) => e.id || e.className)"""


def test_each_site_fits_each_size(lab):
    venue = Venue(lab, {}, [])
    parts = {1: (".room-row", ".room-row", ".tile"), 6: (".room-row", ".room-row", ".tile"),
             60: (".tile", ".room-dots i", ".room-dots i"), 400: (".room-dots i",) * 3}
    with venue.page() as anna:
        anna.wait_text("#tab-screens", "No screens yet")
        for screens, grow in sites.GROWTH.items():
            grow(venue)
            anna.open(anna.home)  # with the whole site, not a part of its changes
            for size, part in zip(SIZES, parts[screens]):
                anna.resize(size)
                anna.wait(f"{screens} of {part}", lambda: len(anna.texts(f"{part}:not([data-screen='*'])")) == screens)
                for scheme in ("light", "dark"):
                    anna.media(prefers_color_scheme=scheme)
                    anna.audit(f"{screens} screens at {size}, {scheme}", axe=scheme == "light")
                equal(anna.run(SCROLLING) if size != SIZES[2] else [], [], f"what scrolls with {screens} screens at {size}")
        anna.does(".room-map", "TV 9", answer="Bar TV 9")
        anna.does("All rooms", "Press", "[data-source=quiz]", answer="Done Bar TV 9; All of Press: Quiz")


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
        for address in ("", "?tiles"):
            anna.open(anna.home + address)
            anna.wait_text("[data-screen=consumer-4]", NAMES[4])
            for size in SIZES:
                anna.resize(size)
                anna.audit(f"{address} at {size}", axe=False, long_names=["W" * 32, *NAMES[1:]])
        anna.does("[data-screen=consumer-3]", answer=f"Showing \u2068{NAMES[3]}\u2069.")
        anna.does("[data-source=producer-4]", answer=f"Done \u2068{NAMES[3]}\u2069: {NAMES[4]}")
        anna.does("#salvo-buttons [title^='<img']", answer=f"{NAMES[4]}: done")
        equal(anna.texts("img[src=x]"), [], "markup")
