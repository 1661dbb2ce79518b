"""A box with uploads, a camera and a capture card is stolen. Its owner has a spare, and follows the page."""

from box_host import CARD, FAKE_ENCODER, BoxHost
from box_sources import SUBMIT, add, field
from case import equal, true
from continuing import Owner, destroy, new_box, site_key
from engineer import write
from lab import Lab
from networks import keep
from venue import SIZES, Person

TOP_SUBMIT = ".form-dialog[open]:last-of-type form > .toolbar > :last-child"


def box_with_card(lab: Lab, name: str) -> BoxHost:
    box = BoxHost(lab, name, encoder=FAKE_ENCODER)
    box.isolate_devices()
    box.plug_in_card()
    return box.boot()


def read_the_advice(admin: Person) -> None:
    admin.tab("setup/key")
    admin.wait_text("#tab-setup", "Its presets and schedules then lose them")
    admin.wait_text("#tab-setup", "With a spare at hand, replace the box instead")
    keep(admin, "stolen-advice")


def open_the_replacement(admin: Person, old: BoxHost) -> None:
    admin.tab("devices/" + old.id)
    admin.wait_text(".detail .notice", "Check the box's power")
    admin.activate("Replace")
    admin.wait_text("dialog[open]", "The files that were uploaded to Menu are lost")
    admin.press("Use a new box")
    admin.wait_text(".adoption[open]", "The files that were uploaded to Menu are lost")
    true("Logins" not in admin.text(".adoption[open]"), "the logins return")


def replace_the_box(admin: Person, old: BoxHost, spare: BoxHost) -> None:
    open_the_replacement(admin, old)
    admin.press("Cancel")
    add(admin, "Box")
    equal(admin.run("return byId('adopt-replaces').value"), "", "what a new form replaces")
    true("are lost" not in admin.text(".adoption[open]"), "a new screen loses nothing")
    admin.press("Cancel")

    open_the_replacement(admin, old)
    keep(admin, "replace-losses-desktop")
    admin.resize(SIZES[2])
    admin.audit("what a replacement loses, on a phone", axe=False)
    keep(admin, "replace-losses-phone")
    admin.resize(SIZES[0])
    write(admin, "#adopt-code", spare.code)
    write(admin, "#adopt-address", spare.host.address, "Enter")
    for task in ("Camera or stream Restored.", "Upload files", "Connect its capture card to this box"):
        admin.wait_text(".heirs", task)
    admin.press("Close")


def replace_all_keys_too_early(admin: Person) -> None:
    """The old box has no screen any more, but stays adopted for its card."""
    admin.tab("setup/key")
    admin.press("Replace all keys")
    admin.press(SUBMIT)
    admin.wait_text("#tab-setup", "Waiting for a new key: Box of Sky (offline). If a box is gone, replace or remove")
    keep(admin, "keys-waiting")


def set_up_the_card(admin: Person) -> None:
    admin.tab("devices")
    admin.activate("Review")
    admin.press("Set up")
    admin.wait_text(field("device"), "video0")
    admin.press(TOP_SUBMIT)
    admin.wait_text(TOP_SUBMIT, "Restore")
    admin.press(TOP_SUBMIT)
    admin.wait_text(".heirs", "Capture card Restored.")
    admin.press("Close")


def test_a_spare_keeps_the_presets_and_the_key_is_replaced(lab: Lab) -> None:
    office, bar, spare = new_box(lab, "office"), box_with_card(lab, "bar"), box_with_card(lab, "spare")
    owner = Owner(lab, office, bar)
    call, nodes = owner.api.call, f"/boxes/{bar.id}/nodes"
    call("POST", nodes, {"type": "files", "name": "Menu"})
    call("POST", nodes, {"type": "stream", "name": "Door", "url": "rtsp://viewer:secret@127.0.0.1/door"})
    card = call("POST", nodes, {"type": "capture", "name": "Sky", "device": CARD})["node"]
    with Person(lab, owner.laptop, *SIZES[0]) as admin:
        admin.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        admin.open(office.yoke("control", "--link").out.split()[0])
        admin.wait_status("live")
        admin.wait("the card", lambda: admin.run("return model.sources.has(arguments[0])", card))
        call("PUT", "/salvos/Match", {"lines": [{"screen": bar.id, "source": card}]})
        destroy(bar)

        read_the_advice(admin)
        replace_the_box(admin, bar, spare)
        replace_all_keys_too_early(admin)
        set_up_the_card(admin)
        admin.tab("setup/key")
        admin.activate("Replace site key")
        admin.press(SUBMIT)
        admin.wait_text("#tab-setup", "All keys were replaced")
        admin.tab("log")
        admin.wait_text("#tab-log", "Replaced screen Bar")
    equal(
        [(line["screen"], line["source"]) for line in call("GET", "/salvos/Match")["lines"]],
        [(spare.id, card.replace(bar.id, spare.id))],
        "the preset",
    )
    true(site_key(bar) != site_key(office) == site_key(spare), "only the stolen box has the old key")
