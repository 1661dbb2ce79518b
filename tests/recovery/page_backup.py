"""An owner downloads a backup, loses a box, and gets the whole site back from that one file."""

import contextlib
import itertools
import re
import sqlite3
import time

import api
import documents
import file_source
import viewer
from backup_dialogs import bad_files, look
from backup_page import SUBMIT, check_backup, choose_backup, playlist, saved_backup, start_download, uploads_in
from box_host import BoxHost
from browser import ELEMENT, BrowserError
from case import Skip, equal, true
from content import IMAGE, VIDEO
from continuing import PASSWORD, Owner, destroy, new_box
from control import Control
from lab import BUILD, DEADLINE_S, wait_for
from networks import keep
from remote_access import make_browser, start_proxy
from replacement import driver, heir
from uploads import FileSource
from venue import SIZES, Person

ENCODER = BUILD / "yoke-encoder"
CAMERA = {
    "type": "stream",
    "name": "Door",
    "url": "rtsp://127.0.0.1:8554/door",
    "user": "guard",
    "password": "let me see",
}


def sign_in(person):
    person.wait("the sign-in page", lambda: person.text("#sign-in"))
    person.keys("admin", "Tab", PASSWORD, "Enter")
    person.wait_status("live")


def open_site(person, box):
    person.open(f"https://{box.host.address}:9755/")
    sign_in(person)


def continue_site(person, spare, backup, secret):
    """Ends in the Replacement dialog. Beside the secret, the owner types only the TV's code and the sign-in."""
    check_backup(person, spare, backup)
    person.wait("the request for the password", lambda: person.run("return document.activeElement.id") == "password")
    person.keys(secret, "Enter")
    person.wait_text("#summary", "the web UI asks for it again")
    keep(person, "continue-from-backup")
    person.click("#start")
    sign_in(person)
    person.press("Adopt this box")
    person.click("#adopt-code")
    person.keys(spare.code, "Enter")
    person.wait_text(".lost-uploads", "A downloaded backup has them")


def loop_of(box, source):
    """The colours of one loop, as the box's encoder plays its folder."""
    with file_source.FileSource(box.media / source) as player:
        colours = [colour for colour, _ in player.colours(5)]
    return list(itertools.dropwhile("black".__eq__, colours))[:4]


def test_a_site_of_one_box_returns_whole_on_a_spare(lab):
    if not ENCODER.exists():
        raise Skip("yoke-encoder is not built; run make encoder")
    office, spare = (BoxHost(lab, name, encoder=ENCODER).boot() for name in ("office", "spare"))
    owner = Owner(lab, office)
    owner.api.call("PUT", "/site", {"time_zone": "UTC"})
    camera = owner.api.call("POST", f"/boxes/{office.id}/nodes", CAMERA)["node"]
    menu = FileSource(owner.api, office)
    video = file_source.ffmpeg(f"{file_source.solid('lime')} {file_source.X264}", lab.dir / "tour.mp4").read_bytes()
    hours = "-".join(time.strftime("%H:%M", time.gmtime(time.time() + 3600 * shift)) for shift in (-2, 2))
    for name, data, times in (
        ("welcome.png", file_source.image("red"), {"seconds": 1}),
        ("old offer.png", file_source.image("yellow"), {"paused": True}),
        ("Menü.pdf", documents.pdf(documents.filled("0 0 1")), {"seconds": 1}),
        ("tour.mp4", video, {"hours": hours}),
    ):
        menu.call("PUT", f"/files/{menu.upload(name, data)['id']}", times)
    owner.api.call("POST", "/switch", {"screens": [office.id], "source": menu.id})
    before = playlist(owner.api, menu.id)
    equal(loop_of(office, menu.id), ["red", "blue", "lime", "red"], "the pictures on the old box")
    with make_browser(owner.laptop) as person:
        open_site(person, office)
        start_download(person, lab.dir / "downloads", PASSWORD)
        person.wait_answer("Backup sent")
        backup = saved_backup(lab.dir / "downloads")
        destroy(office)

        continue_site(person, spare, backup, PASSWORD)
        look(person, "replacement")
        choose_backup(person, backup)
        person.wait_text(".restore-plan", "Lost: welcome.png, old offer.png, Menü.pdf, tour.mp4")
        person.press(SUBMIT)
        person.wait("nothing left to do", lambda: set(person.texts(".heirs p")) == {"Restored."})
        equal(person.text(".lost-uploads"), None, "the offer afterwards")
    owner.sign_in(spare)
    equal(playlist(owner.api, heir(menu.id, spare)), before, "the playlist")
    equal(loop_of(spare, heir(menu.id, spare)), ["red", "blue", "lime", "red"], "the pictures on the spare")
    wait_for(
        "the screen's source", lambda: [one["shows"] for one in owner.state()["screens"]] == [heir(menu.id, spare)]
    )
    equal(
        driver(spare, heir(camera, spare))["source"],
        "rtsp://guard:let%20me%20see@127.0.0.1:8554/door",
        "the camera's address and login",
    )


def test_a_backup_without_one_of_three_boxes_says_so_and_restores_the_rest(lab):
    office, bar, patio, spare = (new_box(lab, name) for name in ("office", "bar", "patio", "spare"))
    owner = Owner(lab, office, bar, patio)
    code = owner.print_code()
    menu, adverts, music = (
        FileSource(owner.api, box, name) for box, name in ((office, "Menu"), (bar, "Adverts"), (patio, "Music"))
    )
    for source in (menu, adverts, music):
        source.upload("lunch.png", IMAGE + source.id.encode())
    menu.call("PUT", f"/files/{menu.upload('tour.mp4', VIDEO)['id']}", {"hours": "17:00-19:00"})
    before = {source.id: playlist(owner.api, source.id) for source in (menu, adverts, music)}
    patio.cut_power()
    with make_browser(owner.laptop) as person:
        open_site(person, office)
        start_download(person, lab.dir / "downloads", PASSWORD)
        person.wait_text("dialog[open]", "is incomplete, so keep your older one. It lacks files of Music.")
        look(person, "backup-incomplete")
        backup = saved_backup(lab.dir / "downloads")
        true(backup.name.endswith("-incomplete.tar"), backup.name)
        equal(
            set(uploads_in(backup)),
            {("Menu", "lunch.png"), ("Menu", "tour.mp4"), ("Adverts", "lunch.png")},
            "its files",
        )
        patio.boot()
        destroy(office)

        for number, (data, cause) in enumerate(bad_files(backup)[2:4]):
            (lab.dir / f"bad-{number}").write_bytes(data)
            check_backup(person, spare, lab.dir / f"bad-{number}")
            person.wait_text("#problem", cause)
        equal([url for url in person.requested() if "/backup?" in url], [], "what was sent to the box")
        continue_site(person, spare, backup, code)
        choose_backup(person, backup)
        person.wait_text(".restore-plan", "Menu Lost: lunch.png, tour.mp4")
        person.press(SUBMIT)
        person.wait("nothing left to do", lambda: set(person.texts(".heirs p")) == {"Restored."})
    owner.sign_in(spare)
    for source, now in ((menu.id, heir(menu.id, spare)), (adverts.id, adverts.id), (music.id, music.id)):
        equal(playlist(owner.api, now), before[source], f"the playlist of {now}")


def test_files_that_changed_after_the_backup_are_listed_and_stay_out(lab):
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    menu = FileSource(owner.api, bar)
    ids = {name: menu.upload(name, IMAGE + b" 9.50")["id"] for name in ("prices.png", "logo.png", "easter.png")}
    with make_browser(owner.laptop) as person:
        open_site(person, office)
        start_download(person, lab.dir / "downloads", PASSWORD)
        backup = saved_backup(lab.dir / "downloads")
        menu.upload("prices.png", IMAGE + b" 9.80")  # of the same size
        menu.call("DELETE", f"/files/{ids['easter.png']}")
        owner.api.call("PUT", f"/sources/{menu.id}", {"name": "Food"})
        menu.upload("summer.png", IMAGE)
        database = office.box.state.parent / "yoke-control/control.db"
        wait_for("the export", lambda: has_export_of(database, "summer.png"))
        destroy(bar)
        owner.replace(bar, spare)

        choose_backup(person, backup)
        person.wait_text(
            ".restore-plan",
            "Food Lost: logo.png Lost, but changed after this backup: prices.png "
            "Removed after this backup: easter.png Lost, and not in this backup: summer.png",
        )
        look(person, "restore")
        person.press(SUBMIT)
        person.wait_answer("Restored 1 file")
        start_download(person, lab.dir / "newer", PASSWORD)
        person.wait_text("dialog[open]", "so keep your older one. It lacks files of Food. 2 files were lost with a box")
        true(saved_backup(lab.dir / "newer").name.endswith("-incomplete.tar"), "the name says so too")
    equal(due_reason(owner), "lost-files", "the reminder")
    for lost in owner.api.call("GET", f"/sources/{heir(menu.id, spare)}/files")["lost"]:
        owner.api.call("DELETE", f"/sources/{heir(menu.id, spare)}/files/{lost['id']}")
    wait_for("forgetting the files ends the reminder", lambda: due_reason(owner) != "lost-files")
    equal([file["name"] for file in playlist(owner.api, heir(menu.id, spare))], ["logo.png"], "the files")


def due_reason(owner):
    return (owner.api.call("GET", "/state")["boxes"]["recovery"]["due"] or {}).get("reason")


def has_export_of(database, name):
    with contextlib.closing(sqlite3.connect(f"file:{database}?mode=ro", uri=True, timeout=DEADLINE_S)) as opened:
        return any(name in value for (value,) in opened.execute("SELECT value FROM records WHERE kind = 'box_nodes'"))


class Firefox(viewer.Firefox):
    def __init__(self, lab, host, folder):
        super().__init__(lab, host, downloads=folder)
        self.size(1200, 900)

    def click(self, selector):
        script = "const e = document.querySelector(arguments[0]); return e?.checkVisibility() ? e : null"
        element = self.wait(selector, lambda: self.run(script, selector))
        self.call("WebDriver:ElementClick", id=element[ELEMENT])


def test_the_download_works_on_a_new_connection_after_the_certificate_warning(lab):
    """Streams occupy the idle connections, on which the certificate is not checked again."""
    office = new_box(lab, "office")
    owner = Owner(lab, office)
    with Person(lab, owner.laptop, *SIZES[0], is_full=True) as person:
        with contextlib.suppress(BrowserError):
            person.open(f"https://{office.host.address}:9755/")
        person.click("#details-button")
        person.run("document.querySelector('#proceed-link').click()")
        sign_in(person)
        person.run("""const save = saveFromServer;
            saveFromServer = async (path) => {
              const streams = [1, 2, 3].map(() => new EventSource("api/v1/events"));
              await Promise.all(streams.map((stream) => new Promise((done) => (stream.onopen = done))));
              save(path);
            }""")
        start_download(person, lab.dir / "downloads", PASSWORD)
        person.wait_answer("Backup sent")
        true(re.fullmatch(r"yoke-backup-\d{4}-\d\d-\d\d.tar", saved_backup(lab.dir / "downloads").name), "its name")


def test_the_download_works_in_firefox_and_behind_the_manuals_proxy(lab):
    office, gate = lab.host("office"), lab.host("gate")
    control = Control(office, http={"listen": "0.0.0.0:9755", "proxy": gate.address, "names": ["control.example"]})
    control.start().call("PUT", "/accounts/admin", {"role": "admin", "password": PASSWORD})
    box = new_box(lab, "bar")
    control.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "address": box.host.address})
    video = VIDEO * 20  # more than the proxy's buffers and its limit for requests
    FileSource(api.Client(office, api.token(control)), box).upload("tour.mp4", video)
    start_proxy(gate, office)
    with make_browser(office) as person:
        person.open(f"https://it:office@{gate.address}/page.checksum")
        person.open(f"https://{gate.address}/")
        sign_in(person)
        start_download(person, lab.dir / "chromium", PASSWORD)
        person.wait_answer("Backup sent")
        true(uploads_in(saved_backup(lab.dir / "chromium")) == {("Menu", "tour.mp4"): video}, "Chromium's file")
    with Firefox(lab, office, lab.dir / "firefox") as person:
        person.open(f"https://it:office@{gate.address}/page.checksum")
        person.open(f"https://{gate.address}/#setup/backup")
        person.click("#sign-in input")
        person.keys("admin", "Tab", PASSWORD, "Enter")
        person.wait("the backup's button", lambda: "Download backup" in person.run("return document.body.innerText"))
        person.run(
            "[...document.querySelectorAll('button')].find((e) => e.innerText.trim() === 'Download backup').focus()"
        )
        person.keys("Enter")
        person.wait("the dialog", lambda: person.text("dialog[open]"))
        person.keys(PASSWORD, "Enter")
        person.wait("the result", lambda: "Backup sent" in (person.text(".toast") or ""))
        backup = saved_backup(lab.dir / "firefox")
        true(uploads_in(backup) == {("Menu", "tour.mp4"): video}, "Firefox's file")
