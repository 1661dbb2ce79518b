"""An admin saves the uploads of two real boxes under Settings > Backup."""

import zipfile

import api
from box_host import FAKE_ENCODER, BoxHost
from case import equal
from content import IMAGE, MARKUP, VIDEO, take_shot
from lab import wait_for
from uploads import FileSource
from venue import SIZES, Venue

SECTION = ".settings-section"
SAFE_NAMES = {MARKUP: "_img src=x_.png", "../up.png": ".._up.png", "LUNCH.png": "_LUNCH.png"}
LOSE_SECOND_FILE = """const send = fetch;
let files = 0;
window.fetch = (url, options) => url.endsWith('/download') && ++files === 2
    ? Promise.reject(new TypeError()) : send(url, options);"""


def add_source(venue, box, name, files):
    """Returns what an archive should have of it."""
    client = api.Client(venue.control.host, api.token(venue.control, "owner", "admin"))
    source, wanted = FileSource(client, box, name), {}
    for file in files:
        data = (VIDEO if file.endswith(".mp4") else IMAGE) + f"{name} {file}".encode()
        source.upload(file, data)
        wanted[f"{name}/{SAFE_NAMES.get(file, file)}"] = data
    venue.control.wait_heard(source.id)
    return wanted


def download(admin, label, folder, pattern):
    admin.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(folder))
    admin.activate(label)
    (path,) = wait_for("the archive", lambda: [path for path in folder.glob(pattern) if zipfile.is_zipfile(path)])
    admin.wait_text(SECTION, f"Look for {path.name}")
    with zipfile.ZipFile(path) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def test_one_archive_has_all_uploads_or_the_page_says_what_is_missing(lab):
    venue = Venue(lab, {}, [])
    bar, patio = (BoxHost(lab, name, encoder=FAKE_ENCODER).boot() for name in ("bar", "patio"))
    for box in (bar, patio):
        venue.control.call("POST", "/boxes", {"code": box.code, "name": box.host.name, "address": box.host.address})
    menu = add_source(
        venue, bar, "Menü", ["lunch.png", "tour.mp4", *SAFE_NAMES, *(f"slide {number}.png" for number in range(20))]
    )
    adverts = add_source(venue, patio, "Adverts", ["lunch.png"])
    with venue.page("admin") as admin:
        admin.tab("setup/backup")
        admin.wait_text(SECTION, "Menü 25 files")
        equal(download(admin, "Download all", lab.dir / "all", "uploads-????-??-??.zip"), menu | adverts, "all files")
        take_shot(admin, "uploads")

        patio.cut_power()
        admin.resize(SIZES[2])
        equal(
            download(admin, "Download all", lab.dir / "offline", "*-incomplete.zip"), menu, "the files of the other box"
        )
        admin.wait_text(SECTION, "Files of Adverts are missing. The box patio")
        admin.wait_text(SECTION, "Menü 25 files")
        admin.run("document.querySelector('.settings-row details').open = true")
        admin.wait_text(SECTION, MARKUP)
        take_shot(admin, "uploads-phone")
        admin.audit("uploads on a phone")

        admin.run(LOSE_SECOND_FILE)
        equal(
            list(download(admin, "Download Menü", lab.dir / "cut", "*-incomplete.zip")),
            ["Menü/lunch.png"],
            "the files before a failure",
        )
        admin.wait_text(SECTION, "Files of Menü are missing. Stopped at file 2 of 25")


def test_names_that_differ_only_in_how_accents_are_stored_unpack_as_two_files(lab):
    venue, box = Venue(lab, {}, []), BoxHost(lab, encoder=FAKE_ENCODER).boot()
    venue.control.call("POST", "/boxes", {"code": box.code, "name": "TV", "address": box.host.address})
    add_source(venue, box, "Menu", ["Men\u00fc.png", "Menu\u0308.png"])
    with venue.page("admin") as admin:
        admin.tab("setup/backup")
        names = list(download(admin, "Download all", lab.dir / "all", "uploads-*.zip"))
        equal(names, ["Menu/Men\u00fc.png", "Menu/_Menu\u0308.png"], "the archive")
