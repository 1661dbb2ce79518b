"""A source that one host does not hear. tests/unit/diagnosis/test_blame.c has the other cases."""

import case
from case import equal, exits, true
from control import Control
from lab import wait_for


def codes(node):
    return {
        line["id"]: (line["verdict"] or {}).get("code") for line in node.yoke("list", "--json").json() if "id" in line
    }


def test_an_unheard_source_is_offline_only_when_it_dies(lab):
    source, dark, playing = case.encoder(lab, "sport"), case.decoder(lab, "tv-1"), case.decoder(lab, "tv-2")
    control = Control(dark.host).start()
    for screen in (dark, playing):
        case.wait_both(source, screen)
        case.pair(screen, screen.id, "sport")
    control.wait_heard("sport", "tv-1", "tv-2")

    dark.host.ignore(source.host.address)
    wanted = {"sport": "unheard", "tv-1": "source-unreachable", "tv-2": None}
    wait_for("the verdicts on the dark screen's host", lambda: codes(dark) == wanted, explain=lambda: codes(dark))
    equal(
        {id: (device["verdict"] or {}).get("code") for id, device in control.devices().items()}, wanted, "the server's"
    )
    for at, words, status, text in (
        (dark, ["why"], 1, "sport: No contact; affects 0 screens"),
        (dark, ["why", "tv-1"], 1, "although tv-2 plays it"),
        (dark, ["why", "tv-2"], 0, "although tv-2 plays it"),
        (dark, ["list"], 0, "unheard"),
        (playing, ["why", "tv-1"], 1, "sport is online, but tv-1 does not hear it"),
        (playing, ["list"], 0, "it does not hear sport"),
    ):
        said = exits(at.yoke(*words), status, f"{words} on {at.id}").out
        true(text in said and "offline" not in said.lower(), said)

    source.kill()
    playing.wait_state("pending")
    wanted = {"sport": "offline", "tv-1": "source-offline", "tv-2": "source-offline"}
    equal(codes(playing), wanted, "the verdicts at the source's timeout")
    wait_for("the same on the dark screen's host", lambda: codes(dark) == wanted, explain=lambda: codes(dark))
