"""A file that is lost or cannot be read costs no upload and no CA."""

import contextlib
import itertools
import json
import os
import pathlib
import re
import sqlite3
from collections.abc import Iterator

import agent
from api import Client, token
from box_content import VIDEO, leftovers, playlist, start
from box_host import adopted_box
from case import equal, need_plain_build, need_strace, refused, true
from control import Control
from fake_encoder import JPEG
from lab import DEADLINE_S, Lab, wait_for
from renewal import DAY_S, Server
from start import files
from syscalls import first, traced_calls
from uploads import FileSource
from webhook import Webhook

FAILS_TO_READ = "/proc/self/mem"  # a regular file whose first page gives EIO
RENEW = ("control", "--renew-certificate")
AUTHORITY = ("authority.crt", "authority.key")


@contextlib.contextmanager
def broken(path: pathlib.Path, target: str) -> Iterator[None]:
    """The file is never missing, because a box would then write a new playlist."""
    aside, link = path.with_name(".aside"), path.with_name(".link")
    aside.hardlink_to(path)
    link.symlink_to(target)
    link.rename(path)
    yield
    true(path.is_symlink(), f"{path.name} was replaced or deleted")
    aside.rename(path)


def test_a_lost_playlist_returns_from_the_control_server(lab: Lab) -> None:
    control, box = adopted_box(lab)
    menu = FileSource(Client(control.host, token(control)), box)
    ids = [menu.upload(name, data)["id"] for name, data in (("lunch", JPEG), ("film", VIDEO), ("tea", JPEG))]
    menu.call("PUT", f"/files/{ids[0]}", {"seconds": 7, "days": ["sun"], "hours": "07:00-11:00"})
    menu.call("PUT", f"/files/{ids[2]}", {"paused": True})
    path, before = menu.folder / ".playlist.json", playlist(menu)

    def saved() -> object:
        with contextlib.closing(sqlite3.connect(control.database, timeout=DEADLINE_S)) as database:
            query = "SELECT value -> '$.export.playlist.files' FROM records WHERE kind = 'box_nodes' AND key = ?"
            return [json.loads(text or "null") for (text,) in database.execute(query, (menu.id,))]

    def wait_mended(what: str) -> None:
        wait_for(what, lambda: path.exists() and playlist(menu)[:3] == before, explain=saved)

    wait_for("the export", lambda: saved() == [before], explain=saved)
    box.cut_power()
    control.process.end()
    path.unlink()
    (menu.folder / ("0" * 16)).write_bytes(JPEG)  # uploaded after the last export
    box.boot()
    control.start()
    wait_mended("the playlist after a power cut")
    equal([row["name"] for row in playlist(menu)[3:]], ["0" * 16], "what the server does not know")
    equal(json.loads(path.read_text())["time_zone"], menu.listing()["time_zone"], "the zone of the hours")
    wait_for("the next export", lambda: saved() == [playlist(menu)], explain=saved)

    path.write_text("{")
    control.call("PUT", f"/boxes/{box.id}/nodes/{menu.id}", {"seconds": 9})
    exports = box.service.log().count("export from")
    control.process.end()
    control.start()
    wait_for("an export without the damaged playlist", lambda: box.service.log().count("export from") > exports)
    path.unlink()
    menu.listing()
    wait_mended("the playlist after the damaged one was deleted")


def test_an_unreadable_database_is_reported_to_the_webhook_of_its_backup(lab: Lab) -> None:
    control, laptop = Control(lab.host("office"), alerts={"after_s": 5}).start(), lab.host("laptop")
    hook = Webhook(laptop, address=laptop.address)
    control.call("PUT", "/alerts/webhook", {"url": hook.url})
    control.process.end()  # which makes the automatic backup
    good = control.database.read_bytes()
    control.database.write_bytes(good[:4096] + bytes(len(good) - 4096))
    control.start()
    equal(hook.next()["alert"]["code"], "server-database", "the alert")

    control.process.end()
    control.database.write_bytes(good)
    control.start().call("DELETE", "/alerts/webhook")
    control.process.end()
    with contextlib.closing(sqlite3.connect(control.database, isolation_level=None)) as database:
        database.execute("BEGIN EXCLUSIVE")
        control.start()
        wait_for("the backup's webhook", lambda: control.call("GET", "/alerts")["configured"])
    wait_for("the database's own settings", lambda: not control.call("GET", "/alerts")["configured"])


def test_uploads_survive_a_lost_playlist(lab: Lab) -> None:
    box, menu = start(lab)
    part = menu.begin("unfinished", len(VIDEO))["id"]
    menu.put(part, 0, VIDEO[:1000])
    contents = {menu.upload(name, data)["id"]: data for name, data in (("lunch", JPEG), ("film", VIDEO))}
    box.cut_power()
    (menu.folder / ".playlist.json").unlink()
    for path in [path for file in contents for path in menu.folder.glob(f"*{file}*")]:  # so the server knows none
        path.rename(path.with_name(re.sub("[0-9a-f]{16}", lambda match: match[0][::-1], path.name)))
    contents = {file[::-1]: data for file, data in contents.items()}
    os.link(next(menu.folder.glob(f".{part}*")), menu.folder / part)  # from an interrupted publication
    (menu.folder / "by-hand.png").write_bytes(JPEG)
    box.boot()
    wait_for("the folder is cleaned up", lambda: not (menu.folder / part).exists())
    listing = wait_for(
        "the box is back", lambda: (answer := menu.call("GET", "/files", status=None)).get("files") and answer
    )
    equal(
        [(file["id"], file["name"], file["bytes"]) for file in listing["files"]],
        [(file, file, len(contents[file])) for file in sorted(contents)],
        "the recovered files",
    )
    equal([upload["id"] for upload in listing["uploads"]], [part], "the unfinished uploads")
    lunch, film = contents
    equal(menu.call("GET", f"/files/{lunch}/picture"), JPEG, "a thumbnail")

    contents[menu.upload("drinks", JPEG)["id"]] = JPEG
    found = {row["file"]: (menu.folder / row["file"]).read_bytes() for row in playlist(menu)}
    true(found == contents, f"the files after an upload: {list(found)}")
    menu.call("PUT", f"/files/{lunch}", {"seconds": 7})
    menu.call("DELETE", f"/files/{film}")
    equal(leftovers(menu), {"by-hand.png", f".{part}-{len(VIDEO)}.part"}, "what the playlist does not name")


def test_a_failed_read_fails_the_request_and_drops_nothing(lab: Lab) -> None:
    _, menu = start(lab)
    lunch, film = menu.upload("lunch", JPEG)["id"], menu.begin("film", len(VIDEO))["id"]
    menu.put(film, 0, VIDEO[:1000])
    (menu.folder / ".lost.json").write_text('{"v": 1, "files": [{"file": "%s", "name": "tea"}]}' % ("0" * 16))
    part = next(menu.folder.glob(f".{film}*")).name
    lists = (".playlist.json", ".uploads.json", ".lost.json")
    for name, target in (*((name, FAILS_TO_READ) for name in lists), *((name, name) for name in (*lists, part))):
        with broken(menu.folder / name, target):
            text = menu.call("PUT", f"/files/{lunch}", {"seconds": 20}, 409)["text"]
            true("cannot use its disk" in text, f"{name}: {text}")
    listing = menu.listing()
    equal(
        ([upload["offset"] for upload in listing["uploads"]], [file["name"] for file in listing["lost"]]),
        ([1000], ["tea"]),
        "the unfinished and the lost files",
    )


def test_an_unreadable_authority_is_replaced_only_on_request(lab: Lab) -> None:
    server = Server(lab)
    before = files(server)
    server.clock.put(745 * DAY_S)
    for name in AUTHORITY:
        with broken(server.folder / name, FAILS_TO_READ):
            for words in ((*RENEW, "--keep-authority"), RENEW, ("control", "--make-certificate")):
                refused(server.yoke(*words, env=server.clock.env), 78, name, "Input/output error", "check the disk")
    equal(files(server), {**before, "page.crt.unfinished": b""}, "the files")
    (server.folder / "authority.key").unlink()
    (server.folder / "authority.key").symlink_to(FAILS_TO_READ)
    true("created a CA" in server.succeed("control", "--new-authority").out, "--new-authority")


def trace_renewal(server: Server, strace_options: list[str], *options: str) -> tuple[int, pathlib.Path]:
    trace = server.host.lab.dir / "trace"
    server.clock.put(745 * DAY_S)
    preload = [word for name, value in server.clock.env.items() for word in ("-E", f"{name}={value}")]
    argv = ["strace", "-f", "-y", "-o", trace, *preload, *strace_options, agent.YOKE, *RENEW, *options]
    return server.host.call(argv).returncode, trace


def test_no_single_failure_makes_a_renewal_replace_the_authority(lab: Lab) -> None:
    need_strace()
    need_plain_build("strace")
    server = Server(lab)
    before = files(server)
    failures = (("EIO", ()), ("EIO", ("--keep-authority",)), ("ENOENT", ("--keep-authority",)))
    for name, calls, (error, options) in itertools.product(AUTHORITY, ("openat", "%%stat"), failures):
        for number in itertools.count(1):
            (server.folder / "page.crt.unfinished").unlink(missing_ok=True)
            for page in ("page.crt", "page.key"):
                (server.folder / page).write_bytes(before[page])
            injection = ["-P", f"/etc/yoke-control/{name}", "-e", f"inject={calls}:error={error}:when={number}"]
            status, trace = trace_renewal(server, injection, *options)
            after = files(server)
            true(all(after[one] == before[one] for one in AUTHORITY), f"{injection} {options} has replaced the CA")
            if "INJECTED" not in trace.read_text():
                true(number > 1 and status == 0 and after["page.crt"] != before["page.crt"], f"{injection}: {status}")
                break


def test_a_renewal_is_on_disk_when_it_is_reported(lab: Lab) -> None:
    need_strace()
    need_plain_build("strace")
    status, trace = trace_renewal(Server(lab), ["-e", "trace=fsync,/^rename"])
    calls = traced_calls(trace)
    renamed = first(calls, 0, "new certificate", lambda call, args: call != "fsync" and '/page.crt"' in args)
    first(calls, renamed, "fsync of the folder", lambda call, args: call == "fsync" and "/yoke-control>" in args)
    equal(status, 0, "the exit status")
