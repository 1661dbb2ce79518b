"""An admin replaces a dead box with a spare of an old release, and updates that."""

from box_host import FAKE_ENCODER, BoxHost
from case import equal, true
from image_host import NEW, Builder, ImageHost
from networks import keep
from old_spare import CAUSE, WAITS, states
from page_box_replacement import SUBMIT
from venue import SIZES, Venue


def test_the_dialog_leads_to_the_update(lab):
    venue, builder = Venue(lab, {}, [], real=False), Builder(lab)
    call = venue.control.call
    bar, spare = BoxHost(lab, "bar", encoder=FAKE_ENCODER).boot(), BoxHost(lab, "spare").boot_as_old_release()
    image = ImageHost(spare, builder)
    call("POST", "/boxes", {"code": bar.code, "name": "Bar TV", "address": bar.host.address})
    nodes = [
        call("POST", f"/boxes/{bar.id}/nodes", {"type": kind, "name": name})["node"]
        for kind, name in (("files", "Menu"), ("test", "Test"))
    ]
    venue.control.wait_heard(*nodes)
    bar.cut_power()
    venue.control.wait_heard(bar.id, *nodes, heard=False)
    call("POST", "/boxes", {"code": spare.code, "replaces": bar.id, "address": spare.host.address})
    with venue.page("admin") as admin:
        admin.tab("devices")
        admin.activate("Review")
        admin.wait_text(".outdated-box", CAUSE)
        admin.wait_text(".heirs", "Test pattern Returns by itself after the update.")
        for size, name in ((SIZES[2], "phone"), (SIZES[0], "desktop")):
            admin.resize(size)
            admin.audit(f"a replacement that waits, on a {name}", axe=name == "desktop")
            keep(admin, f"old-spare-{name}")
        admin.press("Update box")
        keep(admin, "old-spare-update")
        (lab.dir / "yoke.update").write_bytes(builder.build())
        (chooser,) = admin.run("return byId('update-file')").values()
        admin.command("POST", f"/element/{chooser}/value", {"text": str(lab.dir / "yoke.update")})
        admin.press(SUBMIT)
        image.install()

        spare.cut_power()
        image.boot(NEW, is_good=False)
        spare.boot()
        admin.wait_text(".box-update", "Checking the new version")
        venue.control.process.end()
        venue.control.start()  # it then runs all errands, and that of the time zone after the replacement
        spare.service.wait_log("zone from")
        equal(states(call, spare)["Test"], WAITS, "while the box may still return to its old release")

        image.boot(NEW)
        admin.wait_answer("Done Updated 1 box")
        admin.wait_text("dialog[open]", "Update finished")
        admin.keys("Escape")
        admin.wait_text(".heirs", "Test pattern Restored.")
        true("Update box" not in admin.text(".replacement[open]"), "the notice has gone")
        keep(admin, "old-spare-updated")
