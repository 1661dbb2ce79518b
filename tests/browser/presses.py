"""One press does one thing, and no honest press is dropped. Events carry their own times, whatever the machine's load."""

import datetime
import itertools
import time

from case import equal, true
from content import IMAGE, Menu, choose_files, take_shot
from engineer import at, press, wait_device, write
from lab import Lab
from sites import numbered
from undo import TOAST_MS
from venue import SIZES, Person, Venue

SOURCE_FIRST_MS = 10000
SKY = "#sources [data-source=sky]"
# A click that reaches the document has passed the press guard. A label passes a second one to its input.
WATCH = """window.passed = new Set();
window.lifts = 0;
addEventListener("pointerup", () => lifts++, true);
document.addEventListener("click", ({timeStamp}) => passed.add(timeStamp), true)"""
WATCH_CLOSING = """window.closedAt = new Promise((done) =>
  document.querySelector("dialog").addEventListener("close", () => done(Date.now() / 1000)))"""


def tap_at(person: Person, place: dict[str, float], when: float) -> None:
    person.run("return new Promise((done) => setTimeout(done, arguments[0]))", 1000 * (when - time.time()))
    person.devtools("Input.dispatchTouchEvent", type="touchStart", touchPoints=[place], timestamp=when)
    person.devtools("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[], timestamp=when)


def press_series(person: Person, what: str, pointer: str, *gaps_s: float, counts_clicks: bool = False) -> int:
    """Presses one place, and again after each gap. Returns how many presses have counted.

    `counts_clicks`: the system takes them for one double click, however slow they are."""
    place = person.find(what)
    person.run("passed.clear(); lifts = 0")
    when = time.time()
    for number, gap_s in enumerate((0, *gaps_s), 1):
        when += gap_s
        if pointer == "touch":
            tap_at(person, place, when)
        else:
            person.run("return new Promise((done) => setTimeout(done, arguments[0]))", 1000 * (when - time.time()))
            click = {"button": "left", "clickCount": number if counts_clicks else 1, "timestamp": when, **place}
            person.devtools("Input.dispatchMouseEvent", type="mousePressed", **click)
            person.devtools("Input.dispatchMouseEvent", type="mouseReleased", **click)
        person.wait("the end of the press", lambda wanted=number: person.run("return lifts") == wanted)
        person.settle()
    return person.run("return passed.size")


def is_on(person: Person, selector: str) -> bool:
    return person.run("return document.querySelector(arguments[0]).checked", selector)


def check_speeds(anna: Person) -> None:
    for pointer in ("mouse", "touch"):
        for gap_s, wanted in ((0.05, 1), (0.2, 1), (0.35, 1), (0.5, 2), (0.8, 2)):
            anna.select()
            equal(press_series(anna, SKY, pointer, gap_s), wanted, f"presses by {pointer}, {gap_s} s apart")
            equal(anna.run("return isSourceFirst()"), wanted == 1, f"whether the source is selected after {gap_s} s")
    anna.select()
    equal(press_series(anna, SKY, "mouse", 0.7, 0.2, counts_clicks=True), 1, "a slow triple click")


def check_switch_and_select(venue: Venue, anna: Person) -> None:
    anna.select("bar-tv-1")
    press_series(anna, SKY, "touch", 0.2)
    equal(anna.run("return isSourceFirst()"), False, "whether a double tap has also selected the source")
    wait_device(venue, "bar-tv-1", shows="sky")
    anna.select("bar-tv-2")
    press_series(anna, SKY, "touch", 0.8)
    anna.find("Channel")


def check_sticky_button(venue: Venue, anna: Person) -> None:
    anna.select("bar-tv-1")
    place = anna.find("#sources [data-source='']")
    anna.run("byId('sources').scrollTop = 200")
    anna.settle()
    for kind in ("mousePressed", "mouseReleased"):
        anna.devtools("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, **place)
    wait_device(venue, "bar-tv-1", shows=None)


def test_a_second_press_counts_unless_it_is_half_of_a_double_click(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Sky", *numbered("Box", 20)], real=False)
    venue.crowd.update("sky", can=["tv_channel"], tuned={"channel": "206"})
    with venue.page(size=SIZES[2]) as anna:
        anna.run(WATCH)
        anna.hold_timers(SOURCE_FIRST_MS)
        check_speeds(anna)
        check_switch_and_select(venue, anna)
        anna.resize(SIZES[0])
        check_sticky_button(venue, anna)


def test_a_tap_just_after_a_dialog_selects_its_screen(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": numbered("TV", 4)}, ["Sky"], real=False)
    venue.crowd.update("bar-tv-1", can=["message"])
    wait_device(venue, "bar-tv-1", can=["message"])
    with venue.page(size=SIZES[2]) as anna:
        for slowdown, gap_s in itertools.product((1, 4), (0.15, 0.3, 0.45)):
            anna.select("bar-tv-1")
            place = anna.find("[data-screen=bar-tv-4]")
            anna.act("Message")
            write(anna, "Text", "x")
            anna.run(WATCH_CLOSING)
            show = anna.find("Show")
            anna.devtools("Emulation.setCPUThrottlingRate", rate=slowdown)
            tap_at(anna, show, time.time())
            tap_at(anna, place, anna.run("return closedAt") + gap_s)
            anna.settle()
            anna.devtools("Emulation.setCPUThrottlingRate", rate=1)
            equal(anna.run("return [...selection.screens]"), ["bar-tv-4"], f"{gap_s} s later, {slowdown} times slower")

        anna.select()
        tile = anna.find("[data-screen=bar-tv-1]")
        anna.select("bar-tv-1")
        more = anna.find("More actions")
        anna.select()
        start = time.time() + 0.5
        tap_at(anna, tile, start)
        anna.settle()
        tap_at(anna, more, start + 0.3)
        anna.wait("the menu that the tap before has revealed", lambda: anna.text("#actions .popup[open]") is not None)


def test_a_double_click_toggles_once_and_selects_a_word(lab: Lab) -> None:
    menu = Menu(lab)
    menu.venue.put("salvos", "Match", lines=[{"screen": "*", "source": None}])
    with menu.venue.page("admin") as admin:
        admin.run(WATCH)
        admin.tab(f"content/{menu.id}")
        choose_files(admin, *(menu.file(name, IMAGE) for name in ("1.png", "2.png")))
        menu.wait_order(admin, "1.png", "2.png")
        equal(press_series(admin, "[aria-label='Play 1.png']", "mouse", 0.1, counts_clicks=True), 1, "presses on Play")
        admin.wait_answer("Paused 1.png")

        admin.tab("grid")
        for pointer, wanted in (("mouse", True), ("touch", False)):
            press_series(admin, "Queue changes", pointer, 0.15, counts_clicks=True)
            equal(is_on(admin, "#tools-grid input"), wanted, f"Queue changes after a double press by {pointer}")
        press_series(admin, "#person summary", "mouse", 0.15, counts_clicks=True)
        true(admin.run("return byId('person').open"), "the menu is open")
        admin.keys("Escape")

        admin.tab("salvos")
        press_series(admin, "Confirm before running", "mouse", 0.15, counts_clicks=True)
        admin.wait("the saved setting", lambda: menu.call("GET", "/salvos/Match").get("ask"))
        true(is_on(admin, "#tab-salvos .switch"), "Confirm before running is on")

        admin.tab("log")
        write(admin, "#tools-log [type=search]", "word")
        press_series(admin, "#tools-log [type=search]", "mouse", 0.1, counts_clicks=True)
        equal(admin.run("return String(getSelection())"), "word", "the selection after a double click in a field")


def test_undo_does_nothing_else_and_channel_1_is_like_any_other(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"], "Terrace": ["Left"]}, ["Sky", "News"], real=False)
    venue.crowd.update("bar-tv-1", can=["power"])
    venue.crowd.update("sky", can=["tv_channel"], tuned={"standby": True})
    wait_device(venue, "bar-tv-1", can=["power"])
    venue.control.switch(["bar-tv-1"], "sky")
    venue.control.call("POST", "/switch", {"screens": ["bar-tv-1"], "set": {"power": "off"}})
    with venue.page(role="staff", rooms=["Bar"], size=SIZES[2]) as anna:
        anna.run(WATCH)
        anna.hold_timers(TOAST_MS)
        anna.switch("news", "bar-tv-1", answer="TV off")
        place = anna.find("Undo")
        anna.tap("Undo")
        anna.wait_answer("Undone, but the TV is off")
        take_shot(anna, "undone-tv-off")
        there = anna.run("return document.elementFromPoint(...arguments).closest('button').className", *place.values())
        equal(there, "button toast-words", "what has taken the place of Undo")

        anna.switch("news", "bar-tv-2")
        anna.select()
        anna.does(SKY, "Channel", "7", "Change", answer="Sky: Not confirmed by the device")
        anna.does("#person summary", "Undo last change", answer="Not undone The channel cannot be restored")
        take_shot(anna, "channel-not-restored")
        equal(venue.control.devices()["bar-tv-2"]["shows"], "news", "the source after the refused Undo")
        anna.does("#person summary", "Undo last change", answer="Undone Bar TV 2: No source")

        venue.control.switch(["terrace-left"], "sky")
        venue.crowd.update("sky", settings={}, tuned={"channel": "1"})
        anna.wait("channel 1", lambda: anna.run("return model.sources.get('sky').tuned.channel") == "1")
        press(anna, SKY, "Channel")
        anna.wait_text("dialog", "Cannot be changed now: also shown in another room")
        equal(anna.text(".channel-keys"), None, "the keypad")


def test_a_long_bar_leaves_the_head_free(lab: Lab) -> None:
    with Venue(lab, {"Bar": ["TV 1"]}, ["Sport"], real=False).page(size=SIZES[2]) as anna:
        anna.run(
            "frame.shown.bars = () => [{text: arguments[0], isUrgent: true, actions: {'Make a code'() {}, Later() {}}}]; wantRender()",
            "A former admin may have the recovery code or a backup, which can still take over the site.",
        )
        for size in (SIZES[2], (1280, 800)):
            anna.resize(size)
            anna.find("Later")
            head, bar, tab = anna.run(
                "return ['head', 'bars', 'tabs'].map((id) => byId(id).getBoundingClientRect().toJSON())"
            )
            true(head["bottom"] <= bar["top"] and bar["bottom"] <= tab["top"], f"the bar at {bar} covers nothing")
            take_shot(anna, f"long-bar-{size[0]}")


def test_the_queue_outlasts_a_look_at_another_browser_tab(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Sport"], real=False)
    with venue.page(is_full=True) as anna:
        anna.hold_timers(TOAST_MS)
        anna.tab("grid")
        anna.press("Queue changes")
        anna.press(at(anna, "Bar (2)", "Sport"))
        anna.wait_text("#hint", "2 screens queued")
        anna.run("document.addEventListener('visibilitychange', () => { localStorage.isAway = !server.events; })")
        own = anna.command("GET", "/window")
        anna.command("POST", "/window", {"handle": anna.command("POST", "/window/new", {"type": "tab"})["handle"]})
        anna.open(anna.home + "manifest.json")
        anna.wait("that the hidden page has no stream", lambda: anna.run("return localStorage.isAway") == "true")
        venue.call_as("Marc", "PUT", "/locks", {"screens": ["bar-tv-2"]})
        anna.command("POST", "/window", {"handle": own})
        anna.wait_answer("Removed from the queue Bar TV 2")
        take_shot(anna, "queue-kept")
        anna.does("Take", answer="Done Bar TV 1: Sport")


def test_a_second_tap_on_delay_delays_again_and_neighbouring_keys_both_count(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Sky"], real=False)
    venue.crowd.update("sky", can=["tv_channel"], tuned={"channel": "206"})
    venue.put("salvos", "Close", lines=[{"screen": "*", "source": None}])
    due = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=1)
    venue.put("schedules", "Close", salvo="Close", date=f"{due:%F}", times=[f"{due:%H:%M}"])
    with venue.page(size=SIZES[2]) as anna:
        anna.press("#next-run .run-words")
        place = anna.find(".next-runs [name=delay]")
        anna.press(".next-runs [name=delay]")
        anna.wait_text("dialog", "Undo delay")
        equal(anna.find(".next-runs [name=delay]"), place, "the place of Delay beside Undo delay")
        anna.keys("Escape")

        anna.press(SKY)
        anna.press("Channel")
        anna.press("1")
        delay = """const [one, two] = ["1", "2"].map((key) => [...document.querySelectorAll("dialog button")]
            .find((button) => button.textContent === key));
          const {right: x, top: y} = one.getBoundingClientRect();
          one.dispatchEvent(new MouseEvent("click", {bubbles: true, detail: 1, clientX: x, clientY: y}));
          return pressGuardDelay(two, x + 12, y)"""
        equal(anna.run(delay), 0, "the wait for a key beside the last one")
