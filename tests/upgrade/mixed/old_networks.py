"""Agents of release 9424c83 announce no address and join any group, also across relays."""

import case
from announce_flood import broken_rules
from campus import Campus, Relay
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
    equal(
        {name: device["verdict"] for name, device in control.devices().items() if name != "tv"},
        dict.fromkeys(("near", "far", "desk")),
        "verdicts",
    )

    exits(desk.yoke("pair", "tv", "far"), 0, "pair")
    screen.wait_shows("far")
    screen.wait_state("active")
    wait_for("the verdict", lambda: (control.devices()["tv"]["verdict"] or {}).get("code") == "other-network")
    equal(exits(desk.yoke("why", "tv", "--json"), 1, "why").json()[-1]["verdict"]["code"], "other-network", "why")


def test_the_last_release_tolerates_a_flood_of_requests_to_announce(lab):
    old_yoke = released_yoke(lab, "0.5.0")
    campus = Campus(lab, ("centre", "hall"))
    relays = [start_with(old_yoke, Relay(campus[name])) for name in ("centre", "hall")]
    enc, dec = case.encoder(lab, host=campus["hall"].host("enc")), case.decoder(lab, host=campus["hall"].host("dec"))
    old = start_with(old_yoke, case.decoder(lab, "old", campus["centre"].host("old"), start=False))
    for node in (enc, dec):
        case.wait_both(node, old)
    logs = [program.process.log() for program in (old, *relays)]
    equal(
        broken_rules(enc, dec, campus["centre"].peer("asker"), old_yoke),
        {"event"},
        "only the note about an unknown event",
    )
    for program, before in zip((old, *relays), logs, strict=True):
        equal(
            [
                line
                for line in program.process.log()[len(before) :].splitlines()
                if " warning " in line or " error " in line
            ],
            [],
            program.id,
        )
    equal({reason: count for reason, count in case.drops(old).items() if reason != "dup" and count}, {}, "drops")
