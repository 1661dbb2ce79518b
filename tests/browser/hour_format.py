"""Times in an American browser, and the first run's date in the editors."""

import datetime
import re

from case import equal
from content import take_shot
from engineer import choose, press
from lab import Lab
from venue import SIZES, Person
from week_view import DAILY, FRIDAY, field, fill, open_venue


def day_text(day: datetime.date) -> str:
    return f"{day:%a} {day.day} {day:%b %Y}"


def expect_am_pm(admin: Person, place: str) -> None:
    for size in ((1280, 800), SIZES[2]):
        admin.resize(size)
        take_shot(admin, f"am-pm-{place.split()[0].lower()}-{size[0]}")
        equal(
            re.findall(r".*\d:\d\d(?!(?::\d\d)?\s[AP]M|:).*", admin.text("body")), [], f"24-hour times in the {place}"
        )
        admin.audit(f"the {place} at {size}", axe=size == SIZES[2])
    admin.resize((1280, 800))


def check_schedule_editor(admin: Person, friday: datetime.date) -> None:
    saturday = friday + datetime.timedelta(days=1)
    press(admin, "Add schedule", "Mon", "Tue", "Wed", "Thu", "Sat", "Sun")
    equal(admin.text(".beside-save"), "", "the first run without a time")
    fill(admin, "Time", "00:00")
    admin.wait_text(".beside-save", "First run: Sat")
    admin.press("Add days without runs")
    fill(admin, "Not on", "2020-01-01")
    fill(admin, "Until (optional)", str(friday - datetime.timedelta(days=1)))
    admin.wait_text(".beside-save", f"First run: {day_text(saturday)} 12:00 AM")
    admin.wait_text("dialog .field", "12:00 AM is")
    expect_am_pm(admin, "schedule editor")
    choose(admin, "Once", field(admin, "Repeat"))
    fill(admin, "Date", "2021-01-01")
    admin.wait_text(".beside-save", "No run")
    fill(admin, "Date", str(friday))
    admin.wait_text(".beside-save", f"First run: {day_text(friday)} 12:00 AM")
    choose(admin, "Sunset")
    admin.does("Save", answer=f"next run on {day_text(friday)} 12:00 AM")


def test_times_follow_the_browser_and_editors_name_the_first_run(lab: Lab) -> None:
    venue = open_venue(lab)
    venue.put("schedules", "Open", salvo="Open", days=DAILY, times=["12:05"])
    venue.put("schedules", "Close", salvo="Close", days=DAILY, times=["23:30"])
    with venue.page("admin") as admin:
        admin.devtools("Emulation.setLocaleOverride", locale="en-US")
        admin.command("POST", "/refresh")
        admin.wait_text("#next-run", "M")
        expect_am_pm(admin, "Screens tab")
        admin.tab("log")
        admin.wait_text("#tab-log", "Close")
        equal({text[-2:] for text in admin.texts("td[data-title=Time]")} - {"AM", "PM"}, set(), "the log's times")
        admin.run("location.hash = 'schedules'")
        admin.wait_text("#schedules", "Open Daily, 12:05 PM")
        today = datetime.date.fromisoformat(admin.run("return schedulesTab.week.today"))
        friday = today + datetime.timedelta(days=14 + 4 - today.weekday())
        press(admin, "Next week", "Next week")
        admin.wait_text(f"{FRIDAY} .week-heading", f"Fri {friday.day}")
        admin.wait_text(FRIDAY, "Close 11:30 PM")
        expect_am_pm(admin, "week")
        check_schedule_editor(admin, friday)

        admin.press(f"{FRIDAY} .week-heading")
        choose(admin, "Run at", field(admin, "Close at 11:30\u00a0PM"))
        fill(admin, "Time of Close at 11:30\u00a0PM", "00:00")
        admin.wait_text(".beside-save", f"First new run: {day_text(friday + datetime.timedelta(days=1))} 12:00 AM")
        expect_am_pm(admin, "exception editor")
