"""Tickets, and the forms in which a link can arrive."""

import case
import embedding
import viewer
from gateway import Gateway
from patio import Patio, in_all_browsers, in_browsers, wait_moving
from reader import Reader, request
from ticket import Ticket, stream_status
from wiretap import Wiretap

OFFERS_KEPT = 256


def test_a_ticket_opens_one_stream(lab):
    gateway, tablet = Gateway(lab.host("box")), lab.host("tablet")
    screen = gateway.screen("patio")
    early, reader = Ticket(tablet, screen.link), Reader(tablet, screen)
    case.equal(reader.ticket.request("stream?page=reader").status, 410, "a repeated request")
    waiting = Ticket(tablet, screen.link)
    case.equal(
        [waiting.request(route).status for route in ("stream?page=other&resume", "stream?page=other")],
        [409, 410],
        "a refused request, and the same as a takeover",
    )
    case.equal(reader.report(), 200, "the first page keeps the screen")
    case.equal(early.request("stream").status, 200, "an unused ticket that is older than the others")

    forgotten = Ticket(tablet, screen.link)
    for _ in range(OFFERS_KEPT):
        request(tablet, screen, "/offer").read()
    case.equal(forgotten.request("stream").status, 410, "a ticket whose offer is no longer kept")

    stale = Ticket(tablet, screen.link)
    gateway.process.end()
    gateway.start()
    gateway.process.wait_until("the gateway's port", gateway.is_listening)
    case.equal(stale.request("stream").status, 410, "a ticket from before a restart")


def test_a_ticket_may_have_more_after_its_code(lab):
    screen, tablet = Gateway(lab.host("box")).screen("patio"), lab.host("tablet")
    for ending in ("?t=1700000000", "&t=1", "#qr", "%23qr", "%3E", "/", ")."):
        case.equal(stream_status(tablet, screen.link, screen.code + ending), 200, ending)
        case.equal(stream_status(tablet, screen.link, screen.code[:-1] + ending), 404, f"a short code with {ending}")


def test_damaged_tickets_are_refused(lab):
    screen, tablet = Gateway(lab.host("box")).screen("patio"), lab.host("tablet")
    for name, damage in {
        "cut short": lambda text: text[:-2],
        "without a box": lambda text: text[:112],
        "an odd length": lambda text: text + "0",
        "too long": lambda text: text + "00" * 48,
        "far too long": lambda text: text * 20,
        "not hex": lambda text: text + "zz",
        "a key of zeros": lambda text: "0" * 64 + text[64:],
    }.items():
        ticket = Ticket(tablet, screen.link)
        case.equal(request(tablet, screen, f"/{damage(ticket.hex)}/stream").status, 404, name)
    case.equal(stream_status(tablet, screen.link, screen.code.ljust(63, "-")), 200, "the longest ticket")


def test_a_code_in_the_path_is_only_redirected(lab):
    screen, tablet = Gateway(lab.host("box")).screen("patio"), lab.host("tablet")
    reader = Reader(tablet, screen)
    for code in (screen.code, "z" * 16):
        for path in (f"/{code}", f"/{code[:8].upper()}-{code[8:12]}%20{code[12:]}/"):
            response = request(tablet, screen, path)
            case.equal((response.status, response.getheader("Location")), (301, f"/#{code}"), path)
        case.equal(request(tablet, screen, f"/{code}/stream?page=old").status, 404, "a stream for the code")
        response = request(tablet, screen, f"/%23{code}")
        case.equal((response.status, response.getheader("Location")), (301, f"./#{code}"), "an escaped #")
        case.equal(request(tablet, screen, f"/%23{code}/").getheader("Location"), f"../#{code}/", "with a slash")
    case.equal(reader.report(), 200, "the open page keeps the screen")


@in_all_browsers
def a_stored_link_plays(patio, tablet):
    patio.film("red")
    patio.switch("red")
    tablet.open(patio.screen.stored_link)
    wait_moving(tablet, "red")
    case.equal(tablet.run("return location.href"), patio.screen.link, "the address")


@in_all_browsers
def a_link_opens_as_other_programs_pass_it_on(patio, tablet):
    link = patio.screen.link
    escaped = link.replace("#", "%23")
    endings = ("?t=1700000000", "#qr", "?utm_source=" + "x" * 200)
    for url in (escaped, f"{escaped}?t=1", f"{escaped}/", link.replace("#", "?t=1#"), *(link + end for end in endings)):
        tablet.open("about:blank")
        tablet.open(url)
        tablet.wait(f"a result for {url}", lambda: tablet.run("return document.body.dataset.state") != "connecting")
        case.equal(tablet.run("return document.body.dataset.state"), "connected", url)


@in_all_browsers
def a_link_without_its_code_is_incomplete(patio, tablet):
    link = patio.screen.link
    home = link.partition("#")[0]
    for url, words in (
        *((url, "is incomplete") for url in (home, f"{home}#", f"{home}?t=1#qr", link[:-1], f"{home}%23")),
        (f"{home}#{'z' * 16}", "no longer valid"),
    ):
        tablet.open("about:blank")
        tablet.open(url)
        tablet.wait_state("unknown-link")
        case.true(words in tablet.text("#notice"), f"{url} gives {tablet.text('#notice')!r}")


@in_browsers(viewer.Chromium)
def a_player_that_includes_node_js_plays(patio, tablet):
    tablet.devtools("Page.addScriptToEvaluateOnNewDocument", source="window.module = {exports: (window.exports = {})}")
    patio.film("red")
    patio.watch(tablet, "red")


@in_all_browsers
def another_origin_cannot_embed_a_screen(patio, tablet):
    embedding.expect_refusal(tablet, patio.screen.host, patio.screen.link)


@in_browsers(viewer.Chromium, viewer.WebKit)
def a_link_that_is_opened_again_reloads(patio, tablet):
    """Firefox does not tell the page."""
    patio.open(tablet)
    tablet.run("window.isOld = true")
    tablet.open(patio.screen.link)
    tablet.wait("the page has loaded again", lambda: tablet.run("return !window.isOld"))
    tablet.wait_state("connected")


def test_a_stored_link_is_sent_only_once(lab):
    screen = Patio(lab).screen
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        wiretap = Wiretap(tablet.host)
        for _ in range(2):
            tablet.open(screen.stored_link)
            tablet.wait_state("connected")
            tablet.open("about:blank")
    case.equal(wiretap.read().count(f"GET /{screen.code}".encode()), 1, "requests with the code")
