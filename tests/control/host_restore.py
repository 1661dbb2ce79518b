"""The database in a downloaded backup, and `yoke control --restore-from`."""

import contextlib
import json
import os
import pathlib
import sqlite3
import subprocess
import tempfile

import agent
import api
import case
from api import Client
from backup_file import DATABASE, download, tar_of, wait_ended
from box import Box
from case import equal, true
from clock import Clock
from control import Control
from lab import ROOT, wait_for

PASSWORD = " the öwner's own "
MAIL = {"host": "smtp.example", "user": "yoke", "password": "mail-7351", "from": "a@b.example", "to": ["c@b.example"]}
RELEASES = ROOT / "tests/upgrade/releases"
SERVER_UID = 54321


def start(control, env=None):
    """Returns its owner."""
    control.start(env)
    control.call("PUT", "/accounts/owner", {"role": "admin", "password": PASSWORD})
    control.call("PUT", "/rooms/Terrace", {})
    return Client(control.host).sign_in(name="owner", password=PASSWORD)


def print_code(owner):
    code = owner.call("POST", "/recovery-code", {"password": PASSWORD})["code"]
    owner.call("PUT", "/recovery-code", {"code": code})
    return code


def back_up(control):
    """Returns the file that `yoke control --backup` writes."""
    with tempfile.TemporaryDirectory(dir=control.host.lab.agent_dir) as folder:
        copy = pathlib.Path(folder, "copy.db")
        case.exits(control.yoke("control", "--config", control.config_file, "--backup", copy), 0, "the backup")
        equal(copy.stat().st_mode & 0o777, 0o600, "the backup's mode")
        return copy.read_bytes()


def restore(control, data, secret="", *options):
    file = control.host.lab.dir / "backup.tar"
    file.write_bytes(data)
    with tempfile.TemporaryFile() as typed:
        typed.write(f"{secret}\n".encode())
        typed.seek(0)
        command = [agent.YOKE, "control", "--config", control.config_file, "--restore-from", file, *options]
        return agent.Result(control.host.call(command, agent.SANITIZER_ENV, stdin=typed), 0)


def files_of(control):
    return {path.name: path.read_bytes() for path in control.folder.iterdir()}


def records_of(database, kind):
    with contextlib.closing(sqlite3.connect(f"file:{database}?immutable=1", uri=True)) as opened:
        rows = opened.execute("SELECT key, value FROM records WHERE kind = ?", (kind,))
        return {key: json.loads(value) for key, value in rows}


def keys_of(database, kind):
    return [(key,) for key in sorted(records_of(database, kind))]


def test_one_command_restores_it_and_keeps_the_replaced_database(lab):
    office = Control(lab.host("office"))
    owner = start(office)
    owner.call("PUT", "/alerts/mail", MAIL)
    code = print_code(owner)
    backup, _ = download(owner, PASSWORD)
    equal([word for word in (b"mail-7351", b"$y$", b"Terrace") if word in backup.data], [], "plain text")
    plain = back_up(office)

    spare = Control(lab.host("spare"))
    for number, (data, secret) in enumerate(((backup.data, PASSWORD), (backup.members[DATABASE], code), (plain, ""))):
        before = files_of(spare).get("control.db")
        result = restore(spare, data, secret)
        case.exits(result, 0, "the restore")
        kept = f"control.db.replaced-{number}"
        equal((files_of(spare).get(kept), kept in result.out), (before, number > 0), "the replaced database")
        true(("recovery code work again" in result.out) == (number == 0), result)
        spare.start()
        Client(spare.host).call("GET", "/state", None, 401, Cookie=owner.headers["Cookie"])
        again = Client(spare.host).sign_in(name="owner", password=PASSWORD)
        again.call("GET", "/rooms/Terrace")
        true(again.call("GET", "/alerts")["destinations"]["mail"]["has_password"], "the mail password")
        true("restored the site" in str(again.call("GET", "/log")["rows"]), "the log")
        case.refused(restore(spare, data, secret), 75, "stop it first")
        equal(spare.process.end(), 0, "the server's exit status")


def test_a_bad_file_is_refused_with_its_cause_and_changes_nothing(lab):
    control = Control(lab.host("office"))
    owner = start(control)
    backup, _ = download(owner, PASSWORD)
    plain = back_up(control)
    control.process.end()
    before, members, sealed = files_of(control), backup.members, backup.members[DATABASE]
    newer = json.dumps(backup.contents | {"v": 2}).encode()
    for data, cause in (
        *((backup.data[:end], "cut short") for end in (600, 5000, backup.data.index(sealed) + len(sealed) - 1)),
        (sealed[:-1], "is damaged"),
        *((data, "neither a tar file nor a database") for data in (b"", b"PK\3\4" + os.urandom(9000))),
        (
            subprocess.run(["gzip"], input=backup.data, capture_output=True, check=True).stdout,
            f"use its file {DATABASE}",
        ),
        (tar_of({f"./{name}": data for name, data in members.items()}), f"use its file {DATABASE}"),
        (tar_of({"notes.txt": b"x"}), "no backup of yoke"),
        (tar_of(members | {"contents.json": b"{}"}), "no backup of yoke"),
        (tar_of(members | {"contents.json": newer}), "newer release"),
        (tar_of({"contents.json": members["contents.json"]}), "no database"),
        (tar_of(members | {DATABASE: sealed[:500] + bytes([sealed[500] ^ 1]) + sealed[501:]}), "is damaged"),
        (plain[:-1], "incomplete"),
        (plain[:60] + (999).to_bytes(4, "big") + plain[64:], "newer release"),
    ):
        result = restore(control, data, PASSWORD)
        true(result.exit == 78 and cause in result.err, f"{cause}, for {len(data)} bytes: {result}")
    for secret in ("", PASSWORD.strip()):
        result = restore(control, backup.data, secret)
        true(result.exit == 1 and "needs the password" in result.err, result)
    true(files_of(control) == before, f"the server's files: {list(files_of(control))}")

    strays = [str(lab.dir / "stray"), "../stray", "stray"]
    case.exits(restore(control, tar_of(members | dict.fromkeys(strays, b"x")), PASSWORD), 0, "with other members")
    equal([name for name in strays if (control.folder / name).exists() or os.path.exists(name)], [], "unpacked")


def test_on_a_new_host_the_database_belongs_to_the_service(lab):
    backup, _ = download(start(Control(lab.host("office"))), PASSWORD)
    host = Box(lab, "spare")
    (host.etc.parent / "passwd").write_text(f"yoke-control:x:{SERVER_UID}:{SERVER_UID}::/:/bin/false\n")
    spare = Control(host.host, database="/var/lib/yoke-control/control.db")
    for _ in range(2):
        case.exits(restore(spare, backup.data, PASSWORD), 0, "the restore")
    folder = host.state.parent / "yoke-control"
    equal(
        {path.name: (path.stat().st_uid, path.stat().st_mode & 0o777) for path in (folder, *folder.iterdir())},
        {"yoke-control": (SERVER_UID, 0o700)}
        | dict.fromkeys(("control.db", "control.db.replaced-1"), (SERVER_UID, 0o600)),
        "owners and modes",
    )


def test_a_full_disk_does_not_prevent_the_download(lab):
    host = lab.host("office")
    host.run(["sh", "-ec", "mkdir /run/disk; mount -t tmpfs -o size=1m tmpfs /run/disk"])
    owner = start(Control(host, database="/run/disk/control.db"))
    host.call(["sh", "-c", "cat /dev/zero >/run/disk/filler"])
    owner.call("PUT", "/rooms/Den", {}, 503)
    backup, prepared = download(owner, PASSWORD)
    true(prepared["complete"], prepared)
    spare = Control(lab.host("spare"))
    case.exits(restore(spare, backup.data, PASSWORD), 0, "the restore")
    spare.start().call("GET", "/rooms/Terrace")


def test_a_prepared_backup_is_for_admins_and_expires(lab):
    clock, control = Clock(lab, "office"), Control(lab.host("office"))
    owner = start(control, clock.env)
    owner.call("POST", "/archive", {"password": "wrong"}, 403)
    replaced, path = (owner.call("POST", "/archive", {"password": PASSWORD})["path"] for _ in range(2))
    operator = Client(control.host, api.token(control, "anna", "operator"))
    for suffix in ("", "/progress"):
        owner.call("GET", replaced + suffix, None, 404)
        operator.call("GET", path + suffix, None, 403)
    equal(owner.call("GET", f"{path}/progress")["state"], "ready", "the state")
    clock.leap(301)
    true("five minutes" in wait_ended(owner, path)["problem"], "the cause")
    owner.call("GET", path, None, 404)
    wait_for("it is logged", lambda: "requested a backup" in str(owner.call("GET", "/log")["rows"]))


def test_the_databases_of_earlier_releases_restore(lab):
    control = Control(lab.host("office"))
    files = [*RELEASES.glob("*/files/**/control.db"), *RELEASES.glob("*/pub/backup.db")]
    true(len(files) > 7, f"the recorded databases: {files}")
    for file in files:
        case.exits(restore(control, file.read_bytes()), 0, f"the restore of {file}")
        equal(keys_of(control.database, "accounts"), keys_of(file, "accounts"), f"the accounts of {file}")
        equal(keys_of(control.database, "sessions"), [], f"the sessions of {file}")


def test_a_database_of_0_11_0_keeps_its_logins_in_spite_of_its_trigger(lab):
    recorded, control = RELEASES / "7504b8b9/inn/saved.db", Control(lab.host("office"))
    true(b"rollback_ends_logins" in recorded.read_bytes() and keys_of(recorded, "logins"), "the recording has both")
    case.exits(restore(control, recorded.read_bytes()), 0, "the restore")
    control.start().call("PUT", "/rooms/Terrace", {})
    copy = lab.dir / "copy.db"
    copy.write_bytes(back_up(control))
    true(("Terrace",) in keys_of(copy, "rooms"), "the backup follows a save")
    equal(records_of(copy, "logins"), records_of(recorded, "logins"), "the logins")
