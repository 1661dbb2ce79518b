"""yoke control and its database: what is kept, and all that can happen to a file."""

import contextlib
import http.client
import itertools
import sqlite3
import threading

import case
from case import equal, exits, refused, true
from control import Control, outcomes
from lab import wait_for

LOCK = ("PUT", "/locks", {"screens": ["tv"]})


def room(lab, control=None):
    control = (control or Control(lab.host("office"))).start()
    screen = case.decoder(lab, "tv")
    case.encoder(lab, "sat", screen.host)
    control.wait_heard("tv", "sat")
    return control, screen


def sql(path, statement):
    with contextlib.closing(sqlite3.connect(path, timeout=60, isolation_level=None)) as database:
        return database.execute(statement).fetchall()


def refuses_and_switches(control, said):
    answer = control.call(*LOCK, 503)
    true(answer["error"] == "database" and said in answer["text"], answer)
    state = control.call("GET", "/state")
    equal((state["locks"], [note["what"] for note in state["notes"]]), ([], ["database"]), "the state")
    equal(control.switch(["tv"], "sat"), {"tv": "saved"}, "a switch")


def test_locks_salvos_and_undo_are_there_after_a_kill_and_in_a_backup(lab):
    control, screen = room(lab)
    control.call(*LOCK)
    control.call("PUT", "/salvos/dark", {"record": ["*"]})
    control.switch(["tv"], "sat")
    wait_for("it is saved by itself", lambda: sql(control.database, "SELECT 1 FROM records WHERE kind = 'undo'"))
    other = Control(lab.host("spare"))
    exits(control.yoke("control", "--config", control.config_file, "--backup", other.database), 0, "backup")
    refused(control.yoke("control", "--config", control.config_file, "--backup", other.database), 73, "new file")
    control.process.kill()
    for one in (control, other):
        state = one.start().call("GET", "/state")
        equal(([lock["screen"] for lock in state["locks"]], [salvo["name"] for salvo in state["salvos"]]), (["tv"], ["dark"]), "kept")
    control.wait_heard("tv")
    equal(outcomes(control.call("POST", "/undo", {"timeout_ms": 60000})), {"tv": "saved"}, "undo")
    screen.wait_shows(None)


def test_what_was_answered_outlives_a_kill_at_any_moment(lab):
    control, _ = room(lab)
    counter = itertools.count()
    for moment_ms in range(1, 60, 3):
        killer = threading.Timer(moment_ms / 1000, control.process.kill)
        control.call("PUT", "/rooms/Bar", {"place": (answered := next(counter))})
        killer.start()
        with contextlib.suppress(OSError, http.client.HTTPException, ValueError):
            while True:
                answered = control.call("PUT", "/rooms/Bar", {"place": next(counter)})["place"]
        killer.join()
        true(control.start().call("GET", "/rooms/Bar")["place"] in (answered, answered + 1), f"killed after {moment_ms} ms")


def test_a_database_that_is_full_read_only_locked_or_gone_stops_no_switch(lab):
    control = Control(lab.host("office"))
    host, database = control.host, control.database
    host.run(["mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", control.folder])
    room(lab, control)
    locker = f"import sqlite3, time; d = sqlite3.connect('{database}', 60); d.execute('BEGIN EXCLUSIVE'); print('held', flush=True); time.sleep(600)"

    def hold():
        process = host.spawn("locker", ["python3", "-c", locker])
        process.wait_log("held")
        return process
    wait_for("the numbers are given", lambda: all(device["number"] for device in control.devices().values()))  # nothing else is to be saved
    for begin, said, end in (
            ("cat /dev/zero >all; true", "full", "rm all"), ("mount -o remount,ro .", "readonly", "mount -o remount,rw ."),
            ("mv control.db away", "No such file", "mv away control.db"),
            ("mv control.db away && cp old control.db", "replaced", "mv away control.db")):
        host.run(["sh", "-c", f"cd {control.folder} && cp -n control.db old && {begin}"])
        refuses_and_switches(control, said)
        host.run(["sh", "-c", f"cd {control.folder} && {end}"])
        wait_for("all is saved by itself", lambda: not control.call("GET", "/state")["notes"])
        wait_for("the row is final", lambda: outcomes(control.call("GET", "/log?problems=false")["rows"][0]) == {"tv": "active"})
    holder = hold()
    refuses_and_switches(control, "locked")
    holder.kill()
    control.call(*LOCK)
    equal([row["what"] for row in control.call("GET", "/log?problems=false")["rows"]], ["lock"] + ["switch"] * 5, "the log")


def undoes_by_number(control, screen):
    """As the Undo button of a message does, and once more as after a lost response."""
    request = control.call("POST", "/switch", {"screens": ["tv"], "source": "sat", "timeout_ms": 60000})["request"]
    screen.wait_shows("sat")
    control.call(*LOCK, 503)
    for _ in range(2):
        equal(outcomes(control.call("POST", "/undo", {"request": request, "timeout_ms": 60000})), {"tv": "saved"}, "undo")
        screen.wait_shows(None)


def test_a_request_is_undone_by_its_number_with_a_full_disk(lab):
    control = Control(lab.host("office"))
    control.host.run(["mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", control.folder])
    _, screen = room(lab, control)
    control.host.run(["sh", "-c", f"cat /dev/zero >{control.folder}/all; true"])
    undoes_by_number(control, screen)


def test_a_request_is_undone_by_its_number_with_a_damaged_database(lab):
    control, screen = room(lab)
    control.process.end()
    good = control.database.read_bytes()
    control.database.write_bytes(good[:4096] + b"\xaa" * (len(good) - 4096))
    control.start().wait_heard("tv", "sat")
    undoes_by_number(control, screen)
    equal(control.call("POST", "/undo", {"request": 1}, 503)["error"], "database", "a number that needs the log")


def test_a_damaged_or_newer_database_is_left_as_it_is(lab):
    control, _ = room(lab)
    control.process.end()
    sql(control.database, "PRAGMA user_version = 99")
    newer = control.database.read_bytes()
    sql(control.database, "PRAGMA user_version = 1")
    good = control.database.read_bytes()
    for content, said in ((newer, "newer"), (good[:4096] + b"\xaa" * (len(good) - 4096), "damaged")):
        for while_it_runs in (False, True):
            control.database.write_bytes(good if while_it_runs else content)
            control.start().wait_heard("tv", "sat")
            control.call("GET", "/log", status=200 if while_it_runs else 503)
            (control.folder / "new").write_bytes(content)
            (control.folder / "new").replace(control.database)
            refuses_and_switches(control, said)
            equal((control.process.end(), control.database.read_bytes() == content), (0, True), "its stop, and the file")


def test_an_older_database_is_copied_and_the_log_keeps_its_size(lab):
    control = Control(lab.host("office"), log={"rows": 5, "days": 1})
    sql(control.database, f"PRAGMA application_id = {int.from_bytes(b'yoke', 'big')}")
    older = control.database.read_bytes()
    control.start()
    for place in range(9):
        control.call("PUT", f"/rooms/r{place}")
    equal((control.folder / "control.db.version-0").read_bytes(), older, "the copy")
    first = control.call("GET", "/log?limit=3")
    rest = control.call("GET", f"/log?before={first['before']}&account=root")
    equal(([row["text"].split()[1] for row in first["rows"] + rest["rows"]], rest["before"]), (["r8:", "r7:", "r6:", "r5:", "r4:"], None), "rows")
    equal(control.call("GET", f"/log?after={first['rows'][2]['request']}")["rows"], first["rows"][:2], "the newest rows")
    sql(control.database, "UPDATE log SET time = time - 90000")
    control.call("DELETE", "/rooms/r0")
    equal((len(control.call("GET", "/log")["rows"]), control.call("GET", "/log?account=anna")["rows"]), (1, []), "after a day")


def test_a_wrong_configuration_is_named(lab):
    host = lab.host("office")
    for more, said in (({"mqtt": {}}, "not supported in this version"), ({"log": {"days": 0}}, "log.days"), ({"databse": "x"}, "database"),
                       ({"network": {"group": "10.0.0.1"}}, "network.group"), ({"network": {"port": 0}}, "network.port")):
        control = Control(host, **more)
        refused(control.yoke("control", "--config", control.config_file), 78, said)
    true("OPEN" in Control(host, psk_file=None).start().process.log(), "without a key")
