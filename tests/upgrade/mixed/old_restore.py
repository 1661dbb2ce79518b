"""A box continues a site, while it or the other boxes run the last release."""

import shutil

import history
from backup_file import DATABASE, download, open_in_page
from box_host import BoxHost
from case import equal, true
from continuing import PASSWORD, Owner, destroy, new_box
from image_host import NEW, Builder, ImageHost
from lab import BUILD, ROOT, command, wait_for
from old_nodes import RELEASE, released_yoke
from updates import Updater
from uploads import FileSource


def released_boxes(lab, *names):
    programs = released_yoke(lab).parent
    (programs / "yoke-encoder").unlink(missing_ok=True)
    (programs / "yoke-player.so").touch()
    old = [BoxHost(lab, name) for name in names]
    for box in old:
        for folder in (box.programs, BUILD):
            box.host.run(["mount", "--bind", programs, folder])
        equal(box.boot().yoke("version", "--json").json()[0]["yoke"], RELEASE, "the box's version")
    return old


def test_old_boxes_have_a_newer_copy_which_their_code_opens(lab):
    office, bar = released_boxes(lab, "office", "bar")
    spare = new_box(lab, "spare")
    owner = Owner(lab, office, bar)
    backup, code = owner.download(), owner.print_code()
    destroy(office)
    check = owner.restore(spare, backup, check=True)
    true("Bar has a newer copy" in check["remark"], check)
    equal(
        owner.start(spare, restore=True, recovery_code=code, check=True).get("newer_copy"),
        None,
        "the warning for the code",
    )
    equal(owner.start(spare, restore=True, recovery_code=code).get("error"), None, "the error")
    owner.sign_in(spare, recovery_code=code)
    owner.expect_managed(bar)


def erase_data(box):
    """As the image does at the boot after a factory reset."""
    box.cut_power()
    (box.host.root / "boot/efi/reset").unlink()
    wants = box.etc.with_name("systemd") / "system/multi-user.target.wants"
    for folder in (wants, *box.etc.parent.glob("yoke*/"), *box.media.parent.glob("yoke*/")):
        for path in folder.iterdir():
            if path.is_dir():
                shutil.rmtree(path)
            else:
                path.unlink()


def test_an_old_spare_opens_a_new_archive_before_and_after_its_update(lab):
    """The steps of "Update a spare", after the first box has died."""
    office, bar = new_box(lab, "office"), new_box(lab, "bar")
    owner = Owner(lab, office, bar)
    menu = FileSource(owner.api, bar)
    menu.upload("Menü.png", b"\x89PNG")
    wait_for("the source", lambda: any(source["id"] == menu.id for source in owner.state()["sources"]))
    archive, _ = download(owner.api, PASSWORD)
    destroy(office)
    reader = command(["git", "-C", ROOT, "show", f"{history.COMMITS[RELEASE]}:src/page/common/backup_file.js"])
    (lab.dir / "backup.tar").write_bytes(archive.data)
    (opened,) = open_in_page(reader, lab.dir / "backup.tar", [{}])
    equal([file["name"] for file in opened["files"]], ["Menü.png"], "what the old page finds")
    (spare,) = released_boxes(lab, "spare")
    builder = Builder(lab)
    image = ImageHost(spare, builder)
    check = owner.restore(spare, archive.members[DATABASE], password=PASSWORD, check=True)
    equal(check.get("error"), None, "the error of the old spare's check")

    owner.start_site(spare)
    Updater(owner.api, spare.id).update(builder.build())
    image.install()
    spare.cut_power()
    spare.host.run(["umount", "--lazy", spare.programs, BUILD])
    image.boot(NEW)
    spare.boot()
    wait_for("the updated server", lambda: spare.listens(9755))
    owner.sign_in(spare)
    updater = Updater(owner.api, spare.id)
    equal(wait_for("the update's end", updater.image)["version"], NEW, "the image's version")
    updater.call("POST", "/reset")
    erase_data(spare)

    equal(owner.restore(spare.boot(), archive.members[DATABASE], password=PASSWORD).get("error"), None, "the error")
    owner.sign_in(spare)
    owner.expect_managed(bar)
