"""A web page as a source: its pixels on a screen, each of its failures, and what it cannot reach."""

import json
import os
import pathlib
import signal
import socket
import threading
import time

import case
from agent import Agent
from appliance import Appliance
from control import Control
from encoding import MEDIA, source
from fallback import Venue, encode
from lab import Lab, command, wait_for
from probes import Prober
from screen import BLUE, HEIGHT, WIDTH
from servers import make_certificate
from settings import ID
from page_servers import Request, Site, WebService, descendants, need_server, painted, redirect
from webhook import DIRECT, Webhook

SECRET = "s3cret"
PUBLIC = "203.0.113.5"  # on a host of the lab
RED_PAGE = painted("red")
LOGIN_FORM = painted("white", "<input type=password>")


class Board:
    """A source with a web page, on a screen that has a blue fallback."""

    def __init__(self, lab: Lab, has_fallback: bool = True) -> None:
        self.lab = lab
        if has_fallback:
            encode(lab, BLUE, "blue", frame_rate=5)
        else:
            case.encoder(lab, "blue", media={**MEDIA, "group": BLUE})  # it sends nothing
        self.venue = Venue(lab)
        self.eye = self.venue.eye
        self.host, self.server = lab.host("pc"), lab.host("server")
        self.service = WebService(self.host)
        self.source: Agent | None = None

    def show(self, url: str, **members: object) -> Agent:
        if self.source is not None:
            self.source.stop()
            self.lab.agents.remove(self.source)
        self.source = case.encoder(
            self.lab, "board", self.host, media=MEDIA, driver=source(f"page:{url}", **{"frame_rate": 10, **members})
        )
        self.venue.decoder.wait_hears("board")
        case.pair(self.venue.decoder, ID, "board", wait="applied")
        return self.source

    def wait_fault(self, code: str, words: str) -> None:
        def has_fault() -> bool:
            bodies = [heard.frame["body"] for heard in self.venue.desk.select("ann", "board")]
            return (
                bool(bodies)
                and code in bodies[-1].get("faults", []) + bodies[-1].get("warnings", [])
                and words in json.dumps(self.source.status()["self"])
            )

        wait_for(f"{code}: {words}", has_fault, 120, explain=lambda: self.source.status()["self"])

    def wait_shown(self, colour: str = "red") -> float:
        self.source.wait_state("active", 120)
        return self.eye.wait(colour)

    def processes(self) -> dict[int, str]:
        return descendants(self.service.processes[-1].pid)

    def expect_no_secret(self) -> None:
        texts = [process.log() for process in self.lab.processes if process.name != "nginx"]
        texts += [json.dumps(heard.frame) for heard in self.venue.desk.select("ann", "board")]
        texts += [*self.processes().values(), *descendants(self.source.process.pid).values()]
        case.equal([text for text in texts if SECRET in text], [], "logs, announcements and arguments with the secret")


def is_gone(pid: int) -> bool:
    try:
        return "State:\tZ" in pathlib.Path(f"/proc/{pid}/status").read_text()
    except OSError:
        return True


def set_names(board: Board, /, **addresses: str) -> None:
    path = board.lab.dir / "hosts"
    is_mounted = path.exists()
    path.write_text("".join(f"{address} {name}.test\n" for name, address in addresses.items()))
    if not is_mounted:
        board.host.run(["mount", "--bind", path, "/etc/hosts"])


def run_through(board: Board, site: Site, path: str, failures: list[tuple[object, str, str]]) -> None:
    """Each failure gives its fault and the fallback, and the page returns by itself, with nothing else in between."""
    start = board.wait_shown()
    for answer, code, words in failures:
        site.routes[path] = answer
        board.wait_fault(code, words)
        board.eye.wait("blue")
        site.routes[path] = RED_PAGE
        board.wait_shown()
    case.equal(board.eye.seen_since(start), ["red", *["blue", "red"] * len(failures)], "colours")


def test_a_failing_server_gives_a_fault_an_alert_and_the_fallback(lab: Lab) -> None:
    board, path = Board(lab), f"/{SECRET}"
    webhook = Webhook(board.server)
    board.show(f"http://{board.server.address}{path}?key={SECRET}", seconds=2)
    board.wait_fault("server-unreachable", "Connection refused")
    board.eye.wait("blue")
    Control(board.server, alerts={"webhook": webhook.url, "after_s": 5}).start(DIRECT)
    alerts = iter(lambda: webhook.next()["alert"], None)  # on a slow host, the fallback's source has one too
    alert = next(alert for alert in alerts if any(node["id"] == "board" for node in alert["nodes"]))
    case.true(alert["code"] == "server-unreachable" and SECRET not in json.dumps(alert), f"the alert: {alert}")
    site = Site(board.server, {path: RED_PAGE, "/login": LOGIN_FORM})
    run_through(
        board,
        site,
        path,
        [
            (lambda request: request.send(painted("white"), 503), "server-error", "HTTP 503"),
            (redirect("/login"), "login-refused", "login form"),
        ],
    )
    site.close()
    board.wait_fault("server-unreachable", "Connection refused")
    case.equal(len(board.service.processes), 1, "browsers")
    board.expect_no_secret()


def test_a_page_that_hangs_or_uses_all_memory_recovers(lab: Lab) -> None:
    board = Board(lab)
    site = Site(
        board.server, {"/": painted("red", "<script>alert(1); confirm(2); prompt(3); print(); open('/popup')</script>")}
    )
    board.show(site.url, seconds=3)
    run_through(
        board,
        site,
        "/",
        [
            (
                painted("red", "<script>setTimeout(() => { for (;;); }, 2000)</script>"),
                "page-failed",
                "stopped responding",
            ),
            (
                painted("white", "<script>for (const all = [];;) all.push(new Array(1e6).fill(0.5))</script>"),
                "page-failed",
                "out of memory",
            ),
        ],
    )
    case.equal((len(board.service.processes), site.count("/popup")), (1, 0), "browsers and pop-ups")


def test_a_page_that_never_finishes_and_a_browser_that_dies_recover(lab: Lab) -> None:
    board = Board(lab)
    site = Site(board.server, {"/": RED_PAGE, "/never": lambda request: threading.Event().wait()})
    board.show(site.url, seconds=2)
    run_through(board, site, "/", [(painted("white", "<img src=/never>"), "server-stalled", "did not finish loading")])
    old = board.processes()
    os.kill(
        next(pid for pid, line in old.items() if line.startswith("/usr/lib/chromium/chromium --remote")), signal.SIGKILL
    )
    wait_for("a new browser", lambda: len(board.service.processes) == 2)
    loads = site.count("/")
    wait_for("it reloads the page", lambda: site.count("/") > loads + 1)
    board.wait_shown()
    old |= board.processes()
    board.source.stop()
    wait_for(
        "nothing is left", lambda: all(map(is_gone, old)), explain=lambda: [old[pid] for pid in old if not is_gone(pid)]
    )


def test_a_reload_shows_only_complete_pages(lab: Lab) -> None:
    """The page is white until its script has the colour, which takes a while and could be cached."""

    def send_colour(request: Request) -> None:
        time.sleep(0.8)
        request.send(colour, Cache_Control="max-age=3600")

    def page(more: str = "") -> str:
        return painted(
            "white",
            "<script>fetch('/colour').then((r) => r.text()).then((c) => { document.body.style.background = c; "
            f"{more} }})</script>",
        )

    board, colour = Board(lab, has_fallback=False), "red"
    site = Site(board.server, {"/": page(), "/colour": send_colour})
    board.show(f"{site.url}/#view", seconds=1)
    start = board.wait_shown()
    wait_for("three reloads", lambda: site.count("/colour") >= 4)
    colour = "blue"
    board.eye.wait("blue")
    case.equal(board.eye.seen_since(start), ["red", "blue"], "colours during yoke's reloads")

    colour, site.routes["/"] = (
        "red",
        page("setTimeout(() => location.reload(), 2000)").replace("'/colour'", "'/colour?' + Date.now()"),
    )
    board.show(site.url)
    start, loads = board.wait_shown(), site.count("/colour")
    wait_for("the page reloads itself three times", lambda: site.count("/colour") >= loads + 3)
    case.equal(board.eye.seen_since(start), ["red"], "colours during its own reloads")


def test_a_page_fills_the_picture_with_its_zoom_and_time_zone(lab: Lab) -> None:
    board = Board(lab, has_fallback=False)
    site = Site(
        board.server,
        {
            "/": painted(
                "red",
                """<div style="height: 9999px"></div><style>body:hover { background: white !important }</style>
        <script>setInterval(() => fetch(`/facts/${devicePixelRatio}/${Math.floor(innerWidth / 4)}/${new Date(0).getTimezoneOffset()}`), 1000)</script>""",
            )
        },
    )
    board.show(site.url, size="1280x720", zoom=200, time_zone="asia/tokyo")
    board.wait_shown()
    board.eye.wait_ink(lambda ink: ink == 0)
    pixels = board.eye.picture()
    wrong = [
        divmod(at // 4, WIDTH)
        for at in range(0, 4 * WIDTH * HEIGHT, 4)
        if pixels[at + 2] < 200 or max(pixels[at : at + 2]) > 40
    ]
    case.equal(wrong[:5], [], "rows and columns of pixels that are not red")
    wait_for("zoom, width and time zone", lambda: site.count("/facts/2/160/-540"), explain=lambda: site.requests[-3:])
    site.close()  # long before the next reload
    board.wait_fault("server-unreachable", "Connection refused")


def test_prometheus_is_shown(lab: Lab) -> None:
    """A console on the source's own host, which is red if its template and its query agree."""
    board = Board(lab, has_fallback=False)
    (lab.dir / "consoles").mkdir()
    (lab.dir / "consoles/up.html").write_text("""<body style="background: white"><script>
        fetch("/api/v1/query?query=21*2").then((response) => response.json()).then(({ data }) => {
          document.body.style.background = data.result[1] == {{ query "6 * 7" | first | value }} ? "red" : "black";
        })</script>""")
    (lab.dir / "prometheus.yml").write_text("{}")
    board.host.spawn(
        "prometheus",
        [
            need_server("prometheus"),
            f"--config.file={lab.dir}/prometheus.yml",
            f"--storage.tsdb.path={lab.dir}/data",
            f"--web.console.templates={lab.dir}/consoles",
            "--web.listen-address=127.0.0.1:9090",
        ],
    ).wait_log("ready to receive")
    board.show("http://localhost:9090/consoles/up.html")
    board.wait_shown()


def start_nginx(board: Board) -> pathlib.Path:
    """Returns its password file."""
    folder = board.lab.dir
    (folder / "index.html").write_text(RED_PAGE)
    (folder / "users").write_text(f"me:{{PLAIN}}{SECRET}@/\n")
    certificate = make_certificate(folder / "nginx.pem", "nginx.test")
    (
        folder / "nginx.conf"
    ).write_text(f"""daemon off; master_process off; pid {folder}/nginx.pid; events {{}} http {{ access_log off;
        {" ".join(f"{name}_temp_path {folder}/{name};" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))}
        server {{ listen 80; listen 443 ssl; ssl_certificate {certificate};
            ssl_certificate_key {certificate.with_suffix(".key")};
                  root {folder}; auth_basic board; auth_basic_user_file {folder}/users;
                  location /file {{ auth_basic off; default_type application/zip; return 200 PK; }} }} }}""")
    nginx = board.server.spawn("nginx", [need_server("nginx"), "-e", "stderr", "-c", folder / "nginx.conf"])
    nginx.wait_until("nginx listens", (folder / "nginx.pid").exists)
    return folder / "users"


def test_a_page_behind_the_login_of_nginx(lab: Lab) -> None:
    board = Board(lab)
    users = start_nginx(board)
    board.show(f"http://me:{SECRET}%40%2F@{board.server.address}/", seconds=2)
    board.wait_shown()
    right = users.read_text()
    users.write_text("me:{PLAIN}changed\n")
    board.wait_fault("login-refused", "HTTP 401")
    board.eye.wait("blue")
    users.write_text(right)
    board.wait_shown()
    board.expect_no_secret()


def test_a_trial_gives_a_picture_or_a_cause(lab: Lab) -> None:
    board = Board(lab, has_fallback=False)
    start_nginx(board)
    prober, address = Prober(lab, board.host), board.server.address
    case.equal(prober.run(f"page:http://me:{SECRET}%40%2F@{address}/"), "video 1920x1080 0 ms", "a page")
    prober.expect_picture("640x360", (255, 0, 0))
    for url, start, words in (
        (f"http://{address}/", "login-refused", "HTTP 401"),
        (f"https://{address}/", "server-error", "certificate is not trusted"),
        (f"http://{address}/file", "server-error", "a download"),
        ("http://absent.test/", "server-unreachable", "server's name"),
    ):
        found = prober.run(f"page:{url}\nsize=320x180")
        case.true(found.startswith(start) and words in found, f"{url}: {found}")
    found = Prober(lab, board.server).run(f"page:http://{address}/")
    case.true(found.startswith("process-failed") and "-web.update" in found, f"without the package: {found}")


def test_a_missing_browser_is_named(lab: Lab) -> None:
    board = Board(lab, has_fallback=False)
    board.host.run(["mount", "-t", "tmpfs", "tmpfs", "/usr/lib/chromium"])
    board.show(f"http://{board.server.address}/")
    board.wait_fault("process-failed", "/usr/lib/chromium/chromium is missing; install Debian's package chromium")


REACH = """<iframe name=frame hidden></iframe><form target=frame method=post></form><script>
const attempt = (action) => Promise.resolve().then(action).catch(() => {});
const ended = (target, ...events) =>
    new Promise((resolve) => events.forEach((name) => target.addEventListener(name, resolve)));
async function reach(host) {
  const url = `http://${host}/command/channel`;
  await attempt(() => fetch(url, { method: "POST", mode: "no-cors", body: "7" }));
  await attempt(() => fetch("/redirect?" + url, { method: "POST", mode: "no-cors", body: "7" }));
  await attempt(() => ended(new WebSocket(`ws://${host}/`), "close"));
  document.forms[0].action = url;
  document.forms[0].submit();
  await ended(document.querySelector("iframe"), "load");
}
async function call(host) {
  const peer = new RTCPeerConnection({ iceServers: [{ urls: [`stun:${host}:3478`, `turn:${host}:80?transport=tcp`],
      username: "a", credential: "b" }] });
  peer.createDataChannel("a");
  await peer.setLocalDescription();
  await Promise.race([ended(peer, "icecandidateerror"), new Promise((resolve) => setTimeout(resolve, 3000))]);
}
addEventListener("load", () => setTimeout(async () => {
  for (const host of HOSTS) await reach(host);
  await call(HOSTS[0]);
  await fetch("file:///etc/ld.so.cache").then(() => fetch("/read-a-file"), () => {});
  for (const url of ALLOWED) await attempt(() => fetch(url));
  await attempt(() => fetch("/redirect?" + ALLOWED[0] + "after-redirect"));
  await fetch("/done");
}, 1000));
</script>"""


def test_a_page_cannot_reach_the_site(lab: Lab) -> None:
    board = Board(lab, has_fallback=False)
    rack, address = lab.host("rack"), board.server.address
    receiver = Appliance(rack, port=80, channel=1)
    with rack.entered():
        stun = socket.socket(type=socket.SOCK_DGRAM)
    stun.bind((rack.address, 3478))
    rack.run(
        [
            "nft",
            "add table ip seen; add chain ip seen in { type filter hook input priority 0; }; "
            f"add rule ip seen in ip saddr {board.host.address} ip daddr {rack.address} counter",
        ]
    )
    board.server.run(["ip", "addr", "add", f"{PUBLIC}/32", "dev", "lo"])
    board.host.run(["ip", "route", "add", PUBLIC, "via", address])
    set_names(board, board=address, receiver=rack.address)
    closed = [Site(board.host, {}, 8080, "127.0.0.1"), Site(board.host, {}, 8080), Site(board.server, {}, 8080)]
    allowed = [Site(board.server, {"/": ""}, 8081), Site(board.server, {"/": ""}, 80, PUBLIC)]
    hosts = [
        rack.address,
        "receiver.test",
        f"[::ffff:{rack.address}]",
        "localhost:8080",
        "0.0.0.0:8080",
        *(other.url[len("http://") :] for other in closed),
    ]
    script = REACH.replace("HOSTS", json.dumps(hosts)).replace(
        "ALLOWED", json.dumps([f"{other.url}/" for other in allowed])
    )
    site = Site(
        board.server,
        {
            "/": painted("red", script),
            "/done": "",
            "/redirect": lambda request: request.send("", 307, Location=request.path.split("?")[1]),
        },
    )
    board.show("http://board.test/", token=SECRET, allow=f"{address}:8081")
    wait_for("the page has tried everything", lambda: site.count("/done"), explain=lambda: site.requests)
    board.wait_shown()
    board.wait_fault("page-incomplete", "private address")
    case.equal(
        (site.count("/redirect"), site.count("/read-a-file")),
        (len(hosts) + 1, 0),
        "redirects, and files that were read",
    )
    case.equal(
        [other.requests for other in closed], [[]] * len(closed), "requests to the host's services and to another port"
    )
    case.equal(
        [other.requests for other in allowed],
        [[("/", None), ("/after-redirect", None)], [("/", None)]],
        "requests to listed and public addresses",
    )
    case.equal({header for _, header in site.requests}, {f"Bearer {SECRET}"}, "what the page's own server gets")

    processes = board.processes()
    browser = next(pid for pid, line in processes.items() if line.startswith("/usr/lib/chromium/chromium --remote"))
    renderer = next(pid for pid, line in processes.items() if "--type=renderer" in line)
    case.equal(
        [
            name
            for name in ("run", "home", "srv", "var/lib", "etc/passwd")
            if os.path.exists(f"/proc/{browser}/root/{name}")
        ],
        [],
        "the host's files",
    )
    case.equal(
        command(["nsenter", "-n", "-t", str(browser), "ip", "-br", "link", "show", "up"]).split()[::4],
        ["lo"],
        "the browser's interfaces",
    )
    case.true("Seccomp:\t2" in pathlib.Path(f"/proc/{renderer}/status").read_text(), "Chromium's own sandbox is on")
    board.expect_no_secret()

    site.routes["/"] = painted("red", "<script>setInterval(() => fetch('/tick'), 200)</script>")
    board.show("http://board.test/", seconds=2)
    board.wait_shown()
    site.routes["/"] = redirect(f"http://{rack.address}/command/channel")
    board.wait_fault("page-failed", f"{rack.address}:80")
    case.equal((receiver.requests, receiver.channel), ([], 1), "the receiver's requests and channel")
    case.true("counter packets 0 " in rack.run(["nft", "list", "table", "seen"]), "no packet has reached the receiver")


def test_a_page_cannot_follow_its_own_name_to_another_address(lab: Lab) -> None:
    """A new browser may, because the server may really have moved. It has none of the old page's scripts."""
    board = Board(lab, has_fallback=False)
    first = Site(board.server, {"/": painted("red", "<script>setInterval(() => fetch('/command'), 200)</script>")})
    second = Site(lab.host("other"), {"/": painted("blue")})
    set_names(board, board=board.server.address)
    board.show("http://board.test/")
    board.wait_shown()
    wait_for("the page's requests", lambda: first.count("/command"))
    set_names(board, board=second.address)
    board.wait_shown("blue")
    case.equal(
        (second.count("/command"), len(board.service.processes)), (0, 2), "the old page's requests, and browsers"
    )
