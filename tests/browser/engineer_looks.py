"""Grid, Salvos, Log and Set up can be read and pressed, on a large site and with hostile names."""

import time

import sites
from engineer import press
from venue import SIZES, Venue

# The name of a state: its address, what is pressed, and what is then in the answer box.
STATES = {
    "grid": ("grid", [], ""),
    "grid-held": ("grid", ["Queue changes", ("TV 3", "Satellite 2"), ("TV 4", "Satellite 3")], "2 screens queued"),
    "salvo-editor": ("salvos", ["Match day"], "saved automatically"),
    "salvo-line": ("salvos", ["Edit"], ""),
    "salvo-dry-run": ("salvos", ["Preview"], "nothing was switched"),
    "salvo-report": ("salvos", ["Run"], "Run at"),
    "log": ("log", [], "entries"),
    "setup-rooms": ("setup/rooms", [], "Group screens"),
    "setup-order": ("setup/rooms", ["Reorder rooms"], ""),
    "setup-accounts": ("setup/accounts", [], "no password"),
    "setup-person": ("setup/accounts", ["New user"], ""),
    "setup-link": ("setup/accounts", ["New link", "Create link", ".link-text"], ""),
    "setup-new-link": ("setup/accounts", ["New link"], ""),
    "setup-password": ("setup/accounts", ["Password"], ""),
    "setup-room": ("setup/rooms", ["New room"], ""),
    "setup-delete": ("setup/rooms", ["Delete"], ""),
    "setup-site": ("setup/site", [], "Name the site"),
    "devices": ("devices", [], None),
    "device-screen": ("devices/bar-tv-7", [], None),
    "device-usb": ("devices/keyboard", [], None),
    "device-successor": ("devices/restaurant-tv-4", ["Replace"], None),
    "device-remove": ("devices/restaurant-tv-4", ["More actions for this device", "Remove"], None),
    "device-available": ("devices/music", ["All rooms"], None),
    "device-several": ("devices", ["More actions", "Set several screens"], None),
    "schedules": ("schedules", [".week-heading[aria-current]", "Cancel"], None),
    "schedule-editor": ("schedules", ["All schedules", ".schedule-row button"], None),
    "source-notes": ("grid", ["#person", "Edit source notes"], ""),
    "salvo-order": ("salvos", ["Reorder presets"], ""),
    "salvo-record": ("salvos", ["Update from current"], ""),
    "monitoring": ("monitoring", [".monitor-sums"], None),
    "monitoring-details": ("monitoring", ["#monitor-attention button"], None),
}


def grow(venue):
    for step in (sites.one, sites.six, sites.sixty):
        step(venue)
    venue.control.wait_heard(venue.add("keyboard", "producer", "Keyboard", "usb", real=False))
    venue.put("salvos", "Match day", lines=[{"screen": screen, "source": f"satellite-{number}"} for screen, number in (
        ("room:Bar", 1), ("bar-tv-23", 3), ("bar-tv-24", 3), ("room:Restaurant", 2), ("room:Terrace", 1))])
    venue.put("salvos", "Open", lines=[{"screen": "*", "source": "music", "set": {"power": "on", "volume": 40}}])
    venue.put("schedules", "Open", salvo="Open", days=["mon", "tue", "wed", "thu", "sat"], times=["10:30", "17:00"])
    venue.put("schedules", "New Year", salvo="Close", date=f"{time.gmtime().tm_year + 2}-01-01", times=["03:00"])


def states(admin, names=STATES):
    """Brings the page of that site into each state, and yields its name."""
    for name in names:
        address, presses, answer = STATES[name]
        admin.resize(SIZES[1])
        admin.tab(address)
        press(admin, *presses)
        if answer is not None:
            admin.wait_text("body", answer)
        yield name
        admin.keys("Escape")


def test_nothing_is_too_pale_too_small_or_cut(lab):
    """`make pictures` audits each state in each size, light and dark."""
    venue = Venue(lab, {}, [])
    grow(venue)
    for number, name in enumerate(("W" * 64, "<img src=x>", "\u05de\u05e1\u05da"), 5):
        venue.put("screens", f"bar-tv-{number}", name=name)
        venue.put("sources", f"satellite-{number}", name=name)
        venue.put("rooms", name, screens=[f"restaurant-tv-{number}"])
        venue.put("accounts", name, role="viewer", rooms=[name])
        sites.salvo(venue, name, None)
    with venue.page("admin", "admin") as admin:
        for name in states(admin, ["grid-held", "salvo-line", "salvo-dry-run", "log", "devices", "device-screen", "schedule-editor"]):
            admin.media(prefers_color_scheme="light")
            admin.audit(name, long_names=["W" * 64])
            admin.resize(SIZES[2])
            admin.media(prefers_color_scheme="dark")
            admin.audit(f"{name} on a phone", axe=False, long_names=["W" * 64])
