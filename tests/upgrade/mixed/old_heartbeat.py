"""A rollback of a control server that has a heartbeat."""

from case import equal
from control import Control
from old_nodes import released_yoke, start_with


def test_the_last_release_without_it_starts_and_keeps_the_url(lab):
    control = Control(lab.host("office")).start()
    control.call("PUT", "/alerts/heartbeat", {"url": "https://ping.example/secret"})
    equal(control.process.end(), 0, "the server's exit status")
    start_with(released_yoke(lab, "0.7.0"), control)
    equal(
        control.call("PUT", "/alerts/webhook", {"url": "https://chat.example/"}).get("heartbeat"), None, "the old view"
    )
    equal(control.process.end(), 0, "the old server's exit status")
    equal(control.start().call("GET", "/alerts")["destinations"]["heartbeat"], {"host": "ping.example"}, "afterwards")
