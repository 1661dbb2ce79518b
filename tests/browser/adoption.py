"""An admin adopts real boxes from the page."""

import threading

from avahi import need_avahi, start_avahi
from box_host import BoxHost
from case import equal
from engineer import write
from lab import wait_for
from venue import SIZES, Venue

PROBLEM = "dialog form > .form-problem"
TYPED = "return ['code', 'name', 'room'].map((field) => byId('adopt-' + field).value)"
OFFERS = ".add-button, .waiting-boxes, .first-box, #pages .badge"
SHOWN_OFFERS = f"return [...document.querySelectorAll('{OFFERS}')].filter((e) => e.checkVisibility()).length"
COUNT_ADOPTIONS = """window.adoptions = 0;
const send = fetch;
window.fetch = (url, options) => { adoptions += url.endsWith('/boxes'); return send(url, options); }"""


def hold_adoption(box, error=None):
    """The box's next adoption waits until the returned event is set, and then fails if `error` is given."""
    released = threading.Event()

    def before_command(line):
        if not line.startswith("enable"):
            return None
        box.systemd.before_command = lambda _: None
        released.wait()
        return error

    box.systemd.before_command = before_command
    box.host.lab.on_close(released.set)
    return released


def expect_no_offer(venue, admin, role, rooms):
    admin.open(venue.control.link(role + "2", role, rooms))
    admin.wait(f"itself as {role}2", lambda: admin.run("return model.me?.account") == role + "2")
    admin.tab("devices")
    equal(admin.run(SHOWN_OFFERS), 0, f"what {role}2 is offered")


def adopt_by_keyboard(venue, admin, box):
    admin.wait_text(".first-box", "1 new box is waiting")
    admin.wait_text("#pages", "Devices 1 new")
    admin.tab("devices")
    admin.wait_text(".waiting-boxes", "1 new box is waiting")
    admin.run(COUNT_ADOPTIONS)
    admin.press("Enter code")
    admin.wait_text("dialog", f"1 new box is waiting at {box.host.address}")
    admin.keys("0000-0000-0000", "Enter")
    admin.wait("the error for an empty name", lambda: admin.text(PROBLEM) == "Enter a name for the new screen.")
    admin.keys("Lobby", "Tab", "Hall", "Enter")
    admin.wait_text(PROBLEM, "does not accept the code")
    equal(admin.run("return document.activeElement.id"), "adopt-code", "the focus after a wrong code")
    equal(admin.run(TYPED), ["0000-0000-0000", "Lobby", "Hall"], "the fields after a failure")
    admin.audit("a wrong code")

    released = hold_adoption(box)
    write(admin, "#adopt-code", box.code.lower(), "Enter")
    admin.wait_text(".adopt-progress", "Adopting the box")
    admin.keys("Enter")
    equal((admin.run("return adoptions"), admin.text(PROBLEM) or ""), (3, ""), "requests and message while it runs")
    released.set()
    admin.wait_answer("Done Adopted Lobby")
    admin.wait_text(".detail h2", "Lobby")
    admin.wait("no waiting box", lambda: admin.text(".waiting-boxes") is None)
    equal(venue.control.devices()[box.id]["room"], "Hall", "the room")


def replace_on_a_phone(venue, admin):
    """The box has no TV and is not discovered, and the first attempt fails after the dialog was closed."""
    venue.grow({"Bar": ["TV 1"]}, [], real=False)
    venue.crowd.stop("bar-tv-1")
    admin.tab("devices")
    admin.resize(SIZES[2])
    admin.set_theme("dark")
    admin.wait("an offline screen", lambda: admin.run("return model.screens.get('bar-tv-1')?.replaceable"))
    admin.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(venue.lab.dir))
    admin.run("location.hash = deviceHref('bar-tv-1')")
    admin.tap("Replace")
    admin.tap("Use a new box")
    admin.wait("the offline screen is chosen", lambda: admin.run("return byId('adopt-replaces')?.value") == "bar-tv-1")
    equal(admin.run(TYPED), ["", "TV 1", "Bar"], "the fields for a replacement")
    admin.tap("Box without a TV")
    admin.tap("Download yoke.txt")
    file = venue.lab.dir / "yoke.txt"
    box = BoxHost(
        venue.lab, "headless", settings=wait_for("yoke.txt", lambda: file.exists() and file.read_text())
    ).boot()
    admin.wait_text(".adopt-file-code", box.code)
    admin.tap("Box in another VLAN, or not found")
    write(admin, "#adopt-address", box.host.address)
    released = hold_adoption(box, "No space left on device")
    admin.keys("Enter")
    admin.wait_text(".adopt-progress", "Adopting the box")
    admin.audit("an adoption on a phone")
    admin.keys("Escape")
    released.set()
    admin.wait_answer("Box not adopted")
    admin.tap("Try again")
    admin.tap("#adopt-submit")
    admin.wait_answer("Done Adopted TV 1")
    devices = venue.control.devices()
    equal((devices[box.id]["room"], "bar-tv-1" in devices), ("Bar", False), "the replacement")


def test_an_admin_adopts_one_box_and_replaces_a_screen_with_another(lab):
    need_avahi()
    venue, box = Venue(lab, {}, []), BoxHost(lab)
    start_avahi(venue.control.host)
    start_avahi(box.host)
    box.boot()
    with venue.page("admin") as admin:
        adopt_by_keyboard(venue, admin, box)
        replace_on_a_phone(venue, admin)
        admin.tab("log")
        admin.wait_text("#tab-log", "Not adopted")
        admin.wait_text("#tab-log", f"Adopted {box.id}")
        expect_no_offer(venue, admin, "operator", None)
        expect_no_offer(venue, admin, "admin", [])
