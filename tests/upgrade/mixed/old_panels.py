"""The last release opens a database with the panels' addresses and the recovery code's account."""

from api import Client
from case import equal
from control import Control
from old_nodes import released_yoke, start_with
from panel import Line, wait_surface


def test_a_rollback_closes_the_ports_and_keeps_what_it_does_not_know(lab):
    office, desk = lab.host("office"), lab.host("desk")
    control = Control(office).start()
    control.call("PUT", "/accounts/panels", {"role": "staff", "addresses": [desk.address]})
    control.call("PUT", "/accounts/olga", {"role": "admin", "password": "a long secret"})
    olga = Client(office).sign_in(name="olga", password="a long secret")
    code = olga.call("POST", "/recovery-code", {"password": "a long secret"})["code"]
    olga.call("PUT", "/recovery-code", {"code": code})
    equal(control.process.end(), 0, "the stop")

    start_with(released_yoke(lab), control)
    equal(control.call("PUT", "/accounts/panels", {"role": "operator"})["role"], "operator", "an edit")
    equal([one["name"] for one in control.call("GET", "/state")["surfaces"]], ["http"], "the old server's ports")
    equal(control.process.end(), 0, "the old server's stop")

    wait_surface(control.start(), "line")
    equal(Line(desk, office.address).ask("PING"), "PONG", "the panel after the next upgrade")
    equal(Client(office).call("POST", "/session", {"recovery_code": code})["account"], "olga", "the code's account")
