"""Release 0.4.0 in a site that has a browser screen."""

import case
from case import equal, exits
from control import Control
from fake_gateway import FakeGateway
from gateway import BrowserScreen
from old_nodes import released_yoke, start_with
from shared_features import expect_no_drops, run_tool


def test_old_programs_switch_it_and_see_no_problem(lab):
    old_yoke, host = released_yoke(lab, "0.4.0"), lab.host("box")
    source = start_with(old_yoke, case.encoder(lab, start=False))
    gateway, screen = FakeGateway(host), BrowserScreen(host, "patio").start()
    case.wait_both(source, screen)
    control = start_with(old_yoke, Control(source.host))
    control.wait_heard("enc", "patio")
    exits(run_tool(old_yoke, source, "pair", "patio", "enc", "--wait", "active", "--timeout", "60"), 0, "the old tool")
    for wanted, state in ((None, "idle"), ("enc", "active")):
        control.switch(["patio"], wanted)
        screen.wait_state(state)

    def seen():
        view = control.devices()["patio"]
        return view["verdict"], [warning["code"] for warning in view["warnings"]]

    amber = ["unknown-warning", "no-tv"]  # only no-tv colours a tile
    for gateway.viewer, warnings in (
        ({"viewer": "absent"}, amber),
        ({"viewer": "visible"}, []),
        ({"viewer": "stalled"}, amber),
        ({"viewer": "stalled", "slow": 1}, amber),
        ({"viewer": "visible", "sound_blocked": 1}, ["unknown-warning"]),
    ):
        screen.process.wait_until(
            f"{warnings} for {gateway.viewer}", lambda warnings=warnings: seen() == (None, warnings)
        )
        equal(
            [node["verdict"] for node in exits(run_tool(old_yoke, source, "list"), 0, "list").json()],
            [None, None],
            "the verdicts",
        )
    expect_no_drops(source, screen)
