"""Programs of the last release and of this build switch each other's screens, and share settings, walls and relays."""

import itertools

import agent
import case
from campus import ROUTED_MEDIA, Campus, Relay
from case import equal, exits, true
from old_nodes import RELEASE, released_yoke, start_with


def run_tool(program, node, *words):
    done = node.host.call([program, *words, "--config", node.config_file, "--json"], env=agent.SANITIZER_ENV)
    return agent.Result(done, 0)


def expect_no_drops(*nodes):
    for node in nodes:
        equal(
            {reason: count for reason, count in case.drops(node).items() if reason != "dup" and count},
            {},
            f"drops of {node.id}",
        )


def test_both_tools_switch_both_screens_to_both_sources(lab):
    old_yoke = released_yoke(lab)
    old = start_with(old_yoke, case.decoder(lab, "old", start=False))
    old_source = start_with(old_yoke, case.encoder(lab, "old-source", start=False))
    new, new_source = case.decoder(lab, "new"), case.encoder(lab, "new-source", media=case.OTHER_MEDIA)
    nodes = (old, old_source, new, new_source)
    for first, second in itertools.combinations(nodes, 2):
        case.wait_both(first, second)
    equal([node.status()["version"] == RELEASE for node in nodes], [True, True, False, False], "the old agents")

    for program, host in ((old_yoke, old_source), (agent.YOKE, new_source)):
        for source in (old_source, new_source):
            words = ("pair", "old", "new", source.id, "--wait", "active", "--timeout", "60")
            exits(run_tool(program, host, *words), 0, f"pair with {source.id} on {host.id}")
            for screen in (old, new):
                screen.wait_shows(source.id)
    expect_no_drops(*nodes)


def test_both_tools_set_up_a_wall_of_old_and_new_screens(lab):
    old_yoke = released_yoke(lab)
    old = start_with(old_yoke, case.decoder(lab, "old", start=False))
    source, new = case.encoder(lab, "source"), case.decoder(lab, "new")
    for first, second in ((source, old), (source, new), (old, new)):
        case.wait_both(first, second)
    equal(old.status()["version"], RELEASE, "the old agent's version")

    for program, host, layout, tiles, volume in (
        (old_yoke, old, "1x2", [[1, 2, 1, 1], [1, 2, 1, 2]], 40),
        (agent.YOKE, new, "2x1", [[2, 1, 1, 1], [2, 1, 2, 1]], 70),
    ):
        exits(
            run_tool(
                program, host, "pair", "old", "new", "source", "--wall", layout, "--wait", "active", "--timeout", "60"
            ),
            0,
            layout,
        )
        exits(
            run_tool(program, host, "set", "old", "new", f"volume={volume}", "--timeout", "60"), 0, f"volume={volume}"
        )
        for screen, tile in zip((old, new), tiles, strict=True):
            screen.wait_status(f"tile {tile}", lambda status, tile=tile: status["self"].get("tile") == tile)
            equal(screen.status()["self"]["settings"]["volume"][1], volume, f"the volume of {screen.id}")
    expect_no_drops(source, old, new)


def test_an_old_agent_restores_settings_to_a_new_screen(lab):
    old = start_with(released_yoke(lab), case.encoder(lab, "old", start=False))
    screen = case.decoder(lab, "screen")
    case.wait_both(old, screen)
    screen.stop()
    exits(old.yoke("set", "screen", "rotate=90", "--timeout", "1"), 69, "set while the screen is offline")
    screen.start().wait_status(
        "has the setting", lambda status: status["self"]["settings"].get("rotate", [0, None])[1] == 90
    )


def test_an_old_and_a_new_relay_join_their_networks(lab):
    old_yoke = released_yoke(lab)
    campus = Campus(lab, ("centre", "hall-1"))
    relays = [
        Relay(campus["centre"], hear=["hall-1"]).start(),
        start_with(old_yoke, Relay(campus["hall-1"], hear=["centre"])),
    ]
    new = case.decoder(lab, "new", campus["hall-1"].host("new"))
    old = start_with(old_yoke, case.decoder(lab, "old", campus["centre"].host("old"), start=False))
    source = case.encoder(lab, "source", campus["centre"].host("source"), media=ROUTED_MEDIA)
    for first, second in ((source, old), (source, new), (old, new)):
        case.wait_both(first, second)
    for program, host, screen in ((old_yoke, old, new), (agent.YOKE, new, old)):
        exits(
            run_tool(program, host, "pair", screen.id, "source", "--wait", "active", "--timeout", "60"),
            0,
            f"pair {screen.id}",
        )
        listed = {node["id"]: node for node in exits(run_tool(program, host, "list"), 0, "list").json()}
        true(
            "network" in listed[screen.id] and "network" not in listed[host.id],
            f"the networks that {host.id} sees: {listed}",
        )
    for relay in relays:
        relay.wait_status("connected, hears 1 network;")
    expect_no_drops(source, old, new)
