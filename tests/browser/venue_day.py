"""Power, volume, fallback and schedules, from the page alone."""

import datetime
from typing import Any

from case import equal, true
from engineer import choose, dialog, press, wait_device, wait_shows, write
from lab import Lab, wait_for
from venue import SIZES, Person, Venue

TVS = ["bar-tv-1", "bar-tv-2"]
# Holds back the responses to volume requests, and records the requests.
HOLD_RESPONSES = """const real = fetch; window.volumes = []; window.answers = [];
window.fetch = (url, options) => {
  const volume = JSON.parse(options.body ?? "{}").set?.volume;
  if (volume === undefined) return real(url, options);
  volumes.push(volume);
  const response = real(url, options);
  return new Promise((done) => answers.push(() => done(response)));
};
window.stopHolding = () => { window.fetch = real; answers.forEach((answer) => answer()); }"""


def field(person: Person, label: str) -> str:
    """A selector for the field with this label in the open dialog."""
    person.run("document.querySelector('[data-field]')?.removeAttribute('data-field');"
               "[...document.querySelectorAll('dialog label')].find((e) => e.firstChild.data === arguments[0]).control.dataset.field = ''", label)
    return "[data-field]"


def fill(person: Person, label: str, value: str) -> None:
    """For dates and times, whose keys depend on the browser's language."""
    person.run("document.querySelector(arguments[0]).value = arguments[1];"
               "document.querySelector(arguments[0]).dispatchEvent(new Event('input', {bubbles: true}))", field(person, label), value)


def wait_settings(venue: Venue, screens: list[str], **settings: Any) -> None:
    for screen in screens:
        wait_for(f"{screen} has {settings}", lambda screen=screen: settings.items() <= venue.control.devices()[screen]["settings"].items())


def create_presets(venue: Venue, admin: Person) -> None:
    admin.tab("salvos")
    for name, source, power, volume in (("Open", "Sport", "On", "40"), ("Close", "No source", "Off", "")):
        with dialog(admin, "New preset"):
            admin.keys(name)
            choose(admin, source)
            choose(admin, power, field(admin, "Power"))
            write(admin, "Volume (0 to 100)", volume)
            admin.press("All of Bar")
        admin.wait_text(".listing", f"All of Bar {source} Power {power.lower()}")
    admin.press("Open")
    with dialog(admin, "Add screens"):
        choose(admin, "Music")
        admin.press("TV 2")
    admin.wait_text(".listing", "The rest of Bar Sport Power on, volume 40 Settings also apply to Bar TV 2")
    with dialog(admin, "Add screens"):  # settings alone leave the sources of the preset as they are
        press(admin, "All of Bar")
        choose(admin, "No change")
        choose(admin, "Not muted", field(admin, "Sound"))
        admin.audit("the preset editor")
    equal(venue.control.call("GET", "/salvos/Open")["lines"], [{"screen": "room:Bar", "source": "sport", "set": {"power": "on", "volume": 40, "mute": False}},
                                                              {"screen": "bar-tv-2", "source": "music"}], "Open")


def create_schedules(venue: Venue, admin: Person) -> None:
    year = datetime.datetime.now(datetime.UTC).year + 2
    with dialog(admin, "Add schedule"):
        press(admin, "Sun", "Save")
        admin.wait_text(".form-problem", "Enter a time.")
        fill(admin, "Time", "10:30")
        admin.press("Add a time")
        fill(admin, "Time 2", "17:00")
        admin.audit("the schedule editor")
    admin.wait_text("#schedules", "Open Mon to Sat at 10:30, 17:00")
    with dialog(admin, "New schedule"):
        choose(admin, "Close")
        choose(admin, "Once", field(admin, "Repeat"))
        fill(admin, "Date", f"{year}-01-01")
        fill(admin, "Time", "01:00")
        admin.wait_text("dialog", "time zone, UTC")
    admin.wait_text("#schedules", f"1 Jan {year} 01:00 Never run")
    equal([[schedule[member] for member in ("salvo", "days", "date", "times")] for schedule in venue.control.call("GET", "/schedules")["schedules"]],
          [["Close", None, f"{year}-01-01", ["01:00"]], ["Open", ["mon", "tue", "wed", "thu", "fri", "sat"], None, ["10:30", "17:00"]]], "the schedules")


def run_the_day(venue: Venue, admin: Person) -> None:
    admin.tab("screens")
    admin.does("Open", answer="Open: done")
    wait_settings(venue, TVS, power="on", volume=40)
    wait_shows(venue, "sport", "bar-tv-1")
    wait_shows(venue, "music", "bar-tv-2")
    admin.hold_timers(4000)
    admin.does("Close", "Close: confirm", answer="Close: done All of Bar: No source All of Bar: power off")
    wait_settings(venue, TVS, power="off")
    admin.wait_text("[data-screen=bar-tv-1] .row-name", "off")
    admin.does("Undo", answer="Undone")
    wait_settings(venue, TVS, power="on")
    admin.does("[data-screen=bar-tv-1] .row-name", "Mute", answer="Done Bar TV 1: muted")
    admin.wait_text("[data-screen=bar-tv-1] .row-name", "Muted")
    admin.tab("salvos")
    admin.press("Open")
    with dialog(admin, "Update from current", "Update"):
        pass
    admin.wait_text(".listing", "Bar TV 1 Sport Power on, volume 40, muted")
    admin.tab("log")
    admin.wait_text(".listing", "Settings Bar TV 1: muted Done")
    admin.does("Revert", answer="Undone Bar TV 1: not muted")


def test_open_and_close_are_set_up_from_the_page(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"]}, ["Sport", "Music"])
    with venue.page("admin", "admin", size=SIZES[1]) as admin:
        create_presets(venue, admin)
        create_schedules(venue, admin)
        run_the_day(venue, admin)
        admin.tab("setup/displays")
        for label, text in (("Rotation", "90\u00b0"), ("Power", "Automatic")):
            choose(admin, text, f"[aria-label='{label} of bar-tv-1']")
        wait_settings(venue, TVS[:1], rotate=90, power="auto")
        venue.control.call("DELETE", "/salvos/Close")
        admin.tab("salvos/schedules")
        admin.wait_text("#schedules [data-severity=bad]", "Close")
        admin.press("[aria-label='Open enabled']")
        admin.wait_text("#schedules", "Disabled")
        last = {"due_local": "2030-03-04 10:30", "result": "partial", "text": "1 of 2 screens; 1 locked"}
        admin.run("handleChange('schedule', {...model.schedules.get('Open'), last: arguments[0]})", last)
        admin.wait_text("#schedules", "Partly done Mon 4 Mar 2030 10:30 1 of 2 screens; 1 locked.")
        admin.audit("the schedules")


def test_staff_delay_a_closing_that_belongs_to_the_evening_before(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": [f"TV {number}" for number in range(1, 13)], "Terrace": ["TV 1"]}, ["Sport", "Music"], real=False)
    venue.put("salvos", "Close", lines=[{"screen": f"room:{room}", "source": None} for room in ("Bar", "Terrace")])
    venue.put("salvos", "Late", lines=[{"screen": "room:Terrace", "source": "music"}])
    venue.put("schedules", "Late", salvo="Late", days="mon tue wed thu fri sat sun".split(), times=["01:00"])
    year = datetime.datetime.now(datetime.UTC).year + 2
    with venue.page("admin", "admin", size=SIZES[1]) as admin:
        admin.tab("salvos/schedules")
        with dialog(admin, "New schedule"):
            choose(admin, "Close")
            press(admin, "Mon", "Tue", "Wed", "Thu", "Sat", "Sun")
            fill(admin, "Time", "01:00")
            admin.press("Add an exception")
            fill(admin, "Not on", f"{year}-12-24")
            fill(admin, "Until (optional)", f"{year}-12-26")
            admin.audit("the editor with a night and an exception")
        admin.wait_answer("Saved with a warning Schedules Close and Late set")
        admin.wait_text("#schedules", "Close Fri at 01:00 that night Except")
        schedule = venue.control.call("GET", "/schedules/Close")
        equal((schedule["night_until"], schedule["except"]), ("06:00", [f"{year}-12-24..{year}-12-26"]), "what was saved")
        venue.put("schedules", "Close", times=["01:00"], date=f"{year}-01-01")
    with venue.page("Anna", "staff", ["Bar"], size=SIZES[2]) as anna:
        anna.wait_text("#next-run", "2 Jan at 01:00 All")
        anna.does("Delay 30 min", answer="2 Jan at 01:30")
        anna.wait_text("#next-run", "01:30 Delayed by Anna")
        anna.audit("a delayed run")
        equal([(run["status"], len(run["screens"])) for run in venue.control.call("GET", "/schedules/Close")["deferred"]], [("delayed", 12)], "the delay")
        anna.does(".run-words", "Skip", answer="Close is skipped once")
        anna.audit("the next runs")
        anna.does("Undo skip", answer="01:30")
        anna.does("Undo delay", answer="01:00")
        anna.press("Close")
        anna.tab("log")
        anna.wait_text(".listing", "Skipped the run of schedule Close")


def check_slider(venue: Venue, anna: Person) -> None:
    def thumb() -> int:
        anna.settle()
        return anna.run("return byId('volume').valueAsNumber")

    def mouse(kind: str, offset: int) -> None:
        anna.devtools("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, x=middle["x"] + offset, y=middle["y"] + 8)

    middle = anna.find("#volume")
    anna.run(HOLD_RESPONSES)
    mouse("mousePressed", 0)
    for offset in (-10, -20, -30):
        mouse("mouseMoved", offset)
    held = thumb()
    equal(len(anna.run("return volumes")), 1, "requests in flight")
    anna.run("answers.pop()()")
    anna.wait("only the newest position is sent", lambda: anna.run("return volumes.slice(1)") == [held])
    anna.run("stopHolding()")
    wait_settings(venue, ["lobby"], volume=held)
    venue.call_as("Marc", "POST", "/switch", {"screens": ["lobby"], "set": {"volume": 90}})
    anna.wait("Marc's change", lambda: anna.run("return model.screens.get('lobby').settings.volume === 90 && performance.now() > tvControls.settlesAt && !tvControls.isSending"))
    anna.run("renderFrame()")
    equal(thumb(), held, "the thumb while it is held")
    mouse("mouseReleased", -30)
    anna.wait_text("#tv-controls", "Volume 90")


def test_the_controls_of_one_screen_on_a_phone(lab: Lab) -> None:
    venue = Venue(lab, {None: ["Lobby"]}, ["Sport"])
    venue.control.switch(["lobby"], "sport")
    with venue.page(role="staff", size=SIZES[2]) as anna:
        check_slider(venue, anna)
        anna.tap("Off")
        anna.wait_text(".tile[data-paint=off]", "off Sport")
        anna.audit()
        venue.agents["lobby"].stop()
        venue.control.wait_heard(venue.add("old", "consumer", "Old", real=False))
        anna.wait_text("[data-screen=lobby]", "Offline")
        anna.does("[data-screen=lobby]", "On", answer="Not changed Lobby: offline, will change when it reconnects")
        anna.does("[data-screen=old]", "Mute", answer="Not changed Old: needs an upgrade for settings")
        anna.wait_text("#tv-controls", "Volume: needs upgrade")
        true(anna.run("return byId('volume').disabled"), "the slider is disabled")
        anna.audit(axe=False)
        venue.agents["lobby"].start()
        wait_device(venue, "lobby", asked_settings={})
        wait_settings(venue, ["lobby"], power="on")
