"""Every tab, menu and kind of dialog can be used by touch in a zoomed window and on a small phone.

YOKE_PICTURES names a folder for screenshots.
"""

import os
import pathlib
from collections.abc import Iterable

import engineer_looks
from bar_day import TV_1, TV_2, WALL_TILE, wait_screens
from case import equal
from content import IMAGE, Menu, choose_files
from engineer import press, write
from every_tab import ADDRESSES, evening
from lab import Lab
from venue import SIZES, Person, Venue

SMALL = ((640, 400), (667, 331), (320, 568))
# Scrolls to the first and last controls of each kind, as far as a finger could, and looks at what is drawn there.
OUT_OF_REACH = """const top = [...document.querySelectorAll("dialog[open]")].pop() ??
  document.querySelector(".popup[open] > .card") ?? document.body;
const panel = [...top.querySelectorAll(".detail")].find((e) => e.checkVisibility());
const isShown = (e) => e.checkVisibility({visibilityProperty: true}) && !e.closest(".unseen") &&
  (!panel || panel.contains(e) || !e.closest("#tabs"));
const nameOf = (e) => (e.ariaLabel || e.id || e.textContent.trim() || e.className || e.tagName).slice(0, 30);
const around = (e) => e ? [e, ...around(e.parentElement)] : [];
const isStuck = (e) => e.scrollTop > 1 && getComputedStyle(e).overflowY === "hidden";
function seenHeight(e, enough) {
  e.scrollIntoView({block: "end", inline: "center"});
  const {x, width, top, bottom} = e.getBoundingClientRect();
  if (x < -1 || x + width > innerWidth + 1) return 0;
  let seen = 0;
  for (let y = Math.max(top, 0) + 2; y < Math.min(bottom, innerHeight) && seen < enough; y += 4) {
    seen += 4 * e.contains(document.elementFromPoint(x + width / 2, y));
  }
  return around(e).some(isStuck) ? 0 : seen;
}
const all = [...top.querySelectorAll("*")], before = around(top).concat(all).map((e) => [e, e.scrollLeft, e.scrollTop]);
const controls = all.filter((e) => e.matches("button, a[href], summary, input, select, textarea, .grid-frame td"));
const kinds = Map.groupBy(controls.filter(isShown), (e) => e.tagName + e.className + e.parentElement.className);
const lists = all.filter((e) => e.scrollHeight > e.clientHeight + 1 && isShown(e) &&
  /auto|scroll/.test(getComputedStyle(e).overflowY) && !e.matches("#salvo-buttons, .lost-files > p"));
const found = [
  ...[...kinds.values()].flatMap((kind) => [...new Set([kind[0], kind.at(-1)])])
    .map((e) => [e, Math.min(e.offsetHeight - 8, 36)]),
  ...lists.map((e) => [e, 100]),
  ...all.filter((e) => e.matches(".qr-code")).map((e) => [e, e.clientHeight - 4]),
].map(([e, least]) => [e, least, seenHeight(e, least)]).filter(([, least, seen]) => seen < least);
before.forEach(([e, left, top]) => e.scrollTo(left, top));
const wide = [document.documentElement, top, ...top.querySelectorAll(".form-parts")]
  .filter((e) => e.scrollWidth > e.clientWidth + 1);
return [...found.map(([e, , seen]) => `${nameOf(e)}: ${seen} px`), ...wide.map((e) => `${nameOf(e)}: too wide`)]"""
# What is pressed on the Screens tab.
SCREENS = {
    "screens-selected": [TV_1, TV_2],
    "screens-more": [TV_1, "More actions"],
    "screens-message": [TV_1, "More actions", "Message"],
    "screens-lock": [TV_1, "More actions", "Lock"],
    "screens-details": [TV_1, "More actions", "Details"],
    "screens-make-wall": [TV_1, TV_2, "More actions", "Make wall"],
    "screens-wall": [WALL_TILE, "More actions"],
    "screens-problems": ["#problems summary"],
    "screens-menu": ["#person summary"],
    "screens-save": ["#person summary", "Save as preset"],
    "screens-next-runs": ["#next-run .run-words"],
}


class Survey:
    """Collects what is out of reach in each state of a page."""

    def __init__(self, person: Person) -> None:
        self.person = person
        self.found: dict[tuple[str, tuple[int, int]], list[str]] = {}
        person.devtools("Emulation.setTouchEmulationEnabled", enabled=True)

    def look(self, name: str, sizes: Iterable[tuple[int, int]] = SMALL) -> None:
        for size in sizes:
            self.person.resize(size)
            self.person.run("renderFrame()")
            self.person.settle()
            if "YOKE_PICTURES" in os.environ:
                stem = f"{name.replace('/', '-')}-{size[0]}x{size[1]}"
                self.person.picture(pathlib.Path(os.environ["YOKE_PICTURES"], f"{stem}.png"))
            if faults := self.person.run(OUT_OF_REACH):
                self.found[name, size] = faults

    def visit(self, states: dict[str, list[str]]) -> None:
        for name, presses in states.items():
            press(self.person, *presses)
            self.look(name)
            self.person.keys("Escape", "Escape")

    def check(self) -> None:
        equal(self.found, {}, "what is out of reach")


def test_a_screen_is_switched_by_touch(lab: Lab) -> None:
    venue = evening(lab)
    venue.grow({}, ["Cricket", "Racing", "Music", "Menu", "Quiz", "Films"], real=False)
    with venue.page() as anna:
        survey = Survey(anna)
        sizes = (*SMALL, (590, 410), (700, 510), (400, 300))
        for size, source in zip(sizes, ("tennis", "cricket", "racing", "music", "quiz", "films"), strict=True):
            survey.look("screens", [size])
            anna.tap("[data-screen=terrace-tv-4]")
            anna.tap(f"#sources [data-source={source}]")
            wait_screens(venue, ["terrace-tv-4"], shows=source)
            anna.wait_answer("Done")
            survey.look("screens-switched", [size])
            anna.run("clearSelection()")
        survey.visit(SCREENS)
        survey.check()


def test_the_other_tabs_and_their_dialogs_are_within_reach(lab: Lab) -> None:
    venue = Venue(lab, {}, [])
    engineer_looks.grow(venue)
    with venue.page("admin", first_visit=True) as admin:
        survey = Survey(admin)
        admin.wait_text("dialog", "Welcome to yoke")
        survey.look("first-visit")
        admin.press("Not now")
        visited = {address for address, presses, _ in engineer_looks.STATES.values() if not presses}
        for address in set(admin.run(ADDRESSES)) - visited:
            admin.tab(address)
            survey.look(f"tab-{address}")
        for name in engineer_looks.states(admin):
            survey.look(name)
        survey.check()


def test_files_and_boxes_are_within_reach(lab: Lab) -> None:
    menu = Menu(lab)
    names = [f"page {number}.png" for number in range(1, 5)]
    with menu.venue.page("admin", size=SIZES[2]) as admin:
        survey = Survey(admin)
        admin.tab(f"content/{menu.id}")
        choose_files(admin, *(menu.file(name, IMAGE) for name in names))
        menu.wait_order(admin, *names)
        survey.visit({"content": [], "content-times": [".file-day"], "content-remove": [".file-remove"]})
        admin.tab("devices")
        survey.visit({"add": ["Add a device"]})
        for item in admin.run(
            "return [...document.querySelectorAll('.add-menu button > span')].map((e) => e.firstChild.data)"
        ):
            survey.visit({f"add-{item}": ["Add a device", item]})
        admin.tab(f"devices/{menu.box.id}")
        survey.look("box")
        admin.tab("setup/rooms")
        menu.venue.put("rooms", "W" * 64, screens=[], place=0)
        press(admin, ("W" * 64, "Edit"))
        write(admin, ".form-dialog input", "Bar", "Enter")
        admin.wait_text(".form-problem", "Bar")
        survey.look("long-title-and-error")
        survey.check()


def test_an_error_leaves_the_buttons_in_view(lab: Lab) -> None:
    with Menu(lab).venue.page("admin") as admin:
        admin.tab("devices")
        press(admin, "Add a device", "Camera or stream")
        admin.keys("Door")
        write(admin, "[data-member=url]", "ftp://camera", "Enter")
        admin.wait_text(".form-problem", "must begin with")
        for size in SMALL:
            admin.resize(size)
            hidden = admin.run(
                "const [form] = document.querySelectorAll('dialog form'); return form.scrollHeight - form.clientHeight"
            )
            equal(hidden, 0, f"the pixels below the dialog's edge at {size}")
