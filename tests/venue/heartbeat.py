"""The heartbeat, and an outage of the line, with the real server. Its clock leaps over the waits."""

import json
import signal

import case
from case import equal, true
from clock import Clock
from control import Control, many_screens
from lab import wait_for
from webhook import DIRECT, SECRET, Webhook


class Site:
    """A server, a host with two screens, and a monitoring service."""

    def __init__(self, lab, **alerts):
        self.clock = Clock(lab, "site")
        self.office, self.bar, self.outside = lab.host("office"), lab.host("bar"), lab.host("outside")
        self.service = Webhook(self.outside, address=self.outside.address)
        self.screens = many_screens(self.bar, 2, self.clock.env)
        self.control = Control(self.office, alerts={"after_s": 5, **alerts})
        self.tests = 0
        self.start()

    def start(self):
        self.control.start({**DIRECT, **self.clock.env})
        self.control.wait_heard("tv-1", "tv-2")

    def note(self, what="heartbeat"):
        return next((note["text"] for note in self.control.call("GET", "/state")["notes"] if note["what"] == what), "")

    def test_once(self):
        self.tests += 1
        return self.control.call("POST", "/alerts/test", {"channel": "heartbeat"})["channels"][0]["text"]

    def test(self):
        """Just after a leap, the screens seem to be offline, and a save in progress seems to hang."""
        return wait_for("the end of the pause", lambda: "is paused" not in (text := self.test_once()) and text)

    def expect_beat(self, after_s=61):
        before = len(self.service.beats)
        self.clock.leap(after_s)
        wait_for("a beat", lambda: self.note() is not None and len(self.service.beats) > before)

    def expect_silence(self, reason):
        wait_for(reason, lambda: reason in self.note(), explain=self.note)
        before = len(self.service.beats)
        self.clock.leap(61)
        wait_for("the test says why", lambda: reason in self.test_once())
        equal(len(self.service.beats), before, "beats")


def beating_site(lab):
    site = Site(lab)
    equal(
        site.control.call("PUT", "/alerts/heartbeat", {"url": site.service.url})["heartbeat"],
        {"host": site.outside.address},
        "the view",
    )
    site.expect_silence("started less than two minutes ago")
    site.expect_beat()
    return site


def test_beats_stop_with_the_server_or_its_devices_and_resume(lab):
    site = beating_site(lab)
    equal((site.service.beats[0], site.service.requests), (f"/hooks/{SECRET}", []), "a GET, and no POST")
    site.expect_beat()
    equal(site.test(), "heartbeat accepted (HTTP 200); check that the service shows it", "the receipt")
    case.refused(site.control.yoke("alert", "--test"), 1, "alerts are off")

    site.bar.unplug()
    site.expect_silence("no device is online")
    site.bar.plug()
    site.expect_beat()

    site.test()  # follows any beat that is still on its way
    site.control.process.signal(signal.SIGSTOP)
    site.control.process.wait_until("it hangs", site.control.process.is_stopped)
    site.clock.leap(600)
    before = len(site.service.beats)
    site.control.process.signal(signal.SIGCONT)
    wait_for("a beat", lambda: len(site.service.beats) > before)
    tests_before = site.tests
    site.test()
    repeats = site.tests - tests_before - 1  # a pause can end a test that has already been sent
    beats = len(site.service.beats) - before
    true(2 <= beats <= 2 + repeats, f"one beat and the test, and none for the minutes between: {beats}, {repeats}")

    for _ in range(3):
        site.control.process.kill()
        site.start()
        site.expect_silence("started less than two minutes ago")
    site.expect_beat()


def test_a_bad_service_or_address_is_named_without_the_url(lab):
    site = beating_site(lab)
    control, service = site.control, site.service
    service.reason = SECRET.encode() * 2_000_000
    for status, text in (
        (200, "heartbeat accepted (HTTP 200); check that the service shows it"),
        (302, "the heartbeat service redirects (HTTP 302); enter the final URL"),
        (404, "the heartbeat service responded with HTTP 404; check the URL"),
        (500, "the heartbeat service responded with HTTP 500; check the receiving service"),
    ):
        service.status = status
        equal(site.test(), text, "the result")
    true("HTTP 500" in site.note(), "the note")

    service.status = None
    before = len(service.beats)
    test = control.send("POST", "/alerts/test", {"channel": "heartbeat"})
    wait_for("the request", lambda: len(service.beats) > before)
    equal(control.switch(["tv-1"], None), {"tv-1": "saved"}, "a switch")
    true("did not respond within 10 s" in json.loads(test.getresponse().read())["text"], "the timeout")

    for host, kind in (
        ("127.0.0.1", "a loopback address"),
        (site.office.address, "an address of the control server's own host"),
    ):
        control.call("PUT", "/alerts/heartbeat", {"url": f"http://{host}:9/{SECRET}"})
        equal(
            site.test(),
            f"the heartbeat service has {kind}, which is not allowed in the web UI; use another address",
            host,
        )
    true(
        "must start with https://" in control.call("PUT", "/alerts/heartbeat", {"url": SECRET}, 400)["text"],
        "a bad URL",
    )
    equal(control.process.log().count("heartbeat"), 1, "lines of the log")
    said = control.process.log() + json.dumps([control.call("GET", path) for path in ("/state?all", "/alerts", "/log")])
    true(SECRET not in said, "the secret is kept")


def test_an_alert_arrives_after_a_night_without_a_line(lab):
    site = Site(lab, webhook="http://127.0.0.1:8080/hooks/" + SECRET)
    site.screens[0].process.end()
    wait_for("the failure", lambda: "cannot post to the webhook" in site.note("alerts"), 60)
    for _ in range(40):
        site.clock.leap(905)
        site.control.wait_heard("tv-2")
    webhook = Webhook(site.office, port=8080)
    wait_for("the alert", lambda: site.clock.leap(905) or site.note("alerts") == "")
    text = webhook.next()["text"]
    true("tv-1: offline" in text and "(delayed message: the problem began at 20" in text, text)
