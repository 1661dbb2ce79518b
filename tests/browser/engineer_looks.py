"""The tabs besides Screens, and their dialogs, can be read and pressed, on a large site and with hostile names."""

import time

import sites
from engineer import press
from venue import SIZES, Venue

# The name of a state: its address, what is pressed, and a text that the page then shows.
STATES = {
    "grid": ("grid", [], "Select a cell"),
    "grid-held": ("grid", ["Queue changes", ("TV 3", "Satellite 2"), ("TV 4", "Satellite 3")], "2 screens queued"),
    "preset": ("salvos", ["Match day"], "saved automatically"),
    "preset-line": ("salvos", ["Match day", "Edit"], "Cancel"),
    "preset-preview": ("salvos", ["Match day", "Preview"], "nothing was switched"),
    "preset-report": ("salvos", ["Match day", "Run"], "Run at"),
    "preset-order": ("salvos", ["Reorder presets"], "Sort by name"),
    "preset-update": ("salvos", ["Match day", "Update from current"], "Cancel"),
    "schedules": ("schedules", [], "Open"),
    "schedule-exception": ("schedules", [".week-heading[aria-current]"], "Cancel"),
    "schedule-editor": ("schedules", ["All schedules", ".schedule-row button"], "Cancel"),
    "devices": ("devices", [], "With problems"),
    "device-screen": ("devices/bar-tv-7", [], "Recent outages"),
    "device-usb": ("devices/keyboard", [], "Linked to"),
    "device-successor": ("devices/restaurant-tv-4", ["Replace"], "Replacement"),
    "device-remove": ("devices/restaurant-tv-4", ["More actions for this device", "Remove"], "no longer be listed"),
    "device-available": ("devices/music", ["All rooms"], "Only screens in these rooms"),
    "device-several": ("devices", ["More actions", "Set several screens"], "Rotation"),
    "log": ("log", [], "Revert restores"),
    "monitoring": ("monitoring", [".monitor-sums"], "Monitoring"),
    "monitoring-details": ("monitoring", ["#monitor-attention button"], "Monitoring"),
    "settings-site": ("setup/site", [], "Site name"),
    "settings-rooms": ("setup/rooms", [], "New room"),
    "settings-room": ("setup/rooms", ["New room"], "Cancel"),
    "settings-room-order": ("setup/rooms", ["Reorder rooms"], "Sort by name"),
    "settings-room-delete": ("setup/rooms", ["Delete"], "Cancel"),
    "settings-accounts": ("setup/accounts", [], "New user"),
    "settings-user": ("setup/accounts", ["New user"], "Cancel"),
    "settings-tablet": ("setup/accounts", ["New tablet or panel"], "Cancel"),
    "settings-link": ("setup/accounts", ["New link", "Create link", ".link-text"], "Done"),
    "settings-password": ("setup/accounts", ["Password"], "Cancel"),
    "settings-alerts": ("setup/alerts", [], "Alerts"),
    "settings-backup": ("setup/backup", [], "Backup"),
    "source-notes": ("grid", ["#person", "Edit source notes"], "Cancel"),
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
        address, presses, text = STATES[name]
        admin.resize(SIZES[1])
        admin.tab(address)
        press(admin, *presses)
        admin.wait_text("body", text)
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
        for name in states(admin, ["grid-held", "preset-line", "preset-preview", "log", "devices", "device-screen", "schedule-editor"]):
            admin.set_theme("light")
            admin.audit(name, long_names=["W" * 64])
            admin.resize(SIZES[2])
            admin.set_theme("dark")
            admin.audit(f"{name} on a phone", axe=False, long_names=["W" * 64])
