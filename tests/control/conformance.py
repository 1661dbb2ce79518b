"""What control and the command-line clients send, and how they report a superseded switch."""

import json

import agent
import case
import peer
import wire
from case import equal, exits, true
from control import outcomes
from panel import SOURCES, Site


class SupersededScreen(peer.Peer):
    """Answers every intent with "superseded" and never announces the winning version."""

    def _answer(self, intent):
        self.send("ack", {"version": intent["version"], "applied": False, "reason": "superseded"})


def test_clients_send_valid_frames_with_one_author_per_operation(lab):
    site = Site(lab, screens=2, desks=1)
    observer = case.observe(lab)
    screens = [screen.id for screen in site.screens]
    for _ in range(2):
        peer.wait_for_listeners()
        equal(site.control.switch(screens, SOURCES[0]), dict.fromkeys(screens, "saved"), "the switch")
    site.call("POST", "/identify", {})
    exits(site.screens[0].yoke("pair", *screens, SOURCES[1], "--timeout", "60"), 0, "yoke pair")
    observer.wait("identify", "evt", where=lambda body: body["event"] == "identify")
    for screen in screens:
        observer.wait("the last pairing", "ann", screen, lambda body: body["pairing"]["producer"] == SOURCES[1])

    # The network may reorder frames; the simulator checks the sequence numbers.
    equal([heard for heard in observer.heard if heard.verdict not in ("accept", "stale")], [], "dropped frames")
    operations = {}
    for heard in observer.select():
        equal(heard.raw, wire.canonical(heard.frame), "the encoding")
        body = heard.frame["body"]
        equal(json.loads(heard.raw, parse_float=str)["body"], body, "a body without fractions")
        if heard.frame["type"] == "int":
            equal(operations.setdefault(body["version"][1], body), body, "the operation of this author")
    true(len(operations) >= 3 * len(screens), operations)


def test_superseded_reaches_the_api_cli_panels_and_log(lab):
    site = Site(lab, screens=1, desks=1)
    host = lab.host("odd")
    lab.on_close(SupersededScreen("odd", agent.KEY, host.address, role="consumer", host=host).start().close)
    site.control.wait_heard("odd")
    site.call("PUT", "/screens/odd", {"number": 2})

    equal(site.control.switch(["odd"], SOURCES[0]), {"odd": "superseded"}, "the API")
    text = exits(site.control.yoke("switch", "odd", "--to", SOURCES[0]), 1, "yoke switch").out
    true(text.startswith("superseded: odd"), text)
    equal(
        site.line().ask("ROUTE 2 1"), 'ERR superseded "overridden by a later switch from somebody"', "the line protocol"
    )
    equal(
        [outcomes(row) for row in site.call("GET", "/log?limit=3&problems=false")["rows"]],
        [{"odd": "superseded"}] * 3,
        "the log",
    )

    lines = exits(
        site.screens[0].yoke("pair", "tv-1", "odd", SOURCES[0], "--json", "--timeout", "20"), 1, "yoke pair"
    ).json()
    equal(
        {line["consumer"]: line["reason"] for line in lines if line["type"] == "result"},
        {"tv-1": "applied", "odd": "superseded"},
        "yoke pair with several screens",
    )
