"""The heartbeat, which 0.8.0 added."""

import pathlib

from compare import Surface, members
from installation import Installation
from lab import Lab, wait_for
from probes import add_route
from pub_fixtures import HEARTBEAT_URL
from pub_readers import host_with_database
from readers import context_of, recorded_clock
from studio import node_file
from venue import WEBHOOK_PORT
from webhook import DIRECT, Webhook

FIRST_BEAT_S = 120


def heartbeat_url(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """No route shows more than its host, so a beat must arrive. That needs a device that is online."""
    clock = recorded_clock(lab, release / "pub")
    office = host_with_database(lab, release, "office", clock)
    outside = lab.host("outside")
    service = Webhook(outside, port=WEBHOOK_PORT, address=outside.address)
    admin = office.client(token=context_of(release / "pub")["token"])

    def has_beat() -> bool:
        admin.call("GET", "/state")  # wakes the server, whose timers do not notice the leap
        return bool(service.beats)

    office.env |= DIRECT
    office.write("tv.json", node_file("consumer"))
    office.start_control()
    office.start_agents("tv")
    if admin.call("GET", "/alerts")["destinations"]["heartbeat"]:
        clock.leap(FIRST_BEAT_S)
        wait_for("a beat", has_beat, explain=lambda: admin.call("GET", "/state")["notes"])
    office.stop_control()
    return {"path": next(iter(service.beats), None)}


def heartbeat_api(lab: Lab) -> Surface:
    """The server has just started, so the heartbeat is paused."""
    surface, host = Surface(), Installation(lab)
    host.run("keygen")
    host.start_control()
    admin = host.client(token=host.run("account boss --role admin --token --json").json()[0]["token"])
    add_route(surface, "heartbeat", admin, "PUT", "/api/v1/alerts/heartbeat", {"url": HEARTBEAT_URL})
    add_route(surface, "heartbeat", admin, "POST", "/api/v1/alerts/test", {"channel": "heartbeat"})
    add_route(surface, "heartbeat", admin, "GET", "/api/v1/alerts")
    for note in admin.call("GET", "/state")["notes"]:
        if note["what"] == "heartbeat":
            surface.add("heartbeat: its note in the state", *members(note))
    add_route(surface, "heartbeat", admin, "DELETE", "/api/v1/alerts/heartbeat")
    host.stop_control()
    return surface
