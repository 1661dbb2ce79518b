"""A box's uploaded files, through the web API. tests/screen/box_uploads.py uses the real encoder."""

import concurrent.futures
import datetime
import fcntl
import json
import os

import api
from api import Client
from box_host import BoxHost, adopted_box
from case import equal, need_plain_build, need_program, true
from fake_encoder import JPEG
from lab import DEADLINE_S, Lab, wait_for
from syscalls import first, traced_calls
from uploads import FileSource, Json

MIB = 1 << 20
VIDEO = b"\0\0\0\0ftyp" + os.urandom(5 * MIB)
NAMES = ["../x", "-rf", "\N{SLICE OF PIZZA}" * 63 + "png", ".playlist.json", '%s "$(id)" <b>']


def start(lab: Lab) -> tuple[BoxHost, FileSource]:
    """The box has 20 MiB beyond its reserve."""
    control, box = adopted_box(lab)
    box.host.run(["mount", "-t", "tmpfs", "-o", "size=276m,mode=755", "tmpfs", "/var/lib/yoke-media"])
    return box, FileSource(Client(control.host, api.token(control)), box)


def resize_disk(box: BoxHost, size: int) -> None:
    box.host.run(["mount", "--options-mode=ignore", "-o", f"remount,size={size}", "/var/lib/yoke-media"])


def playlist(source: FileSource) -> list[Json]:
    return json.loads((source.folder / ".playlist.json").read_bytes())["files"]


def leftovers(source: FileSource) -> set[str]:
    listed = {name for row in playlist(source) for name in (row["file"], f".{row['file']}.jpg")}
    return set(os.listdir(source.folder)) ^ {*listed, ".playlist.json", ".uploads.json", ".source"}


def check_editing(menu: FileSource) -> None:
    ids = [menu.upload(name, JPEG)["id"] for name in NAMES]
    listing = menu.listing()
    equal(
        ([file["name"] for file in listing["files"]], os.listdir(menu.folder.parent)),
        (NAMES, [menu.id]),
        "names are labels",
    )
    equal(menu.call("GET", f"/files/{ids[0]}/picture"), JPEG, "the thumbnail")
    for order in (ids[1:], [ids[1], *ids[1:]], [ids[0] + "0", *ids[1:]]):
        equal(
            menu.call("PUT", "/files", {"revision": listing["revision"], "order": order}, 400)["field"], "order", order
        )
    menu.call("PUT", "/files", {"revision": listing["revision"], "order": ids[::-1]})
    equal(
        menu.call("PUT", "/files", {"revision": listing["revision"], "order": ids}, 409)["reason"],
        "conflict",
        "a second admin",
    )

    for file, day, expired in ((ids[0], "2020-02-29", True), (ids[1], "2099-01-01", False)):
        menu.call("PUT", f"/files/{file}", {"seconds": 7})
        row = next(row for row in menu.call("PUT", f"/files/{file}", {"last_day": day})["files"] if row["id"] == file)
        equal((row["seconds"], row["last_day"], row["expired"]), (7, day, expired), "an edited file")
    for body in ({"seconds": 0}, {"seconds": "7"}, {"seconds": 1.5}, {"last_day": "2030-02-30"}, {"path": "/"}):
        true(next(iter(body)) in menu.call("PUT", f"/files/{ids[0]}", body, 400)["text"], body)
    new = [menu.upload(name, JPEG + b"2")["id"] for name in NAMES[:2]]
    equal(
        [(row["file"], row["seconds"], "until" in row) for row in playlist(menu)[3:]],
        [(new[1], 7, True), (new[0], 7, False)],
        "replaced files",
    )
    menu.call("PUT", f"/files/{new[1]}", {"seconds": None, "last_day": None})
    equal(playlist(menu)[3].keys() & {"seconds", "last_day", "until"}, set(), "cleared times")
    menu.call("DELETE", f"/files/{ids[0]}", status=404)
    equal(len(menu.call("DELETE", f"/files/{ids[4]}")["files"]), 4, "files after a deletion")


def check_hours(menu: FileSource) -> None:
    """Leaves the source without files."""
    times = {"first_day": "2090-01-01", "last_day": "2090-01-08", "days": ["fri"], "hours": "22:00-02:00"}
    path = f"/files/{menu.upload('late', JPEG)['id']}"
    equal(menu.call("PUT", path, {**times, "hours": "10 pm"}, 400)["field"], "hours", "bad hours")
    menu.call("PUT", path, times)
    path = f"/files/{menu.upload('late', JPEG + b'2')['id']}"
    menu.client.call("PUT", "/site", {"time_zone": "Asia/Tokyo"})
    listing = wait_for(
        "the box has the new zone", lambda: (listing := menu.listing())["time_zone"] == "Asia/Tokyo" and listing
    )
    equal(
        {key: listing["files"][0][key] for key in (*times, "plays_now", "next_local")},
        {**times, "plays_now": False, "next_local": "2090-01-06 22:00"},
        "a replaced file",
    )
    equal(playlist(menu)[0]["until"], datetime.datetime.fromisoformat("2090-01-09T02:00+09:00").timestamp(), "its end")
    equal(
        [list(gap.values()) for gap in listing["gaps"]],
        [[None, "2090-01-06 22:00"], ["2090-01-07 02:00", None]],
        "the gaps",
    )
    true("paused" in menu.call("PUT", path, {"paused": 1}, 400)["text"], "a bad value")
    menu.call("PUT", path, {"paused": True})
    path = f"/files/{menu.upload('late', JPEG + b'3')['id']}"
    listing = menu.listing()
    equal(
        (
            [listing["files"][0][key] for key in ("paused", "hours", "next_local")],
            playlist(menu)[0]["paused"],
            listing["gaps"],
        ),
        ([True, times["hours"], None], True, [{"from_local": None, "until_local": None}]),
        "a paused file that was replaced",
    )
    equal(menu.call("PUT", path, {"paused": False})["files"][0]["next_local"], "2090-01-06 22:00", "a resumed file")
    menu.call("DELETE", path)


def check_refusals(menu: FileSource) -> None:
    before = (menu.folder / ".playlist.json").stat().st_mtime_ns
    for data, words in ((b"%PDF-1.7", "PDF"), (b"crash", "crashed")):
        error = menu.upload(NAMES[0], data, 409)
        equal((error["reason"], words in error["text"]), ("unplayable", True), error)
    wait_for(
        "the log names the file",
        lambda: any(
            (row.get("summary") or "").startswith(f"could not upload {NAMES[0]} on ")
            for row in menu.client.call("GET", "/log")["rows"]
        ),
    )
    for name, size, reason in (
        ("x" * 256, 1, "invalid"),
        ("a\nb", 1, "invalid"),
        ("a", 0, "unplayable"),
        ("a", 21 * MIB, "full"),
        ("a", 8 * 10**9 + 1, "too-large"),
        ("a", 2**63 - 1, "too-large"),
    ):
        equal(menu.begin(name, size, status=None).get("reason"), reason, (name, size))
    true("has 214.8 GB, and the limit is 8 GB" in menu.begin("a", 200 << 30, status=413)["text"], "a large size")
    parts = [menu.begin("a", 4, stamp=str(number))["id"] for number in range(16)]
    true("16 unfinished" in menu.begin("b", 4, status=409)["text"], "the limit of uploads")
    equal(
        (menu.put(parts[0], 1, b"x", 409)["reason"], menu.put(parts[0], 0, b"12345", 413)["reason"]),
        ("conflict", "too-large"),
        "pieces",
    )
    for part in parts:
        menu.call("DELETE", f"/files/{part}")
    wait_for(
        "a cancelled upload is not logged as a deletion",
        lambda: any(
            (row.get("summary") or "").startswith("cancelled an upload of a on ")
            for row in menu.client.call("GET", "/log")["rows"]
        ),
    )
    menu.put(parts[0], 0, b"x", 404)
    equal((menu.folder / ".playlist.json").stat().st_mtime_ns, before, "the playlist after refusals")


def check_parallel_requests(box: BoxHost, menu: FileSource) -> FileSource:
    """Two writers send the same pieces while root is stuck in adding a source, which is returned."""
    with concurrent.futures.ThreadPoolExecutor(3) as pool, box.systemd.held() as stuck:
        adding = pool.submit(FileSource, menu.client, box, "Adverts")
        true(stuck.wait(DEADLINE_S), "root runs systemctl")
        file = menu.begin("film", len(VIDEO))["id"]
        for begin, end, outcomes in ((0, 2 * MIB, {False, "conflict"}), (2 * MIB, None, {True})):
            writers = [pool.submit(menu.put, file, begin, VIDEO[begin:end], None) for _ in range(2)]
            equal(
                {writer.result().get("reason") or writer.result()["done"] for writer in writers},
                outcomes,
                "two writers",
            )
        true((menu.folder / file).read_bytes() == VIDEO and not adding.done(), "the file is complete before root is")
    return adding.result()


def check_full_disk(box: BoxHost, menu: FileSource, adverts: FileSource) -> None:
    part = adverts.begin("large", 10 * MIB)["id"]
    equal(menu.begin("large", 10 * MIB, status=409)["reason"], "full", "space that another source's upload needs")
    equal(
        menu.client.call("GET", f"/boxes/{box.id}")["free_bytes"],
        menu.listing()["free_bytes"],
        "the free space of box and source",
    )
    resize_disk(box, 256 * MIB)
    equal(adverts.put(part, 0, b"x", 409)["reason"], "full", "a disk that has filled up since")
    disk = os.statvfs(menu.folder)
    resize_disk(box, (disk.f_blocks - disk.f_bfree) * disk.f_frsize)
    adverts.call("DELETE", f"/files/{part}")
    menu.call("DELETE", f"/files/{playlist(menu)[-1]['file']}")
    resize_disk(box, 276 * MIB)


def check_cache(box: BoxHost, client: Client) -> None:
    """The cache shares the disk of the uploads."""
    box.host.run(
        [
            "sh",
            "-ec",
            "mount -t tmpfs -o mode=755 tmpfs /var/cache; mkdir /var/cache/yoke /var/lib/yoke-media/.cache; "
            "mount --bind /var/lib/yoke-media/.cache /var/cache/yoke",
        ]
    )
    films = FileSource(client, box, "Films")
    before, cache = films.listing()["free_bytes"], box.host.root / f"var/cache/yoke/{films.id}.cache"
    cache.mkdir(0o755)
    (cache / "copy").write_bytes(bytes(5 * MIB))
    claim = os.open(cache, os.O_RDONLY)
    fcntl.flock(claim, fcntl.LOCK_EX)  # as yoke-cache does
    equal(films.listing()["free_bytes"], before, "the free space with a running source's prepared video")
    os.close(claim)
    equal(films.listing()["free_bytes"], before - 5 * MIB, "the free space with a stopped source's")
    client.call("DELETE", f"/boxes/{box.id}/nodes/{films.id}")
    true(not cache.exists(), "the cache of a removed source")


def check_large_file(box: BoxHost, menu: FileSource) -> None:
    """A hole stands for the first 4 GiB."""
    resize_disk(box, 5000 * MIB)
    file = menu.begin("long", 2**32 + 9)["id"]
    menu.put(file, 0, b"x")
    os.truncate(next(menu.folder.glob(f".{file}*")), 2**32 + 1)
    equal(menu.put(file, 1, b"x", 409)["reason"], "conflict", "an offset that is equal in its low 32 bits")
    equal(
        [menu.put(file, 2**32 + 1, b"x")["offset"], menu.begin("long", 2**32 + 9)["offset"]],
        [2**32 + 2] * 2,
        "the offset",
    )
    menu.call("DELETE", f"/files/{file}")
    resize_disk(box, 276 * MIB)


def check_log(box: BoxHost, menu: FileSource) -> None:
    service, file, burst = box.service, playlist(menu)[0]["file"], 30
    assert service is not None
    for _ in range(burst):
        menu.call("GET", f"/files/{file}/picture")
        menu.call("GET", f"/files/{'0' * 16}/picture", status=404)
    wait_for("every request is logged", lambda: service.log().count("thumbnail from") > 2 * burst, explain=service.log)
    log = service.log().replace(box.id, "")  # it can begin with "box-rf"
    true(not any(name in log for name in NAMES), f"requests are logged without arguments: {log}")


def check_power_cut(box: BoxHost, menu: FileSource) -> None:
    film, old, image = (
        menu.begin(name, size)["id"] for name, size in (("film", len(VIDEO)), ("old", 9), ("image", len(JPEG)))
    )
    for offset in (0, 1000):
        menu.put(film, offset, VIDEO[offset : offset + 1000])
    equal(menu.begin("film", len(VIDEO)), {"v": 1, "type": "box", "id": film, "offset": 2000}, "resuming")
    (box.programs / "yoke-encoder").chmod(0o644)
    equal(menu.upload("image", JPEG, 409)["reason"], "failed", "a check that cannot run")
    (box.programs / "yoke-encoder").chmod(0o755)
    equal(menu.upload("image", JPEG)["id"], image, "the kept upload")

    box.cut_power()
    # What a cut can leave: a size without its data, and a publication before and after the playlist was written.
    next(menu.folder.glob(f".{film}*")).write_bytes(VIDEO[:1000] + bytes(1000))
    os.link(menu.folder / image, menu.folder / f".{image}-{len(JPEG)}.part")
    for name in ("0" * 16, f".{'0' * 16}.jpg", f".{'0' * 16}-9.part", f"..playlist.json.{'0' * 16}.tmp"):
        (menu.folder / name).touch()
    os.utime(next(menu.folder.glob(f".{old}*")), (0, 0))
    box.boot()
    wait_for(
        "the folder is cleaned up",
        lambda: leftovers(menu) == {f".{film}-{len(VIDEO)}.part"},
        explain=lambda: str(leftovers(menu)),
    )
    equal([(part["id"], part["offset"]) for part in menu.listing()["uploads"]], [(film, 1000)], "the uploads")
    equal(menu.put(film, 2000, b"x", 409)["reason"], "conflict", "a client that has missed the cut")
    menu.upload("film", VIDEO)
    true([(menu.folder / row["file"]).read_bytes() for row in playlist(menu)] == [JPEG, VIDEO], "both files are intact")

    menu.begin("lost", 9)
    (menu.folder / ".uploads.json").write_bytes(bytes(100))
    menu.upload("image", JPEG)
    equal((len(playlist(menu)), leftovers(menu)), (2, set()), "the folder after its list of uploads was damaged")

    (menu.folder / ".playlist.json").write_text("{")
    true(
        "damaged" in menu.begin("new", 1, status=409)["text"] and (menu.folder / film).exists(),
        "a damaged list deletes nothing",
    )


def test_files_survive_bad_input_a_full_disk_and_a_power_cut(lab: Lab) -> None:
    box, menu = start(lab)
    check_hours(menu)
    check_editing(menu)
    check_refusals(menu)
    adverts = check_parallel_requests(box, menu)
    check_large_file(box, menu)
    check_full_disk(box, menu, adverts)
    equal((leftovers(menu), "Problem" in box.notice()), (set(), False), "the folder and the TV")
    check_log(box, menu)
    check_cache(box, menu.client)
    check_power_cut(box, adverts)


def test_a_piece_is_synced_before_a_list_refers_to_it(lab: Lab) -> None:
    """Killing the service cannot show this, because the page cache survives."""
    need_program("strace")
    need_plain_build("strace")
    box, menu = start(lab)
    trace = lab.dir / "trace"
    box.cut_power()
    box.boot(through=["strace", "-f", "-y", "-o", trace, "-e", "trace=write,fsync,fdatasync,/^link,/^rename"])
    file = menu.begin("image", len(JPEG))["id"]
    menu.put(file, 0, JPEG[:2])
    true(menu.put(file, 2, JPEG[2:])["done"], "the upload is complete")
    calls, part, kept = traced_calls(trace), f"/.{file}-{len(JPEG)}.part>", 0
    box.cut_power()  # otherwise the tracer's child counts as a stray process

    for piece, listing in (("first", ".uploads.json"), ("last", ".playlist.json")):
        wrote = first(calls, kept, f"write of the {piece} piece", lambda call, args: call == "write" and part in args)
        synced = first(
            calls, wrote, f"sync of the {piece} piece", lambda call, args: call.endswith("sync") and part in args
        )
        listed = first(
            calls,
            wrote,
            f"new {listing}",
            lambda call, args, listing=listing: call.startswith("rename") and f'{listing}"' in args,
        )
        true(
            synced < listed, f"{listing} is replaced (call {listed}) before the {piece} piece is synced (call {synced})"
        )
        kept = first(
            calls, listed, "fsync of the folder", lambda call, args: call == "fsync" and f"/{menu.id}>" in args
        )
