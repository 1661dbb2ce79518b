"""Previews through the API and the shell, with a stand-in for the service."""

import api
import fake_previews
from case import equal, exits, refused, true
from control import Control
from crowd import Crowd
from fake_previews import FakePreviews, announce, answer, jpeg
from lab import wait_for

SAT, NEWS = "239.10.0.1", "239.10.0.2"


class Site:
    """The screen tv, the streams sat and news, and a service that is not started."""

    def __init__(self, lab, **configuration):
        self.control = Control(lab.host("office"), **configuration).start()
        self.service = FakePreviews(self.control.host)
        self.crowd = Crowd(lab.host("rack"))
        self.crowd.add("tv", "consumer", "TV")
        self.add("sat", SAT)
        self.add("news", NEWS)
        self.control.wait_heard("tv", "sat", "news")
        self.boss = api.Client(self.control.host, api.token(self.control))

    def add(self, source, group, **members):
        self.crowd.add(source, "producer", source)
        announce(self.crowd, source, group, **members)
        wait_for(f"the media of {source}", lambda: self.control.devices().get(source, {}).get("formats"))

    def get(self, source):
        """The picture, or the reason why there is none."""
        found = self.boss.call("GET", f"/sources/{source}/preview", status=None)
        return found if isinstance(found, bytes) else found.get("reason")

    def wait(self, source, wanted):
        wait_for(f"{source} gives {wanted}", lambda: self.get(source) == wanted, explain=lambda: repr(self.get(source)))

    def status(self, source):
        return self.control.devices()[source]["preview_status"]


def test_only_requested_sources_are_asked_for_once_for_all_viewers(lab):
    site = Site(lab, previews={"seconds": 60})
    site.service.start()
    equal(site.get("sat"), "pending", "the first answer")
    site.wait("sat", jpeg(SAT.encode()))
    equal(site.boss.response.headers["Content-Type"], "image/jpeg", "the type")
    first_age = int(site.boss.response.headers["Age"])
    viewers = [
        api.Client(site.control.host, api.token(site.control, f"viewer-{number}", "viewer")) for number in range(20)
    ]
    equal(
        {viewer.call("GET", "/sources/sat/preview") for viewer in viewers}, {jpeg(SAT.encode())}, "what the viewers get"
    )
    wait_for("an older picture", lambda: site.get("sat") and int(site.boss.response.headers["Age"]) > first_age)
    equal(
        [request[1:] for request in site.service.requests],
        [(fake_previews.STREAM, SAT, 5004, "0.0.0.0", 0, "eth0")],
        "requests",
    )

    site.control.call("PUT", "/rooms/Bar", {"screens": ["tv"], "sources": ["news"]})
    site.control.call("PUT", "/rooms/Office", {"sources": ["sat"]})
    anna = api.Client(site.control.host, api.token(site.control, "anna", "staff", ["Bar"]))
    equal(anna.call("GET", "/sources/sat/preview", status=404)["error"], "unknown", "another room's source")

    site.add(
        "tx", "239.92.0.7", media={"channel": 7, "group": "239.92.0.7"}, device="10.0.5.21:80", preview={"port": 8080}
    )
    site.add(
        "named", "239.92.0.8", media={"channel": 8, "group": "239.92.0.8"}, device="tx.example", preview={"port": 80}
    )
    site.wait("tx", jpeg(b"10.0.5.21"))
    site.wait("named", "bad-request")
    equal(
        [request[1:4] for request in site.service.requests[1:]],
        [(fake_previews.PULL, "10.0.5.21", 8080)],
        "for appliances",
    )

    site.service.respond = lambda request: None
    stream, series = site.boss.call("GET", "/events"), site.status("sat")["series"]
    announce(site.crowd, "sat", "239.10.0.9")
    next(
        event
        for event in stream
        if event.get("source", {}).get("id") == "sat" and event["source"]["preview_status"]["series"] != series
    )
    equal(site.get("sat"), "pending", "after its media have changed")


def test_the_service_is_installed_later_and_an_admin_allows_a_desktop(lab):
    site = Site(lab)
    site.add("laptop", "239.10.0.3", private=True)
    equal(site.get("sat"), "not-installed", "without the package")
    site.service.start()
    site.wait("sat", jpeg(SAT.encode()))
    site.wait("laptop", "private")
    equal(
        exits(site.control.yoke("previews"), 0, "the list").out.splitlines(),
        [
            "laptop  auto  the source shows a desktop; an admin can turn its preview on",
            "news    auto  no known problem",
            "sat     auto  no known problem",
        ],
        "the list",
    )
    equal(site.service.asked("239.10.0.3"), [], "requests for the desktop")
    exits(site.control.yoke("previews", "laptop", "on"), 0, "on")
    site.wait("laptop", jpeg(b"239.10.0.3"))
    equal(
        exits(site.control.yoke("previews", "sat", "off", "--json"), 0, "off").json()[0]["preview"],
        False,
        "the setting",
    )
    equal(site.get("sat"), "disabled", "once it is off")
    exits(site.control.yoke("previews", "sat", "auto"), 0, "auto")
    equal(site.get("sat"), "pending", "the picture from before")
    refused(site.control.yoke("previews", "sat", "yes"), 64, '"yes"', "on, off or auto")
    refused(site.control.yoke("previews", "sta", "on"), 1, "sat")


def test_a_broken_service_affects_only_previews(lab):
    site = Site(lab, previews={"seconds": 2, "interface": "eth7"})
    good, picture = site.service.respond, jpeg(SAT.encode())
    site.wait("sat", "no-service")
    site.service.start()
    site.wait("sat", picture)
    equal(site.service.requests[0].interface, "eth7", "the interface")

    site.service.respond = lambda request: answer(
        request, b"no data\x1b[31m\xff; check the querier", fake_previews.NO_SIGNAL
    )
    wait_for("the service's reason", lambda: site.status("sat")["reason"] == "no-signal")
    true(site.status("sat")["text"].isprintable(), "the text is printable")
    equal(site.get("sat"), picture, "the last picture")

    nonsense = [
        lambda request: answer(request, b"<html>not a picture</html>"),
        lambda request: answer(request, jpeg(b"x" * 65536)),
        lambda request: answer(request, jpeg(b"x"), version=9),
    ]
    for number, respond in enumerate(nonsense):  # a new source is asked for at once, and a valid answer comes first
        site.service.respond = lambda request, bad=respond: bad(request) if request.port == 1 else good(request)
        wait_for("a valid answer", lambda: site.get("sat") and site.status("sat")["reason"] is None)
        site.add(f"bad-{number}", "", media={"group": f"239.10.1.{number}", "port": 1})
        site.wait(f"bad-{number}", "no-service")
        true("invalid response" in site.status(f"bad-{number}")["text"], f"nonsense {number}")
        site.control.call("PUT", f"/sources/bad-{number}", {"preview": False})
        equal(site.control.switch(["tv"], ("sat", "news")[number % 2]), {"tv": "saved"}, "a switch")

    site.service.respond = lambda request: [good(request)] * 10000
    wait_for(
        "the end of a flood",
        lambda: site.get("sat") and "responds again" in site.control.process.log() and not site.service.clients,
    )
    site.service.respond = lambda request: None
    equal(site.control.switch(["tv"], None), {"tv": "saved"}, "a switch while the service is silent")
    site.service.stop()
    wait_for("that it has stopped", lambda: site.status("sat")["reason"] == "no-service")
    equal(site.get("sat"), picture, "the last picture")
    true(site.control.process.log().count("preview") < 20, site.control.process.log())


def test_previews_are_turned_off(lab):
    site = Site(lab, previews=False)
    site.service.start()
    equal((site.get("sat"), site.status("sat")["seconds"]), ("site-off", None), "the reason and the interval")
