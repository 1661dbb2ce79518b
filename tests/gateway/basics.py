"""The quick tests, which .ci/run includes."""

import os
import pathlib
import signal

import case
import viewer
from gateway import Gateway
from lab import wait_for
from patio import CLOSED, MUTED, Patio, is_audible, seal_of, wait_moving
from reader import Reader
from ticket import stream_status


def test_a_browser_plays_switches_and_closes(lab):
    patio = Patio(lab)
    sources = patio.film("red"), patio.image("blue")
    case.true(all(map(seal_of, sources)), "the sources are encrypted by default")
    patio.switch("red")
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        tablet.open(f"{patio.screen.link[:-4]} {patio.screen.link[-4:]}/")  # typed with a space and a slash
        wait_moving(tablet, "red")
        patio.wait_active(MUTED)
        tablet.keys("Enter")
        tablet.wait("sound", lambda: is_audible(tablet))
        patio.switch("blue")
        tablet.wait_colour("blue")
        patio.wait_active()
        patio.set("message=<b>Last</b> orders")
        tablet.wait("the message", lambda: tablet.text("#message") == "<b>Last</b> orders")
    patio.wait_active(CLOSED)


def test_links_and_the_port_end_with_their_screen(lab):
    gateway, tablet = Gateway(lab.host("box")), lab.host("tablet")
    case.true(not gateway.is_listening(), "no port without a screen")
    screen = gateway.screen("patio")
    reader, old = Reader(tablet, screen), screen.code
    screen.renew_link()
    reader.wait_end()
    wait_for("the new link", lambda: stream_status(tablet, screen.link) == 200)
    case.equal(stream_status(tablet, screen.link, old), 404, "the old link")
    reader = Reader(tablet, screen)
    screen.stop()
    reader.wait_end()
    wait_for("the port is closed", lambda: not gateway.is_listening())


def test_the_child_is_confined_and_replaced(lab):
    case.need_tracing()
    patio = Patio(lab)
    patio.film("red")
    patio.switch("red")
    reader = Reader(lab.host("tablet"), patio.screen)
    case.equal(reader.colours(), {"red"}, "the video")
    (child,) = patio.gateway.children()
    folder = pathlib.Path(f"/proc/{child}")
    own, parent = (
        dict(line.split(":", 1) for line in pathlib.Path(f"/proc/{pid}/status").read_text().splitlines())
        for pid in (child, patio.gateway.process.pid)
    )
    case.true(int(own["Seccomp_filters"]) > int(parent["Seccomp_filters"]), "the child has its own seccomp filter")
    case.equal(
        [os.readlink(path).split(":")[0] for path in folder.glob("fd/*") if os.readlink(path) != os.devnull],
        ["socket", "socket"],
        "it holds only the stream and its channel",
    )
    os.kill(child, signal.SIGKILL)
    wait_for("another child", lambda: set(patio.gateway.children()) - {child})
    case.equal(reader.colours(), {"red"}, "the video afterwards")
