"""The backup that an admin downloads."""

import contextlib
import os
import pathlib
import sqlite3

from api import Client
from case import equal, true
from control import Control
from crowd import Crowd
from lab import wait_for

PASSWORD = {"password": "the owner's own"}
URL = "https://chat.example/s3cr3t"
PADDING = 16 << 20  # more than the sockets hold, so a download that is not read stays in progress


def start(lab):
    office = lab.host("office")
    crowd = Crowd(office)
    crowd.add("tv", "consumer", "TV")
    crowd.add("sat", "producer", "Satellite")
    control = Control(office).start()
    control.wait_heard("tv", "sat")
    control.call("PUT", "/accounts/owner", {"role": "admin", **PASSWORD})
    return control, Client(office).sign_in(name="owner", **PASSWORD)


def open_copies(control):
    names = []
    for descriptor in pathlib.Path(f"/proc/{control.process.pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            names.append(os.readlink(descriptor))
    return [name for name in names if ".download-" in name]


def test_a_download_restores_on_another_host(lab):
    control, owner = start(lab)
    owner.call("PUT", "/rooms/Bar", {"screens": ["tv"]})
    owner.call("PUT", "/alerts/webhook", {"url": URL, "format": "slack"})
    control.switch(["tv"], "sat")
    content = owner.call("POST", "/backup", PASSWORD)
    true("attachment" in owner.response.headers["Content-Disposition"], "a download")
    equal(control.process.end(), 0, "the server's exit status")
    spare = Control(lab.host("spare"))
    spare.database.write_bytes(content)
    spare.database.chmod(0o600)
    spare.start().process.wait_log("http: listening")
    owner = Client(spare.host).sign_in(name="owner", **PASSWORD)
    state = owner.call("GET", "/state")
    equal(([room["screens"] for room in state["rooms"]], state["notes"]), ([["tv"]], []), "rooms and notes")
    equal(owner.call("GET", "/alerts")["destinations"]["webhook"], {"host": "chat.example", "format": "slack", "text_only": False}, "alerts")
    equal([(row["what"], row["account"]) for row in owner.call("GET", "/log?limit=2")["rows"]], [("backup", "owner"), ("switch", "root")], "the log")


def test_a_slow_download_holds_up_no_switch_and_leaves_no_file(lab):
    control, owner = start(lab)
    with contextlib.closing(sqlite3.connect(control.database, timeout=60)) as database, database:
        database.execute(f"CREATE TABLE padding AS SELECT zeroblob({PADDING})")
    for is_read in (True, False):
        connection = owner.send("POST", "/api/v1/backup", PASSWORD)
        response = connection.getresponse()
        equal([name.endswith("(deleted)") for name in open_copies(control)], [True], "the copy has no name")
        equal(control.switch(["tv"], "sat" if is_read else None), {"tv": "saved"}, "a switch")
        control.call("PUT", f"/rooms/{is_read}", {})
        if is_read:
            (lab.dir / "copy.db").write_bytes(response.read())
        response.close()
        connection.close()
        wait_for("the copy is closed", lambda: not open_copies(control))
    equal(list(control.folder.glob("*download*")), [], "files")
    with contextlib.closing(sqlite3.connect(lab.dir / "copy.db")) as copy:
        equal(copy.execute("PRAGMA integrity_check").fetchall(), [("ok",)], "the copy")
        equal(copy.execute("SELECT key FROM records WHERE kind = 'rooms'").fetchall(), [], "rooms that were made later")
