"""A room's panels and guests get a source only from an admin. The rules are tested in
tests/unit/control/core/test_control_computers.c."""

import api
from case import equal, exits
from crowd import Crowd
from lab import wait_for
from panel import Site

COMPUTERS = {"lectern", "linked", "payroll"}


def test_a_room_gets_a_computer_only_from_an_admin(lab):
    site, crowd = Site(lab, screens=1, desks=1), Crowd(lab.host("rack"))
    control = site.control
    crowd.add("lectern", "producer", "lectern", private=True)
    crowd.add("laptop", "producer", "laptop", private=True, warnings=["off-hours", "no-presenter"])
    for source, port in (("payroll", "payroll-input"), ("linked", "linked-usb")):
        crowd.add(source, "producer", source)
        crowd.add(port, "consumer", port, "usb")
    control.wait_heard(*crowd.nodes)
    site.call("PUT", "/rooms/Meeting", {"screens": ["tv-1"]})
    site.call("PUT", "/accounts/panels", {"rooms": ["Meeting"]})
    guest = api.Client(control.host, api.token(control, "guest", "staff", ["Meeting"]))

    def offered():
        return {source["id"] for source in guest.call("GET", "/state")["sources"]} & {"laptop", *COMPUTERS}

    equal(offered(), set(), "new sources")
    control.offer("laptop", "linked")
    equal(offered(), {"laptop", "linked"}, "before the link")
    exits(control.yoke("link", "linked-usb", "linked"), 0, "a link")
    equal(offered(), {"laptop"}, "after it")
    line = site.line()
    for source in sorted(COMPUTERS):
        equal(line.ask(f"ROUTE tv-1 {source}").split()[:2], ["ERR", "unknown"], f"a panel asks for {source}")
        guest.call("GET", f"/sources/{source}/preview", status=404)
    equal(site.saved(), [0], "the screen")

    site.call("PUT", "/sources/payroll", {"everywhere": True})
    site.call("PUT", "/rooms/Meeting", {"sources": ["linked"]})
    for source in ("payroll", "linked"):
        equal(line.ask(f"ROUTE tv-1 {source}"), f"OK ROUTE tv-1 {source}", "once it is offered")

    crowd.silence()
    control.process.end()
    control.start()
    wait_for("the stored sources", lambda: "lectern" in control.devices())
    equal(offered(), {"laptop", "linked", "payroll"}, "unheard, after a restart")
