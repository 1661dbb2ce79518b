"""One short visit to a first box in each browser engine. YOKE_PICTURES names a folder for screenshots."""

import agent
import case
import embedding
import viewer
from backup_page import SUBMIT, choose_backup, playlist, saved_backup, uploads_in
from case import equal
from content import IMAGE, choose_files
from continuing import PASSWORD, Owner, new_box, site_key
from lab import wait_for
from networks import keep
from undo import TOAST_MS
from uploads import FileSource
from venue import SIZES, Person

FILE = "Menü.png"
PRESS_GUARD_MS = 400


class Chromium(Person):
    def __init__(self, lab, host, downloads):
        super().__init__(lab, host, *SIZES[0])
        self.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        self.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(downloads))


class WithoutDevtools(Person):
    pause_ms = 0

    def use_mouse(self, start, *_):
        move = {"type": "pointerMove", "x": round(start["x"]), "y": round(start["y"]), "duration": 0}
        steps = [
            move,
            {"type": "pause", "duration": self.pause_ms},
            *({"type": kind, "button": 0} for kind in ("pointerDown", "pointerUp")),
        ]
        self.command("POST", "/actions", {"actions": [{"type": "pointer", "id": "mouse", "actions": steps}]})


class Firefox(WithoutDevtools, viewer.Firefox):
    pause_ms = PRESS_GUARD_MS

    def __init__(self, lab, host, downloads):
        super().__init__(lab, host, downloads=downloads)
        self.size(*SIZES[0])

    def run(self, script, *arguments):
        """Marionette's scripts cannot see the page's constants, so each press waits out the press guard instead."""
        return super().run("const pressGuardDelay = () => 0;" + script, *arguments)


class WebKit(WithoutDevtools, viewer.WebKit):
    display_size = SIZES[0]

    def picture(self, path):
        """WebKitWebDriver's own screenshot can hang."""
        self.settle()
        self.host.run(["ffmpeg", "-y", "-f", "x11grab", "-draw_mouse", 0, "-i", self.display, "-frames:v", 1, path])


def switch_and_undo(person, screen, source):
    def wait_shows(wanted):
        wait_for(f"the screen has saved {wanted}", lambda: screen.saved()["pairing"]["producer"] == wanted)

    person.hold_timers(TOAST_MS)
    person.switch(source.id, screen.id)
    wait_shows(source.id)
    person.keep("switched")
    person.does("Undo", answer="Undone")
    wait_shows(None)


def upload_and_download(person, path, downloads):
    path.write_bytes(IMAGE)
    person.tab("content")
    choose_files(person, path)
    person.press(f"Download {FILE}")
    saved = downloads / FILE
    wait_for("the file is saved", lambda: saved.exists() and saved.read_bytes() == IMAGE)
    person.keep("uploaded")
    saved.unlink()


def download_backup(person, downloads):
    person.tab("setup/backup")
    person.press("Download backup")
    person.press("Your password")
    person.keys(PASSWORD, "Enter")
    person.wait_answer("Backup sent")
    person.keep("backup")
    return saved_backup(downloads)


def restore(person, backup):
    choose_backup(person, backup)
    person.wait_text(".restore-plan", f"Removed after this backup: {FILE}")
    person.press(".restore-plan .check")
    person.keep("restore")
    person.press(SUBMIT)
    person.wait_answer("Restored 1 file")


def travel(lab, kind):
    box, downloads = new_box(lab, "office"), lab.dir / "downloads"
    owner, home = Owner(lab, box), f"https://{box.host.address}:9755/"
    menu = FileSource(owner.api, box)
    key = agent.key_file(lab.agent_dir, site_key(box), "box.psk")
    screen = case.decoder(lab, "bar", more={"psk_file": str(key)})  # the box's own screen has no player here
    with kind(lab, owner.laptop, downloads=downloads) as person:
        person.keep = lambda name: keep(person, f"journey-{name}-{kind.__name__.lower()}")
        person.open(home)
        person.press("[name=account]")
        person.keep("sign-in")
        person.keys("admin", "Tab", PASSWORD, "Enter")
        person.wait_status("live")
        switch_and_undo(person, screen, menu)
        upload_and_download(person, lab.dir / FILE, downloads)
        before = playlist(owner.api, menu.id)
        backup = download_backup(person, downloads)
        equal(uploads_in(backup), {("Menu", FILE): IMAGE}, "the uploads in the backup")
        menu.call("DELETE", f"/files/{menu.listing()['files'][0]['id']}")
        restore(person, backup)
        equal(playlist(owner.api, menu.id), before, "the restored playlist")
        embedding.expect_refusal(person, box.host, home)


def test_in_chromium(lab):
    travel(lab, Chromium)


def test_in_firefox(lab):
    travel(lab, Firefox)


def test_in_webkit(lab):
    travel(lab, WebKit)
