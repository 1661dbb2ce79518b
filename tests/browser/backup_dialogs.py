"""An admin downloads a backup with the uploads of real boxes, and restores some of them."""

import os
import signal

import api
from alerts_and_backup import PASSWORD
from backup_file import download, tar_of
from backup_page import SUBMIT, choose_file, playlist, saved_backup, start_download, uploads_in
from box_host import FAKE_ENCODER, BoxHost
from case import equal, true
from content import IMAGE, MARKUP, VIDEO
from networks import keep
from uploads import FileSource
from venue import SIZES, Venue

LONG_NAME = "Menü " + "x" * 120 + ".png"
HOLD_DOWNLOAD = "const save = saveFromServer; saveFromServer = (path) => (window.release = () => save(path))"
RELEASE_DOWNLOAD = "release()"


def site_with_box(lab):
    venue, box = Venue(lab, {}, []), BoxHost(lab, "bar", encoder=FAKE_ENCODER).boot()
    venue.control.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "address": box.host.address})
    venue.put("accounts", "owner", role="admin", password=PASSWORD)
    return venue, box, api.Client(venue.control.host, api.token(venue.control, "script", "admin"))


def add_source(venue, client, box, name, *files):
    source = FileSource(client, box, name)
    venue.control.wait_heard(source.id)
    return source, [source.upload(file, (VIDEO if ".mp4" in file else IMAGE) + file.encode())["id"] for file in files]


def look(admin, name):
    for size, device in ((SIZES[2], "phone"), (SIZES[0], "desktop")):
        admin.resize(size)
        admin.audit(f"{name} on a {device}", axe=device == "desktop")
        keep(admin, f"{name}-{device}")


def bad_files(backup):
    """Contents, and what the page says about them."""
    whole = backup.read_bytes()
    return [
        (whole[:600], "is cut short"),
        (IMAGE, "This file is not a backup"),
        (whole[: whole.index(b"yokebak1") + 999], "is cut short"),
        (tar_of({"../holiday.png": IMAGE}), "This tar file is not a backup of yoke"),
        (whole.replace(b"yokebak1", bytes(8)), "control.db.sealed can continue the site"),
        (tar_of({"contents.json": b"[1"}), "This tar file is not a backup of yoke"),
        (tar_of({"contents.json": b'{"format": "yoke-backup", "v": 2, "release": "9.0.0"}'}), "is from yoke 9.0.0"),
    ]


def test_removed_files_return_only_on_request_and_a_cut_download_is_no_backup(lab):
    venue, box, client = site_with_box(lab)
    menu, ids = add_source(venue, client, box, "Menu", "tour.mp4", "../up.png", MARKUP, LONG_NAME)
    menu.call("PUT", f"/files/{ids[0]}", {"hours": "17:00-19:00", "days": ["fri"], "first_day": "2020-01-01"})
    menu.call("PUT", f"/files/{ids[1]}", {"seconds": 7, "paused": True})
    menu.call("PUT", f"/files/{ids[2]}", {"last_day": "2020-02-01"})
    before = playlist(client, menu.id)
    with venue.page("owner", "admin") as admin:
        start_download(admin, lab.dir / "whole", PASSWORD)
        admin.wait_answer("Backup sent")
        backup = saved_backup(lab.dir / "whole")
        true("incomplete" not in backup.name, backup.name)
        equal(uploads_in(backup), {("Menu", file["name"]): file["data"] for file in before}, "the uploads")

        client.call("DELETE", f"/boxes/{box.id}/nodes/{menu.id}")
        admin.wait("no source", lambda: admin.run("return contentSources().length") == 0)
        admin.activate("Restore from a backup")
        choose_file(admin, "#backup-file", backup)
        admin.wait_text(".restore-plan", "Menu The site no longer has this source")

        menu, _ = add_source(venue, client, box, "Menu")
        admin.wait("the new source", lambda: admin.run("return contentSources().length") == 1)
        for number, (data, cause) in enumerate(bad_files(backup)):
            (lab.dir / f"bad-{number}").write_bytes(data)
            choose_file(admin, "#backup-file", lab.dir / f"bad-{number}")
            admin.wait_text(".restore-plan", cause)
        choose_file(admin, "#backup-file", backup)
        admin.wait_text(".restore-plan", f"Removed after this backup: tour.mp4, ../up.png, {MARKUP}")
        admin.press(SUBMIT)
        admin.wait_text("dialog[open]", "No files are selected")
        equal(menu.listing()["files"], [], "the files before they are selected")
        admin.press(".restore-plan .check")
        admin.press(SUBMIT)
        admin.wait_answer("Restored 4 files")
        equal(playlist(client, menu.id), before, "the playlist")

        admin.run(HOLD_DOWNLOAD)
        start_download(admin, lab.dir / "cut", PASSWORD)
        admin.wait_text(".box-progress", "Waiting for your browser")
        os.kill(box.service.pid, signal.SIGSTOP)
        admin.run(RELEASE_DOWNLOAD)
        admin.wait_text(".box-progress", "Downloading,")
        keep(admin, "backup-progress")
        box.cut_power()
        admin.wait_text("dialog[open]", "The download did not finish")
        look(admin, "backup-cut")
        equal(list((lab.dir / "cut").glob("*.tar")), [], "what the browser has kept")


def test_files_return_to_their_places_and_damaged_ones_never_without_a_word(lab):
    venue, box, client = site_with_box(lab)
    menu, _ = add_source(venue, client, box, "Menu", "a.png", "b.png", "c.png", "d.png")
    owner = api.Client(venue.control.host).sign_in(name="owner", password=PASSWORD)
    before, whole = playlist(client, menu.id), download(owner, PASSWORD)[0].data
    in_c = whole.index(before[2]["data"]) + len(before[2]["data"]) - 2

    def names():
        return "".join(file["name"][0] for file in menu.listing()["files"])

    with venue.page("owner", "admin") as admin:

        def choose(data, removed):
            for file in menu.listing()["files"]:
                if file["name"][0] in removed:
                    menu.call("DELETE", f"/files/{file['id']}")
            path = lab.dir / f"{len(list(lab.dir.glob('*.tar')))}.tar"
            path.write_bytes(data)
            choose_file(admin, "#backup-file", path)
            admin.wait_text(".restore-plan", "Removed after this backup: " + ", ".join(f"{n}.png" for n in removed))
            admin.press(".restore-plan .check")

        admin.tab("setup/backup")
        admin.activate("Restore from a backup")
        choose(whole[:in_c] + b"!" + whole[in_c + 1 :], "abc")
        admin.press(SUBMIT)
        admin.wait_text("dialog[open]", "Restored 2 files. Damaged in this backup, and not restored: c.png.")
        equal(names(), "abd", "the files without the damaged one")
        look(admin, "restore-damaged")

        choose(whole, "bc")
        admin.press(SUBMIT)
        admin.wait_answer("Restored 2 files")
        equal(playlist(client, menu.id), before, "the playlist")

        admin.activate("Restore from a backup")
        choose(whole[:in_c].ljust(len(whole), b"\0"), "b")
        admin.wait_text(".restore-plan", "cut short or damaged, and lacks d.png.")
        admin.press(SUBMIT)
        admin.wait_text("dialog[open]", "or agree to restore files that may be damaged")
        equal(names(), "acd", "the files without the agreement")
        admin.press("Restore files that may be damaged")
        look(admin, "restore-unchecked")
        admin.press(SUBMIT)
        admin.wait_answer("Restored 1 file, which may be damaged")
        keep(admin, "restored-unchecked")
        equal(playlist(client, menu.id), before, "the playlist after the agreement")
