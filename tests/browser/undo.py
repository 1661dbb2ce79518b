"""Each Undo takes back its own request, and a double click is one press."""

import time

from case import equal
from engineer import ROOMS, SOURCES, at, wait_shows
from lab import Lab
from venue import Person, Venue

TOAST_MS = 10000
RECORD_CALLS = """const real = fetch; window.calls = [];
window.fetch = (url, options) => {
  if (options?.method === "POST" && !JSON.parse(options.body).dry) calls.push([url.split("/").at(-1), JSON.parse(options.body)]);
  return real(url, options);
}"""


def double_click(person: Person, what: str, gap_s: float = 0.12) -> None:
    """The events carry their own times, so a busy machine does not change the gap."""
    place, start = person.find(what), time.time()
    for count, when in ((1, start), (2, start + gap_s)):
        for kind in ("mousePressed", "mouseReleased"):
            person.devtools(
                "Input.dispatchMouseEvent", type=kind, button="left", clickCount=count, timestamp=when, **place
            )


def hold_enter(person: Person) -> None:
    key = {"key": "Enter", "code": "Enter", "windowsVirtualKeyCode": 13}
    for is_repeat in (False, True, True):
        person.devtools("Input.dispatchKeyEvent", type="keyDown", text="\r", autoRepeat=is_repeat, **key)
    person.devtools("Input.dispatchKeyEvent", type="keyUp", **key)


def sent(person: Person) -> list[tuple[str, int | None]]:
    """The calls since the last look, with their request numbers. A second one would wait for the first one's answer."""
    person.wait("that no call is under way", lambda: person.run("return earlyRows.size === 0"))
    return [(name, body.get("request")) for name, body in person.run("return calls.splice(0)")]


def test_a_double_click_switches_runs_or_undoes_once(lab: Lab) -> None:
    venue = Venue(lab, ROOMS, SOURCES)
    venue.put("salvos", "Match", lines=[{"screen": "room:Terrace", "source": "satellite"}])
    with venue.page() as anna:
        anna.run(RECORD_CALLS)
        anna.hold_timers(TOAST_MS)
        anna.tab("grid")
        for source in ("Satellite", "News", "Satellite", "News"):
            double_click(anna, at(anna, "TV 1", source))
            equal(sent(anna), [("switch", None)], "a cell")
            anna.wait_answer(f"Done Bar TV 1: {source}")
            anna.wait_text(".toast-offer", "Undo")
        for gap_s, source in ((0.12, "satellite"), (0.9, "news")):  # a slow one outlasts the press guard
            double_click(anna, "#tools-grid .raised", gap_s)
            equal(sent(anna), [("undo", None)], "Undo in the Grid")
            wait_shows(venue, source, "bar-tv-1")
        hold_enter(anna)
        equal(sent(anna), [("undo", None)], "a held key")
        wait_shows(venue, "satellite", "bar-tv-1")

        anna.tab("salvos")
        double_click(anna, "Run")
        equal(sent(anna), [("run", None)], "Run")
        wait_shows(venue, "satellite", "terrace-left")
        anna.press("Run")  # as from a tap that is too slow for a double one
        equal(sent(anna), [("run", None)], "Run again")
        anna.wait_text(".preset-report", "unchanged")
        double_click(anna, "Undo")
        equal([name for name, _ in sent(anna)], ["undo"], "Undo of the run")
        wait_shows(venue, None, "terrace-left")

        anna.tab("screens")
        anna.press("#sources [data-source=news]")
        double_click(anna, "[data-screen=bar-tv-2]")
        equal(sent(anna), [("switch", None)], "a screen after its source")
        double_click(anna, ".toast-offer")
        equal([name for name, _ in sent(anna)], ["undo"], "Undo in the message")
        wait_shows(venue, None, "bar-tv-2")
        wait_shows(venue, "satellite", "bar-tv-1")


def test_a_quick_return_to_a_control_counts(lab: Lab) -> None:
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    with venue.page() as anna:
        places = [anna.find(f"[data-screen=bar-tv-{number}]") for number in (1, 2, 1)]
        anna.press("[data-screen=bar-tv-10]")  # waits until the new page takes presses
        start = time.time()
        for number, place in enumerate(places):
            for kind in ("mousePressed", "mouseReleased"):
                when = start + 0.1 * number
                anna.devtools(
                    "Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, timestamp=when, **place
                )
        equal(anna.run("return [...selection.screens].sort()"), ["bar-tv-10", "bar-tv-2"], "the selected screens")


def test_steppers_and_keypads_count_both_clicks(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Sky"], real=False)
    venue.crowd.update("sky", can=["tv_channel"], tuned={"channel": "206"})
    with venue.page() as anna:
        anna.press("#sources [data-source=sky]")
        anna.press("Channel")
        for key, number in (("1", "11"), ("2", "1122"), ("Delete the last digit", "11")):
            double_click(anna, key)
            equal(anna.run("return document.querySelector('dialog input').value"), number, "the keypad")
        anna.press("Cancel")

        anna.tab("schedules")
        anna.find("Next week")
        wanted = anna.wait(
            "the week", lambda: anna.run("return schedulesTab.week && dateAfter(schedulesTab.week.today, 14)")
        )
        double_click(anna, "Next week")
        equal(anna.run("return schedulesTab.date"), wanted, "two weeks on")


def test_the_undo_of_a_message_ignores_what_another_tab_has_switched(lab: Lab) -> None:
    venue = Venue(lab, ROOMS, SOURCES)
    with venue.page() as anna:
        first = anna.command("GET", "/window")
        anna.run(RECORD_CALLS)
        anna.hold_timers(TOAST_MS)
        anna.switch("news", "bar-tv-1")
        request = anna.run("calls.length = 0; return lastSwitch.request")

        anna.command("POST", "/window", anna.command("POST", "/window/new", {"type": "tab"}))
        anna.open(anna.home)
        anna.wait_status("live")
        anna.switch("satellite", "bar-tv-2")
        anna.switch("satellite", "bar-tv-10")

        anna.command("POST", "/window", {"handle": first})
        anna.wait_status("live")
        anna.does(".toast-offer", answer="Undone Bar TV 1: No source")
        equal(sent(anna), [("undo", request)], "the message's Undo")
        wait_shows(venue, None, "bar-tv-1")
        wait_shows(venue, "satellite", "bar-tv-2", "bar-tv-10")

        anna.chord("Control", "z")
        anna.wait_answer("Undone Bar TV 10: No source")
        anna.does("#person summary", "Undo last change", answer="Undone Bar TV 2: No source")
        equal(sent(anna), [("undo", None)] * 2, "Ctrl+Z and the menu")
        equal(anna.run("return model.me.may_undo"), False, "whether a step is left")
