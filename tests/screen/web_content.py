"""Pages as they are in practice: which ones are shown, HTTPS, languages, and requests that a browser must make."""

import hashlib
import pathlib
import ssl
import threading
import time
import urllib.parse

import case
from lab import Lab, wait_for
from page_servers import Request, Site, WebService, painted, redirect
from probes import Prober
from servers import make_certificate, make_issued_certificate
from web_pages import RED_PAGE, SECRET, Board, set_names

MENU = "<p>Soup of the day with bread and butter, 4.50</p>" * 60
FORM = "<form><input name=user> <input type=password> <button>OK</button></form>"
SHORT_MENU = "<p>Soup<p>Burger<p>Salad<p>Coffee</p>"
LEGAL = f"<p>{'Only for authorised use. ' * 40}</p>" * 4
CENTRE = "position: fixed; inset: 0; display: grid; place-content: center"
FULL = "position: absolute; inset: 0; width: 100%; height: 100%; border: 0"
SHOWN, LOGIN, AS_IS = "video", "login form", "or select Show as is"
PART_STALLED = f"did not finish loading in 30 s; check the servers of its scripts and frames, {AS_IS}"


def never(request: Request) -> None:
    threading.Event().wait()


def frame(url: str, style: str = FULL) -> str:
    return f"<iframe src={url} style='{style}'></iframe>"


GUESSES = {"a login form": FORM, "a failed frame": frame("/503"), "a refused frame": frame("OTHER/403")}


def expect_verdicts(lab: Lab, pages: dict[str, tuple[str, str]], options: str = "") -> None:
    """Tries each page. OTHER stands for another site, whose port 81 is closed."""
    host, elsewhere = lab.host("pc"), lab.host("other")
    WebService(host)
    routes = {
        "/login": FORM,
        "/menu": MENU,
        "/never": never,
        "/503": lambda request: request.send("Sorry", 503),
        "/nested": frame("/login"),
        "/403": lambda request: request.send("Sorry", 403),
    }
    site, prober, wrong = Site(lab.host("server"), routes), Prober(lab, host), {}
    Site(elsewhere, routes)
    for name, (html, words) in pages.items():
        routes["/"] = "<!doctype html>" + html.replace("OTHER", f"http://{elsewhere.address}")
        found = prober.run(f"page:{site.url}\nsize=640x360\nallow={elsewhere.address}{options}")
        if words not in found:
            wrong[name] = found
    case.equal(wrong, {}, "pages that were misjudged")


def test_a_page_that_is_mainly_a_login_form_is_a_fault(lab: Lab) -> None:
    expect_verdicts(
        lab,
        {
            name: (html, LOGIN)
            for name, html in {
                "in a closed shadow tree": (
                    f"<div id=a></div><script>a.attachShadow({{mode: 'closed'}}).innerHTML = '{FORM}'</script>"
                ),
                "in nested frames of another site": frame("OTHER/nested"),
                "in a small frame": "<h1>Acme</h1>" + frame("/login", ""),
                "the account first": "<form>Sign in <input type=email><button>Next</button></form>",
                "only a button": "<title>Sign in</title><button>Sign in with Acme</button>",
                "on a wallpaper": (
                    f"<canvas style='{FULL}'></canvas><div style='position: absolute; "
                    f"left: 40%; top: 45%; width: 0'>{FORM}</div>"
                ),
                "over the content": f"{MENU}<div style='{CENTRE}; background: #0008'>{FORM}</div>",
                "in Japanese": "<meta charset=utf-8><h1>ログイン</h1><form><input name=a></form>",
                "above a legal notice": f"<div style='margin: 45vh 40% 0; width: 0'>{FORM}</div>{LEGAL}",
                "below a legal notice": f"<title>Log in</title>{MENU[:1000]}{LEGAL}{FORM}",
            }.items()
        },
    )


def test_a_page_with_its_own_content_is_shown(lab: Lab) -> None:
    expect_verdicts(
        lab,
        {
            name: (html, SHOWN)
            for name, html in {
                "a login above a menu": FORM + MENU,
                "a login in the header": f"<header>{FORM}</header><h1>Room free</h1>",
                "logins around a short menu": f"{FORM}{SHORT_MENU}<div style='position: fixed; bottom: 0'>{FORM}</div>",
                "a login with its own heading": f"<h2>Member login</h2>{FORM}<h1>Lunch</h1>{MENU[:1000]}",
                "a login beside a picture": f"{FORM}<canvas width=600 height=300></canvas>",
                "a login frame beside a menu": frame("OTHER/login", "float: right") + MENU,
                "search and newsletter": (
                    "Open <input name=user_search>"
                    "<form>Newsletter <input type=email autocomplete=email> or log in</form>"
                ),
                "hidden logins": f"Open <dialog>{FORM}</dialog>"
                + "".join(
                    f"<div style='{style}'>{FORM}</div>"
                    for style in ("opacity: 0", "height: 0; overflow: hidden", "translate: -100%", "margin-top: 200vh")
                ),
                "a covered login": f"{FORM}<div style='{FULL}; background: red'>Open</div>",
            }.items()
        },
    )


def test_a_word_in_the_title_makes_no_login_form(lab: Lab) -> None:
    sign = "<title>Visitors, please sign in at reception</title><h1>Visitors, please sign in at reception</h1>"
    account = "<form><input name=user></form>"
    expect_verdicts(
        lab,
        {
            "a dashboard": (f"<title>Login activity</title>User <input name=user>{'<p>12:00 Office 42' * 30}", SHOWN),
            "a dashboard without text": (
                "<title>Login activity</title><p style='margin: 45vh 40% 0'><input name=user>",
                SHOWN,
            ),
            "a programme": (
                f"<title>Anmeldung | Sommerfest</title>{MENU[:1000]}<footer><input type=email name=mail></footer>",
                SHOWN,
            ),
            "a sign with a link": (f"{sign}<a href=/login>Staff login</a>", SHOWN),
            "a sign with a button": (f"{sign}<button>Staff login</button>", SHOWN),
            "a part that only says so": (f"<title>Acme - Log in</title>{account}", LOGIN),
            "the name of a service": ("<title>Sign in to Acme</title><a href=/sso>Sign in with Acme</a>", LOGIN),
            "a path": (f"<script>history.replaceState(0, '', '/users/sign_in.php')</script>{account}", LOGIN),
            "a word and a password": (f"<title>Acme staff login</title>{MENU[:1000]}{FORM}", LOGIN),
        },
    )


def test_only_a_failed_frame_that_fills_the_picture_is_a_fault(lab: Lab) -> None:
    expect_verdicts(
        lab,
        {
            "no server": (frame("OTHER:81/"), "did not load (Connection refused)"),
            "an error": (frame("/503", FULL + "; pointer-events: none"), "did not load (HTTP 503)"),
            "a small one": ("Open" + frame("OTHER:81/", ""), SHOWN),
            "behind another slide": (frame("OTHER:81/") + frame("OTHER/menu"), SHOWN),
            "behind the text": (frame("OTHER:81/", FULL + "; z-index: -1") + MENU, SHOWN),
        },
    )


def test_a_silent_third_party_matters_only_if_nothing_is_drawn(lab: Lab) -> None:
    expect_verdicts(
        lab,
        {
            "trackers": (
                f"{MENU}<img src=OTHER/never?1>{frame('OTHER/never?2', '')}<script async src=OTHER/never></script>",
                SHOWN,
            ),
            "a style sheet and a script": (
                f"<link rel=stylesheet href=OTHER/never?1><script src=OTHER/never></script>{MENU}",
                SHOWN,
            ),
            "the script that draws the page": ("<script src=OTHER/never></script>", PART_STALLED),
            "the only frame": (frame("OTHER/never"), PART_STALLED),
        },
    )


def test_a_guess_names_the_option_that_turns_it_off(lab: Lab) -> None:
    expect_verdicts(lab, {name: (html, AS_IS) for name, html in GUESSES.items()})


def test_a_page_that_is_shown_as_is_fails_only_for_facts(lab: Lab) -> None:
    expect_verdicts(
        lab,
        {
            **{name: (html, SHOWN) for name, html in GUESSES.items()},
            "an empty frame": (frame("OTHER/never"), SHOWN),
            "its own error": ("<script>location = '/503'</script>", "HTTP 503"),
            "its own refusal": ("<script>location = '/403'</script>", "HTTP 403"),
        },
        "\nshow_as_is=1",
    )


def test_a_page_that_is_shown_as_is_waits_for_a_slow_script(lab: Lab) -> None:
    def answer_late(request: Request) -> None:
        time.sleep(17)  # longer than any other page waits
        request.send("document.body.style.background = 'red'", Content_Type="text/javascript")

    board = Board(lab, has_fallback=False)
    other = Site(lab.host("other"), {"/data.js": answer_late})
    site = Site(board.server, {"/": FORM})
    board.show(site.url)
    board.wait_fault("login-refused", "or turn on show-as-is")
    site.routes["/"] = painted("white", f"Loading<script src={other.url}/data.js></script>")
    board.show(site.url, allow=other.address, show_as_is=True)
    board.wait_shown()


def test_a_page_that_fails_late_or_at_every_other_load_has_a_steady_fault(lab: Lab) -> None:
    def alternate(request: Request) -> None:
        request.send(RED_PAGE, 503 if site.count("/") % 2 else 200)

    board = Board(lab)
    site = Site(board.server, {})
    late = painted("red", f"<script>setTimeout(() => document.body.innerHTML = '{FORM}', 3000)</script>")
    for answer, code, words in ((alternate, "server-error", "HTTP 503"), (late, "login-refused", LOGIN)):
        site.routes["/"] = answer
        board.show(site.url, seconds=6)
        board.wait_fault(code, words)
        start, loads = board.eye.wait("blue"), site.count("/")
        wait_for("three more loads", lambda loads=loads: site.count("/") >= loads + 3, 120)
        case.equal(board.eye.seen_since(start), ["blue"], "colours")
    site.routes["/"] = RED_PAGE
    board.wait_shown()


def fingerprint(certificate: pathlib.Path) -> str:
    first = certificate.read_text().partition(ssl.PEM_FOOTER)[0] + ssl.PEM_FOOTER
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(first)).hexdigest()


def test_a_page_over_https_has_only_the_trusted_certificate(lab: Lab) -> None:
    board, first = Board(lab), lab.dir / "first.pem"
    make_issued_certificate(first, "another-name.test")
    second = make_certificate(lab.dir / "second.pem", "board.test")
    second.write_text(second.read_text() + first.read_text())  # only the server's own certificate counts
    set_names(board, board=board.server.address, other=board.server.address)
    Site(board.server, {"/": redirect("https://board.test:8443/")})
    site = Site(
        board.server,
        {"/": f"<!--{'x' * 2_000_000}-->{RED_PAGE}<img src=https://other.test:8443/other>"},
        8443,
        certificate=first,
    )
    board.show("http://board.test/", certificate=fingerprint(first))
    board.wait_shown()
    case.equal(site.count("/other"), 0, "requests to another name with that certificate")
    board.show("http://board.test/")
    board.wait_fault("server-error", f"set driver.certificate to {fingerprint(first)}")

    board.show("https://board.test:8443/", certificate=fingerprint(first), token=SECRET, seconds=2)
    board.wait_shown()
    case.true(("/", f"Bearer {SECRET}") in site.requests, "the token arrives")
    site.certificate = second
    board.wait_fault(
        "server-error",
        f"not the trusted one; find out why it has changed, or set driver.certificate to {fingerprint(second)}",
    )
    board.eye.wait("blue")
    site.certificate = first
    board.wait_shown()


def test_a_page_with_a_former_certificate_leaves_any_other_to_the_browser(lab: Lab) -> None:
    board = Board(lab, has_fallback=False)
    first, second = (make_certificate(lab.dir / f"{name}.pem", "board.test") for name in ("first", "second"))
    site = Site(board.server, {"/": RED_PAGE}, 8443, certificate=second)
    board.show(site.url, former_certificate=fingerprint(first))
    board.wait_fault(
        "server-error", f"is not trusted; check this host's date, or set driver.certificate to {fingerprint(second)}"
    )
    case.equal(site.requests, [], "requests to the server with another certificate")
    site.certificate = first
    board.wait_shown()


def test_an_older_tls_server_can_be_trusted(lab: Lab) -> None:
    case.need_program("gnutls-serv")
    host, server = lab.host("pc"), lab.host("server")
    WebService(host)
    certificate, prober = make_certificate(lab.dir / "server.pem", "board.test"), Prober(lab, host)
    process = server.spawn(
        "gnutls-serv",
        [
            "gnutls-serv",
            "--http",
            "-a",
            "-p",
            "443",
            "--x509certfile",
            certificate,
            "--x509keyfile",
            certificate.with_suffix(".key"),
            "--priority",
            "NORMAL:-VERS-TLS1.3:%DISABLE_SAFE_RENEGOTIATION",
        ],
    )
    wait_for("the server listens", lambda: "listening" in process.log())
    page = f"page:https://{server.address}/\nsize=640x360"
    case.true(fingerprint(certificate) in (found := prober.run(page)), f"the fingerprint to trust: {found}")
    case.true(SHOWN in (found := prober.run(page, TRUST=fingerprint(certificate))), f"the page: {found}")


def test_a_page_and_its_frames_are_online_and_have_the_language(lab: Lab) -> None:
    def note(request: Request) -> None:
        facts.append(f"{urllib.parse.unquote(request.path)} {request.headers['Accept-Language']}")
        request.send("")

    script = """<script>const pen = new OffscreenCanvas(40, 40).getContext("2d");
        pen.font = "32px sans-serif";
        pen.fillText("\\u{1F7E5}", 0, 30);
        const isRed = pen.getImageData(20, 20, 1, 1).data[0] > 150;
        fetch(`/facts?${navigator.onLine} ${navigator.language} ${new Date(2026, 11, 31).toLocaleDateString()} ${isRed}`)</script>"""
    board, facts = Board(lab, has_fallback=False), []
    other = Site(lab.host("other"), {"/": script, "/facts": note})
    site = Site(board.server, {"/": script + frame(other.url), "/facts": note})
    for members, wanted in (
        ({}, "en-US 12/31/2026 true en-US,en;q=0.9"),
        ({"language": "nl-NL"}, "nl-NL 31-12-2026 true nl-NL,nl;q=0.9"),
    ):
        facts.clear()
        board.show(site.url, allow=other.address, **members)
        wait_for("both documents report", lambda: len(facts) == 2)
        case.equal(facts, [f"/facts?true {wanted}"] * 2, "online, language, date, colour emoji and Accept-Language")


def test_a_service_worker_hides_neither_the_token_nor_a_dead_server(lab: Lab) -> None:
    board = Board(lab)
    worker = (
        "onactivate = () => clients.claim(); onfetch = (event) => event.respondWith(fetch(event.request)"
        ".catch(() => new Response('Offline')))"
    )
    site = Site(
        board.host,
        {
            "/worker.js": lambda request: request.send(worker, Content_Type="text/javascript"),
            "/": painted(
                "red",
                """<script>
        navigator.serviceWorker.register('/worker.js');
        navigator.serviceWorker.ready.then(() => setInterval(() => fetch('/data'), 300))</script>""",
            ),
        },
        8000,
        "127.0.0.1",
    )
    board.show(site.url, token=SECRET, seconds=2)
    board.wait_shown()
    wait_for("three loads", lambda: site.count("/") >= 3 and site.count("/data"), explain=lambda: site.requests)
    case.equal(
        {header for path, header in site.requests if path != "/worker.js"}, {f"Bearer {SECRET}"}, "what the server gets"
    )
    site.close()
    board.wait_fault("server-unreachable", "Connection refused")


def test_binary_requests_arrive_and_a_refused_login_is_sent_once(lab: Lab) -> None:
    board = Board(lab, has_fallback=False)
    refusals = {
        f"/{name}/": lambda request: request.send("", 401, WWW_Authenticate=f'Basic realm="{request.path}"')
        for name in "abc"
    }
    site = Site(
        board.server,
        {
            **refusals,
            "/": f"""<script>Promise.all({list(refusals)}.map((path) => fetch(path))).then(
        () => fetch('/binary', {{method: 'POST', body: new Uint8Array([0x41, 0xed, 0xa0, 0xbd, 0x41])}}))</script>""",
        },
    )
    board.show(f"http://me:{SECRET}@{board.server.address}/")
    wait_for("the binary request", lambda: site.count("/binary"))
    case.equal([site.count(path) for path in refusals], [2] * 3, "requests, without and with the login")


def test_another_site_gets_no_token_for_its_requests(lab: Lab) -> None:
    def requests(path: str, then: str = "") -> str:
        return f"""<script>Promise.allSettled(["GET", "POST"]
            .flatMap((method) => ["origin", "no-referrer"].map((referrerPolicy) =>
            fetch("{site.url}{path}", {{method, referrerPolicy, mode: "no-cors", cache: "no-store"}}))))
                .then(() => {{ {then} }})</script>"""

    board = Board(lab, has_fallback=False)
    site = Site(board.server, {})
    other = Site(
        lab.host("other"),
        {
            "/frame": requests("/theirs"),
            "/back": redirect(f"{site.url}/theirs"),
            "/": f"<form method=post action={site.url}/theirs></form>"
            + requests("/theirs", "document.forms[0].submit()"),
        },
    )
    own = f"{frame(other.url + '/frame')}<img src={other.url}/back><script src=/slow></script>{requests('/ours')}"
    own += "<iframe src=/ours referrerpolicy=no-referrer></iframe>"
    site.routes["/slow"] = lambda request: (wait_for("the frame", lambda: other.count("/frame")), request.send(""))
    for answer, count in ((own, 5), (redirect(other.url), 10)):
        site.routes["/"] = answer
        board.show(site.url, token=SECRET, allow=other.address)
        wait_for(
            "all requests",
            lambda count=count: site.count("/theirs") >= count and site.count("/ours") == 5,
            explain=lambda: site.requests,
        )
    case.equal(
        {one for one in site.requests if one[0] in ("/ours", "/theirs")},
        {("/ours", f"Bearer {SECRET}"), ("/theirs", None)},
        "tokens",
    )
