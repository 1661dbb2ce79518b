"""One download holds the database and the uploads of all boxes."""

import http.client
import os
import subprocess

import api
from backup_file import DATABASE, download, wait_ended
from box_host import adopted_box
from case import equal, exits, true
from continuing import PASSWORD, Owner, destroy, expect_refusal, new_box
from host_restore import restore
from lab import wait_for
from uploads import FileSource

IMAGE = b"\x89PNG"
VIDEO = b"\0\0\0\0ftyp"
LARGE = VIDEO + os.urandom(24 << 20)  # more than the sockets hold
PATHS = {
    "lunch.png": "uploads/Menü/lunch.png",
    "LUNCH.png": "uploads/Menü (2)/LUNCH.png",
    "../up.png": "uploads/Menü/_._up.png",
    "a:b\\c.png": "uploads/Menü/a_b_c.png",
    "ü" * 100 + ".png": f"uploads/Menü/{'ü' * 100}.png",
}


def start(lab):
    """Returns a server on a host, a box, its source with a large video, and the owner."""
    control, box = adopted_box(lab)
    control.call("PUT", "/accounts/owner", {"role": "admin", "password": PASSWORD})
    owner = api.Client(control.host).sign_in(name="owner", password=PASSWORD)
    source = FileSource(owner, box)
    source.upload("film.mp4", LARGE)
    control.wait_heard(source.id)
    return control, box, source, owner


def begin(owner):
    """Returns the path, the connection and the unread response."""
    path = owner.call("POST", "/archive", {"password": PASSWORD})["path"]
    connection = owner.send("GET", f"/api/v1{path}")
    return path, connection, connection.getresponse()


def expect_cut(response):
    try:
        response.read()
    except (http.client.IncompleteRead, ConnectionError):
        return
    true(False, "the client notices the cut")


def test_it_has_the_uploads_of_each_box_that_is_on(lab):
    office, bar = new_box(lab, "office"), new_box(lab, "bar")
    owner = Owner(lab, office, bar)
    menu, adverts = FileSource(owner.api, office, "Menü"), FileSource(owner.api, bar, "Adverts")
    wanted = {("Menü", name): IMAGE + name.encode() for name in PATHS}
    advert = {("Adverts", "tour.mp4"): VIDEO + os.urandom((2 << 20) - len(VIDEO))}  # needs no padding
    for (source, name), data in (wanted | advert).items():
        last = (menu if source == "Menü" else adverts).upload(name, data)
    adverts.call("PUT", f"/files/{last['id']}", {"hours": "11:00-14:00"})

    backup, prepared = download(owner.api, PASSWORD)
    equal((prepared["complete"], prepared["missing"], prepared["files"]), (True, [], 6), "the response")
    equal(backup.uploads(), wanted | advert, "the uploads")
    files = {file["name"]: file for file in backup.contents["files"]}
    equal({name: files[name]["path"] for name in PATHS}, PATHS, "the paths")
    equal(files["tour.mp4"]["hours"], "11:00-14:00", "the hours")
    equal(list(backup.members), ["contents.json", DATABASE, *(file["path"] for file in files.values())], "the order")
    unpacked = subprocess.run(["tar", "-xC", lab.dir], input=backup.data, capture_output=True, check=True)
    equal((unpacked.stderr, (lab.dir / PATHS["lunch.png"]).read_bytes()), (b"", wanted["Menü", "lunch.png"]), "tar")

    bar.cut_power()
    backup, prepared = download(owner.api, PASSWORD)
    equal((prepared["complete"], prepared["missing"]), (False, ["Adverts"]), "without the bar's box")
    equal((backup.uploads(), backup.contents["missing"]), (wanted, ["Adverts"]), "the file")


def test_a_spare_opens_it_with_the_password_or_the_recovery_code(lab):
    office, spare = new_box(lab, "office"), new_box(lab, "spare")
    owner = Owner(lab, office)
    owner.api.call("PUT", "/rooms/Terrace", {})
    before_the_code = download(owner.api, PASSWORD)[0].members[DATABASE]
    code = owner.print_code()
    sealed = download(owner.api, PASSWORD)[0].members[DATABASE]
    destroy(office)

    for secret in ({}, {"password": PASSWORD + "!"}, {"password": "7KQ2-M9XD-4TFB-7KQ2-M9XD-4TFB"}):
        expect_refusal(owner.restore(spare, sealed, **secret), "needs the password")
    expect_refusal(owner.restore(spare, before_the_code, password=code), "needs the password")
    expect_refusal(owner.restore(spare, sealed[:-1], password=PASSWORD), "is damaged")
    expect_refusal(owner.restore(spare, sealed[:20], password=PASSWORD), "incomplete")
    equal(list(spare.box.state.parent.glob("yoke-control/*")), [], "files after the refusals")
    for file, secret in ((before_the_code, PASSWORD), (sealed, PASSWORD)):
        equal(owner.restore(spare, file, password=secret, check=True)["missing"], ["Office"], "the check")
    true("link" in owner.start(spare, restore=True, password=code.lower(), alone=True), "the restore")
    owner.sign_in(spare)
    owner.api.call("GET", "/rooms/Terrace")


def test_switching_goes_on_and_an_unfinished_download_says_why(lab):
    control, box, source, owner = start(lab)
    path, connection, response = begin(owner)
    progress = owner.call("GET", f"{path}/progress")
    true(progress["state"] == "sending" and 0 < progress["sent"] < progress["bytes"], progress)
    equal(int(response.headers["Content-Length"]), progress["bytes"], "the length")
    true(control.switch([box.id], source.id)[box.id] in ("saved", "active"), "a switch")
    owner.call("POST", "/archive", {"password": PASSWORD}, 429)
    owner.call("GET", path, None, 404)
    response.close()
    connection.close()
    true("cancelled" in wait_ended(owner, path)["problem"], "the cause of a cancelled download")

    path, connection, response = begin(owner)
    source.call("DELETE", f"/files/{source.listing()['files'][0]['id']}")
    expect_cut(response)
    equal(wait_ended(owner, path)["problem"].count("cannot read film.mp4 of Menu"), 1, "a deleted file")

    source.upload("film.mp4", LARGE)
    path, connection, response = begin(owner)
    box.cut_power()
    expect_cut(response)
    true("check its power" in wait_ended(owner, path)["problem"], "a box that goes off")


def test_an_admin_who_is_deleted_gets_no_more_of_it(lab):
    control, _, _, owner = start(lab)
    control.call("PUT", "/accounts/installer", {"role": "admin", "password": PASSWORD})
    path, _connection, response = begin(api.Client(control.host).sign_in(name="installer", password=PASSWORD))
    owner.call("DELETE", "/accounts/installer")
    expect_cut(response)
    equal(wait_ended(owner, path)["state"], "failed", "the state")


def test_a_restored_site_asks_for_a_backup_only_if_its_own_was_incomplete(lab):
    def due():
        return (control.call("GET", "/state")["boxes"]["recovery"]["due"] or {}).get("reason")

    def restore_from(backup):
        control.process.end()
        exits(restore(control, backup.data, PASSWORD), 0, "the restore")
        control.start().devices()

    control, box, source, owner = start(lab)
    control.call("PUT", "/accounts/installer", {"role": "admin", "password": PASSWORD})
    control.call("DELETE", "/accounts/installer")
    code = owner.call("POST", "/recovery-code", {"password": PASSWORD})["code"]
    owner.call("PUT", "/recovery-code", {"code": code})
    box.cut_power()
    control.wait_heard(source.id, heard=False)
    incomplete, prepared = download(owner, PASSWORD)
    equal((prepared["complete"], due()), (False, "old-keys"), "without the box")
    box.boot()
    control.wait_heard(source.id)
    wait_for("the box responds", lambda: "files" in owner.call("GET", f"/sources/{source.id}/files", None, None))
    complete, _ = download(owner, PASSWORD)

    restore_from(complete)
    equal(due(), None, "the notice after the complete backup")
    restore_from(incomplete)
    equal(due(), "old-keys", "the notice after the incomplete backup")


def test_a_damaged_database_leaves_the_uploads_in_it(lab):
    control, _, _, owner = start(lab)
    with control.database.open("r+b") as file:
        file.write(b"damaged" * 2000)
    wait_for("edits are refused", lambda: "error" in owner.call("PUT", "/rooms/Den", {}, None))
    backup, prepared = download(owner, PASSWORD)
    equal((prepared["complete"], prepared["missing"]), (False, []), "the response")
    true("damaged" in prepared["database_problem"], prepared)
    equal((DATABASE in backup.members, backup.contents["database"]), (False, False), "the database")
    true(backup.uploads() == {("Menu", "film.mp4"): LARGE}, "the uploads")
