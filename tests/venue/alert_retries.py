"""When a failed alert is tried again, with real connections. The server's clock leaps over the pauses."""

import contextlib
import itertools
import socket
import threading
import time
from collections.abc import Callable

import case
from acceptor import HttpRequest, HttpServer
from case import equal, true
from clock import Clock
from control import Control
from lab import DEADLINE_S, Host, Lab, wait_for
from mail_server import MailServer
from webhook import DIRECT, Webhook


class Site:
    """It has one alert to send, by webhook and by mail. With `rule`, the firewall stops both at first."""

    def __init__(self, lab: Lab, rule: str | None = None) -> None:
        case.need_program("nft")
        self.clock, self.office = Clock(lab, "site"), lab.host("office")
        self.webhook, self.mail = Webhook(self.office), MailServer(self.office)
        if rule:
            chain = "add chain inet line in { type filter hook input priority 0; }"
            self.office.run(["nft", f"add table inet line; {chain}; add rule inet line in meta l4proto tcp {rule}"])
        else:
            self.webhook.status = None
            self.mail.behave(DATA="stall")
        source = case.encoder(lab, "sat", self.office, start=False).start(env=self.clock.env)
        alerts = {"after_s": 5, "webhook": self.webhook.url, "mail": self.mail.settings(timeout_s=2)}
        self.control = Control(self.office, alerts=alerts).start({**DIRECT, **self.clock.env})
        self.control.wait_heard("sat")
        source.process.end()
        wait_for("both have failed", lambda: "; also, " in (self.alerts()["problem"] or ""), 60, self.alerts)

    def alerts(self) -> dict:
        return self.control.call("GET", "/alerts")

    def leap(self, seconds: int) -> None:
        """Also passes the time limit of the attempts that this starts."""
        for step, real_s in ((seconds, 0.5), (11, 2.5)):
            self.clock.leap(step)
            self.alerts()  # wakes the server
            time.sleep(real_s)

    def let_pause_grow(self) -> None:
        for _ in range(7):
            self.leap(900)

    def copies(self) -> tuple[int, int]:
        return len(self.webhook.requests), self.mail.process.log().count("stalling at DATA")


def arrives_soon(lab: Lab, rule: str) -> None:
    site = Site(lab, rule)
    site.let_pause_grow()
    site.office.run(["nft", "delete table inet line"])
    site.leap(60)
    site.leap(60)  # an attempt may have been under way
    wait_for("the delivery", lambda: site.alerts()["queued"] == 0, explain=site.alerts)
    true("sat: offline" in site.webhook.next()["text"] and site.mail.mails(), "the alert has arrived")


def test_an_alert_arrives_soon_after_refused_connections(lab: Lab) -> None:
    arrives_soon(lab, "tcp flags syn reject with tcp reset")


def test_an_alert_arrives_soon_after_timeouts_while_connecting(lab: Lab) -> None:
    arrives_soon(lab, "drop")


def test_a_destination_that_may_have_the_message_keeps_the_growing_pause(lab: Lab) -> None:
    site = Site(lab)
    site.let_pause_grow()
    before = site.copies()
    true(min(before) >= 6, f"the attempts have reached both: {before}")
    site.leap(60)
    site.leap(60)
    equal(site.copies(), before, "the copies")


class Proxy(HttpServer):
    """It answers each CONNECT with the next status, and then hangs up. So with 200, the TLS handshake fails."""

    def __init__(self, host: Host, statuses: list[int]) -> None:
        self.statuses = itertools.cycle(statuses)
        self.ended = threading.Semaphore(0)  # counts the attempts that the client has given up
        super().__init__(host, ("127.0.0.1", 0), Tunnel, in_turn=True)
        self.env = {"no_proxy": "", "https_proxy": f"http://127.0.0.1:{self.port}"}


class Tunnel(HttpRequest):
    server: Proxy

    def do_CONNECT(self) -> None:
        self.send_response_only(next(self.server.statuses))
        self.end_headers()
        with contextlib.suppress(OSError):
            self.connection.shutdown(socket.SHUT_WR)
            self.rfile.read()
        self.server.ended.release()


def fail_behind_proxy(lab: Lab, statuses: list[int], attempts: int, pause_s: int) -> Control:
    """Returns the server when its one alert has failed so many times, with pauses of about `pause_s` or less.

    A leap during a save can queue a further alert, about the disk."""
    clock, office = Clock(lab, "site"), lab.host("office")
    proxy = Proxy(office, statuses)
    source = case.encoder(lab, "sat", office, start=False).start(env=clock.env)
    alerts = {"after_s": 5, "webhook": "https://chat.example/hook"}
    control = Control(office, alerts=alerts).start({**proxy.env, **clock.env})
    control.wait_heard("sat")
    source.process.end()
    true(proxy.ended.acquire(timeout=60), "the first attempt")

    def is_retried(patience_s: float) -> bool:
        control.call("GET", "/alerts")
        clock.leap(pause_s)
        control.call("GET", "/alerts")  # wakes the server
        return proxy.ended.acquire(timeout=patience_s)

    for attempt in range(2, attempts + 1):
        # The first leap may have come before the server began its pause.
        true(is_retried(1) or is_retried(DEADLINE_S), f"attempt {attempt}")
    return control


def test_an_alert_outlasts_an_outage_behind_a_proxy(lab: Lab) -> None:
    control = fail_behind_proxy(lab, [502, 503, 200], attempts=24, pause_s=60)
    true(control.call("GET", "/alerts")["queued"] > 0, "the alert waits")
    true("dropped" not in control.process.log(), "nothing is dropped")


def test_a_login_that_the_proxy_rejects_is_not_repeated_for_days(lab: Lab) -> None:
    control = fail_behind_proxy(lab, [407, 403], attempts=20, pause_s=900)
    control.process.wait_log("(1 dropped)")
    control.process.wait_log("the proxy responded with HTTP 407")


def fail_at_service(lab: Lab, statuses: list[int], attempts: int) -> tuple[Control, Clock, Webhook, MailServer]:
    """The webhook answers so many attempts with these statuses in turn. The mail server defers as many."""
    clock, office = Clock(lab, "site"), lab.host("office")
    webhook, mail = Webhook(office), MailServer(office)
    webhook.status = statuses[0]
    mail.behave(MAIL="451 4.3.0 Try again later")
    source = case.encoder(lab, "sat", office, start=False).start(env=clock.env)
    alerts = {"after_s": 5, "webhook": webhook.url, "mail": mail.settings()}
    control = Control(office, alerts=alerts).start({**DIRECT, **clock.env})
    control.wait_heard("sat")
    source.process.end()
    wait_for("the first attempt", lambda: webhook.requests, 60)
    for attempt in range(2, attempts + 1):
        webhook.status = statuses[attempt % len(statuses)]
        leap_until(control, clock, f"attempt {attempt}", lambda count=attempt: len(webhook.requests) >= count)
    return control, clock, webhook, mail


def leap_until(control: Control, clock: Clock, what: str, is_done: Callable[[], object]) -> None:
    def has_happened() -> object:
        clock.leap(900)
        control.call("GET", "/alerts")  # wakes the server
        time.sleep(0.3)  # a leap would time out an attempt that is under way
        return is_done()

    wait_for(what, has_happened, 60)


def test_an_alert_outlasts_hours_of_gateway_errors_and_deferred_mail(lab: Lab) -> None:
    control, clock, webhook, mail = fail_at_service(lab, [502, 503, 504], attempts=64)
    true("dropped" not in control.process.log(), "nothing is dropped")
    webhook.status = 200
    mail.behave()
    leap_until(control, clock, "the delivery", lambda: control.call("GET", "/alerts")["queued"] == 0)
    true(any("sat: offline" in envelope["content"] for envelope, _ in mail.mails()), "the mail has arrived")


def test_other_errors_of_a_webhook_are_not_repeated_for_days(lab: Lab) -> None:
    control, clock, *_ = fail_at_service(lab, [500, 429], attempts=19)
    leap_until(control, clock, "the alert is dropped", lambda: "(1 dropped)" in control.process.log())
