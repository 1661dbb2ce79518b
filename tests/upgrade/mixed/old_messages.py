"""Release 0.2.0 in a site that uses captions and messages."""

import agent
import case
from campus import Campus, Relay
from case import equal, exits, true
from control import Control
from old_nodes import released_yoke, start_with
from shared_features import expect_no_drops, run_tool

FULLEST = '"\\' * 20 + "\N{BEER MUG}" * 30


def values(node):
    return {key: value for key, (_, value) in node.status()["self"]["settings"].items()}


def test_old_programs_neither_take_nor_destroy_them(lab):
    old_yoke = released_yoke(lab, "0.2.0")
    old, new = start_with(old_yoke, case.decoder(lab, "old", start=False)), case.decoder(lab, "new")
    case.wait_both(old, new)
    control = start_with(old_yoke, Control(old.host))
    control.wait_heard("old", "new")

    done = exits(
        run_tool(
            agent.YOKE, new, "set", "old", "new", "captions=on", "message=Last orders", "volume=40", "--timeout", "60"
        ),
        1,
        "set",
    )
    equal(
        [(line["outcome"], line["unsupported"]) for line in done.json()],
        [("saved", ["captions", "message"]), ("saved", [])],
        "results",
    )
    equal(values(old), {"volume": 40}, "the old screen's settings")
    before = values(new)
    exits(run_tool(old_yoke, old, "set", "new", "volume=50", "--timeout", "60"), 0, "the old tool")
    answer = control.call("POST", "/switch", {"screens": ["new"], "set": {"mute": True}, "timeout_ms": 60000})
    equal(answer["results"][0]["outcome"], "saved", "the old server")
    equal(values(new), before | {"volume": 50, "mute": True}, "the new screen's settings")
    true(before["captions"] and before["message"].endswith(":Last orders"), before)
    exits(run_tool(old_yoke, new, "list"), 0, "the old tool with the new agent's status")
    expect_no_drops(old, new)

    new.stop()
    equal(values(start_with(old_yoke, new)), {"volume": 50, "mute": True}, "after a downgrade")


def test_the_new_server_reports_them_as_unsupported(lab):
    old = start_with(released_yoke(lab, "0.2.0"), case.decoder(lab, "old", start=False))
    control = Control(old.host).start()
    control.wait_heard("old")
    answer = control.call(
        "POST",
        "/switch",
        {"screens": ["old"], "set": {"captions": True, "message": "a", "volume": 7}, "timeout_ms": 60000},
    )
    equal(
        {tuple(line["set"]): line.get("reason") or line["outcome"] for line in answer["results"]},
        {("volume",): "saved", ("captions", "message"): "unsupported"},
        "results",
    )


def test_the_fullest_frames_pass_an_old_and_a_new_relay(lab):
    old_yoke = released_yoke(lab, "0.2.0")
    campus = Campus(lab, ("centre", "hall-1"))
    Relay(campus["centre"], hear=["hall-1"]).start()
    start_with(old_yoke, Relay(campus["hall-1"], hear=["centre"]))
    far = case.decoder(lab, "s" * 64, campus["hall-1"].host("far"))
    desk = case.decoder(lab, "desk", campus["centre"].host("desk"))
    old = start_with(old_yoke, case.decoder(lab, "old", campus["centre"].host("old"), start=False))
    case.wait_both(desk, far)
    case.wait_both(old, far)
    exits(run_tool(agent.YOKE, desk, "pair", far.id, "p" * 64, "--timeout", "60"), 0, "pair")
    name = "\N{TELEVISION}" * 64
    [result] = exits(
        run_tool(
            agent.YOKE,
            desk,
            "set",
            far.id,
            f"name={name}",
            f"message={FULLEST}",
            "for=30d",
            "captions=off",
            "mute=off",
            "power=auto",
            "volume=100",
            "rotate=270",
            "bezel=250,250",
            "--timeout",
            "60",
        ),
        0,
        "set",
    ).json()
    equal(
        (result["outcome"], result["settings"]["message"]["text"], result["name"]),
        ("saved", FULLEST, name),
        "the confirmation",
    )
    exits(
        run_tool(old_yoke, old, "set", far.id, "volume=5", "--timeout", "60"),
        0,
        "the old tool, while the settings are listed in turns",
    )
    true(values(far)["message"].endswith(FULLEST), "the message stays")
    expect_no_drops(desk, old, far)
