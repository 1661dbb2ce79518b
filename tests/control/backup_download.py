"""The backup that an admin downloads."""

import contextlib
import os
import pathlib
import sqlite3
import time

from api import Client
from case import equal, true
from control import Control
from crowd import Crowd
from lab import wait_for

PASSWORD = {"password": "the owner's own"}
URL = "https://chat.example/s3cr3t"
MAIL = {"host": "smtp.example", "user": "yoke", "from": "yoke@bar.example", "to": ["owner@bar.example"], **PASSWORD}
YEAR = time.gmtime().tm_year + 1
PADDING = 16 << 20  # more than the sockets hold, so a download that is not read stays in progress


def start(lab):
    office = lab.host("office")
    crowd = Crowd(office)
    crowd.add("tv", "consumer", "TV", can=["tile"])
    crowd.add("tv-2", "consumer", "TV 2", can=["tile"])
    crowd.add("sat", "producer", "Satellite")
    control = Control(office).start()
    control.wait_heard("tv", "tv-2", "sat")
    control.call("PUT", "/accounts/owner", {"role": "admin", **PASSWORD})
    return control, Client(office).sign_in(name="owner", **PASSWORD)


def open_copies(control):
    names = []
    for descriptor in pathlib.Path(f"/proc/{control.process.pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            names.append(os.readlink(descriptor))
    return [name for name in names if ".download-" in name]


def read_setup(owner):
    return {
        path: {member: answer[member] for member in members}
        for path, members in {
            "/rooms/Bar": ["screens"],
            "/walls/Main": ["layout", "screens"],
            "/salvos/Close": ["lines", "by_room"],
            "/schedules/closing": ["next", "time_zone"],
            "/exceptions": ["exceptions"],
            "/alerts": ["destinations"],
        }.items()
        for answer in [owner.call("GET", path)]
    }


def test_a_download_restores_on_another_host(lab):
    control, owner = start(lab)
    for path, body in {
        "/site": {"time_zone": "Asia/Tokyo"},
        "/rooms/Bar": {"screens": ["tv", "tv-2"]},
        "/walls/Main": {"layout": "1x2", "screens": ["tv", "tv-2"]},
        "/salvos/Close": {"lines": [{"screen": "*", "source": None}], "by_room": True},
        "/schedules/closing": {"salvo": "Close", "date": f"{YEAR}-12-31", "times": ["20:00"]},
        f"/exceptions/{YEAR}-12-31": {"name": "Party", "changes": [{"schedule": "closing", "times": ["23:00"]}]},
        "/alerts/webhook": {"url": URL, "format": "slack"},
        "/alerts/mail": MAIL,
    }.items():
        owner.call("PUT", path, body)
    setup = read_setup(owner)
    control.switch(["tv"], "sat")
    content = owner.call("POST", "/backup", PASSWORD)
    true("attachment" in owner.response.headers["Content-Disposition"], "a download")
    equal(control.process.end(), 0, "the server's exit status")
    spare = Control(lab.host("spare"))
    spare.database.write_bytes(content)
    spare.database.chmod(0o600)
    true(
        "http: listening" in spare.start().process.log().partition("has started")[0],
        "the port opens before the server reports its start",
    )
    owner = Client(spare.host).sign_in(name="owner", **PASSWORD)
    equal((read_setup(owner), owner.call("GET", "/state")["notes"]), (setup, []), "the setup, and notes")
    equal(
        time.gmtime(setup["/schedules/closing"]["next"])[:4],
        (YEAR, 12, 31, 14),
        "the exception's time in Tokyo, in UTC",
    )
    true(URL.encode() in content and setup["/alerts"]["destinations"]["mail"]["has_password"], "the secrets")
    equal(
        [(row["what"], row["account"]) for row in owner.call("GET", "/log?limit=2")["rows"]],
        [("backup", "owner"), ("switch", "root")],
        "the log",
    )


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
