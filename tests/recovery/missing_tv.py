"""A screen whose TV does not appear after it was switched on."""

import case
from case import equal, exits
from control import Control
from fake_player import Player
from lab import wait_for


def test_a_tv_that_stays_away_becomes_a_problem_until_it_appears(lab):
    control = Control(lab.host("office")).start()
    source, commands = case.encoder(lab, "news"), lab.dir / "commands"
    commands.mkdir()
    screen = case.decoder(
        lab,
        "bar",
        driver={"type": "igmp", "interface": "eth0", "player": "screen"},
        start=False,
        more={
            "display": {
                "type": "command",
                **{order: ["/usr/bin/touch", str(commands / order)] for order in ("on", "off")},
            }
        },
    )
    player = Player(screen)
    screen.start()
    control.wait_heard("news", "bar")
    case.pair(screen, "bar", "news", wait="applied")
    player.wait_play()
    player.say(revision=5, picture_ms=1)
    player.wait_order("mode")
    player.tell(tv="absent")

    def seen():
        device = control.devices()["bar"]
        return device["faults"], device["verdict"] and device["verdict"]["code"]

    wait_for("the warning", lambda: seen() == (["no-tv"], None), explain=seen)
    exits(source.yoke("set", "bar", "power=on"), 0, "on")
    wait_for("the command", (commands / "on").exists)
    wait_for("the fault", lambda: seen() == (["display-missing", "no-tv"], "display-missing"), 180, explain=seen)
    equal(screen.status()["self"]["state"], "active", "the screen's state")
    player.tell(tv="connected", port="HDMI-A-1")
    wait_for("no fault", lambda: seen() == ([], None), explain=seen)
