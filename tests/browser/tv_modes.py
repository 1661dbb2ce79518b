"""A screen's TV and video mode, from a stand-in player through a real agent to `yoke why`, the API and the page."""

import case
from case import equal, exits
from device_panel import PANEL, choose_setting, field, open_device
from fake_player import Player
from lab import wait_for
from venue import Venue

NAME = '<b>"TV\x1b&'
TV = {
    "tv": "connected",
    "port": "HDMI-A-1",
    "name": NAME,
    "mode": "1920x1080@60",
    "modes": "4096x2160@24 3840x2160@30 1920x1080@60 1920x1080@50 640x480@60",
}


def connect(player):
    player.wait_play()
    player.say(revision=5, picture_ms=1)
    return player.wait_order("mode")["mode"]


def test_an_admin_sees_the_tv_and_chooses_its_mode(lab):
    venue = Venue(lab, {}, [])
    source = case.encoder(lab, "news", name="News")
    screen = case.decoder(
        lab, "bar", name="Bar", driver={"type": "igmp", "interface": "eth0", "player": "screen"}, start=False
    )
    player = Player(screen)
    screen.start()
    venue.control.wait_heard("news", "bar")
    case.pair(screen, "bar", "news", wait="applied")
    equal(connect(player), "", "the mode at first")
    player.tell(**TV)

    def wait_why(*texts):
        wait_for(f"{texts} on another host", lambda: all(text in why() for text in texts), explain=why)

    def why():
        return source.yoke("why", "bar").out

    wait_why('<b>"TV?& at HDMI-A-1, 1920x1080@60', "3840x2160@30 1920x1080@60 1920x1080@50 4096x2160@24\n")
    with venue.page("admin", "admin") as admin:
        open_device(admin, "bar")
        admin.wait_text("[data-field=TV]", '<b>"TV?& \u00b7 HDMI-A-1 Runs at 1920 \u00d7 1080, 60 Hz.')
        choose_setting(admin, "Video mode", "1920 \u00d7 1080, 50 Hz")
        equal(player.wait_order("mode")["mode"], "1920x1080@50", "the chosen mode")
        screen.stop()
        screen.start()
        equal(connect(player), "1920x1080@50", "the first order after a restart of the agent")

        player.tell(**TV | {"modes": "1920x1080@60", "mode_missing": 1})
        admin.wait_text(f"{PANEL} .notice", "Mode unavailable")
        equal(
            admin.run("return document.querySelector(arguments[0]).selectedOptions[0].text", field("Video mode")),
            "1920 \u00d7 1080, 50 Hz",
            "the choice that the TV lacks",
        )
        wait_why("1920x1080@60 (mode=1920x1080@50)", "[mode-unavailable]")
        exits(source.yoke("set", "bar", "mode=auto"), 0, "back to automatic")
        equal(player.wait_order("mode")["mode"], "", "the mode after a reset")

        player.tell(tv="absent")
        admin.wait_text("[data-device=bar][data-tone=amber]", "No TV connected")
        device = venue.control.devices()["bar"]
        equal(
            (screen.status()["self"]["state"], device["verdict"], device["faults"], device.get("tv")),
            ("active", None, ["no-tv"], None),
            "without a TV",
        )
        exits(source.yoke("set", "bar", "power=off"), 0, "off")
        wait_for("no warning while it is meant to be off", lambda: venue.control.devices()["bar"]["faults"] == [])

        player.tell(tv="unknown")  # as under X
        admin.wait("no choice of modes", lambda: admin.text("[data-field='Video mode']") is None)
