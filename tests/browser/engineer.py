"""An installer sets a site up from the page. Also the steps that other tests of forms and tables use."""

import contextlib
import hashlib
import ssl
import subprocess

import case
from case import equal, true
from device_panel import choose_setting, field, open_device
from lab import wait_for
from venue import Venue

ROOMS = {"Bar": ["TV 1", "TV 2", "TV 10"], "Terrace": ["Left", "Right"]}
SOURCES = ["Satellite", "News"]

# Marks, in the first row with this text, the button with that text or the cell in that column.
MARK = """const [rowText, what] = arguments;
document.querySelector("[data-marked]")?.removeAttribute("data-marked");
const has = (e, text) => e.innerText.split(/[\\t\\n]/).includes(text);
const row = [...document.querySelectorAll("tbody tr")].find((e) => e.checkVisibility() && has(e, rowText));
const found = row && ([...row.querySelectorAll("button")].find((e) => has(e, what)) ??
  row.cells[[...row.closest("table").rows[0].cells].findIndex((e) => has(e, what))]);
return found?.toggleAttribute("data-marked")"""

SOURCE_COLOURS = """return [...document.querySelectorAll("#sources [data-source]:not([data-source=''])")]
  .map((e) => [e.dataset.source, e.style.getPropertyValue("--colour")])"""


def at(person, row, what):
    person.settle()
    person.wait(f"{what} in the row {row}", lambda: person.run(MARK, row, what))
    return "[data-marked]"


def press(person, *whats):
    for what in whats:
        person.press(at(person, *what) if isinstance(what, tuple) else what)


def write(person, what, *keys):
    person.press(what)
    person.chord("Control", "a")
    person.keys(*keys)


def choose(person, text, select="dialog select"):
    place = person.wait(f"the option {text}", lambda: person.run(
        "return [...document.querySelector(arguments[0]).options].findIndex((e) => e.text === arguments[1]) + 1", select, text))
    person.click(f"{select} option:nth-child({place})")


def scan_codes(lab, person):
    """The texts of the QR codes in the window, sorted."""
    person.picture(lab.dir / "code.png")
    codes = subprocess.check_output(["zbarimg", "--quiet", "--raw", "--nodbus", "-Sdisable", "-Sqrcode.enable", lab.dir / "code.png"], text=True)
    return sorted(codes.split())


@contextlib.contextmanager
def dialog(person, opener, action="Save"):
    press(person, opener)
    yield
    person.press(action)
    person.wait("no dialog", lambda: person.text("dialog") is None)


def wait_shows(venue, source, *screens):
    for screen in screens:
        venue.agents[screen].wait_shows(source)


def wait_device(venue, device, **members):
    wait_for(f"{device} has {members}", lambda: members.items() <= venue.control.devices()[device].items())


def switches(venue):
    return [row for row in venue.control.call("GET", "/log")["rows"] if row["what"] in ("switch", "salvo")]


def name_the_site(admin):
    admin.press("Name 17 devices")
    write(admin, "[aria-label='Name of dec-1']", *[key for number in range(1, 13) for key in (f"TV {number}", "Enter")])
    admin.wait("a name for each", lambda: admin.run("return screenList().every(({id, name}) => id !== name)"))
    admin.tab("setup/rooms")
    for room in ("Bar", "Terace"):
        with dialog(admin, "New room"):
            admin.keys(room)
            press(admin, *(["All screens"] if room == "Bar" else ["TV 10", "TV 11", "TV 12"]))
        admin.wait_text(".listing", f"{room} TV")
    open_device(admin, "dec-9")
    choose_setting(admin, "Room", "Terace")
    press(admin, "More actions", "Edit names and numbers")
    write(admin, "[aria-label='Name of enc-1']", *[key for name in ("Sport", "News", "Music", "Menu", "Laptop") for key in (name, "Enter")])
    press(admin, "Done", "[data-device=enc-1]")
    write(admin, field("Note"), "Rovers v United")
    admin.press("[data-device=enc-5]")
    with dialog(admin, field("Available in")):
        admin.press("Bar")
    admin.tab("setup/rooms")
    admin.wait_text(".listing", "Laptop")
    with dialog(admin, "Offer sources"):
        admin.press("All of them")
    with dialog(admin, ("Terace", "Edit")):
        write(admin, "Name", "Terrace")
    admin.wait_text(".listing", "Terrace TV 9-12")
    admin.tab("setup/site")
    write(admin, "[aria-label='Site name']", "The Crown", "Tab")
    admin.wait("the name in the title", lambda: "The Crown" in admin.run("return document.title"))


def check_staff_tablet(venue, tablet):
    """It offers only what staff may do, and no press signs it out."""
    tablet.press("#person")
    equal(set(tablet.texts("#pages a")) - {"Screens"}, set(), "its other tabs")
    equal([text for text in ("Identify", "Change password") if text in tablet.text("#menu")], [], "its menu")
    press(tablet, "Sign out", ".form-dialog .danger")
    tablet.wait_text("dialog", "with a sign-in link from an admin")
    press(tablet, "Cancel", "#person")
    with dialog(tablet, "Edit source notes"):
        venue.put("sources", "enc-2", note="Election")
        write(tablet, "Sport", "City v Albion")
    tablet.wait_text("#tabs", "City v Albion")
    wait_device(venue, "enc-2", note="Election")

    before = tablet.run(SOURCE_COLOURS)
    venue.control.wait_heard(venue.add("camera", "producer", "Camera", real=False))
    venue.control.offer("camera")
    tablet.wait_text("#sources", "Camera")
    after = tablet.run(SOURCE_COLOURS)
    equal((after[:-1], after[-1][0]), (before, "camera"), "the sources after one was added")
    true(after[-1][1] not in dict(before).values(), "the new source has its own colour")


def test_an_installers_afternoon(lab):
    """From a site without names to a tablet that switches, by the pages alone."""
    case.need_program("zbarimg")
    venue = Venue(lab, {}, [], http={"listen": "0.0.0.0:9755", "certificate": str(lab.dir / "page.crt"), "key": str(lab.dir / "page.key")})
    case.exits(venue.control.yoke("control", "--config", venue.control.config_file, "--make-certificate"), 0, "--make-certificate")
    venue.control.process.wait_log("http: listening")
    venue.control.wait_heard(*[venue.add(f"{stem}-{number + 1}", role, f"{stem}-{number + 1}")
                               for stem, role, many in (("dec", "consumer", 12), ("enc", "producer", 5)) for number in range(many)])
    with venue.page("admin", "admin", size=(1280, 800)) as admin:
        admin.tab("devices")
        name_the_site(admin)
        admin.press("Presets")
        for name, source in (("Open", "Sport"), ("Close", "No source")):
            with dialog(admin, "New preset"):
                admin.keys(name)
                choose(admin, source)
                admin.press("All screens")
            admin.wait_text(".preset-list", name)
        admin.wait_text(".preset-list", "Close 12 screens")
        true(venue.control.call("GET", "/salvos/Close")["ask"], "Close asks for confirmation")
        admin.wait_text(".preset-list", "Close 12 screens Active Open")
        with dialog(admin, "Reorder presets"):
            admin.press("Move Open up")
        admin.wait_text(".preset-list", "Open 12 screens Close")
        press(admin, "Settings", "Accounts", "New tablet or panel")
        admin.keys("Terrace tablet")
        press(admin, "Terrace", "Save")
        admin.media(prefers_color_scheme="dark")
        admin.find(".link-text")
        download, link = scan_codes(lab, admin)
        equal([download, link], admin.texts(".link-text"), "what a camera reads")
        equal(download, admin.home.replace("https:", "http:") + "authority.crt", "the certificate's address")
        equal(bytes.fromhex(admin.text(".fingerprint")), hashlib.sha256(ssl.PEM_cert_to_DER_cert((lab.dir / "authority.crt").read_text())).digest(), "its fingerprint")
        wait_for("permanent colours", lambda: all(source["colour"] for source in venue.control.call("GET", "/state")["sources"]))

        tablet = admin
        tablet.open("about:blank")
        tablet.devtools("Network.clearBrowserCookies")
        tablet.open(link.replace("https:", "http:"))  # redirected
        tablet.wait_text("#tabs", "Rovers v United")
        true("Laptop" not in tablet.text("#tabs") and "Settings" not in tablet.texts("#pages a"), "it has only what is its own")
        equal(tablet.texts("#salvo-buttons button"), ["Open", "Close"], "the presets")
        tablet.tap("Open")
        tablet.wait_answer("Open: done")
        wait_shows(venue, "enc-1", "dec-9", "dec-10", "dec-11", "dec-12")
        wait_shows(venue, None, "dec-8")
        check_staff_tablet(venue, tablet)


def test_rooms_screens_and_sources_are_reordered(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False)
    with venue.page("admin", "admin") as admin:
        admin.tab("setup/rooms")
        with dialog(admin, "Reorder rooms"):
            admin.press("Move Terrace up")
        admin.wait_text(".listing tr:first-child", "Terrace")
        with dialog(admin, ("Bar", "Reorder screens")):
            venue.control.switch(["bar-tv-10"], "satellite")  # a screen may change while the dialog is open
            admin.wait("the switch", lambda: admin.run("return model.screens.get('bar-tv-10').shows") == "satellite")
            admin.press("Move TV 10 up")
            admin.keys("Enter")
        admin.wait_text(".listing", "Bar TV 10, 1-2")
        admin.tab("devices")
        admin.press("More actions")
        with dialog(admin, "Reorder sources"):
            admin.press("Move News up")
        admin.wait("the new order", lambda: admin.run("return idsOf(sourceList())") == ["news", "satellite"])
