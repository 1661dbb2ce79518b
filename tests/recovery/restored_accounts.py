"""A restore from an old backup keeps the accounts of the boxes' newer copy."""

from api import Client
from case import equal, exits, true
from continuing import Owner, destroy, expect_refusal, new_box
from control import Control
from host_restore import keys_of, restore
from lab import wait_for

OLD, NEW = "until the handover", "a newer horse battery"


def site_with_later_changes(lab):
    """Returns the owner, the other box, a spare, and the backup."""
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)
    call = owner.api.call
    for name, role in (("installer", "admin"), ("planner", "operator"), ("chef", "staff")):
        call("PUT", f"/accounts/{name}", {"role": role, "password": OLD})
    call("PUT", "/salvos/Close", {"lines": [{"screen": bar.id, "source": None}]})
    owner.sign_in(office, name="planner", password=OLD)
    owner.api.call("PUT", "/schedules/Close", {"salvo": "Close", "days": ["sun"], "times": ["01:00"]})
    owner.sign_in(office)
    owner.code, backup = owner.print_code(), owner.download()
    true(signs_in(owner, office, recovery_code=owner.code), "the recovery code")
    call("DELETE", "/schedules/Close")
    for name in ("installer", "planner"):
        call("DELETE", f"/accounts/{name}")
    for name in ("chef", "cook"):
        call("PUT", f"/accounts/{name}", {"role": "staff", "password": NEW})
    wait_for("the newest copies", lambda: owner.state()["boxes"]["recovery"]["is_current"])
    destroy(office)
    return owner, bar, spare, backup


def signs_in(owner, box, **body):
    client = Client(owner.laptop, address=box.host.address, tls=owner.tls)
    return client.send("POST", "/api/v1/session", body).getresponse().status == 200


def test_deleted_accounts_and_old_passwords_stay_closed(lab):
    owner, bar, spare, backup = site_with_later_changes(lab)
    equal(
        owner.restore(spare, backup, check=True)["accounts"],
        {"added": ["cook"], "changed": ["chef"], "deleted": ["installer", "planner"]},
        "the check",
    )
    equal(list((spare.box.state.parent / "yoke-control").iterdir()), [], "the files after a check")
    bar.host.unplug()
    expect_refusal(owner.start(spare, restore=True, accounts="newer", alone=True), "newer accounts")
    bar.host.plug()

    equal(owner.start(spare, restore=True).get("error"), None, "a script's restore")
    owner.sign_in(spare)
    equal(
        {account["name"] for account in owner.api.call("GET", "/accounts")["accounts"]},
        {"admin", "chef", "cook", "planner"},
        "the accounts, with the owner of a schedule",
    )
    equal(owner.api.call("GET", "/schedules/Close")["owner"], "planner", "the backup's schedule")
    for name in ("chef", "cook"):
        true(signs_in(owner, spare, name=name, password=NEW), f"{name}'s newest password")
    for name in ("installer", "planner", "chef"):
        true(not signs_in(owner, spare, name=name, password=OLD), f"{name}'s old password")
    true(not signs_in(owner, spare, recovery_code=owner.code), "a recovery code that was used")


def test_a_host_with_a_shell_keeps_them_closed_too(lab):
    *_, backup = site_with_later_changes(lab)
    server = Control(lab.host("server"))
    exits(restore(server, backup, "", "--old-accounts"), 0, "the restore of the backup's accounts")
    true(("installer",) in keys_of(server.database, "accounts"), "the deleted account, on request")

    result = restore(server, backup)
    exits(result, 0, "the restore")
    equal(
        [line.strip() for line in result.out.splitlines() if line.endswith(" since the backup")],
        [
            f"{change} since the backup"
            for change in ("cook: added", "chef: changed", "installer: deleted", "planner: deleted")
        ],
        "the differences",
    )
    equal({path.name for path in server.folder.iterdir()}, {"control.db", "control.db.replaced-1"}, "the files")
    server.start()
    for name, password, status in (("installer", OLD, 401), ("chef", OLD, 401), ("chef", NEW, 200)):
        Client(server.host).call("POST", "/session", {"name": name, "password": password}, status)
