"""The picture and its sound return without a touch."""

import os
import signal
import time

import case
from lab import wait_for
from patio import CLOSED, Patio, in_both_browsers, is_audible
from reader import Reader
from screen import PORT, make_picture


@in_both_browsers
def a_cut_network(patio, tablet):
    patio.film("red")
    patio.film("blue")
    patio.watch(tablet, "red")
    tablet.host.unplug()
    patio.switch("blue")
    time.sleep(10)
    patio.wait_active(CLOSED)
    tablet.wait_colour("black")
    case.true("No connection" in tablet.text("#notice"), "the page says why")
    tablet.host.plug()
    case.equal(patio.wait_playing(tablet, "blue") - {"black"}, {"blue"}, "colours after the cut")
    case.true(is_audible(tablet) and not tablet.text("#notice"), "sound, and no notice")


@in_both_browsers
def restarts(patio, tablet):
    source, gateway, screen = patio.film("red"), patio.gateway, patio.screen
    patio.watch(tablet, "red")
    for programs in ([gateway], [screen], [source], [screen, gateway]):
        for program in programs:
            program.process.kill()
        tablet.wait_colour("black")
        for program in programs:
            program.start()
        patio.wait_playing(tablet, "red")
        case.true(is_audible(tablet), f"sound after a restart of {programs[0].id}")
    for number in (signal.SIGKILL, signal.SIGSTOP):
        (child,) = gateway.children()
        os.kill(child, number)
        wait_for("another child", lambda child=child: set(gateway.children()) - {child})
        patio.wait_playing(tablet, "red")


@in_both_browsers
def lost_packets(patio, tablet):
    case.need_program("nft")
    patio.loop("red", make_picture(patio.lab.dir / "red.ts", "red", "-b:v", "1M", "-vf", "noise=alls=20:allf=t"))
    patio.watch(tablet, "red")
    mark = patio.observer.mark()
    patio.screen.host.lose(5, PORT)
    patio.wait_fault("packet-loss")
    for _ in range(50):
        case.true(any(tablet.screenshot().rgb(0.5, 0.3)), "the picture may be damaged, but not black")
        time.sleep(0.1)
    patio.screen.host.lose(20, PORT)
    patio.open(tablet)  # this page has never seen that its codecs work
    time.sleep(10)
    patio.screen.host.run(["nft", "flush ruleset"])
    patio.wait_playing(tablet, "red")
    case.true(is_audible(tablet), "sound")
    case.equal(
        {code for code in patio.codes_since(mark) if "unsupported" in code}, set(), "blame for the browser's codecs"
    )


def test_frames_from_before_an_outage_are_not_sent_after_it(lab):
    case.need_program("nft")
    patio, tablet = Patio(lab), lab.host("tablet")
    paint = patio.desktop("red")
    patio.switch("desktop")
    case.equal(Reader(tablet, patio.screen).colours(), {"red"}, "before the outage")
    patio.screen.host.lose(100, PORT)
    paint("blue")
    time.sleep(4)  # the length of the outage
    reader = Reader(tablet, patio.screen)
    patio.screen.host.lose(0, PORT)
    case.equal(reader.colours(), {"blue"}, "after the outage")
