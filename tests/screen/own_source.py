"""A source and its screen on one host, as on a menu board."""

import case
from encoding import MEDIA, need_encoder, source
from lab import Lab
from screen import Screen, make_picture, need_everything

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
