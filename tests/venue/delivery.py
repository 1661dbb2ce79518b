"""Alerts arrive by mail at a real SMTP server, and in the formats of chat services."""

import base64
import json
import os
import sys
import time

import case
from case import equal, exits, true
from control import Control, many_screens
from lab import wait_for
from mail_server import PASSWORD, USER, MailServer
from webhook import DIRECT, SECRET, Webhook

SITE = "Caf\u00e9 <Z\u00fcrich>\r\nBcc: x@y.example"
SITE_IN_A_LINE = SITE.replace("\r\n", "  ")


def start(host, site="The Crown", **alerts):
    return Control(host, site={"name": site}, alerts={"after_s": 5, **alerts}).start(DIRECT)


def start_with_a_source(host, **alerts):
    """A server that knows a device answers at once after a restart."""
    case.encoder(host.lab, "sat", host, media={"of": "sat"})
    control = start(host, **alerts)
    control.wait_heard("sat")
    return control


def restart(control, **alerts):
    equal(control.process.end(), 0, "the server's exit status")
    control.config_file.write_text(json.dumps({**json.loads(control.config_file.read_text()), "alerts": alerts}))
    control.start(DIRECT)


def failure(control, *parts):
    result = control.yoke("alert", "--test")
    exits(result, 1, parts[0])
    true(all(part in result.err for part in parts) and len(result.err.splitlines()) == 1, f"{parts} in {result}")
    return result.err


def everything_said(control):
    return control.process.log() + json.dumps(
        [control.call("GET", path) for path in ("/state?all", "/alerts")], ensure_ascii=False
    )


def test_an_outage_arrives_by_mail_while_the_webhook_refuses_it(lab):
    office = lab.host("office")
    server, webhook = MailServer(office), Webhook(office)
    webhook.status, webhook.reason = 404, b'{"message": "Unknown Webhook", "code": 10015}'
    source = case.encoder(lab, "sat", office, media={"of": "sat"}, name="Sky = \u8863\u661f")
    control = start(office, SITE, mail=server.settings(), webhook=webhook.url)
    control.wait_heard("sat")
    began = time.time()
    source.process.end()
    ((envelope, mail),) = wait_for("the mail", server.mails, 60)
    recipients = ["owner@bar.example", "av@installer.example"]
    equal(
        [envelope[name] for name in ("from", "to", "tls", "login")], [USER, recipients, True, "PLAIN"], "the envelope"
    )
    equal(mail["Subject"], f"{SITE_IN_A_LINE}: source Sky = \u8863\u661f: offline", "the subject")
    true(mail.get_content().startswith(f"{mail['Subject']}; check its power"), mail.get_content())
    equal(
        [address.addr_spec for address in (*mail["From"].addresses, *mail["To"].addresses)],
        [USER, *recipients],
        "the addresses",
    )
    true(began <= mail["Date"].datetime.timestamp() <= time.time(), mail["Date"])
    true(mail["Message-ID"].endswith("@bar.example>") and mail["Bcc"] is None, mail.items())
    equal([defect for header in mail.values() for defect in header.defects], [], "defects of headers")
    control.process.wait_log('HTTP 404: "Unknown Webhook"')
    true("Unknown Webhook" in control.yoke("alert").err, "the list")
    true(any("Unknown Webhook" in note["text"] for note in control.call("GET", "/state")["notes"]), "the page's note")
    result = control.yoke("alert", "--test")
    true("accepted by the mail server" in result.out and "Unknown Webhook" in result.err, result)
    equal([mail["Subject"].endswith("offline") for _, mail in server.mails()], [True, False], "one alert and one test")
    true(SECRET not in everything_said(control) and PASSWORD not in everything_said(control), "the secrets are kept")


def test_each_refusal_of_a_mail_server_has_its_reason_and_remedy(lab):
    office = lab.host("office")
    server = MailServer(office)
    control = start(office, mail=server.settings(port=465))
    server.behave(without=["PLAIN"])
    exits(control.yoke("alert", "--test"), 0, "with implicit TLS")
    equal(
        [(envelope["tls"], envelope["login"], mail["Subject"]) for envelope, mail in server.mails()],
        [(True, "LOGIN", "The Crown: test alert; no action is needed")],
        "the mail",
    )
    encoded = base64.b64encode(f"\0{USER}\0{PASSWORD}".encode()).decode()
    server.behave(AUTH=f"535-5.7.8 Bad credentials\r\n535 {encoded}")
    failure(control, 'localhost:465 rejected the login: "535 5.7.8 Bad credentials ..."', "app password")
    server.behave(MAIL="553 Not your address")
    failure(control, 'rejected the sender: "553 Not your address"', "alerts.mail.from")
    server.behave(DATA="451 Try \x1b[2Jlater")
    failure(control, 'rejected the message: "451 Try ', "[2Jlater", "ask its operator")
    server.behave(**{"owner@bar.example": "550 Unknown", "av@installer.example": "554 No relay"})
    failure(control, 'rejected the recipient av@installer.example and 1 more: "554 No relay"; check alerts.mail.to')
    equal(len(server.mails()), 1, "mails so far")
    server.behave(**{"owner@bar.example": "550 Unknown"})
    failure(control, 'rejected the recipient owner@bar.example: "550 Unknown"; it accepted the others')
    equal(server.mails()[1][0]["to"], ["av@installer.example"], "the other recipient")
    server.behave()
    server.password_file.write_text("wrong\n")
    failure(control, "rejected the login")
    server.password_file.chmod(0o640)
    failure(control, "alerts.mail.password_file", "chmod")
    server.password_file.unlink()
    failure(control, "alerts.mail.password_file", "/etc/yoke-control")


def test_the_greeting_has_a_full_host_name(lab):
    office = lab.host("office")
    server = MailServer(office)
    control = Control(office, alerts={"mail": server.settings()}).start(DIRECT, through=["unshare", "--uts"])
    rename = ["nsenter", "-t", control.process.pid, "--uts", sys.executable, "-c"]
    true(os.readlink(f"/proc/{control.process.pid}/ns/uts") != os.readlink("/proc/self/ns/uts"), "its own host name")
    for name, greeting in (
        ("bar-pc", "bar-pc.bar.example"),
        ("pc.crown.example", "pc.crown.example"),
        ("(no name)", "yoke.bar.example"),
    ):
        office.run([*rename, "import socket, sys; socket.sethostname(sys.argv[1])", name])
        exits(control.yoke("alert", "--test"), 0, name)
        equal(server.mails()[-1][0]["helo"], greeting, "the name in EHLO")


def test_a_token_of_ntfy_is_sent_as_a_login_without_a_user(lab):
    office = lab.host("office")
    webhook = Webhook(office)
    control = start(office, webhook=webhook.url.replace("://", "://:tk_t0ken@"), format="ntfy")
    exits(control.yoke("alert", "--test"), 0, "the test")
    equal(webhook.requests[0][1]["Authorization"], f"Basic {base64.b64encode(b':tk_t0ken').decode()}", "the login")
    true("tk_t0ken" not in everything_said(control), "the token is kept")
    for url in ("https://:tk_t0ken@/topic", "https://:tk_t0ken@", "https://:443/a@b"):
        true("has no host name" in control.call("PUT", "/alerts/heartbeat", {"url": url}, 400)["text"], url)


def test_no_password_is_sent_without_verified_tls(lab):
    office = lab.host("office")
    server = MailServer(office)
    control = start_with_a_source(office, mail=server.settings())
    for settings, text in (
        ({"port": 25}, "does not offer STARTTLS"),
        ({"ca_file": None}, "set alerts.mail.ca_file"),
        ({"host": "127.0.0.1", "port": 465}, "its certificate is for alerts.mail.host"),
        ({"ca_file": "/nonexistent"}, "alerts.mail.ca_file is a PEM file"),
        ({"port": 587, "tls": "implicit"}, "check alerts.mail.port and alerts.mail.tls"),
        ({"port": 465, "tls": "starttls", "timeout_s": 1}, "within 1 s; check alerts.mail.port, alerts.mail.tls"),
        ({"port": 9}, "cannot send mail through localhost:9"),
    ):
        restart(control, mail=server.settings(**settings))
        failure(control, text)
    true("login with" not in server.process.log() and not server.mails(), server.process.log())
    restart(control, mail=server.settings(user=None, password_file=None, to=" owner@bar.example"))
    exits(control.yoke("alert", "--test"), 0, "without a login")
    server.behave(DATA="stall")
    restart(control, mail=server.settings(timeout_s=1))
    failure(control, "the mail server localhost:587 did not respond within 1 s")


def test_a_mail_server_that_stalls_delays_neither_webhook_nor_switch_nor_stop(lab):
    office = lab.host("office")
    server, webhook = MailServer(office), Webhook(office)
    many_screens(office, 1)
    case.encoder(lab, "sat", office, media={"of": "sat"})
    control = start(office, mail=server.settings(timeout_s=300), webhook=webhook.url)
    for stage, replies, source in (("DATA", {}, "sat"), ("QUIT", {"MAIL": "553 No"}, None)):
        control.wait_heard("sat", "tv-1")
        server.behave(**{stage: "stall"}, **replies)
        test = control.send("POST", "/alerts/test", {})
        server.process.wait_log(f"stalling at {stage}")
        equal(webhook.next()["event"], "test", "the webhook's message")
        equal(control.switch(["tv-1"], source), {"tv-1": "saved"}, "a switch")
        equal(control.process.end(), 0, "the server's exit status")
        test.close()
        control.start(DIRECT)
    server.behave(QUIT="stall")
    exits(control.yoke("alert", "--test"), 0, "an accepted mail, with no reply to QUIT")


def test_a_refusal_is_a_short_line_without_the_url(lab):
    office = lab.host("office")
    webhook = Webhook(office)
    control = start(office, webhook=f"{webhook.url}/bar?token=bar-a%2Bb-token")
    webhook.status = 400
    for reason, shown in (
        ('{"message": "Cannot send an empty message", "code": 50006}', "Cannot send an empty message"),
        ('{"error": {"code": "X", "message": "The workflow\\nis off"}}', "The workflow is off"),
        ("invalid_token\n", "invalid_token"),
        ("<html><title>Blocked by policy</title><body>" + "x" * 9000, "Blocked by policy"),
        (f"Cannot POST /hooks/{SECRET}/bar", "Cannot POST /.../.../..."),
        ("token bar-a+b-token is barred", "token ... is barred"),
        ("a" + " " * 4088 + SECRET, "a"),
        ("\u20ac " * 1000, "\u20ac " * 50 + "..."),
    ):
        webhook.reason = reason.encode()
        equal(
            control.call("POST", "/alerts/test", {})["text"],
            f'the webhook responded with HTTP 400: "{shown}"; check alerts.webhook and alerts.format',
            "the reason",
        )
    webhook.reason = b"\x1b[2J\xff\0end"
    true(failure(control, "[2J", "end").strip().isprintable(), "control characters are escaped")


def test_each_format_is_posted_as_its_service_expects(lab):
    office = lab.host("office")
    webhook = Webhook(office)
    text = "The Crown: test alert; no action is needed"
    control = start_with_a_source(office, webhook=webhook.url)
    for name, status, query, read, said in (
        ("slack", 200, "", lambda body: json.loads(body)["text"], "test alert delivered\n"),
        ("Discord", 200, "?wait=true", lambda body: json.loads(body)["content"], "test alert delivered\n"),
        (
            "teams",
            202,
            "",
            lambda body: json.loads(body)["attachments"][0]["content"]["body"][0]["inlines"][0]["text"],
            "test alert accepted by the webhook (HTTP 202), which does not report later failures; "
            "check that it has arrived\n",
        ),
        ("ntfy", 200, "", bytes.decode, "test alert delivered\n"),
    ):
        webhook.status = status
        restart(control, webhook=webhook.url, format=name, text_only=True)
        equal(control.yoke("alert", "--test").out, said, name)
        path, headers, body = webhook.requests.pop()
        equal(
            (path, headers.get_content_type(), read(body)),
            (f"/hooks/{SECRET}{query}", "text/plain" if name == "ntfy" else "application/json", text),
            name,
        )
