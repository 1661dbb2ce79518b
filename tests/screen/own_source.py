"""A source and its screen on one host, as on a menu board."""

import os
import signal

import case
from encoding import MEDIA, need_encoder, source
from fallback import encode
from file_source import image
from lab import Lab
from screen import BLUE, PORT, RED, Screen, make_picture, need_everything

DRIVER = {"type": "igmp", "interface": "eth0", "player": "screen"}
MOVES = 20  # of 6 frames each: longer than a screen takes to report a missing stream


def test_a_screen_plays_a_source_of_its_own_host_without_a_link(lab: Lab) -> None:
    need_everything()
    need_encoder()
    screen = Screen(lab, has_agent=True)
    film = make_picture(lab.dir / "red.ts", "red")
    encoder = case.encoder(lab, "menu", screen.host, media=MEDIA, driver=source(f"file:{film}"))
    decoder = case.decoder(lab, "screen-1", screen.host, driver=DRIVER)
    decoder.wait_hears("menu")
    case.pair(decoder, "screen-1", "menu")

    def expect_playing(when: str) -> None:
        decoder.wait_state("active")
        for _ in range(MOVES):
            screen.eye.wait_moving()
        case.equal(
            (screen.eye.now(), screen.eye.ink(), decoder.status()["self"]["state"]),
            ("red", 0, "active"),
            f"picture, text and state {when}",
        )

    screen.host.run(["sysctl", "net.ipv4.conf.all.ignore_routes_with_linkdown=1"])  # as in the image
    screen.host.unplug()
    decoder.process.wait_log("no carrier")
    expect_playing("without a link")
    for agent in (encoder, decoder):
        agent.stop()
        agent.start()
    expect_playing("after a start without a link")
    screen.host.plug()
    expect_playing("with the link")


def test_a_fallback_on_its_own_host_outlives_the_source_and_the_link(lab: Lab) -> None:
    need_everything()
    shared = encode(lab, RED, "red")
    screen = Screen(lab, has_agent=True)
    screen.host.run(["sysctl", "net.ipv4.conf.all.ignore_routes_with_linkdown=1"])  # as in the image
    logo = lab.dir / "logo.png"
    logo.write_bytes(image("blue"))
    encoder = case.encoder(lab, "logo", screen.host, media={"group": BLUE, "port": PORT}, driver=source(f"file:{logo}"))
    decoder = case.decoder(lab, "screen-1", screen.host, driver=DRIVER)
    for name in ("red", "logo"):
        decoder.wait_hears(name)
    case.exits(decoder.yoke("set", "screen-1", "fallback=logo"), 0, "set")
    case.pair(decoder, "screen-1", "red")

    def expect(colour: str, showing: str | None, when: str) -> None:
        decoder.wait_status(f"showing {showing} {when}", lambda status: status["self"].get("showing") == showing)
        screen.eye.wait(colour)
        screen.eye.wait_ink(lambda ink: ink == 0)
        case.equal(decoder.saved()["pairing"]["producer"], "red", f"the saved source {when}")

    expect("red", None, "at first")
    shared.host.unplug()
    expect("blue", "logo", "without the source's host")
    shared.host.plug()
    expect("red", None, "with the source's host")
    screen.host.unplug()
    expect("blue", "logo", "without a link")

    for agent in (encoder, decoder):
        agent.stop()
    os.kill(screen.player(), signal.SIGKILL)  # it would keep the last picture
    screen.eye.wait("black")
    for agent in (decoder, encoder):
        agent.start()
    expect("blue", "logo", "after a start without a link")
    screen.host.plug()
    expect("red", None, "with the link")
