"""An admin replaces a dead box, and supplies what it could not get back."""

from box_host import FAKE_ENCODER, BoxHost
from content import choose_files
from continuing import forget_logins
from fake_encoder import JPEG
from lab import wait_for
from networks import keep
from venue import Venue

SUBMIT = ".form-dialog[open]:last-of-type form > .toolbar > :last-child"


def upload(control, source, name):
    file = control.call("POST", f"/sources/{source}/uploads", {"name": name, "bytes": len(JPEG), "stamp": "1"})["id"]
    control.call("PUT", f"/sources/{source}/uploads/{file}?offset=0", JPEG)


def test_the_page_lists_what_returns_and_asks_for_the_rest(lab):
    venue, old, new = (
        Venue(lab, {}, []),
        BoxHost(lab, "old", encoder=FAKE_ENCODER).boot(),
        BoxHost(lab, "new", encoder=FAKE_ENCODER).boot(),
    )
    control = venue.control
    control.call("POST", "/boxes", {"code": old.code, "name": "Bar TV", "address": old.host.address})
    menu = control.call("POST", f"/boxes/{old.id}/nodes", {"type": "files", "name": "Menu"})["node"]
    for name in ("<b>menü.jpg", "dinner.jpg"):
        upload(control, menu, name)
    door = control.call(
        "POST", f"/boxes/{old.id}/nodes", {"type": "stream", "name": "Door", "url": "rtsp://127.0.0.1/key=1"}
    )["node"]
    old.pretend_gateway()
    new.pretend_gateway()
    patio = control.call("POST", f"/boxes/{old.id}/nodes", {"type": "browser_screen", "name": "Patio"})["node"]
    old.cut_power()
    control.wait_heard(old.id, menu, door, patio, heard=False)
    forget_logins(control)
    with venue.page("admin") as admin:
        admin.tab("devices/" + patio)  # the new box must replace the old one, and not just this screen
        admin.activate("Replace")
        admin.press("Use a new box")
        admin.run(
            f"document.querySelector('#adopt-code').value = '{new.code}'; "
            f"document.querySelector('#adopt-address').value = '{new.host.address}'"
        )
        admin.press("#adopt-submit")
        admin.wait_text(".heirs", "Its address was not saved")
        admin.wait_text(".heirs", "Lost with the old box: <b>menü.jpg, dinner.jpg.")
        admin.wait_text(".heirs", f"Change that to {new.host.address} in its browser")
        admin.audit("the report")
        keep(admin, "box-replacement")
        admin.press("Set up")
        admin.wait_text(SUBMIT, "Try")
        admin.keys("rtsp://127.0.0.1/key=1", "Enter")
        admin.wait_text(SUBMIT, "Restore")
        admin.keys("Enter")
        admin.wait_text(".heirs", "Restored.")
        admin.press("Upload files")
        upload(control, menu.replace(old.id, new.id), "dinner.jpg")
        admin.wait_text(".lost-files", "1 file was lost")
        keep(admin, "lost-files")
        admin.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(lab.dir))
        admin.press("Download dinner.jpg")
        wait_for(
            "the download", lambda: (lab.dir / "dinner.jpg").exists() and (lab.dir / "dinner.jpg").read_bytes() == JPEG
        )

        unpacked = lab.dir / "_b_menu\u0308.jpg"
        unpacked.write_bytes(JPEG)
        choose_files(admin, unpacked)
        listing = f"/sources/{menu.replace(old.id, new.id)}/files"
        wait_for(
            "the old name and order",
            lambda: [file["name"] for file in control.call("GET", listing)["files"]] == ["<b>menü.jpg", "dinner.jpg"],
        )
