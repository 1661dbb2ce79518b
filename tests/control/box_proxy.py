"""How the control server passes uploads on to a real box."""

import concurrent.futures
import http.client
import json
import random
import ssl

import api
from api import Client
from avahi import start_bus
from box_host import FAKE_ENCODER, BoxHost
from case import equal, true
from lab import Lab, wait_for
from web_network import make_certificate, with_tls

PIECE = random.Random(1).randbytes(4 << 20)
RAW = {"Content_Type": "application/octet-stream"}


def stall(client: Client, path: str) -> http.client.HTTPConnection:
    """Returns once the server has given the piece a place. It serves connections in no fixed order."""
    connection = client.send(
        "PUT", f"/api/v1{path}", None, Content_Length=str(len(PIECE)), Expect="100-continue", **RAW
    )
    true(connection.sock.recv(100).startswith(b"HTTP/1.1 100 "), "the server asks for the body")
    connection.sock.sendall(b"x")
    return connection


def test_pieces_need_permission_and_wait_their_turn(lab: Lab) -> None:
    control = with_tls(lab, lab.host("office"))
    make_certificate(control)
    start_bus(control.host)
    control.start()
    box = BoxHost(lab, encoder=FAKE_ENCODER).boot()
    control.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "address": box.host.address})
    trust = ssl.create_default_context(cafile=lab.dir / "authority.crt")
    boss, chef, stranger = (Client(control.host, None, control.host.address, trust) for _ in range(3))
    boss.sign_in(token=api.token(control))
    chef.sign_in(token=api.token(control, "chef", "viewer", []))
    menu = boss.call("POST", f"/boxes/{box.id}/nodes", {"type": "files", "name": "Menu"})["node"]
    control.wait_heard(menu)
    source = f"/sources/{menu}"
    uploads = [
        boss.call("POST", f"{source}/uploads", {"name": f"{number}.mp4", "bytes": 2 * len(PIECE), "stamp": "1"})["id"]
        for number in range(6)
    ]
    first, small, *others = (f"{source}/uploads/{upload}?offset=0" for upload in uploads)

    stranger.call("PUT", first, PIECE, 401, **RAW)
    chef.call("PUT", first, PIECE, 403, **RAW)
    events = chef.call("GET", "/events")
    boss.call("PUT", "/accounts/chef", {"content": [menu]})
    view = api.until(events, what="source")["source"]
    equal((view["id"], view["box"], view["content"]), (menu, box.id, True), "the granted source")
    for origin in (None, "https://other.example"):
        chef.call("PUT", first, None, 403, Origin=origin, **RAW)
    chef.call("PUT", first, None, 400, Content_Type="text/plain")
    true("4 MiB" in chef.call("PUT", first, PIECE + b"x", 413, **RAW)["text"], "the limit is stated")

    # Two stalled pieces fill the account's share. Its others wait, but not those of another account.
    stalled = [stall(chef, first) for _ in range(2)]
    waiting = chef.send("PUT", f"/api/v1{small}", b"x", **RAW)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        sent = [pool.submit(chef.call, "PUT", path, PIECE, **RAW) for path in others]
        equal(boss.call("PUT", first, PIECE, **RAW)["offset"], len(PIECE), "another account's piece")
        equal(
            sum(upload["offset"] for upload in chef.call("GET", f"{source}/files")["uploads"]),
            len(PIECE),
            "the bytes so far",
        )
        for connection in stalled:
            connection.close()
        equal([one.result()["offset"] for one in sent], [len(PIECE)] * len(others), "the pieces that waited")
    equal(json.load(waiting.getresponse())["offset"], 1, "the short piece that waited")
    equal(
        sum(path.read_bytes().startswith(PIECE) for path in box.media.rglob("*") if path.is_file()),
        1 + len(others),
        "intact pieces",
    )
    equal(chef.call("PUT", first, b"x", 409, **RAW)["reason"], "conflict", "a repeated piece")

    # The next piece that waits reports what became of those that did not.
    at = small.removesuffix("0")
    equal(
        [chef.call("PUT", f"{at}{offset}&wait=0", b"ab", **RAW)["offset"] for offset in (1, 3, 9)],
        [3, 5, 11],
        "unconfirmed offsets",
    )
    true("has 5 bytes" in chef.call("PUT", f"{at}11", b"x", 409, **RAW)["text"], "the gap is reported")
    true("expected 0 or 1" in chef.call("PUT", f"{at}5&wait=no", b"x", 400, **RAW)["text"], "the values are named")

    thumbnails = [chef.send("GET", f"/api/v1{source}/files/{uploads[0]}/picture?v={number}") for number in range(50)]
    equal({json.load(one.getresponse())["reason"] for one in thumbnails}, {"unknown"}, "the box's replies to a burst")

    boss.call("DELETE", f"/boxes/{box.id}/nodes/{menu}")
    wait_for("the source is gone", lambda: not boss.call("GET", "/state")["sources"])
    box.cut_power()
    true(
        f"Bar TV at {box.host.address} is offline" in boss.call("POST", f"/boxes/{box.id}/report", None, 503)["text"],
        "the cause",
    )
    equal(
        [row["summary"] for row in boss.call("GET", "/log")["rows"] if row["what"] == "box"],
        ["could not create a report on Bar TV", "removed Menu on Bar TV", "added Menu on Bar TV"],
        "the log",
    )
    true(f"Bar TV at {box.host.address} is offline" in control.yoke("log").out, "yoke log prints the cause")
