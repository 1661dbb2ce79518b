"""Agents of release 9424c83 announce no address and join any group, also across relays."""

import case
from campus import Campus
from case import equal, exits
from control import Control
from lab import wait_for
from old_nodes import released_yoke, start_with


def test_an_old_screen_on_a_distant_source_is_not_healthy(lab):
    old_yoke = released_yoke(lab)
    campus = Campus(lab)
    campus.start_relays()
    for name, network in (("near", "hall-1"), ("far", "hall-2")):
        start_with(old_yoke, case.encoder(lab, name, campus[network].host(name), start=False))
    screen = start_with(old_yoke, case.decoder(lab, "tv", campus["hall-1"].host("tv"), start=False))
    desk = case.decoder(lab, "desk", campus["centre"].host("desk"))
    control = Control(desk.host).start()
    control.wait_heard("near", "far", "tv")
    equal([control.switch(["tv"], source)["tv"] for source in ("near", "far")], ["saved", "refused"], "outcomes")
    equal({name: device["verdict"] for name, device in control.devices().items() if name != "tv"}, dict.fromkeys(("near", "far", "desk")), "verdicts")

    exits(desk.yoke("pair", "tv", "far"), 0, "pair")
    screen.wait_shows("far")
    screen.wait_state("active")
    wait_for("the verdict", lambda: (control.devices()["tv"]["verdict"] or {}).get("code") == "other-network")
    equal(exits(desk.yoke("why", "tv", "--json"), 1, "why").json()[-1]["verdict"]["code"], "other-network", "why")
