"""What a screen shows while its source has rare keyframes, or has ended."""

import time

import case
from defaults import DRIVER
from encoding import need_encoder
from fallback import Venue
from lab import DEADLINE_S, command, wait_for
from screen import BLUE, PORT, RED, Desktop, Screen, Source, join, make_picture
from servers import SrtSender
from settings import ID, LETTERS, send
from timing import start_encoder


def expect_black_after(screen, end):
    screen.eye.wait("red")
    screen.eye.wait_moving()
    screen.eye.wait_ink(lambda ink: ink == 0)
    end()
    ended = time.monotonic()
    case.within(screen.eye.wait("black") - ended, 9, "the frozen picture")
    screen.eye.wait_ink(lambda ink: ink > LETTERS)


def test_a_pushed_stream_that_ends_is_hidden_until_it_returns(lab):
    need_encoder()
    clip = make_picture(lab.dir / "red.ts", "red")
    screen, laptop = Screen(lab, has_agent=True), lab.host("laptop")
    encoder = case.encoder(
        lab,
        media={"group": RED, "port": PORT},
        driver={"type": "igmp", "interface": "eth0", "source": "srt://:9000?mode=listener"},
    )
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    sender = SrtSender(laptop, clip, f"srt://{encoder.host.address}:9000")
    case.pair(decoder, ID, "enc", wait="applied")
    expect_black_after(screen, sender.process.kill)
    sender.start()
    expect_black_after(screen, encoder.kill)
    case.exits(decoder.yoke("unpair", ID, "--wait", "idle"), 0, "unpair")
    screen.eye.wait("plain")


def test_a_slide_from_before_an_outage_does_not_return(lab):
    def paint(colour):
        command(["xsetroot", "-display", desktop.display, "-solid", colour])

    need_encoder()
    case.need_program("nft")
    case.need_program("xsetroot")
    desktop, screen = Desktop(lab), Screen(lab, has_agent=True)
    observer = case.observe(lab)
    start_encoder(lab, "desktop", {"DISPLAY": desktop.display})
    case.pair(case.decoder(lab, ID, screen.host, driver=DRIVER), ID, "enc")
    paint("red")
    screen.eye.wait("red")
    mark = observer.mark()
    for colour in ("blue", "red"):
        screen.host.lose(100, PORT)
        paint(colour)
        hidden = screen.eye.wait("black")
        screen.host.lose(0, PORT)
        screen.eye.wait(colour)
        case.equal(screen.eye.seen_since(hidden), ["black", colour], "what the screen showed")
    case.true(
        any(heard.frame["body"].get("key_frame") for heard in observer.select("ann", ID, since=mark)),
        "it requested a keyframe",
    )


def test_a_fallback_waits_for_a_rare_keyframe_and_comes_without_a_message(lab):
    def has_no_text_until(colour):
        case.equal(venue.eye.ink(), 0, f"text before {colour}")
        return venue.eye.now() == colour

    send(lab, BLUE, "blue")
    film = make_picture(lab.dir / "red.ts", "red", "-g", "350", seconds=14)
    venue = Venue(lab)
    case.encoder(lab, "red", media={"group": RED, "port": PORT})
    case.pair(venue.decoder, ID, "blue")
    venue.eye.wait("blue")
    venue.eye.wait_ink(lambda ink: ink == 0)
    camera = Source(lab, RED, film)
    time.sleep(2)  # so that the screen misses the first keyframe
    mark = venue.desk.mark()
    case.pair(venue.decoder, ID, "red", wait="applied")
    venue.eye.wait("red")
    case.true(not any("showing" in body for body in venue.announced(mark)), "the fallback hid the camera")

    venue.eye.wait_ink(lambda ink: ink == 0)
    camera.process.kill()
    wait_for("the fallback", lambda: has_no_text_until("blue"))
    camera.start()
    resumed = time.monotonic()
    case.within(venue.eye.wait("red") - resumed, 17, "the return, at the second keyframe at the latest")
    venue.wait_left()


def test_video_without_keyframes_ends_in_the_fallback(lab):
    send(lab, BLUE, "blue")
    # The only keyframe has passed before the screen joins, and the next one is due in four minutes.
    camera = Source(lab, RED, make_picture(lab.dir / "red.ts", "red", "-an", "-r", "10", "-g", "2400", seconds=240))
    with join(lab.host("tap"), RED) as tap:
        tap.settimeout(DEADLINE_S)
        for _ in range(10):
            tap.recv(2048)
    case.encoder(lab, "red", camera.host, media={"group": RED, "port": PORT})
    venue = Venue(lab)
    paired = time.monotonic()
    case.pair(venue.decoder, ID, "red", wait="applied")
    delay = venue.wait_fallback("no-picture") - paired
    case.true(delay > 30, f"the fallback came after {delay:.1f} s")
