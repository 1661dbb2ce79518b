"""A restore on a host keeps the accounts of the database that it replaces, but only of the same site."""

import contextlib
import shutil
import sqlite3

import api
from api import Client
from case import equal, exits, true
from control import Control
from host_restore import PASSWORD, back_up, keys_of, records_of, restore, start


def site_after_a_handover(lab):
    """Returns the stopped server, and two backups that have the installer."""
    office = Control(lab.host("office"))
    start(office)
    office.call("PUT", "/accounts/installer", {"role": "admin", "password": PASSWORD})
    office.lost_token = api.token(office, "tablet", "staff")
    first = back_up(office)
    office.call("PUT", "/rooms/Den", {})
    second = back_up(office)
    office.call("DELETE", "/accounts/installer")
    office.call("DELETE", "/rooms/Terrace")
    office.token = office.call("PUT", "/accounts/tablet", {"token": True})["token"]
    office.process.end()
    return office, first, second


def has_installer(control, backup, *options):
    exits(restore(control, backup, "", *options), 0, "the restore")
    return ("installer",) in keys_of(control.database, "accounts")


def expire_log(control):
    """Leaves its newest entry."""
    with contextlib.closing(sqlite3.connect(control.database)) as database, database:
        database.execute("DELETE FROM log WHERE place < (SELECT max(place) FROM log)")


def test_a_deleted_admin_and_a_lost_link_stay_closed(lab):
    office, backup, _ = site_after_a_handover(lab)
    before = office.database.read_bytes()
    result = restore(office, backup)
    exits(result, 0, "the restore")
    true("installer: deleted since" in result.out and "tablet: changed since" in result.out, result)
    true((office.folder / "control.db.replaced-1").read_bytes() == before, "the replaced file is unchanged")
    office.start().call("GET", "/rooms/Terrace")
    Client(office.host).call("POST", "/session", {"name": "installer", "password": PASSWORD}, 401)
    for token, status in ((office.lost_token, 401), (office.token, 200)):
        Client(office.host, token).call("GET", "/state", None, status)
    office.process.end()
    true(has_installer(office, backup, "--old-accounts"), "the installer, on request")


def test_that_holds_for_a_second_attempt_an_expired_log_and_a_damaged_database(lab):
    office, first, second = site_after_a_handover(lab)
    newest = shutil.copy(office.database, lab.dir / "newest.db")

    def begin_with(name):
        for path in office.folder.iterdir():
            path.unlink()
        shutil.copy(newest, office.folder / name)

    equal([has_installer(office, backup) for backup in (first, second)], [False, False], "two backups in turn")
    begin_with("control.db")
    expire_log(office)
    true(not has_installer(office, first), "a backup that is older than the log")
    begin_with("control.db.backup-2")
    office.database.write_bytes(b"damaged" * 2000)
    true(not has_installer(office, first), "an automatic backup beside a damaged database")


def test_another_site_or_an_older_state_supplies_no_accounts(lab):
    pilot = Control(lab.host("pilot"))
    start(pilot)  # with the same names and the same password
    office, first, _ = site_after_a_handover(lab)
    last, accounts = office.database.read_bytes(), records_of(office.database, "accounts")
    pilot.call("PUT", "/accounts/installer", {"role": "admin", "password": PASSWORD})
    pilot.process.end()
    own = pilot.database.read_bytes()
    for state in ("pilot", "older"):
        for has_expired in (False, True):
            for path in pilot.folder.iterdir():
                path.unlink()
            if state == "pilot":
                pilot.database.write_bytes(own)
            else:
                true(has_installer(pilot, first), "the older backup on a new host")
            if has_expired:
                expire_log(pilot)
            exits(restore(pilot, last), 0, "the restore")
            equal(records_of(pilot.database, "accounts"), accounts, f"the accounts after {state}, {has_expired=}")
