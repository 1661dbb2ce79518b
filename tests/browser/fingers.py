"""Scrolling changes nothing, and one tap loses nothing."""

import time

from case import equal, true
from content import IMAGE, NAMES, Menu, choose_files
from engineer import ROOMS, SOURCES, press, write
from lab import Lab
from venue import SIZES, Person, Venue
from venue_day import wait_settings

# Records the requests that change something.
WATCH = """const send = window.realFetch ??= fetch;
window.edits = [];
window.fetch = (url, options) => {
  if (options.method !== "GET" && !url.endsWith("/impact")) edits.push(`${options.method} ${url} ${options.body}`);
  return send(url, options);
}"""
TRACK = "const {left, right} = byId('volume').getBoundingClientRect(); return [left + 8, right - 8]"


def swipe(person: Person, start: dict[str, float], right: float, down: float, hold_s: float = 0) -> None:
    """The events carry the times of a quick swipe, even if a busy machine delivers them late."""
    steps, now = 6 if right or down else 0, time.time()
    person.devtools("Input.dispatchTouchEvent", type="touchStart", touchPoints=[start], timestamp=now - hold_s)
    for step in range(1, steps + 1):
        place = {"x": start["x"] + right * step / steps, "y": start["y"] + down * step / steps}
        person.devtools("Input.dispatchTouchEvent", type="touchMove", touchPoints=[place], timestamp=now + step / 100)
    person.devtools("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[], timestamp=now + 0.2)
    person.settle()


def check_no_edits(person: Person, what: str) -> None:
    equal(person.run("return lastEdit.then(() => edits)"), [], f"the requests after {what}")


def test_only_a_sideways_drag_changes_the_volume(lab: Lab) -> None:
    venue = Venue(lab, {None: ["Lobby"]}, ["Sport"])
    with venue.page(role="staff") as anna:

        def volume() -> int:
            anna.wait("no request", lambda: anna.run("return !volumeControl.isSending"))
            value = anna.run("return byId('volume').valueAsNumber")
            wait_settings(venue, ["lobby"], volume=value)
            return value

        # The second is a laptop with a touch screen, whose main pointer is the mouse.
        for size, is_coarse in ((SIZES[2], True), (SIZES[0], False)):
            anna.devtools("Emulation.setTouchEmulationEnabled", enabled=is_coarse)
            anna.resize(size)
            venue.control.call("POST", "/switch", {"screens": ["lobby"], "set": {"volume": 20}})
            anna.wait_text(".volume-value", "20")
            y, (left, right) = anna.find("#volume")["y"], anna.run(TRACK)
            anna.run(WATCH)
            for x in (left, left + (right - left) * 0.2 + 5, right):
                for move in ((0, 0), (2, -250), (-40, -120), (60, -50), (0, 20)):
                    swipe(anna, {"x": x, "y": y}, *move)
                    check_no_edits(anna, f"a move by {move} from {x} at {size}")
            equal(volume(), 20, "the volume after taps and swipes")
            swipe(anna, {"x": left + (right - left) * 0.2, "y": y}, (right - left) / 2, -10)
            true(60 <= volume() <= 70, f"the thumb follows a drag to {volume()}")
            swipe(anna, {"x": right, "y": y}, (left - right) / 2, 0)
            equal(volume(), 20, "the volume after a drag back that begins beside the thumb")
            anna.run("byId('volume').focus()")
            anna.keys("Right")
            equal(volume(), 21, "the volume after a key")
            anna.press("#volume")
            true(48 <= volume() <= 52, f"a click in the middle gives {volume()}")

        anna.devtools("Emulation.setTouchEmulationEnabled", enabled=True)
        anna.resize((320, 568))
        before = volume()
        swipe(anna, anna.find("#volume"), 24, 0)
        equal(volume() - before, 24, "the change after a short drag on the shortest track")


def test_the_wheel_changes_no_number(lab: Lab) -> None:
    venue, volume = Venue(lab, ROOMS, SOURCES, real=False), ".form-dialog [type=number]"
    with venue.page(size=(1280, 500)) as anna:
        anna.tab("salvos")
        anna.press("New preset")
        write(anna, volume, "20")
        anna.devtools("Input.dispatchMouseEvent", type="mouseWheel", deltaX=0, deltaY=40, **anna.find(volume))
        anna.wait("a scrolled form", lambda: anna.run("return document.querySelector('.form-parts').scrollTop > 0"))
        equal(anna.run("return document.querySelector(arguments[0]).value", volume), "20", "the volume")


def test_a_swipe_on_a_handle_scrolls_and_a_held_handle_moves_its_file(lab: Lab) -> None:
    menu, names = Menu(lab), [f"{number}.png" for number in range(1, 10)]
    with menu.venue.page("admin", size=SIZES[2]) as chef:
        chef.devtools("Emulation.setTouchEmulationEnabled", enabled=True)
        chef.tab(f"content/{menu.id}")
        choose_files(chef, *(menu.file(name, IMAGE) for name in names))
        menu.wait_order(chef, *names)
        chef.run(WATCH + "; document.querySelector('.file-list').scrollTop = 0")
        for control in ("Move 4.png", "[aria-label='Play 4.png']", "More time for 4.png", "Remove 4.png"):
            swipe(chef, chef.find(control), 0, -200)
            chef.wait("a scrolled list", lambda: chef.run("return document.querySelector('.file-list').scrollTop > 0"))
            check_no_edits(chef, f"a swipe from {control}")
            equal((chef.run(NAMES), chef.text("dialog")), (names, None), "the order, and no dialog")
            chef.find("Move 1.png")
        first, third = chef.find("Move 1.png"), chef.find("Move 3.png")
        swipe(chef, third, 0, first["y"] - third["y"], hold_s=0.5)
        menu.wait_order(chef, "3.png", "1.png", "2.png", *names[3:])
        chef.press("Move 3.png", to="Move 2.png")
        menu.wait_order(chef, *names)
        check_bin_asks(chef, f"content/{menu.id}", "Remove 1.png")
        check_bin_asks(chef, f"devices/{menu.id}", "More actions for this device", "Remove")


def check_bin_asks(person: Person, address: str, *presses: str) -> None:
    """The last press is the bin."""
    person.tab(address)
    press(person, *presses[:-1])
    person.run(WATCH)
    person.tap(presses[-1])
    person.find(".form-dialog .danger")
    person.tap("Cancel")
    check_no_edits(person, f"a tap on {presses[-1]}")


def test_each_bin_asks_first(lab: Lab) -> None:
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    lines = [{"screen": "room:Bar", "source": "news"}, {"screen": "room:Terrace", "source": "satellite"}]
    for name in ("Match", "Open"):
        venue.put("salvos", name, lines=lines)
    venue.put("schedules", "Morning", salvo="Open", days=["mon"], times=["10:00"])
    venue.put("accounts", "Anna", role="staff")
    with venue.page("admin", size=SIZES[2]) as admin:
        check_bin_asks(admin, "setup/rooms", "Delete")
        check_bin_asks(admin, "setup/accounts", "Delete")
        check_bin_asks(admin, "schedules", "All schedules", ".schedule-row button", "Delete schedule")
        check_bin_asks(admin, "salvos", "Match", "More actions", "Delete preset")
        check_bin_asks(admin, "salvos", "Remove")
        admin.tap("Remove")
        admin.wait_text("dialog", "Remove All of Bar? This line will be deleted from Match.")
        admin.tap(".form-dialog .danger")
        admin.wait_answer("Removed All of Bar")
        equal(
            [line["screen"] for line in venue.control.call("GET", "/salvos/Match")["lines"]], ["room:Terrace"], "lines"
        )
        admin.wait("the focus nearby", lambda: admin.run("return document.activeElement.textContent") == "Add screens")

        press(admin, "All presets", "Open", "Remove", ".form-dialog .danger")
        admin.wait_text("dialog .form-warning", "These schedules will stop working: Morning")
        admin.does("Save anyway", answer="Removed All of Bar")
        admin.wait("no dialog", lambda: admin.text("dialog") is None)
