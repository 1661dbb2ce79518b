"""The tabs besides Screens and Grid show names whole that have 20 characters and differ only in their last word."""

from bar_day import ABILITIES
from box_host import FAKE_ENCODER, BoxHost
from case import equal
from content import IMAGE, choose_files
from engineer import press
from venue import Venue, id_of

SIZES = ((390, 844), (820, 1180), (1280, 720))
SOURCES = ["Gull Sports Football", "Gull Sports Racing", "Gull Sports News"]
ROOMS = {
    "Function room front": ["Snooker table left", "Snooker table right"],
    "Function room back": ["Window booth left", "Window booth right"],
}
PRESETS = {"Match day morning": "09:00", "Match day afternoon": "14:30", "Match day evening": "16:00"}
SCREEN = "function-room-front-snooker-table-right"
# The address, what is pressed, and a text that the page then shows.
VIEWS = (
    ("salvos", ["Match day afternoon"], "saved automatically"),
    ("schedules", ["Next week"], "Match day evening"),
    ("content", [], "Weekend menu drinks"),
    (f"devices/{SCREEN}", [], "Recent outages"),
    ("log", [], "Revert"),
    ("schedules", [".schedule-row button"], "Edit schedule"),
)
# The lines of a preset, and the headings of the files, which a small laptop shows without scrolling.
IN_VIEW = {"salvos": ".preset-body tbody tr", "content": ".file-head"}
IS_IN_VIEW = """const e = document.querySelector(arguments[0]), box = e.getBoundingClientRect();
return e.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2))"""


def bar(lab):
    venue, box = Venue(lab, ROOMS, SOURCES, real=False), BoxHost(lab, encoder=FAKE_ENCODER).boot()
    call = venue.control.call
    venue.crowd.update(SCREEN, can=ABILITIES)
    call("POST", "/boxes", {"code": box.code, "name": "Kitchen hatch right", "address": box.host.address})
    for name in ("Menu board breakfast", "Menu board dinner"):
        venue.control.wait_heard(call("POST", f"/boxes/{box.id}/nodes", {"type": "files", "name": name})["node"])
    for (name, time), source in zip(PRESETS.items(), SOURCES, strict=True):
        venue.put("salvos", name, lines=[{"screen": f"room:{room}", "source": id_of(source)} for room in ROOMS])
        venue.put("schedules", name, salvo=name, times=[time], days=["mon", "tue", "wed", "thu", "fri", "sat", "sun"])
    call("POST", "/salvos/Match%20day%20morning/run", {})
    call("POST", "/switch", {"screens": [SCREEN], "set": {"fallback": id_of(SOURCES[0])}})
    venue.crowd.fail(SCREEN, "pending", "no stream received", ["no-stream"])
    return venue


def upload(lab, admin):
    files = [lab.dir / f"Weekend menu {last}.png" for last in ("food", "drinks")]
    for file in files:
        file.write_bytes(IMAGE)
    admin.tab("content")
    choose_files(admin, *files)
    admin.wait("thumbnails", lambda: len(admin.texts(".file-picture img")) == len(files))


def test_no_name_is_cut_on_a_phone_a_tablet_or_a_small_laptop(lab):
    found = {}
    with bar(lab).page("admin", size=SIZES[-1]) as admin:
        upload(lab, admin)
        for address, presses, text in VIEWS:
            admin.tab(address)
            press(admin, *presses)
            admin.wait_text("body", text)
            for size in SIZES:
                admin.resize(size)
                found |= {(address, text, size, kind): faults for kind, faults in admin.findings(axe=False).items()}
            if address in IN_VIEW:
                found[IN_VIEW[address], "out of view"] = not admin.run(IS_IN_VIEW, IN_VIEW[address])
    equal({where: faults for where, faults in found.items() if faults}, {}, "findings")
