"""The status follows what the browser shows, and never blames the source for the browser."""

import signal

import case
import viewer
from lab import wait_for
from patio import CLOSED, HIDDEN, MUTED, STALLED, Patio, in_both_browsers, is_audible, video, wait_moving
from reader import Reader
from ticket import Ticket


@in_both_browsers
def closed_hidden_and_stalled_pages(patio, tablet):
    patio.film("red")
    patio.film("blue")
    patio.image("yellow")
    patio.set("fallback=yellow")
    patio.switch("red")
    patio.expect_lasting(CLOSED)
    mark = patio.observer.mark()
    patio.open(tablet)
    patio.wait_playing(tablet, "red")

    tab = tablet.new_tab()
    patio.expect_lasting(HIDDEN)
    patio.switch("blue")
    patio.wait_active(HIDDEN)
    tablet.show_tab(tab)
    patio.wait_playing(tablet, "blue")

    patio.set("mute=on")
    video(
        tablet, "video.play = () => Promise.reject({name: 'NotAllowedError'}), video.pause()"
    )  # as if all autoplay were blocked
    patio.expect_lasting(STALLED)
    case.true(tablet.text("#hint"), "the page asks for a press")
    video(tablet, "delete video.play")
    patio.wait_playing(tablet, "blue")

    tablet.signal(signal.SIGSTOP)
    patio.wait_active(CLOSED)
    tablet.signal(signal.SIGCONT)
    patio.wait_playing(tablet, "blue")

    tablet.open("about:blank")
    patio.wait_active(CLOSED)
    case.equal(patio.codes_since(mark) - MUTED, CLOSED | HIDDEN | STALLED, "all faults and warnings")
    case.true(not any("showing" in body for body in patio.announced(mark)), "the fallback never started")


@in_both_browsers
def the_newest_browser_takes_over(patio, tablet):
    patio.film("red")
    patio.watch(tablet, "red")
    with type(tablet)(patio.lab, patio.lab.host("phone")) as phone:
        phone.open(patio.screen.link)
        tablet.wait_state("replaced")
        tablet.wait_colour("black")
        case.true("Another browser" in tablet.text("#notice"), "the previous browser says so")
        wait_moving(phone, "red")
        patio.expect_lasting(MUTED)
        case.equal(tablet.run("return document.body.dataset.state"), "replaced", "the previous browser waits")

        tab = phone.new_tab()
        patio.wait_playing(tablet, "red")
        patio.expect_lasting(set())
        phone.show_tab(tab)
        phone.wait_state("replaced")
        phone.keys("Enter")
        tablet.wait_state("replaced")
        patio.wait_playing(phone, "red")
    patio.wait_playing(tablet, "red")
    case.true(is_audible(tablet), "the picture returns with sound, without a press")


def test_a_page_that_loads_in_the_background_waits(lab):
    patio = Patio(lab)
    holder = Reader(lab.host("tv"), patio.screen)
    with viewer.Chromium(lab, lab.host("phone")) as phone:
        phone.devtools(
            "Page.addScriptToEvaluateOnNewDocument",
            source="Object.defineProperty(document, 'hidden', {value: true, configurable: true})",
        )
        phone.open(patio.screen.link)
        phone.wait_state("replaced")
        case.equal(holder.report(), 200, "the other page keeps the screen")
        phone.run("delete document.hidden")
        phone.wait_state("connected")


def test_only_a_visible_page_replaces_one_that_has_left(lab):
    patio, phone = Patio(lab), lab.host("phone")

    def resume(query):
        return Ticket(phone, patio.screen.link).request(f"stream?page=other&{query}").status

    holder = Reader(phone, patio.screen)
    case.equal(resume("resume=visible"), 409, "before the first report")
    holder.report(hidden=True)
    case.equal([resume("resume"), resume("resume=visible")], [409, 200], "a hidden page")
    holder = Reader(phone, patio.screen)
    holder.report()
    wait_for("a silent page is replaced", lambda: resume("resume=visible") == 200)


@in_both_browsers
def a_renewed_link_ends_the_picture(patio, tablet):
    patio.film("red")
    patio.watch(tablet, "red")
    patio.screen.renew_link()
    tablet.wait_state("unknown-link")
    tablet.wait_colour("black")
    case.true("new link" in tablet.text("#notice"), "the remedy")
    case.true("or its screen is offline" in tablet.text("#notice"), "the gateway cannot tell which")
    tablet.run("window.isOld = true; location.hash += 'x'")
    tablet.wait("another link loads the page again", lambda: tablet.run("return !window.isOld"))
    tablet.wait_state("unknown-link")
    case.equal(tablet.run("advance(); return element('hint').hidden"), True, "a wrong link offers no sound")
    tablet.keys("Enter")
    patio.wait_active(CLOSED)
    case.true(tablet.run("return !document.fullscreenElement"), "the address can still be corrected")
    patio.watch(tablet, "red")
