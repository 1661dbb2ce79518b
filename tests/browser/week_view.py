"""The Schedules tab: its week, its editors and exception dates."""

import datetime

from case import equal, true
from engineer import choose, dialog, press
from lab import Lab
from venue import SIZES, Person, Venue

DAILY = "mon tue wed thu fri sat sun".split()
FRIDAY = ".week-day:nth-child(5)"
BOXES = """return [...document.querySelectorAll(arguments[0] + " .week-block:not(.continued)")].map((e) => {
  const {left, right, top, bottom} = e.getBoundingClientRect();
  return {left, right, top, bottom};
})"""


def field(person: Person, label: str) -> str:
    """A selector for the field with this label in the open dialog."""
    person.wait(
        f"the field {label}",
        lambda: person.run(
            "document.querySelector('dialog [data-field]')?.removeAttribute('data-field');"
            "return [...document.querySelectorAll('dialog :is(input, select)')]"
            ".find((e) => (e.getAttribute('aria-label') ?? e.labels[0]?.firstChild.data) "
            "=== arguments[0])?.toggleAttribute('data-field')",
            label,
        ),
    )
    return ".form-dialog [data-field]"


def fill(person: Person, label: str, value: str) -> None:
    """For dates and times, whose keys depend on the browser's language."""
    person.run(
        "document.querySelector(arguments[0]).value = arguments[1];"
        "document.querySelector(arguments[0]).dispatchEvent(new Event('input', {bubbles: true}))",
        field(person, label),
        value,
    )


def wait_runs(person: Person, day: str, *wanted: str, blocks: str = ".week-block:not(.continued)") -> None:
    script = """return [...document.querySelectorAll(arguments[0])]
      .map((e) => e.querySelector("b").textContent + " " +
          (e.querySelector(".week-state").textContent || e.firstChild.textContent))"""
    person.wait(f"the runs {wanted}", lambda: person.run(script, f"{day} {blocks}") == list(wanted))


def open_venue(lab: Lab) -> Venue:
    venue = Venue(lab, {"Bar": ["TV 1", "TV 2"], "Terrace": ["TV 1"]}, ["Sport", "Music"], real=False)
    for name, screens, source in (
        ("Open", "room:Bar", "sport"),
        ("Sunset", "room:Terrace", "music"),
        ("Close", "*", None),
    ):
        venue.put("salvos", name, lines=[{"screen": screens, "source": source}])
    return venue


def add_schedules(venue: Venue, admin: Person) -> None:
    year = datetime.datetime.now(datetime.UTC).year + 2
    with dialog(admin, "Add schedule"):
        choose(admin, "Open")
        press(admin, "Sun", "Save")
        admin.wait_text(".form-problem", "Enter a time.")
        fill(admin, "Time", "10:30")
        admin.press("Add a time")
        fill(admin, "Time 2", "17:00")
    admin.wait_text("#schedules", "Open Mon to Sat, 10:30, 17:00")
    venue.put("schedules", "Sunset", salvo="Sunset", days=DAILY, times=["01:00"])
    with dialog(admin, "Add schedule"):
        choose(admin, "Close")
        press(admin, "Mon", "Tue", "Wed", "Thu", "Sat", "Sun")
        fill(admin, "Time", "01:00")
        admin.press("Add days without runs")
        fill(admin, "Not on", f"{year}-12-24")
        fill(admin, "Until (optional)", f"{year}-12-26")
        admin.wait_text("dialog", "Times are in UTC.")
        admin.audit("the schedule editor")
    admin.wait_answer("Saved with a warning")
    admin.wait_text("#schedules", "Close Fri, 01:00 Conflicts with another schedule")
    schedule = venue.control.call("GET", "/schedules/Close")
    equal(
        [schedule[member] for member in ("days", "night_until", "except")],
        [["fri"], "06:00", [f"{year}-12-24..{year}-12-26"]],
        "what was saved",
    )
    with dialog(admin, "Sunset"):
        admin.wait_text("dialog", "Schedules Close and Sunset set")
        fill(admin, "Time", "19:00")


def check_blocks(admin: Person) -> None:
    wait_runs(admin, FRIDAY, "Open 10:30", "Open 17:00", "Sunset 19:00", "Close 01:00")
    admin.wait_text(f"{FRIDAY} .week-block", "Sport")
    admin.press("Terrace")
    wait_runs(admin, FRIDAY, "Sunset 19:00", "Close 01:00")
    admin.press("All rooms")
    wait_runs(admin, FRIDAY, "Open 10:30", "Open 17:00", "Sunset 19:00", "Close 01:00")
    morning, evening, terrace, close = admin.run(BOXES, FRIDAY)
    for block, following in ((morning, evening), (evening, close), (terrace, close)):
        true(0 < following["top"] - block["bottom"] < 5, f"{block} lasts until {following}")
    true(terrace["right"] < evening["left"], "the rooms' runs lie side by side")


def edit_exception(venue: Venue, admin: Person, date: str) -> None:
    admin.run("document.querySelector(arguments[0]).focus()", ".week-day:nth-child(4) .week-heading")
    admin.keys("Right", "Enter")
    admin.wait_text("dialog", "Usually 01:00")
    admin.keys("Cup <b>final")
    admin.press("Save")
    admin.wait_text(".form-problem", "Skip or move a run")
    choose(admin, "Skip", field(admin, "Sunset at 19:00"))
    choose(admin, "Run at", field(admin, "Close at 01:00"))
    fill(admin, "Time of Close at 01:00", "06:00")
    admin.find("Next morning")
    admin.press("Run another preset")
    choose(admin, "Sunset", field(admin, "Preset of the extra run"))
    fill(admin, "Time of the extra run", "22:00")
    admin.audit("the exception editor")
    admin.press("Save")
    wait_runs(
        admin, FRIDAY, "Open 10:30", "Open 17:00", "Sunset Skipped", "Sunset 22:00", "Close Skipped", "Close 06:00"
    )
    admin.wait_text(".exception-row", "Cup <b>final Close runs at 06:00, Sunset runs at 22:00, Sunset skipped")
    saved = venue.control.call("GET", f"/exceptions/{date}")
    equal(
        {part["schedule"]: part["times"] for part in saved["schedules"]},
        {"Close": ["30:00"], "Open": None, "Sunset": [], "Sunset 2": ["22:00"]},
        "the times",
    )
    admin.audit("a week with an exception")
    with dialog(admin, f"{FRIDAY} [data-look=exception]"):
        admin.wait_text("dialog", "Edit exception date")
    equal(venue.control.call("GET", f"/exceptions/{date}"), saved, "the exception after a save without changes")


def check_later_schedule(venue: Venue, admin: Person) -> None:
    """Nothing replaces it, so it also continues through the next day."""
    venue.put("salvos", "Close", lines=[{"screen": "room:Bar", "source": None}])
    venue.put("schedules", "Sunset", days=["fri"])
    with dialog(admin, "Add schedule"):
        choose(admin, "Sunset")
        press(admin, "Mon", "Tue", "Wed", "Thu", "Sat", "Sun")
        fill(admin, "Time", "23:00")
    admin.wait_answer("A run is skipped on Cup <b>final")
    wait_runs(admin, ".week-day:nth-child(7)", "Sunset Since Fri", "Open Since Sat", blocks=".continued")


def check_phone(venue: Venue, admin: Person) -> None:
    admin.resize(SIZES[2])
    admin.wait_text(FRIDAY, "Cup <b>final 10:30 Open")
    admin.audit("the list by day")
    press(admin, "All schedules", ".exception-row", "Delete exception date", "Delete")
    admin.wait_answer("Deleted Cup <b>final")
    admin.press("[aria-label='Open enabled']")
    admin.wait_text("#schedules", "Open Mon to Sat, 10:30, 17:00 Disabled")
    venue.control.call("DELETE", "/salvos/Close")
    admin.wait_text("#schedules .amber", "Preset Close was deleted")
    last = {"due_local": "2030-03-04 10:30", "result": "partial", "text": "1 of 2 screens; 1 locked"}
    admin.ignore_updates("schedule", "Open")
    admin.run("handleChange('schedule', {...model.schedules.get('Open'), last: arguments[0]})", last)
    admin.press(".schedule-row button")
    admin.wait_text("dialog", "Last run Mon 4 Mar 2030 10:30. Partly done. 1 of 2 screens; 1 locked.")
    press(admin, "Delete schedule", "Delete")
    admin.wait_answer("Deleted Open")
    admin.press("#schedules header button")
    admin.wait_text(FRIDAY, "01:00 Close Problem")


def test_a_week_is_planned_in_the_sites_time_zone(lab: Lab) -> None:
    venue = open_venue(lab)
    with venue.page("admin", "admin") as admin:
        admin.devtools("Emulation.setTimezoneOverride", timezoneId="America/Los_Angeles")
        admin.run("location.hash = 'schedules'")
        admin.wait_text("#hint", "Nothing runs in this week")
        today = datetime.date.fromisoformat(admin.run("return schedulesTab.week.today"))
        press(admin, "Next week", "Next week")
        friday = today + datetime.timedelta(days=14 + 4 - today.weekday())
        admin.wait_text(f"{FRIDAY} .week-heading", f"Fri {friday.day}")
        add_schedules(venue, admin)
        check_blocks(admin)
        edit_exception(venue, admin, str(friday))
        check_later_schedule(venue, admin)
        check_phone(venue, admin)


def test_past_days_without_runs_say_nothing_and_a_phone_omits_them(lab: Lab) -> None:
    """The page is told that today is next week's Saturday."""
    venue = open_venue(lab)
    venue.put("schedules", "Close", salvo="Close", days=["tue", "sat"], times=["10:30"])
    days = """return [...document.querySelectorAll(".week-day")].filter((e) => e.checkVisibility())
      .map((e) => e.querySelector(".week-heading").textContent.slice(0, 3) + e.querySelector(".week-note").textContent)"""
    with venue.page(size=SIZES[2]) as anna:
        anna.tab("schedules")
        anna.find(".week-heading[aria-current]")
        anna.run("""const send = fetch; fetch = async (...request) => {
          const response = await send(...request), week = request[0].includes("/week?") && await response.json();
          return week ? Response.json({...week, today: week.days[5].date}) : response;
        }""")
        anna.press("Next week")
        anna.wait("the days that matter", lambda: anna.run(days) == ["Tue", "Sat", "SunNo runs"])
        anna.resize(SIZES[0])
        anna.wait("all days", lambda: [day[3:] for day in anna.run(days)][:6] == [""] * 6)
