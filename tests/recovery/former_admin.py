"""The installer has printed the recovery code and downloaded a backup. The owner deletes that account."""

import backup_file
from case import equal, true
from continuing import PASSWORD, Owner, destroy, expect_refusal, new_box, site_key
from lab import wait_for
from stolen import unlocked
from uploads import FileSource

NEW_CODE = "7KQ2-M9XD-4TFB"
NEW_PASSWORD = "another long secret"


def hand_over(owner):
    """Returns the installer's code and backup."""
    owner.api.call("PUT", "/accounts/installer", {"role": "admin", "password": "until the handover"})
    code, backup = owner.print_code(), owner.download()
    owner.api.call("DELETE", "/accounts/installer")
    wait_for("every box has a copy", lambda: owner.state()["boxes"]["recovery"]["is_current"])
    return code, backup


def reason(owner):
    return (owner.state()["boxes"]["recovery"]["due"] or {}).get("reason")


def reset_password(owner, box):
    box.cut_power()
    box.settings_file.write_text(f"code = {NEW_CODE}\n")
    box.boot()
    wait_for("the box is ready", lambda: box.listens(443) and box.listens(9755))
    owner.sign_in(box, token=owner.start(box, code=NEW_CODE)["link"].partition("#token=")[2])
    owner.api.call("PUT", "/accounts/admin", {"password": NEW_PASSWORD})
    owner.sign_in(box, name="admin", password=NEW_PASSWORD)


def test_the_next_code_ends_the_old_backup_and_keeps_every_box(lab):
    office, bar, patio, spare, other = (new_box(lab, name) for name in ("office", "bar", "patio", "spare", "other"))
    owner = Owner(lab, office, bar, patio)
    menu = FileSource(owner.api, patio)
    wait_for("the source", lambda: any(source["id"] == menu.id for source in owner.state()["sources"]))
    old_code, backup = hand_over(owner)
    key, box_keys = site_key(office), {box: box.state()["key"] for box in (office, bar, patio)}
    destroy(patio)

    code = owner.api.call("POST", "/recovery-code", {"password": PASSWORD})["code"]
    owner.api.call("PUT", "/recovery-code", {"code": code})
    wait_for("new keys", lambda: all(box.state()["key"] != box_keys[box] for box in (office, bar)))
    wait_for("Patio is missed", lambda: unlocked(owner) == {"Patio": "offline"})
    equal(backup_file.download(owner.api, PASSWORD)[1]["missing"], ["Menu"], "what a new backup lacks")
    boxes = owner.state()["boxes"]
    equal((len(boxes["adopted"]), boxes.get("lost"), reason(owner)), (3, None, "old-keys"), "the site")

    destroy(office)
    true("error" in owner.restore(other, backup), "the installer's backup is refused")
    expect_refusal(owner.start(other, restore=True, recovery_code=old_code), "code")
    equal(list(other.etc.iterdir()), [], "what the installer's box has got")

    equal(owner.start(spare, restore=True, recovery_code=code).get("error"), None, "the error with the new code")
    owner.sign_in(spare)
    patio.host.plug()
    patio.boot()
    wait_for("Patio has a new key", lambda: patio.state()["key"] != box_keys[patio])
    for box in (bar, patio):
        owner.expect_managed(box)
        equal(site_key(box), key, "the site key")


def test_an_owner_who_ignores_the_notice_can_lose_the_password(lab):
    office = new_box(lab, "office")
    owner = Owner(lab, office)
    code, _ = hand_over(owner)
    true("yoke.txt" in owner.api.call("POST", "/session", {"recovery_code": code}, 401)["text"], "the remedy")
    reset_password(owner, office)
    owner.expect_managed(office)
    equal(reason(owner), "former-admin", "the notice")


def test_an_owner_who_ignores_the_notice_can_lose_the_first_box_and_the_password(lab):
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    code, _ = hand_over(owner)
    destroy(office)
    equal(owner.start(spare, restore=True, recovery_code=code).get("error"), None, "the restore's error")
    owner.sign_in(spare)
    owner.api.call("POST", "/session", {"recovery_code": code}, 401)
    equal(reason(owner), "former-admin", "the notice")

    reset_password(owner, spare)
    owner.adopt(spare, name="Spare", code=NEW_CODE)
    box_key = bar.state()["key"]
    code = owner.api.call("POST", "/recovery-code", {"password": NEW_PASSWORD})["code"]
    owner.api.call("PUT", "/recovery-code", {"code": code})
    wait_for("Bar has a new key", lambda: bar.state()["key"] != box_key)
    true(
        office.id in [box["id"] for box in owner.state()["boxes"]["adopted"]], "the old first box can still be replaced"
    )
    for box in (bar, spare):
        owner.expect_managed(box)
