"""The web API on a network that cannot be trusted: other sites, floods, TLS and proxies."""

import pathlib
import resource
import signal
import socket
import ssl
import time

import api
import web
from agent import YOKE
from api import PORT, Client, until
from case import equal, exits, refused, true
from clock import Clock
from control import Control
from lab import command, wait_for

EDIT = ("PUT", "/rooms/Den", {})


def notes(control):
    return {note["what"]: note["text"] for note in control.call("GET", "/state")["notes"]}


def test_another_sites_page_and_crooked_requests_change_nothing(lab):
    control = Control(lab.host("office"), http={"names": ["control.example"]}).start()
    page = Client(control.host).sign_in(token=api.token(control))
    for origin in (None, "null", "", "http://127.0.0.1:9754", "https://127.0.0.1:9755", "http://127.0.0.1:9755.evil.example"):
        page.call(*EDIT, 403, Origin=origin)
    page.call(*EDIT, 403, Origin="http://control.example", X_Forwarded_Host="control.example")
    page.call("GET", "/events", None, 403, Origin=None, Sec_Fetch_Site="same-site")
    equal(page.send("GET", "/", Origin=None, Sec_Fetch_Site="cross-site").getresponse().status, 200, "a link to the page")
    for host in ("", "127.0.0.1.evil.example", "localhost:1@evil", "localhost/x", "[", "\xff" * 2000):
        page.call("GET", "/state", None, 421, Host=host, Origin=None)
    refusal = page.call("GET", "/state", None, 421, Host="office.local", Origin=None)
    true("http.names in /etc/yoke/control.json" in str(refusal), refusal)
    for host in ("Control.Example:9755", "localhost", "[::1]:9755"):
        page.call("GET", "/state", Host=host, Origin=f"http://{host}")
    page.call(*EDIT, 400, Content_Type="text/plain")
    # libmicrohttpd 1.0 rejects this one itself, with a body of its own.
    ambiguous = page.send(EDIT[0], f"/api/v1{EDIT[1]}", EDIT[2], Content_Length="2", Transfer_Encoding="chunked")
    equal(ambiguous.getresponse().status, 400, "a body with two lengths")
    page.call("POST", "/session?name=boss&password=x", None, 400)
    page.call("GET", "/log?screen=%ff", None, 400)
    for body in (b"[]", b"{", b"\xff", b"[" * 100000):
        page.call(*EDIT[:2], body, 400)
    for body in (b" " * (2**20 + 1), (b" " * 2**20 for _ in range(20))):
        page.call(*EDIT[:2], body, 413)
    Client(control.host).call("POST", "/session", b" " * 5000, 413)
    Client(control.host, "old").call(*EDIT[:2], b" " * 5000, 401)
    equal(web.ask_by(control.host, PORT, ["localhost", "evil.example"]).status, 421, "two hosts")
    equal(page.call("GET", "/state")["rooms"], [], "rooms")
    page.call(*EDIT)


def test_two_thousand_connections_shut_out_nobody(lab):
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    control = Control(lab.host("office")).start()
    boss, guest = Client(control.host, api.token(control)), Client(control.host, api.token(control, "guest", "viewer"))
    stream = boss.call("GET", "/events")
    streams = [guest.send("GET", "/api/v1/events").getresponse() for _ in range(400)]
    equal([one.status for one in streams], [200] * 300 + [429] * 100, "one account's streams")
    flood = [guest.connect() for _ in range(1600)]
    flood[0].sendall(b"GET / HTTP/1.1\r\nHost: ")
    boss.call(*EDIT)
    until(stream, what="room")
    until(api.events(streams[299]), what="room")
    equal({sock.recv(1) for sock in flood}, {b""}, "all are closed in time")


def test_a_stop_in_the_middle_of_everything_is_orderly(lab):
    control = Control(lab.host("office")).start()
    page = Client(control.host).sign_in(token=api.token(control))
    stream = page.call("GET", "/events")
    after = next(stream)["event"]
    waiting = [page.send("PUT", f"/api/v1/accounts/a{number}", {"role": "viewer", "password": "x"}) for number in range(30)]
    unfinished = page.send("POST", "/api/v1/undo", Content_Length="9")
    page.call("GET", "/state")
    control.process.signal(signal.SIGTERM)
    equal(control.process.wait(), 0, "exit status")
    made = {f"a{number}" for number, one in enumerate(waiting) if one.getresponse().status == 200}
    unfinished.close()
    with control.host.entered(), socket.create_server(("127.0.0.1", PORT)):
        true("another program is using the port" in notes(control.start())["http"], "the port is held")
    control.process.wait_log("http: listening")
    equal({account["name"] for account in page.call("GET", "/accounts")["accounts"]}, {"boss", *made}, "accounts")
    until(page.call("GET", f"/events?after={after}"), type="missed")


def test_beyond_loopback_it_is_plain_only_when_told_and_says_so(lab):
    host = lab.host("office")
    for wrong, said in (({"listen": "0.0.0.0:9755"}, "requires TLS"), ({"key": "/k"}, "must be set together"), ({"proxy": "gate"}, "http.proxy"),
                        ({"plain": "yes"}, "http.plain"), ({"names": ["a b"]}, "http.names"), ([], "http")):
        control = Control(host, http=wrong)
        refused(control.yoke("control", "--config", control.config_file), 78, said)
    control = Control(host, http={"listen": "0.0.0.0:9755", "plain": True}).start()
    true(control.link("a", "viewer").startswith(f"http://{host.address}:9755/#"), "the link")
    beat = next(Client(lab.host("tablet"), api.token(control), host.address).call("GET", "/events"))
    equal([note["what"] for note in beat["notes"]], ["plain"], "notes")


def test_only_the_named_proxy_is_served_and_believed(lab):
    host, gate = lab.host("office"), lab.host("gate")
    control = Control(host, http={"listen": f"0.0.0.0:{PORT}", "proxy": gate.address, "names": ["control.example"]}).start()
    token = api.token(control)
    equal(Client(lab.host("other"), token, host.address).send("GET", "/").getresponse().status, 403, "past the proxy")
    proxy = Client(gate, token, host.address)
    proxy.headers.update({"X-Forwarded-Host": "control.example", "X-Forwarded-Proto": "https", "Origin": "https://control.example"})
    proxy.call("POST", "/session", {"token": token})
    true("; Secure" in proxy.response.headers["Set-Cookie"], "the cookie")
    proxy.call(*EDIT, 421, X_Forwarded_Host="evil.example", Origin="https://evil.example")
    for client, said, logged in ((proxy, "6.6.6.6, 10.1.2.3", "10.1.2.3"), (proxy, "2001:db8::1", "2001:db8::1"), (proxy, "<b>\xff", gate.address),
                                 (Client(host, token, host.address), "10.1.2.3", host.address)):
        client.call(*EDIT, X_Forwarded_For=said)
        equal(client.call("GET", "/log?problems=false")["rows"][0]["address"], logged, said)


def with_tls(lab, host, *names):
    return Control(host, http={"listen": f"{host.address}:{PORT}", "names": names,
                               "certificate": str(lab.dir / "page.crt"), "key": str(lab.dir / "page.key")})


def make_certificate(control):
    result = control.yoke("control", "--config", control.config_file, "--make-certificate")
    exits(result, 0, "--make-certificate")
    return result.out


def cpu_s(process):
    return int(pathlib.Path(f"/proc/{process.pid}/schedstat").read_text().split()[0]) / 1e9


def check_plain_requests(tablet, authority):
    """Without TLS, the port serves only redirects and the CA certificate."""
    def plain(start, host=f"{tablet.address}:{PORT}"):
        request = f"{start} HTTP/1.1\r\nhost: {host}\r\n\r\n".encode()
        return web.exchange(tablet.host, PORT, request, address=tablet.address).decode()

    own = f"{tablet.address}:{PORT}"
    for start, host, wanted in (("GET /", own, f"{own}/"), ("HEAD /?tiles", f"control.example:{PORT}", f"control.example:{PORT}/?tiles"),
                                ("GET /api/v1/state", f"other.example:{PORT}", f"{own}/api/v1/state"), ("GET /a\nb", "", f"{own}/"),
                                ("GET /" + "a" * 2000, "control.example", f"{own}/"), ("GET /authority.key", own, f"{own}/authority.key")):
        answer = plain(start, host)
        true(answer.startswith("HTTP/1.1 307 ") and f"\r\nLocation: https://{wanted}\r\n" in answer, answer)
    answer = plain("POST /api/v1/switch")
    true(answer.startswith("HTTP/1.1 400 ") and "use https://" in answer, answer)
    equal(plain("GET /authority.crt").split("\r\n\r\n")[1], authority.read_text(), "the CA certificate without TLS")
    equal(tablet.send("GET", "/authority.crt").getresponse().read().decode(), authority.read_text(), "and with it")


def test_a_certificate_is_served_renewed_and_said_to_have_ended(lab):
    clock = Clock(lab, "office")
    control = with_tls(lab, lab.host("office"), "control.example").start(clock.env)
    true("--make-certificate" in notes(control)["http"], "there is none yet")
    make_certificate(control)
    control.process.wait_log("http: listening")
    trust = ssl.create_default_context(cafile=lab.dir / "authority.crt")
    trust.verify_flags |= ssl.VERIFY_X509_STRICT
    tablet = Client(lab.host("tablet"), None, control.host.address, trust).sign_in(token=api.token(control))
    true("; Secure" in tablet.response.headers["Set-Cookie"], "the cookie")
    check_plain_requests(tablet, lab.dir / "authority.crt")
    first, stream = tablet.connect().getpeercert(), tablet.call("GET", "/events")
    equal(round((ssl.cert_time_to_seconds(first["notAfter"]) - ssl.cert_time_to_seconds(first["notBefore"])) / 86400), 800, "days")
    with web.connect(tablet.host, PORT, tablet.address) as halfway:
        halfway.sendall(b"\x16\x03\x01")
        before = cpu_s(control.process)
        time.sleep(1)  # what is measured is what it does meanwhile
        true(cpu_s(control.process) - before < 0.2, "half a handshake keeps it busy")
    true("unchanged" in make_certificate(control), "the authority")
    list(stream)
    true(tablet.connect().getpeercert() != first, "the new one is served")
    clock.set(801 * 86400)
    wait_for("a note", lambda: "expired on" in notes(control).get("certificate", ""))
    whole = (lab.dir / "page.crt").read_text()
    (lab.dir / "page.crt").write_text(whole + whole[:200])  # a chain that is cut short
    wait_for("a note", lambda: "expected a PEM certificate" in notes(control)["certificate"])
    tablet.call(*EDIT)


def test_the_authority_is_good_for_this_page_alone(lab):
    host, authority, key = lab.host("office"), lab.dir / "authority.crt", lab.dir / "authority.key"
    for names in ((), ("control.example",)):
        equal("Install the new CA certificate" in make_certificate(with_tls(lab, host, *names)), bool(names), "the names have changed")
        for name, is_ours in ((f"IP:{host.address}", True), ("DNS:control.example", bool(names)), ("DNS:bank.example", False), ("IP:10.9.9.9", False), ("IP:::2", False)):
            command(["openssl", "req", "-x509", "-key", lab.dir / "page.key", "-CA", authority, "-CAkey", key, "-subj", "/O=thief",
                     "-addext", f"subjectAltName={name}", "-out", lab.dir / "forged"])
            equal(host.call(["openssl", "verify", "-CAfile", authority, lab.dir / "forged"]).returncode == 0, is_ours, name)
    equal(key.stat().st_mode & 0o777, 0o600, "the key's mode")
    true("Name Constraints: critical" in host.call(["openssl", "x509", "-text", "-in", authority]).stdout, "constraints")


def test_it_starts_in_a_user_namespace_that_lacks_the_packages_group(lab):
    """As in `make demo STAY=1` of an ordinary user."""
    host, groups, key = lab.host("pc"), lab.dir / "group", lab.agent_dir / "tls/page.key"
    groups.write_text("yoke-control:x:987:\n")
    host.run(["mount", "--bind", groups, "/etc/group"])
    control = Control(host, http={"certificate": str(key.with_suffix(".crt")), "key": str(key)})
    words = ["unshare", "--map-root-user", YOKE, "control", "--config", control.config_file]
    host.run([*words, "--make-certificate"])
    equal(key.stat().st_mode & 0o777, 0o600, "the key's mode")
    control.process = host.spawn("control", words)
    control.process.wait_log("has started: key")
    true(control.link("admin", "admin").startswith("https://"), "a link through the local socket")
