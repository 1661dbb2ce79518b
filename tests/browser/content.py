"""The Content tab, with a real box service. YOKE_SHOTS names a folder for screenshots."""

import os
import pathlib
import random

from box_host import FAKE_ENCODER, BoxHost
from browser import ELEMENT
from case import equal, true
from engineer import dialog, press, write
from lab import Lab, wait_for
from venue import SIZES, Person, Venue
from week_view import fill

IMAGE = b"\x89PNG, for the stand-in encoder"
VIDEO = b"\0\0\0\x18ftyp" + random.Random(1).randbytes(700_000)  # two pieces
MARKUP = "<img src=x>.png"
NAMES = "return [...document.querySelectorAll('.file:not(.upload) .file-words b')].map((e) => e.textContent)"
# Records each piece's offset. While `loses` is "request" or "response", that half of every piece but the first is lost.
LOSSY_NETWORK = """Object.assign(window, {loses: arguments[0], offsets: []});
const send = window.realFetch ??= fetch;
window.fetch = async (url, options) => {
  const offset = Number(url.split('offset=')[1]), lost = offset > 0 && loses;
  if (offset >= 0) offsets.push(offset);
  const response = lost !== 'request' && await send(url, options);
  if (lost) throw new TypeError('Failed to fetch');
  return response;
}"""
# Answers each unconfirmed piece as the server would, but does not send it.
LOSE_UNCONFIRMED_PIECE = """window.hasLost = false;
window.fetch = async (url, options) => {
  if (!url.includes('wait=0')) return realFetch(url, options);
  hasLost = true;
  return Response.json({offset: Number(url.split('offset=')[1]) + options.body.byteLength, done: false});
}"""


def choose_files(person: Person, *paths: pathlib.Path) -> None:
    person.find("Upload")
    chooser = person.run("return byId('content-chooser')")[ELEMENT]
    person.command("POST", f"/element/{chooser}/value", {"text": "\n".join(map(str, paths))})


def drop_files(person: Person, *paths: pathlib.Path) -> None:
    place = person.find(".file-drop")
    for kind in ("dragEnter", "dragOver", "drop"):
        person.devtools(
            "Input.dispatchDragEvent",
            type=kind,
            data={"items": [], "files": list(map(str, paths)), "dragOperationsMask": 1},
            **place,
        )


def take_shot(person: Person, name: str) -> None:
    if os.environ.get("YOKE_SHOTS"):
        person.settle()
        person.picture(pathlib.Path(os.environ["YOKE_SHOTS"], f"{name}.png"))


class Menu:
    """A site whose box has the sources Menu, which this stands for, and Adverts."""

    def __init__(self, lab: Lab, **configuration: object) -> None:
        self.venue, self.box = Venue(lab, {}, [], **configuration), BoxHost(lab, encoder=FAKE_ENCODER).boot()
        self.call = self.venue.control.call
        self.call(
            "POST", "/boxes", {"code": self.box.code, "name": "TV 1", "room": "Bar", "address": self.box.host.address}
        )
        self.id, self.other = (
            self.call("POST", f"/boxes/{self.box.id}/nodes", {"type": "files", "name": name})["node"]
            for name in ("Menu", "Adverts")
        )
        self.venue.control.wait_heard(self.id, self.other)
        self.venue.control.offer(self.id, self.other)
        self.path = f"/sources/{self.id}/files"

    def file(self, name: str, data: bytes) -> pathlib.Path:
        path = self.venue.lab.dir / name
        path.write_bytes(data)
        return path

    def stored(self, member: str, table: str = "files") -> list[object]:
        return [file[member] for file in self.call("GET", self.path)[table]]

    def wait_order(self, person: Person, *names: str) -> None:
        person.wait(f"{names}, as the box has them", lambda: self.stored("name") == person.run(NAMES) == list(names))
        person.run("return lastEdit.then(() => null)")  # its toast could cover the next control


def upload_and_resume(menu: Menu, admin: Person) -> None:
    admin.wait_text("#tab-content", "No files yet")
    admin.run(LOSSY_NETWORK, "request")
    video = menu.file("tour.mp4", VIDEO)
    drop_files(
        admin, video, menu.file("lunch.png", IMAGE), menu.file(MARKUP, IMAGE), menu.file("drinks.pdf", b"%PDF-1.7")
    )
    admin.wait_text(".upload", "drinks.pdf Not added. The PDF is incomplete or damaged")
    admin.wait_text(".upload", "tour.mp4 74 % Paused")
    admin.wait("thumbnails", lambda: len(admin.texts(".file-picture img")) == 2)
    for fact in ("2 files in a loop of 20 s", "B free of"):
        admin.wait_text("#tab-content .detail", fact)
    take_shot(admin, "content-uploads")
    admin.audit("uploads")

    admin.command("POST", "/refresh")
    admin.wait_text(".upload", "tour.mp4 74 % Not finished")
    admin.wait_text("#hint", "1 file not added")
    admin.run(LOSSY_NETWORK, "response")
    choose_files(admin, video)
    admin.wait_text(".upload", "Paused")
    admin.tab("setup/accounts")
    admin.wait_text("#pages", "Content 1 left")
    admin.run("loses = null")
    admin.wait_answer("Added tour.mp4 to Menu")
    equal(set(admin.run("return offsets")), {512 << 10}, "where the upload resumed")
    true(
        any(path.read_bytes() == VIDEO for path in (menu.box.media / menu.id).iterdir()), "the box has the video intact"
    )


def edit_and_cancel(menu: Menu, admin: Person) -> None:
    menu.wait_order(admin, MARKUP, "lunch.png", "tour.mp4")
    admin.run(LOSSY_NETWORK, "request")
    choose_files(admin, menu.file("mistake.mp4", VIDEO))
    admin.wait_text(".upload", "Paused")
    admin.press("Cancel the upload of mistake.mp4")
    admin.press("Move tour.mp4", to=f"Move {MARKUP}")
    menu.wait_order(admin, "tour.mp4", MARKUP, "lunch.png")
    admin.run("document.querySelector('.file-handle').focus()")
    admin.keys("Down", "Down")
    menu.wait_order(admin, MARKUP, "lunch.png", "tour.mp4")
    write(admin, "[aria-label='Seconds for lunch.png']", "0", "Enter")
    admin.wait_answer("86400")
    write(admin, "[aria-label='Seconds for lunch.png']", "17", "Enter")
    admin.press("More time for lunch.png")
    with dialog(admin, "Any time: lunch.png"):
        fill(admin, "Last day", "2020-02-29")
        fill(admin, "From", "07:00")
    admin.wait_text(".file", "07:00 to 00:00 Ended 29 Feb 2020")
    equal(menu.stored("seconds"), [None, 20, None], "the seconds")
    wait_for("the cancelled part is deleted", lambda: not menu.stored("id", "uploads"))


def drop_a_folder_and_lose_a_piece(menu: Menu, admin: Person) -> None:
    video, folder = VIDEO * 3, menu.venue.lab.dir / "Photos"
    folder.mkdir()
    admin.run(LOSE_UNCONFIRMED_PIECE)
    drop_files(admin, folder, menu.file("tour.mp4", video))
    admin.press("Replace")
    admin.wait_text(".upload", "Photos Not added")
    wait_for("the video is replaced", lambda: len(video) in menu.stored("bytes"))
    true(admin.run("return hasLost"), "a piece was lost")
    true((menu.box.media / menu.id / str(menu.stored("id")[-1])).read_bytes() == video, "the box has the video intact")
    wait_for("the folder leaves no part", lambda: not menu.stored("id", "uploads"))
    admin.wait("one failure", lambda: admin.run("return contentUploads.badge()") == "1 failed")
    admin.command("POST", "/refresh")
    menu.wait_order(admin, MARKUP, "lunch.png", "tour.mp4")


def replace_an_image_with_a_pdf(menu: Menu, admin: Person) -> None:
    choose_files(admin, menu.file("lunch.png", b"%PDF-1.7 %%EOF"))
    admin.press("Replace")
    admin.wait_answer("Replaced lunch.png in Menu")
    admin.wait_text(".file", "lunch.png PDF \u00b7 3 pages")
    admin.wait_text(".file-stepper small", "per page")
    take_shot(admin, "content-pdf")


def manage_on_a_phone(menu: Menu, chef: Person) -> None:
    def drag(name: str, to: str) -> None:
        for kind, place in (("touchStart", chef.find(f"Move {name}")), ("touchMove", chef.find(f"Move {to}"))):
            chef.devtools("Input.dispatchTouchEvent", type=kind, touchPoints=[place])

    chef.wait_text("#sources", "Adverts")
    true("Menu" not in chef.text("#sources"), "another room's source is not offered for switching")
    chef.tab(f"content/{menu.other}")
    chef.wait_text(".notice", "That source is not available")
    equal(
        chef.run(
            "return [...document.querySelectorAll('#pages a, #tools-content .segments button')]"
            ".map((e) => e.textContent)"
        ),
        ["Menu", "Screens", "Content"],
        "what the account is offered",
    )
    chef.tab("content")
    drag("lunch.png", MARKUP)
    menu.call("PUT", menu.path, {"revision": menu.call("GET", menu.path)["revision"], "order": menu.stored("id")[::-1]})
    chef.devtools("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])
    chef.wait_answer("Someone else has changed the list")
    menu.wait_order(chef, "tour.mp4", "lunch.png", MARKUP)
    drag("tour.mp4", MARKUP)
    chef.devtools("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])
    menu.wait_order(chef, "lunch.png", MARKUP, "tour.mp4")
    press(chef, f"Remove {MARKUP}", "Remove")
    menu.wait_order(chef, "lunch.png", "tour.mp4")
    chef.audit("a phone")
    take_shot(chef, "content-phone")

    menu.box.cut_power()
    choose_files(chef, menu.file("dinner.png", IMAGE))
    chef.run("document.querySelector('[aria-label^=\"More time\"]').click()")  # a refresh may have disabled it already
    chef.wait_text(".notice", "Cannot load the files")
    chef.wait_text(".upload", "dinner.png 0 % Paused")
    take_shot(chef, "content-phone-offline")
    menu.box.boot()
    menu.wait_order(chef, "lunch.png", "tour.mp4", "dinner.png")
    equal(chef.text("#tab-content .notice"), None, "the notice once the box is back")


def test_a_file_is_paused_and_resumed(lab: Lab) -> None:
    menu = Menu(lab)
    with menu.venue.page("admin", size=(1280, 800)) as admin:
        admin.tab(f"content/{menu.id}")
        choose_files(admin, menu.file("lunch.png", IMAGE), menu.file("Sold-out offer of the week.png", IMAGE))
        menu.wait_order(admin, "lunch.png", "Sold-out offer of the week.png")
        admin.does("[aria-label^='Play Sold-out']", answer="Paused Sold-out")
        equal((menu.stored("paused"), menu.stored("plays_now")), ([False, True], [True, False]), "what the box lists")
        admin.wait_text(".file-state", "Paused")
        admin.wait_text("#tab-content .detail", "1 file in a loop")
        for size in ((1280, 800), (1420, 900), (768, 1024), *SIZES):
            admin.resize(size)
            take_shot(admin, f"content-paused-{size[0]}")
            admin.audit(f"a paused file at {size}", axe=size == SIZES[2])
        admin.press("[aria-label='Play lunch.png']")
        admin.wait_text(".notice", "Nothing is left to play Switch a paused file on")
        menu.call("PUT", f"{menu.path}/{menu.stored('id')[1]}", {"paused": False})
        admin.wait("another person's change", lambda: len(admin.texts(".file .switch:checked")) == 1)
        admin.does("[aria-label='Play lunch.png']", answer="Resumed lunch.png")
        equal(menu.stored("plays_now"), [True, True], "the files that play")


def test_an_admin_uploads_files_and_lets_staff_manage_them(lab: Lab) -> None:
    menu = Menu(lab)
    link = menu.venue.control.link("Chef", "staff", ["Bar"])
    with menu.venue.page("admin") as person:
        person.tab(f"content/{menu.id}")
        upload_and_resume(menu, person)
        with dialog(person, ("Chef", "Edit")):
            press(person, "Menu", "Bar")
            take_shot(person, "content-grant")
        person.wait_text("tr", "Chef Staff, manages Menu None")
        menu.venue.put("accounts", "Chef", rooms=["Bar"])
        person.tab(f"content/{menu.id}")
        edit_and_cancel(menu, person)
        drop_a_folder_and_lose_a_piece(menu, person)
        replace_an_image_with_a_pdf(menu, person)
        person.hold_timers(person.run("return SOURCE_FIRST_MS"))
        person.press("Show on screens")
        person.wait_text("#sources [aria-pressed=true]", "Menu")
        menu.venue.put("rooms", "Kitchen", sources=[menu.id])
        person.open(link)
        person.wait("itself as Chef", lambda: person.run("return model.me?.account") == "Chef")
        person.resize(SIZES[2])
        person.set_theme("dark")
        manage_on_a_phone(menu, person)
        menu.venue.put("accounts", "Chef", role="viewer", rooms=[])
        person.wait("no screens", lambda: person.run("return model.screens.size") == 0)
        person.run("location.hash = ''")
        person.settle()
        person.wait("the files, for an account without rooms", lambda: person.text("#tab-content"))
        equal(person.run("return byId('pages').textContent"), "Content", "its tabs")
        menu.venue.put("accounts", "Chef", content=[])
        person.wait("no Content tab", lambda: person.text("#tab-content") is None)


def test_a_name_is_the_same_however_its_accents_are_stored(lab: Lab) -> None:
    menu, mac, usual = Menu(lab), "Menu\u0308", "Men\u00fc"
    with menu.venue.page("admin") as admin:
        admin.tab(f"content/{menu.id}")
        choose_files(admin, menu.file(f"{mac}.png", IMAGE), menu.file(f"{usual} 2.png", IMAGE))
        admin.wait("two files", lambda: len(admin.run(NAMES)) == 2)
        for name in (f"{usual}.png", f"{mac} 2.png"):
            choose_files(admin, menu.file(name, IMAGE + b"new"))
            admin.press("Replace")
        admin.wait("both replaced", lambda: menu.stored("bytes") == [len(IMAGE) + 3] * 2)
        equal(set(menu.stored("name")), {f"{mac}.png", f"{usual} 2.png"}, "the names")
        choose_files(admin, menu.file(f"{usual}.png", IMAGE))
        admin.press("Keep both")
        admin.wait("a free name", lambda: admin.run(NAMES)[2:] == [f"{mac} 3.png"])

        # The list has neither of these when they are chosen.
        choose_files(admin, menu.file(f"{mac}: a.png", IMAGE), menu.file(f"{usual}: a.png", IMAGE + b"newer"))
        admin.press("Replace")
        admin.wait("the second in place of the first", lambda: menu.stored("bytes")[3:] == [len(IMAGE) + 5])
        equal(menu.stored("id", "uploads"), [], "unfinished uploads")


def test_the_form_for_files_says_which_box_to_choose(lab: Lab) -> None:
    with Menu(lab).venue.page("admin") as admin:
        admin.tab("devices")
        press(admin, "Add a device", "Images and videos")
        admin.wait_text("dialog .names + p", "Choose the box at the TV, and it plays even without the network.")
        take_shot(admin, "content-add")
        press(admin, "Cancel", "Add a device", "Capture card")
        admin.wait_text("dialog", "Add a capture card")
        true("Choose the box at the TV" not in admin.text("dialog"), "other sources have no such note")
