"""Access ends when it is withdrawn."""

import contextlib
import os
import shutil
import sqlite3

import agent
import api
import case
from api import Client
from case import equal, exits, need_root, refused, true
from control import Control
from installer import Installer
from lab import Lab, wait_for
from web_sessions import ANNA, office, token_in

YOKE_UID, OTHER_UID = 54321, 54322
WEEKLY = {"salvo": "Hall on", "days": ["mon"], "times": ["11:00"]}


def test_admin_links_end_once_an_admin_can_sign_in(lab: Lab) -> None:
    control, _ = office(lab)

    def is_valid_after(account: str, change: dict[str, object]) -> bool:
        token = token_in(control.yoke("control", "--link").out)
        control.call("PUT", f"/accounts/{account}", change, None)
        return "error" not in Client(control.host).call("POST", "/session", {"token": token}, None)

    control.process.wait_log("#token=")
    owner = Client(control.host).sign_in(token=token_in(control.yoke("control", "--link").out))
    owner.call("PUT", "/accounts/admin", {"password": "the owner's"})
    Client(control.host).call("POST", "/session", {"token": token_in(control.process.log())}, 401)
    control.call("PUT", "/rooms/Bar", {})
    for account, change, stays in (
        ("anna", {"password": "new"}, True),
        ("anna", {"role": "admin", "rooms": ["Bar"], "token": True}, True),
        ("admin", {"content": []}, True),
        ("admin", {"role": "refused", "password": "new"}, True),
        ("anna", {"rooms": None}, False),
        ("script", {"role": "admin", "token": True}, False),
        ("admin", {"password": "new"}, False),
    ):
        equal(is_valid_after(account, change), stays, f"an earlier link after {account} {change}")


def test_a_new_password_lifts_that_accounts_block(lab: Lab) -> None:
    control, _ = office(lab)
    control.call("PUT", "/accounts/ben", {"role": "staff", "password": "old"})
    tills = [Client(control.host, source=f"127.0.0.{number}") for number in (2, 3)]
    for till in tills:
        for name in ("anna", "ben"):
            guess = {"name": name, "password": "wrong"}
            wait_for("a block", lambda at=till, body=guess: at.call("POST", "/session", body, None)["error"] == "wait")
    control.call("PUT", "/accounts/anna", {"password": ANNA["password"]})
    for till in tills:
        till.call("POST", "/session", {"name": "ben", "password": "old"}, 429)
        till.sign_in(**ANNA)


def test_a_namesake_inherits_no_schedule(lab: Lab) -> None:
    control = Control(lab.host("office")).start()
    screens, _ = [case.decoder(lab, name) for name in ("bar-1", "hall-1")], case.encoder(lab, "news")
    control.wait_heard("news", *(screen.id for screen in screens))
    for room in ("bar", "hall"):
        control.call("PUT", f"/rooms/{room}", {"screens": [f"{room}-1"]})
    control.call("PUT", "/salvos/Hall%20on", {"lines": [{"screen": "hall-1", "source": "news"}]})
    for name in ("manager", "chef", "stays"):
        Client(control.host, api.token(control, name, "operator")).call("PUT", f"/schedules/{name}", WEEKLY)
    for name in ("manager", "chef"):
        equal(control.call("DELETE", f"/accounts/{name}")["schedules"], [name], "the warning")

    manager = Client(control.host, api.token(control, "manager", "operator", ["bar"]))
    control.call("PUT", "/accounts/stays", {"name": "chef"})
    control.process.end()
    control.start().wait_heard("news")
    equal(manager.call("GET", "/schedules")["schedules"], [], "what the namesake sees")
    manager.call("DELETE", "/schedules/manager", status=404)
    found = {one["name"]: (one["owner"], one["problem"]) for one in control.call("GET", "/schedules")["schedules"]}
    problem = "its owner {} no longer has an account; save the schedule again to take it over"
    orphans = {name: (name, problem.format(name)) for name in ("manager", "chef")}
    equal(found, {**orphans, "stays": ("chef", None)}, "the owners and problems")
    saved = control.call("PUT", "/schedules/manager", {"times": ["12:00"]})
    equal((saved["owner"], saved["problem"]), ("root", None), "a schedule that was taken over")


def test_the_schedules_of_a_deleted_admin_pass_to_whoever_has_deleted_it(lab: Lab) -> None:
    control = Control(lab.host("office")).start()
    case.decoder(lab, "hall-1"), case.encoder(lab, "news")
    control.wait_heard("news", "hall-1")
    control.call("PUT", "/salvos/Hall%20on", {"lines": [{"screen": "hall-1", "source": "news"}]})
    admins = {name: Client(control.host, api.token(control, name, "admin")) for name in ("fitter", "owner", "agency")}
    for name, admin in admins.items():
        admin.call("PUT", f"/schedules/{name}-week", WEEKLY)

    gone = admins["owner"].call("DELETE", "/accounts/fitter")
    equal(gone["passed"], {"to": "owner", "schedules": ["fitter-week"]}, "what another admin inherits")
    true("schedules" not in gone, "no schedule is said to stop")
    passed = admins["owner"].call("DELETE", "/accounts/owner")["passed"]
    equal(
        (passed["to"], sorted(passed["schedules"])), ("root", ["fitter-week", "owner-week"]), "after deleting oneself"
    )
    removed = control.yoke("account", "agency", "--remove")
    equal((removed.out, removed.err), ("agency: removed\nschedule agency-week now belongs to root\n", ""), "the output")
    found = {(one["owner"], one["problem"]) for one in control.call("GET", "/schedules")["schedules"]}
    equal(found, {("root", None)}, "the owners and problems")


def test_roots_backup_changes_no_file_that_the_user_yoke_names(lab: Lab) -> None:
    need_root()
    server = Installer(lab)
    control = server.start_control()
    control.call("GET", "/state")
    control.process.end()
    run = server.host.root / "run"
    with contextlib.closing(sqlite3.connect(lab.dir / "other.db")) as other:
        other.execute("CREATE TABLE t (x)")
    for name, owner, mode in (("roots", 0, 0o700), ("theirs", OTHER_UID, 0o700), ("open", 0, 0o1777)):
        (run / name).mkdir()
        (run / name).chmod(mode)
        for path in (run / name, shutil.copy(control.database, run / name)):
            os.chown(path, owner, owner)
    for path in (server.box.etc, *server.box.etc.iterdir()):
        os.chown(path, YOKE_UID, YOKE_UID)

    def back_up(database: str) -> agent.Result:
        os.chown(server.box.write("control.json", {"database": database}), YOKE_UID, YOKE_UID)
        (run / "copy.db").unlink(missing_ok=True)
        return server.yoke("control", "--backup", "/run/copy.db")

    for folder in ("roots", "theirs"):
        exits(back_up(f"/run/{folder}/control.db"), 0, f"a database in {folder}")
        true((run / "copy.db").read_bytes().startswith(b"SQLite"), "the copy")
        shutil.copy(lab.dir / "other.db", run / folder)
        (run / folder / "text").write_text("not a database\n" * 100)
        for name in ("other.db", "text"):
            (run / folder / f"{name}-journal").write_text("a marker\n" * 100)
        for path in (run / folder).iterdir():
            os.chown(path, (run / folder).stat().st_uid, -1)
        before = {path: path.read_bytes() for path in (run / folder).iterdir()}
        for name in ("other.db", "text"):
            refused(back_up(f"/run/{folder}/{name}"), 78, "not a yoke database")
        (server.box.etc / folder).symlink_to(f"/run/{folder}")
        refused(back_up(f"/etc/yoke/{folder}/control.db"), 78, "Permission denied")
        (run / "open" / folder).symlink_to(f"/run/{folder}/control.db")
        os.lchown(run / "open" / folder, YOKE_UID, YOKE_UID)
        refused(back_up(f"/run/open/{folder}"), 78, "Permission denied")
        equal({path: path.read_bytes() for path in (run / folder).iterdir()}, before, f"the files in {folder}")
    refused(back_up("/run/roots/missing.db"), 78, "No such file")

    (server.box.etc.parent / "passwd").write_text(f"yoke-control:x:{OTHER_UID}:{OTHER_UID}::/:/bin/false\n")
    exits(back_up("/etc/yoke/theirs/control.db"), 0, "the server's own folder, below one of the user yoke")
