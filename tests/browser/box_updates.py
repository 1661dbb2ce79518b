"""An admin updates two boxes with one file, and resets one."""

from box_host import FAKE_ENCODER, BoxHost
from box_sources import add, field
from case import equal, true
from former_boxes import keep_both_sizes
from image_host import NEW, OLD, Builder, ImageHost
from lab import Lab
from networks import keep
from venue import Person, Venue

PROBLEM = "dialog form > .form-problem"
SUBMIT = ".form-dialog form > .toolbar > :last-child"


def update_with(admin: Person, lab: Lab, name: str, data: bytes) -> None:
    (lab.dir / name).write_bytes(data)
    (chooser,) = admin.run("return byId('update-file')").values()
    admin.command("POST", f"/element/{chooser}/value", {"text": str(lab.dir / name)})
    admin.press(SUBMIT)


def add_a_web_page(admin: Person, box: BoxHost) -> None:
    add(admin, "Web page")
    admin.wait_text(".box-check", "This box has no web browser. Install the update with web pages (-web.update)")
    (box.programs / "yoke-web").touch()
    admin.press("Check again")
    admin.press(field("name"))
    admin.keys("Board", "Tab", "Tab", "https://127.0.0.1:8443/menu")
    admin.press(field("language"))
    admin.keys("nl-be", "Enter")
    admin.press("Trust this certificate")
    admin.wait_text(".box-trial", "The input works")
    admin.does(SUBMIT, answer="Done Added Board")
    admin.wait_text(".box-panel", "Reload every 15 minutes Browser built")
    admin.wait_text(".box-panel", "Language nl-BE")


def test_a_page_is_added_to_be_shown_as_is(lab: Lab) -> None:
    venue, box = Venue(lab, {}, []), BoxHost(lab, encoder=FAKE_ENCODER).boot()
    (box.programs / "yoke-web").touch()
    venue.control.call("POST", "/boxes", {"code": box.code, "name": "Attic", "address": box.host.address})
    with venue.page("admin") as admin:
        admin.tab("devices")
        add(admin, "Web page")
        admin.press(field("name"))
        admin.keys("Visitors", "Tab", "Tab", "https://127.0.0.1/visitors")
        admin.press(field("show_as_is"))
        admin.press(SUBMIT)
        admin.wait_text(".box-trial", "The input works")
        admin.does(SUBMIT, answer="Done Added Visitors")
        admin.wait_text(".box-panel", "Reload every 15 minutes Show as is On Browser built")


def test_boxes_are_updated_in_turn_until_one_fails(lab: Lab) -> None:
    venue, builder = Venue(lab, {}, []), Builder(lab)
    attic, bar = (ImageHost(BoxHost(lab, name, encoder=FAKE_ENCODER).boot(), builder) for name in ("attic", "bar"))
    for box in (attic.box, bar.box):
        venue.control.call(
            "POST", "/boxes", {"code": box.code, "name": box.host.name.title(), "address": box.host.address}
        )
    (attic.root / "etc/systemd/system/multi-user.target.wants/yoke-control.service").touch()
    with venue.page("admin") as admin:
        admin.tab("devices")
        add_a_web_page(admin, attic.box)
        admin.run("unsay()")
        admin.tab("devices/" + attic.box.id)
        admin.wait_text(".box-panel", f"Version {OLD} Image built")
        admin.wait_text(".box-panel", f"Update key {builder.fingerprint()}")
        admin.activate("Update")
        update_with(admin, lab, "old.update", builder.build(OLD))
        admin.wait_text(PROBLEM, f"No box was updated, because the file's version, {OLD}, is not newer")
        equal(admin.text(".toast[data-severity=good]"), None, "a green message")
        keep(admin, "update-not-newer")
        update_with(admin, lab, "yoke.img", bytes(1000))
        admin.wait_text("dialog", f"Boxes Attic {OLD} Bar {OLD} This is not an update")  # no earlier state
        update_with(admin, lab, "cut.update", builder.build(features="yoke-web")[:-1])
        admin.wait_text(PROBLEM, "Stopped at Bar. The file has")
        admin.wait_text("dialog", f"Attic {OLD} Not updated Bar {OLD} Failed")

        update_with(admin, lab, "yoke.update", builder.build())
        admin.wait_text(PROBLEM, "these web pages would stop working: Board")
        admin.press("Update anyway, and remove the browser")
        admin.press(SUBMIT)
        for host, version in ((bar, NEW), (attic, OLD)):
            host.install()
            host.boot(version)
        admin.wait_text(PROBLEM, f"Stopped at Attic. The update to {NEW} did not start")
        admin.wait_text(".box-panel", "returned to its previous version")
        admin.wait_text("dialog", f"Attic {OLD} (behind) Failed Bar {NEW} Updated")
        admin.audit("a failed update")
        keep_both_sizes(admin, "update-behind")
        admin.press(SUBMIT)
        attic.install()
        attic.boot(NEW)
        admin.wait_text("dialog", f"Update finished Boxes Attic {NEW} Updated Bar {NEW} Up to date Done")
        admin.wait_answer("Done Updated 1 box")
        keep(admin, "update-finished")
        admin.press("Done")
        admin.activate("Update")
        admin.wait_text("dialog", f"Boxes Attic {NEW} Bar {NEW} Cancel")
        admin.keys("Escape")

        admin.activate("Factory reset")
        admin.wait_text("dialog", "This box runs the control server")
        admin.wait_text("dialog", "To keep the uploaded files, first press Download backup")
        equal(
            admin.run("return document.querySelector('dialog[open] form').checkValidity()"),
            False,
            "the form's validity without consent",
        )
        admin.press("Erase the whole site")
        admin.does(SUBMIT, answer="Resetting Attic")
        true((attic.root / "boot/efi/reset").exists(), "no reset was requested")
