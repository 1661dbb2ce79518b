"""When a failed alert is tried again, with real connections. The server's clock leaps over the pauses."""

import time

import case
from case import equal, true
from clock import Clock
from control import Control
from lab import Lab, wait_for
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
