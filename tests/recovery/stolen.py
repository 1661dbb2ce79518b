"""The first box is stolen. The thief has a copy of its disk, and uses it as the reference describes."""

import contextlib
import hmac
import json
import shutil
import sqlite3

from box_keys import outcome
from boxes import Site
from case import equal, true
from continuing import Owner, destroy, expect_refusal, new_box, site_key
from lab import wait_for


def records_of(folder):
    with contextlib.closing(sqlite3.connect(folder / "yoke-control/control.db")) as database:
        return {
            (kind, key): json.loads(value)
            for kind, key, value in database.execute("SELECT kind, key, value FROM records")
        }


def box_key(records, box):
    return hmac.new(records["box_secrets", "site"]["secret"].encode(), box.id.encode(), "sha256").hexdigest()


def unlocked(owner):
    return {one["name"]: one["unlocked"] for one in owner.state()["boxes"]["adopted"] if "unlocked" in one}


def test_nothing_on_the_old_disk_works_after_all_keys_are_replaced(lab):
    office, bar, patio, spare, thiefs = (new_box(lab, name) for name in ("office", "bar", "patio", "spare", "thiefs"))
    owner = Owner(lab, office, bar, patio)
    old_code, backup, old_key = owner.print_code(), owner.download(), site_key(office)
    destroy(office)
    disk = records_of(
        shutil.copytree(office.box.state.parent, lab.dir / "disk", ignore=shutil.ignore_patterns("*.sock"))
    )
    thief = Site(lab, "thief", old_key)

    def invite(box):
        return thief.send(box, {"request": "invite"}, key=box_key(disk, box))

    equal(owner.restore(spare, backup).get("error"), None, "the restore's error")
    owner.sign_in(spare)
    owner.replace(office, spare)
    for box in (bar, patio, spare):
        true("result" in invite(box), f"the disk opens {box.host.name} at first")
    true(bar.id in thief.server.nodes(), "the disk's site key works at first")

    destroy(patio)
    owner.api.call("POST", "/key-rotation", {"lost": True})
    true("did not get their new key" in outcome(owner.api), "the outcome while a box is off")
    equal(
        (unlocked(owner), invite(bar), invite(spare), site_key(bar)),
        ({"Patio": "offline"}, None, None, old_key),
        "the boxes that are on",
    )

    patio.host.plug()
    patio.boot()
    wait_for("Patio is locked", lambda: not unlocked(owner))
    owner.expect_managed(patio)
    office.host.plug()
    office.boot()  # the thief starts the box itself on the site's network
    owner.api.call("POST", "/key-rotation")
    equal(outcome(owner.api), "done", "the second outcome")
    equal([invite(box) for box in (bar, patio, spare)], [None] * 3, "replies to the disk's box keys")
    equal(
        (site_key(office), len({old_key, site_key(bar), site_key(patio), site_key(spare)})),
        (old_key, 2),
        "the site keys",
    )
    true(not {bar.id, patio.id, spare.id} & set(thief.server.nodes()), "the disk's site key is useless")
    for box in (bar, patio):
        owner.expect_managed(box)

    owner.api.call("POST", "/session", {"recovery_code": old_code}, 401)
    new_code = owner.print_code()
    destroy(office)
    destroy(spare)
    true("error" in owner.restore(thiefs, backup), "the old backup is refused")
    expect_refusal(owner.start(thiefs, restore=True, recovery_code=old_code), "code")
    equal(list(thiefs.etc.iterdir()), [], "what the thief's box has got")
    equal(owner.start(thiefs, restore=True, recovery_code=new_code).get("error"), None, "the error with the new code")
    equal(site_key(thiefs), site_key(bar), "the key with the new code")


def test_a_box_whose_reply_was_lost_is_locked_after_a_power_cut(lab):
    office, bar = new_box(lab, "office"), new_box(lab, "bar")
    owner = Owner(lab, office, bar)
    destroy(bar)
    owner.api.call("POST", "/key-rotation", {"lost": True})
    true("did not get their new key" in outcome(owner.api), "the outcome")
    office.cut_power()
    bar.state_file.write_text(json.dumps({**bar.state(), "key": box_key(records_of(office.box.state.parent), bar)}))
    bar.host.plug()
    bar.boot()
    office.boot()
    wait_for("the web UI listens", lambda: office.listens(9755))
    owner.sign_in(office)
    owner.expect_managed(bar)
    wait_for("Bar is locked", lambda: not unlocked(owner))
    true(
        "old_secret" not in str(records_of(office.box.state.parent)["boxes", office.id]) + str(owner.state()),
        "the old secret is gone",
    )


def test_a_box_that_the_backup_does_not_list_is_locked_when_it_is_adopted_again(lab):
    office, bar, late, spare = (new_box(lab, name) for name in ("office", "bar", "late", "spare"))
    owner = Owner(lab, office, bar)
    backup = owner.download()
    owner.adopt(late)
    old = late.state()["key"]
    destroy(late)
    destroy(office)
    equal(owner.restore(spare, backup).get("error"), None, "the restore's error")
    owner.sign_in(spare)
    owner.replace(office, spare)
    late.host.plug()
    late.boot()
    wait_for("the box is heard", lambda: late.id in owner.state()["boxes"]["returned"])
    owner.api.call("POST", "/key-rotation", {"lost": True})
    true("would be cut off: Late" in outcome(owner.api), "the outcome")
    owner.api.call("POST", f"/boxes/{late.id}/return")
    owner.api.call("POST", "/key-rotation")
    equal(outcome(owner.api), "done", "the second outcome")
    true(late.state()["key"] != old, "it has a new box key")
    owner.expect_managed(late)
