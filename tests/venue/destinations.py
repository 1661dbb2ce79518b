"""Alert destinations that are set through the API. Every address belongs to a host of the lab."""

import json
import select
import socket

from case import equal, true
from control import Control
from crowd import Crowd
from mail_server import PASSWORD, USER, MailServer
from webhook import SECRET, Webhook

PORT = 8080


def start(lab, env=None, **more):
    """Gives the server and its site, which has one source."""
    office = lab.host("office")
    crowd = Crowd(office)
    crowd.add("sat", "producer", "Satellite")
    control = Control(office, **more).start(env)
    control.wait_heard("sat")
    return control, crowd


def write_file(host, path, text):
    """Replaces a file of the system, only in this host's mount namespace."""
    own = host.lab.dir / f"{host.name}{path.replace('/', '-')}"
    own.write_text(text)
    host.run(["mount", "--bind", own, path])


def listen(host):
    """On all addresses of the host, of both families."""
    with host.entered():
        listener = socket.create_server(("::", PORT), family=socket.AF_INET6, dualstack_ipv6=True)
    host.lab.on_close(listener.close)
    return listener


def result(control, channel, **settings):
    control.call("PUT", f"/alerts/{channel}", settings)
    return control.call("POST", "/alerts/test", {"channel": channel})["channels"][0]["text"]


def test_a_forbidden_address_gets_no_connection_however_it_is_written(lab):
    control, crowd = start(lab)
    office, receiver = control.host, lab.host("receiver")
    listeners = [listen(office), listen(receiver)]
    office.run(["ip", "address", "add", "169.254.7.1/16", "dev", "eth0"])
    receiver.run(["ip", "address", "add", "169.254.7.2/16", "dev", "eth0"])
    office.run(["ip", "address", "add", "fd00::1/64", "dev", "eth0", "nodad"])
    write_file(office, "/etc/hosts", f"127.0.0.1 inside.example\n{receiver.address} receiver.example\n")
    crowd.add("tv", "consumer", "TV", device=receiver.address)
    control.wait_heard("tv")
    crowd.stop("tv")
    control.wait_heard("tv", heard=False)
    for kind, hosts in {
        "a loopback address": [
            "127.0.0.1",
            "127.9",
            "2130706433",
            "0x7f000001",
            "inside.example",
            "[::1]",
            "[::ffff:127.0.0.1]",
            "chat.example@127.0.0.1",
        ],
        "a link-local address": ["169.254.7.2", "[fe80::1%25eth0]"],
        "an unspecified, multicast": ["0.0.0.0", "[::]", "224.0.0.1"],  # noqa: S104
        "server's own host": [office.address, "[fd00::1]"],
        "this site's appliances": [receiver.address, "receiver.example", f"[::ffff:{receiver.address}]"],
    }.items():
        for host in hosts:
            text = result(control, "webhook", url=f"http://{host}:{PORT}/{SECRET}")
            true(kind in text and "not allowed in the web UI" in text, f"{host}: {text}")
        text = result(control, "mail", host=hosts[0], port=PORT, to=[USER], **{"from": USER})
        true(kind in text and text.startswith("the mail server"), f"{hosts[0]}: {text}")
    equal(select.select(listeners, [], [], 0)[0], [], "listeners with a connection")
    with office.entered():
        for address in ("127.0.0.1", "169.254.7.2"):
            socket.create_connection((address, PORT)).close()
    for listener in listeners:  # they would have noticed
        listener.accept()[0].close()


def test_a_webhook_survives_a_restart_and_is_neither_proxied_nor_redirected_nor_quoted(lab):
    proxy_host, service = lab.host("proxy"), lab.host("service")
    proxy, webhook = listen(proxy_host), Webhook(service, address=service.address)
    env = {"no_proxy": "", **dict.fromkeys(("http_proxy", "all_proxy"), f"http://{proxy_host.address}:{PORT}")}
    control, crowd = start(lab, env, alerts={"after_s": 5})
    true("delivered to the webhook (HTTP 200)" in result(control, "webhook", url=webhook.url), "the receipt")
    equal(webhook.next()["event"], "test", "the message")
    crowd.stop("sat")
    equal(control.process.end(), 0, "the server's exit status")
    control.start(env)
    equal(webhook.next()["alert"]["summary"], "source Satellite: offline", "the alert")
    webhook.reason = b"an internal page"
    for status, text in (
        (403, "the webhook responded with HTTP 403; check the URL and the format"),
        (307, "the webhook redirects (HTTP 307); enter the final URL"),
    ):
        webhook.status = status
        equal(result(control, "webhook"), text, "the result")
    equal(len(webhook.requests), 4, "requests")
    crowd.add("tv", "consumer", "TV", device=f"{service.address}:81")
    control.wait_heard("tv")
    true("appliances" in control.call("POST", "/alerts/test", {})["text"], "an appliance that was added later")
    equal(
        (len(webhook.requests), select.select([proxy], [], [], 0)[0]), (4, []), "requests, and connections to the proxy"
    )
    said = control.process.log() + json.dumps([control.call("GET", path) for path in ("/state?all", "/alerts", "/log")])
    true(SECRET not in said, "the secret is kept")


def test_the_mail_password_goes_only_to_the_server_that_it_was_entered_for(lab):
    provider = lab.host("provider")
    server = MailServer(provider, provider.address, "smtp.example")
    control, _ = start(lab)
    write_file(control.host, "/etc/hosts", f"{provider.address} smtp.example other.example\n")
    settings = {"host": "smtp.example", "user": USER, "password": PASSWORD, "from": USER, "to": ["owner@bar.example"]}
    true("a private CA can be set only in control.json" in result(control, "mail", **settings), "an unknown authority")
    write_file(control.host, "/etc/ssl/certs/ca-certificates.crt", server.certificate.read_text())
    true("accepted by the mail server" in result(control, "mail"), "the receipt")
    equal(
        [(envelope["to"], envelope["login"]) for envelope, _ in server.mails()],
        [(["owner@bar.example"], "PLAIN")],
        "the mail",
    )
    server.behave(MAIL="553 An internal text")
    equal(
        result(control, "mail"),
        'the mail server smtp.example:587 rejected the sender: "553"; check the sender and the user name',
        "a refusal",
    )
    for change in ({"host": "other.example"}, {"host": "smtp.example"}):
        equal(
            result(control, "mail", **change),
            "the mail password is missing; enter it in Settings > Alerts",
            "after a change",
        )
    equal(server.process.log().count("login with"), 2, "logins")
