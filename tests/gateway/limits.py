"""Wrong links, bad reports, stopped readers and full hosts."""

import json
import signal
import socket

import case
import viewer
from gateway import PORT, BrowserScreen
from lab import wait_for
from patio import CLOSED, HIDDEN, Patio, wait_moving
from reader import REPORT, Reader, request
from screen import make_picture
from ticket import Ticket, stream_status


def test_wrong_links_are_limited_and_never_logged(lab):
    patio, guest, tablet = Patio(lab), lab.host("guest"), lab.host("tablet")
    screen = patio.screen
    reader = Reader(guest, screen)
    wrong = [f"zzzzzzzzzzzzzz{number:02}" for number in range(25)]
    case.equal(request(guest, screen, "/").status, 200, "the empty page")
    for path in (
        "/patio",
        f"/{Ticket(guest, screen.link).hex}/other",
        "/" + "z" * 2000,
        f"/{screen.config['driver']['link_sha256']}/stream",
        *(
            f"/{Ticket(guest, screen.link, code).hex}/stream"
            for code in (
                "",
                screen.code[:-1],
                f"{screen.code}0",
                screen.config["driver"]["link_sha256"],
                *[wrong[0]] * 30,
            )
        ),
    ):
        response = request(guest, screen, path)
        case.equal((response.status, b"patio" in response.read().lower()), (404, False), path)
    case.equal([stream_status(guest, screen.link, code) for code in wrong], [404] * 20 + [429] * 5, "wrong links")
    case.equal(stream_status(guest, screen.link), 429, "a right guess beyond the limit")
    case.equal(reader.report(), 200, "a page that was already open at that address")
    case.equal(
        stream_status(tablet, screen.link, f"{screen.code[:8].upper()}-{screen.code[8:]}"),
        200,
        "a typed link from another address",
    )
    written = lab.logs(10**6) + json.dumps([screen.status(), patio.announced()])
    case.equal([code for code in (screen.code, *wrong) if code[:8] in written.lower()], [], "links in logs and status")


def test_bad_reports_change_nothing(lab):
    patio = Patio(lab)
    patio.film("red")
    patio.switch("red")
    patio.wait_active(CLOSED)
    reader, mark = Reader(lab.host("tablet"), patio.screen), patio.observer.mark()
    for body in (b"", b"{}", b"null", b"[" * 500, b"\xff\0", json.dumps(REPORT)[:-1], json.dumps(REPORT) + "x"):
        case.equal(reader.post(body), 400, repr(body))
    for value in (-1, 2**32, 10**30, 1.5, "7", None, True):
        case.equal(reader.report(hidden=True, frames=value), 400, f"frames {value!r}")
    for size in (600, 20000):
        case.equal(reader.report(hidden=True, padding="x" * size), 413, f"{size} bytes")
    case.equal(reader.report("other", hidden=True), 409, "a page without the stream")
    case.equal(reader.colours(), {"red"}, "the stream")
    patio.wait_active(CLOSED)
    case.equal(patio.codes_since(mark), CLOSED, "the status")
    case.equal(reader.report(hidden=True), 200, "a valid report")
    patio.wait_active(HIDDEN)


def test_a_stopped_reader_skips_ahead_and_delays_nobody(lab):
    patio = Patio(lab)
    patio.loop("red", make_picture(lab.dir / "red.ts", "red", "-b:v", "3M", "-vf", "noise=alls=20:allf=t"))
    office = patio.gateway.screen("office")
    patio.switch("red", "office")
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        patio.watch(tablet, "red")
        reader, mark = Reader(tablet.host, office), patio.observer.mark()
        case.equal(reader.colours(), {"red"}, "the reader's video")
        wait_for("the other screen plays on", lambda: wait_moving(tablet, "red") and len(patio.announced(mark)) >= 6)
        case.equal(patio.codes_since(mark), set(), "its faults")
        case.equal(reader.colours(), {"red"}, "a new sequence, from a keyframe")


def test_a_host_serves_sixteen_screens(lab):
    patio, tablet = Patio(lab), lab.host("tablet")
    patio.film("red")
    patio.film("blue")
    screens = [patio.screen, *(patio.gateway.screen(f"tv-{number}") for number in range(2, 17))]
    colours = ["red", "blue"] * 8
    for screen, colour in zip(screens, colours, strict=True):
        patio.switch(colour, screen.id)
    readers = [Reader(tablet, screen) for screen in screens]
    case.equal([reader.colours() for reader in readers], [{colour} for colour in colours], "each link's picture")
    case.equal({reader.report() for reader in readers}, {200}, "reports from one address")
    extra = patio.gateway.screen("tv-17")
    patio.switch("red", extra.id)
    patio.expect_why("16 browser screens", "another host", node=extra.id)
    screens[-1].stop()
    patio.wait_active(CLOSED, extra.id)
    case.equal(Reader(tablet, extra).colours(), {"red"}, "the picture in the freed place")


def test_a_busy_port_and_a_copied_link_are_explained(lab):
    patio = Patio(lab)
    patio.image("red")
    patio.switch("red")
    patio.gateway.process.end()
    patio.wait_fault("gateway-missing")
    with patio.screen.host.entered():
        other = socket.create_server(("", PORT))
    with other:
        patio.gateway.start()
        patio.expect_why(str(PORT))
    patio.wait_active(CLOSED)
    copy = BrowserScreen(patio.screen.host, "copy")
    copy.set_code(patio.screen.code)
    copy.start()
    patio.switch("red", "copy")
    patio.expect_why("patio has the same link", node="copy")


def test_a_hung_gateway_is_not_healthy(lab):
    patio = Patio(lab)
    patio.film("red")
    patio.switch("red")
    patio.wait_active(CLOSED)
    patio.gateway.process.signal(signal.SIGSTOP)
    patio.wait_fault("gateway-failed")
    patio.expect_why("not responding")
    patio.gateway.process.signal(signal.SIGCONT)
    patio.wait_active(CLOSED)
