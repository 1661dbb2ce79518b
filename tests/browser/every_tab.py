"""Every tab, every part of Settings, a device's panel and the first visit: audited, and used by keyboard alone."""

import keyboard_audit
from bar_day import schedule_close, sports_bar, wait_screens
from case import equal, true
from venue import SIZES

# The page names them, so that a new tab or part is audited too.
ADDRESSES = (
    """return allowedTabs().flatMap(({id}) => id === "setup" ? setupParts.map((part) => "setup/" + part.id) : id)"""
)
PANEL = "devices/terrace-tv-5"
# What a tab shows once it has loaded its own data.
LOADED = {
    "schedules": ".week-day",
    "log": "#tab-log tbody tr",
    "monitoring": ".monitor-node",
    PANEL: ".device-panel .notice",
    "setup/accounts": "#setup-accounts tbody tr",
}
FOCUSED = """const e = document.activeElement;
return e.matches("a, button, summary, input") && [e.getAttribute("aria-label"), ...[e, e.labels?.[0]]
    .flatMap((one) => one?.innerText.split("\\n") ?? [])].map((text) => text?.trim()).includes(arguments[0])"""


def evening(lab):
    """A bar with a joined wall, a schedule, and a screen in each colour."""
    venue = sports_bar(lab)
    schedule_close(venue, 14)
    venue.control.switch(["*"], "news")
    venue.control.switch(["Main wall"], "football")
    venue.control.call("POST", "/switch", {"screens": ["bar-tv-8"], "set": {"power": "off"}})
    venue.crowd.fail("terrace-tv-5", "pending", "no stream received", ["no-stream"])
    venue.crowd.fail("terrace-tv-6", "active", "packets are lost", ["packet-loss"])
    return venue


def use(person, label, *keys):
    """Presses Tab until the control with this label has the focus, and then these keys, or Enter."""
    person.settle()
    person.wait(f"the focus on {label}", lambda: person.run(FOCUSED, label) or person.keys("Tab"))
    person.keys(*keys or ["Enter"])


def views(admin, go):
    """Yields the name of the first visit, and then each address after go(address)."""
    admin.wait_text("dialog", "Welcome to yoke")
    yield "first-visit"
    use(admin, "New password", "my secret", "Tab", "my secret", "Enter")
    admin.press("I have saved it")
    admin.wait("no dialog", lambda: admin.text("dialog") is None)
    addresses = admin.run(ADDRESSES)
    true(
        {"screens", "schedules", "monitoring", "setup/site", "setup/backup"} <= set(addresses),
        f"an admin's tabs: {addresses}",
    )
    for address in (*addresses, PANEL):
        go(address)
        admin.wait_text("#problems summary", "2 problems")
        admin.wait_text("#tab-" + address.split("/")[0], "")
        admin.wait_text(LOADED.get(address, "#tabs"), "")
        yield address


def test_each_passes_the_audits_in_three_sizes_light_and_dark(lab):
    """A theme changes only colours, so the second theme needs only axe-core's rules about them."""
    found = {}
    with evening(lab).page("admin", first_visit=True) as admin:
        # Each in a new page, because axe-core also spends time on hidden tabs.
        for name in views(admin, lambda address: admin.open(f"{admin.home}?{address}#{address}")):
            for size in SIZES:
                admin.resize(size)
                admin.set_theme("light")
                found |= {(name, size, kind): faults for kind, faults in admin.findings().items()}
                admin.set_theme("dark")
                found[name, size, "dark"] = admin.axe_findings("color-contrast", "link-in-text-block")
    equal({where: faults for where, faults in found.items() if faults}, {}, "findings")


def work_without_a_pointer(venue, admin):
    """In a narrow window, where the menu has the tabs and a panel covers its list. Screens and Grid have tests
    of their own."""
    use(admin, "Name", "End", "b", "Enter")
    admin.wait_answer("Renamed Terrace TV 5 to TV 5b")
    admin.keys("Escape")
    admin.wait("the list again", lambda: admin.text(".device-panel") is None)
    use(admin, "Menu")
    use(admin, "Presets")
    use(admin, "Match day")
    use(admin, "Run")
    wait_screens(venue, ["terrace-tv-1"], shows="football")
    use(admin, "Menu")
    use(admin, "Log")
    use(admin, "Search: Screen, source or user", "ran match")
    admin.wait("one entry", lambda: len(admin.texts("#tab-log tbody tr")) == 1)
    use(admin, "Revert")
    wait_screens(venue, ["terrace-tv-1"], shows="news")


def test_the_keyboard_reaches_every_control(lab):
    venue, found = evening(lab), {}
    with venue.page("admin", first_visit=True, size=SIZES[1]) as admin:
        for name in views(admin, admin.tab):
            found |= {(name, kind): faults for kind, faults in keyboard_audit.findings(admin).items() if faults}
        equal(found, {}, "findings")
        work_without_a_pointer(venue, admin)
