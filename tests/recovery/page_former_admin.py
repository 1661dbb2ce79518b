"""The Delete dialog of an admin leads to a new recovery code and a new backup. Notices say what is still due."""

import backup_file
from case import equal, true
from content import take_shot
from continuing import PASSWORD, Owner, new_box
from engineer import write
from former_admin import reason
from page_box_replacement import JPEG, SUBMIT
from uploads import FileSource
from venue import SIZES, Person

DIALOG = "dialog[open]"


def open_page(lab, owner, box):
    admin = Person(lab, owner.laptop, *SIZES[0])
    admin.devtools("Security.setIgnoreCertificateErrors", ignore=True)
    admin.open(box.yoke("control", "--link").out.split()[0])
    admin.wait_status("live")
    return admin


def press_in_row(admin, account, label):
    admin.wait(
        f"the row of {account}",
        lambda: admin.run(
            """const row = [...document.querySelectorAll('#tab-setup tr')].find((one) => one.textContent.startsWith(arguments[0]));
            [...row?.querySelectorAll('button') ?? []].find((one) => one.textContent === arguments[1])?.click();
            return Boolean(row);""",
            account,
            label,
        ),
    )


def test_the_dialogs_and_notices_lead_through_the_handover(lab):
    office = new_box(lab, "office")
    owner = Owner(lab, office)
    for name in ("installer", "fitter"):
        owner.api.call("PUT", f"/accounts/{name}", {"role": "admin", "password": "until the handover"})
    owner.print_code()
    with open_page(lab, owner, office) as admin:
        admin.tab("setup/accounts")
        admin.press("#problems summary")
        admin.wait_notice("No other box keeps a copy")
        take_shot(admin, "no-copy")
        admin.press("Dismiss")
        admin.wait("no notice", lambda: "No other box" not in admin.run("return byId('notices').textContent"))

        press_in_row(admin, "installer", "Delete")
        admin.wait_text(DIALOG, "can still take over the boxes")
        admin.audit("the Delete dialog")
        take_shot(admin, "delete")
        admin.press(SUBMIT)
        admin.wait_text(DIALOG, "the boxes then get new keys")
        take_shot(admin, "make-code")
        admin.press("Cancel")
        admin.wait_text("#bars", "A former admin may have the recovery code")
        equal(admin.texts("#bars button"), ["Make a code", "Later"], "the notice's buttons")
        take_shot(admin, "former-admin")

        admin.press("Later")
        admin.press("#problems summary")
        admin.press("Make a code")
        write(admin, "Your password", PASSWORD, "Enter")
        admin.press("I have saved it")
        admin.wait_text(DIALOG, "Download a backup")
        admin.press("Cancel")
        admin.wait_text(DIALOG, "Replace the site key too?")
        take_shot(admin, "site-key")
        admin.press("Open Site key")
        admin.wait_text("#tab-setup", "Key rotation")
        admin.wait_text("#bars", "all backups have the old recovery code")
        equal(admin.texts("#bars button"), ["Download a backup", "Site key", "Later"], "the notice's buttons")
        true("key_rotation" not in owner.state()["boxes"], "no rotation has started")
        admin.resize(SIZES[2])
        take_shot(admin, "old-keys-phone")
        admin.resize(SIZES[0])

        backup_file.download(owner.api, PASSWORD)
        admin.wait("no notice", lambda: not admin.texts("#bars button"))

        admin.tab("setup/accounts")
        press_in_row(admin, "fitter", "Edit")
        admin.run(
            """const role = document.querySelector('dialog[open] select');
            role.value = 'operator';
            ['input', 'change'].forEach((type) => role.dispatchEvent(new Event(type, {bubbles: true})));"""
        )
        admin.wait_text(DIALOG, "fitter may have the recovery code")
        take_shot(admin, "edit")
        admin.press(SUBMIT)
        admin.wait_text(DIALOG, "Make a recovery code")


def test_an_upload_brings_a_notice_that_only_a_whole_backup_ends(lab):
    office = new_box(lab, "office")
    owner = Owner(lab, office)
    owner.print_code()
    source = FileSource(owner.api, office)
    with open_page(lab, owner, office) as admin:
        admin.wait("the source", lambda: admin.run("return model.sources.has(arguments[0])", source.id))
        source.upload("lunch.jpg", JPEG)
        admin.wait_notice("Some uploaded files are in no backup")
        admin.press("#problems summary")
        equal(admin.texts("#notices button"), ["Download a backup"], "the notice's buttons")
        take_shot(admin, "uploads")
        path = owner.api.call("POST", "/archive", {"password": PASSWORD})["path"]
        equal(reason(owner), "uploads", "the reason after only a request")
        owner.api.call("GET", path)
        admin.wait("no notice", lambda: "in no backup" not in admin.run("return byId('notices').textContent"))
