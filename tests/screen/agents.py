"""Pairings as people see them: real agents, real pictures."""

import json
import time

import case
from control import Control
from lab import wait_for
from screen import COLOURS, PORT, RED, Screen, Source, make_picture, need_everything, red_and_blue

ID = "screen-1"
UNREAD_BYTES = 100_000  # with a key frame among them
DRIVER = {"type": "igmp", "interface": "eth0", "player": "screen"}


def told(status):
    return json.dumps(status["self"])


def unread(host):
    """Bytes that wait in the socket of the stream."""
    lines = [line.split() for line in host.run(["cat", "/proc/net/udp"]).splitlines()]
    return sum(int(line[4].split(":")[1], 16) for line in lines if line[1].endswith(f":{PORT:04X}"))


def encoders(lab):
    for group, colour in COLOURS.items():
        case.encoder(lab, colour, media={"group": group, "port": PORT})


def test_active_means_a_picture_and_no_switch_or_restart_is_black(lab):
    red_and_blue(lab)
    screen = Screen(lab, has_agent=True)
    encoders(lab)
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    screen.eye.wait("plain")
    start = time.monotonic()
    for colour in ("red", "blue", "red", "blue", "red"):
        case.pair(decoder, ID, colour)
        active = time.monotonic()  # when mpv has the picture; the server draws it a moment later
        case.record("active-to-picture", screen.eye.wait(colour) - active)
    decoder.wait_status("says what is seen", lambda s: "playing h264 video at 320x180" in told(s))
    case.exits(decoder.yoke("why", ID), 0, "a picture that comes is whole")
    decoder.stop()
    decoder.start()
    decoder.wait_state("active")
    decoder.kill()
    screen.eye.wait_moving()
    decoder.start()
    decoder.wait_state("active")
    seen = screen.eye.seen_since(start)
    case.equal(seen, ["plain", "red", "blue", "red", "blue", "red"], "what was seen")
    case.exits(decoder.yoke("unpair", ID, "--wait", "idle"), 0, "unpair")
    screen.eye.wait("plain")


def test_a_stream_that_loses_a_fifth_is_a_bad_picture_until_it_is_whole(lab):
    red_and_blue(lab)
    screen = Screen(lab, has_agent=True)
    encoders(lab)
    control = Control(lab.host("office")).start()
    case.pair(case.decoder(lab, ID, screen.host, driver=DRIVER), ID, "red")
    control.wait_heard(ID)
    for percent, look in ((20, "broken"), (0, "ok")):
        screen.host.lose(percent, PORT)
        wait_for(look, lambda: control.devices()[ID]["look"] == look, explain=control.devices)


def test_a_decoder_without_a_picture_is_pending_and_says_why(lab):
    need_everything()
    source = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = Screen(lab, has_agent=True)
    encoders(lab)
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)

    def wait_pending(words):
        decoder.wait_status(words, lambda s: s["self"]["state"] == "pending" and words in told(s))

    case.pair(decoder, ID, "red")
    source.process.kill()
    wait_pending("no stream received;")
    source.start()
    decoder.wait_state("active")
    case.pair(decoder, ID, "blue", wait="applied")  # nobody sends to its group
    wait_pending("no stream received yet")
    case.pair(decoder, ID, "red")
    screen.process.kill()
    wait_pending("start yoke screen (under systemd: systemctl restart yoke-screen@screen-1)")
    screen.start()
    decoder.wait_state("active")
    case.equal(screen.eye.wait("red") > 0, True, "the picture is back")


def test_a_player_that_starts_late_shows_nothing_old(lab):
    need_everything()
    source = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = Screen(lab, has_agent=True)
    encoders(lab)
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    case.pair(decoder, ID, "red")
    screen.process.kill()
    decoder.wait_state("pending")
    wait_for("a part of the stream that nobody reads", lambda: unread(screen.host) > UNREAD_BYTES)
    source.process.kill()
    before = decoder.process.log().count("media-up")
    screen.start()
    decoder.wait_status("nothing comes", lambda s: "no stream received;" in told(s))
    case.equal(decoder.process.log().count("media-up"), before, "pictures that were shown")
