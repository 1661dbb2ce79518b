"""The size of a first box's log, and the space for its backups."""

import json
import os
import time

from case import equal, true
from control import Control
from installer import Installer
from lab import wait_for
from store import sql

MIB = 1 << 20
LIMIT = 24 * MIB
FOLDER = "/var/lib/yoke-control"
OLD = "request < 1000000"


class Server(Control):
    """Its log has old entries of 1 kB, of which every other one is a problem."""

    def __init__(self, lab, old_mib, name="office", *, is_box=True, **more):
        box = Installer(lab, name).box
        super().__init__(box.host, database=f"{FOLDER}/control.db", **more)
        self.database = box.state.parent / "yoke-control/control.db"
        if is_box:
            (box.etc.parent / "yoke-control").mkdir()
            (box.etc.parent / "yoke-control/first-box").touch()
        self.start().edit(1)
        self.process.end()
        self.filled = int(old_mib * 1024)
        sql(self.database, "DELETE FROM log")
        sql(
            self.database,
            f"WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {self.filled}) INSERT INTO log "
            f"SELECT i - i % 2 * (1 << 52), i, {time.time()}, 'root', '{json.dumps({'text': 'x' * 950})}' FROM n",
        )

    def edit(self, count):
        for place in range(count):
            self.call("PUT", f"/rooms/{'Bar' * 20}", {"place": place})

    def displaced(self):
        ((count, first),) = sql(self.database, f"SELECT count(*), min(request) FROM log WHERE {OLD}")
        equal(first - 1, self.filled - count, "only the oldest entries are deleted")
        return first - 1


def test_a_boxs_log_stops_growing_at_its_limit(lab):
    server = Server(lab, 24)
    while server.database.stat().st_size > LIMIT - 16384:
        server.filled -= max(4, (server.database.stat().st_size - LIMIT) // 1100)
        sql(server.database, f"DELETE FROM log WHERE request > {server.filled}")
        sql(server.database, "VACUUM")
    server.start().edit(5)
    equal(server.displaced(), 0, "entries deleted below the limit")
    server.edit(400)
    true(server.displaced() > 0, "no entry was displaced")
    size = server.database.stat().st_size
    true(LIMIT <= size <= LIMIT + 16384, f"the database has {size} bytes")


def test_a_larger_log_loses_only_the_size_of_new_entries(lab):
    server = Server(lab, 30)
    size = server.database.stat().st_size
    server.start().call("GET", "/state")
    equal(server.displaced(), 0, "entries deleted by the start")
    for _ in range(2):
        server.process.end()
        server.start().edit(200)
    ((count, added),) = sql(server.database, f"SELECT count(*), sum(length(value) + 50) FROM log WHERE NOT {OLD}")
    equal(count, 400, "new entries")
    true(abs(server.displaced() * 1024 - added) < 24576, f"{added} bytes have displaced {server.displaced()} KiB")
    true(server.database.stat().st_size <= size + 16384, "the database has grown")


def test_the_size_limit_yields_to_log_rows_and_spares_other_hosts(lab):
    for server in (Server(lab, 25, log={"rows": 100000}), Server(lab, 25, "debian", is_box=False)):
        server.start().edit(100)
        equal(server.displaced(), 0, f"entries deleted on {server.host.name}")


def test_a_box_gives_up_old_backups_for_a_new_one(lab):
    server = Server(lab, 1)
    old = server.database.read_bytes()
    server.start().edit(1)
    server.process.end()
    new = server.database.read_bytes()
    server.host.run(["mount", "-t", "tmpfs", "-o", f"size={len(old) * 13 // 2}", "tmpfs", FOLDER])
    folder = server.host.root / FOLDER[1:]
    (folder / "control.db").write_bytes(new)
    backups = [folder / f"control.db.backup-{number}" for number in range(1, 6)]
    for backup in backups:
        backup.write_bytes(old)
    backups[0].write_bytes(bytes(len(old)))
    server.start().process.wait_log("not enough free disk space")
    server.process.end()
    true(all(backup.exists() for backup in backups), "backups were deleted although the newest is damaged")

    backups[0].write_bytes(old)
    os.utime(backups[0], (0, 0))
    server.start()
    is_new = ["find", f"{FOLDER}/{backups[0].name}", "-newermt", "@1"]
    wait_for("a new backup", lambda: server.host.call(is_new).stdout)
    server.process.end()
    equal([backup.exists() for backup in backups], [True] * 4 + [False], "the backups")
    true(backups[0].read_bytes() != old, "the newest backup is an old one")
