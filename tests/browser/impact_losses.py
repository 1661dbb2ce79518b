"""The check before an edit names the settings, dates and skips that go, and shows that it is at work."""

from case import equal, true
from device_panel import open_device
from engineer import ROOMS, SOURCES, choose, press, wait_device
from impact import WARNING
from lab import Lab
from venue import Person, Venue
from venue_day import wait_settings

DAILY = "mon tue wed thu fri sat sun".split()
CHECK = "[aria-label='Save this change?']"

# Holds checks and weeks until release(). `limits` has the time limit of the last request to each of them.
HOLD_LONG_REQUESTS = """const [send, realTimer] = [fetch, setTimeout], waiting = [];
let lastDelay = 0;
window.limits = {};
window.setTimeout = (act, ms, ...more) => realTimer(act, lastDelay = ms, ...more);
window.fetch = async (url, options) => {
  const path = url.match(/\\/(impact|locks|week)/)?.[1];
  if (path) {
    limits[path] = lastDelay;
    await new Promise((resume) => waiting.push(resume));
  }
  return send(url, options);
};
window.release = () => waiting.splice(0).forEach((resume) => resume())"""
PENDING = """const schedule = {...model.schedules.get("Open"), conflicts: [], conflicts_pending: true};
handleChange("schedule", schedule);
wantRender()"""


def open_schedules(venue: Venue) -> None:
    for name, source, time in (("Open", "news", "10:00"), ("Close", "satellite", "23:00")):
        venue.put("salvos", name, lines=[{"screen": "room:Bar", "source": source}])
        venue.put("schedules", name, salvo=name, days=DAILY, times=[time])


def check_wall(venue: Venue, admin: Person) -> None:
    venue.put("walls", "Big", layout="1x2", screens=["bar-tv-1", "bar-tv-2"])
    venue.put("accounts", "Till", role="staff", rooms=["Bar"])
    open_device(admin, "walls/Big")
    press(admin, "Edit wall", ".wall-dialog summary", "TV 2", "Left", "Save")
    admin.wait_text(WARNING, "These video walls will stop working: Big (for the account Till).")
    admin.does(f"{CHECK} .button", answer="Cancelled Nothing was changed.")
    equal(admin.text(".wall-dialog .form-problem") or "", "", "the form's error after Cancel")
    admin.press("Cancel")


def check_replacement(venue: Venue, admin: Person) -> None:
    settings = {"fallback": "news", "mute": True, "volume": 30, "rotate": 90}
    venue.control.call("POST", "/switch", {"screens": ["bar-tv-10"], "set": settings})
    wait_settings(venue, ["bar-tv-10"], **settings)
    venue.crowd.stop("bar-tv-10")
    wait_device(venue, "bar-tv-10", replaceable=True)
    open_device(admin, "bar-tv-10")
    press(admin, "Replace")
    choose(admin, "Tablet")
    admin.press(".form-dialog .danger")
    admin.wait_text(WARNING, "These devices will lose settings: TV 10 (fallback, mute, rotation, volume).")
    admin.does("Save anyway", answer="Replaced")


def test_the_check_names_a_wall_that_staff_lose_and_the_settings_that_a_replacement_lacks(lab: Lab) -> None:
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    can = ["fallback", "mute", "rotate", "tile", "volume"]
    screens = ("bar-tv-1", "bar-tv-2", "bar-tv-10", "terrace-left")
    for screen in screens:
        venue.crowd.update(screen, can=can)
    venue.crowd.add("tablet", "consumer", "Tablet", can=["power"])
    venue.control.wait_heard("tablet")
    for screen in screens:
        wait_device(venue, screen, can=can)
    with venue.page("admin", "admin") as admin:
        check_wall(venue, admin)
        check_replacement(venue, admin)


def test_the_check_names_the_dates_and_skips_of_a_schedule(lab: Lab) -> None:
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    open_schedules(venue)
    venue.put("exceptions", "2035-06-04", name="Closed", changes=[{"schedule": "Open", "times": []}])
    venue.put("exceptions", "2035-06-05", name="Party", changes=[{"salvo": "Close", "times": ["20:00"]}])
    venue.put("schedules", "Close", times=["23:00", "11:00"])
    venue.control.call("POST", "/schedules/Close/skip", {})
    with venue.page("admin", "admin") as admin:
        admin.tab("schedules")
        admin.press("[aria-label='Close enabled']")
        admin.wait_text(WARNING, "These schedules will lose a skip or a delay: Close.")
        admin.does("Cancel", answer="Cancelled")
        admin.wait(
            "the switch", lambda: admin.run("return document.querySelector(\"[aria-label='Close enabled']\").checked")
        )

        press(admin, ".schedule-row:has([aria-label='Open enabled']) button", "Delete schedule")
        admin.wait_text(WARNING, "will be deleted, because they change no other schedule: Closed (4 Jun 2035).")
        admin.press("Cancel")

        admin.run("confirmDelete('salvos', 'Close', '')")
        admin.wait_text(WARNING, "will stop working: Close (completely), Close on Party (completely).")


def test_a_slow_server_is_waited_for_and_conflicts_stay_marked(lab: Lab) -> None:
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    open_schedules(venue)
    venue.put("schedules", "Close", times=["10:00"])
    with venue.page("admin", "admin") as admin:
        admin.run(HOLD_LONG_REQUESTS)
        admin.select("bar-tv-1")
        for ask, title in (
            (lambda: admin.act("Lock"), "Lock"),
            (lambda: admin.run("confirmDelete('salvos', 'Open', '')"), "Delete Open?"),
        ):
            ask()
            admin.wait_answer("Checking what this affects")
            admin.run("release()")
            admin.wait_text("dialog h2", title)
            admin.wait("no message", lambda: admin.text(".toast") is None)
            admin.keys("Escape")

        admin.tab("schedules")
        admin.wait("the week's request", lambda: admin.run("return 'week' in limits"))
        limits = admin.run("release(); return limits")
        true(len(limits) == 3 and min(limits.values()) > 30000, f"the page gives up before the server: {limits}")
        limit = admin.run("lockScreens(['bar-tv-1'], 30); release(); return limits.locks")
        true(limit > 30000, f"the page gives up on a lock that waits for a check: {limit}")

        row = ".schedule-row:has([aria-label='Open enabled'])"
        admin.wait_text(row, "Conflicts with another schedule")
        admin.ignore_updates("schedule", "Open")
        admin.run(PENDING)
        admin.settle()
        true("Conflicts with another schedule" in admin.text(row), "the marker while the conflicts are pending")
