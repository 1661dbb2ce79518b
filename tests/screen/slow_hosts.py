"""What a live source gives up on a slow host, and what screens show meanwhile. The unit tests cover the timing."""

import os
import re
import signal
import time

import bars
import case
from defaults import DRIVER
from encoding import MEDIA, child_of, source
from lab import wait_for
from media_capture import GREEN, Camera, Desktop, Encoder, convert, jpeg
from prepared import probe
from wall import LOW, RISE, Panel, sight, tiles

SIZE = (768, 432)


def starve_until(what, pid, check, stopped_s=0.9, running_s=0.1):
    def starve():
        os.kill(pid, signal.SIGSTOP)
        time.sleep(stopped_s)
        os.kill(pid, signal.SIGCONT)
        time.sleep(running_s)
        return check()

    wait_for(what, starve)


def card(camera, colors=bars.BARS, delivers=60):
    """The environment of a stick that lists 60 frames per second. One pixel flickers, so that the picture never
    rests."""
    data = convert("-vf", "scale={}:{}".format(*SIZE), "-pix_fmt", "yuyv422", frames=[colors])
    return camera.plug_in(
        "YUYV", [data, bytes([data[0] ^ 1]) + data[1:]], size=SIZE, modes="YUYV:{}x{}@60".format(*SIZE), rate=delivers
    )


def widths(encoder):
    return [int(frame[0]) for frame in probe(encoder.recording(), "v", "frame=width")]


def test_an_encrypted_wall_is_never_black_while_its_source_shrinks_and_returns(lab):
    def warning():
        return str(encoder.status()["self"])

    camera = Camera(lab)
    driver = {**source("capture:/dev/video0", encrypt=True), "size": "auto"}
    encoder = case.encoder(lab, "enc", camera.host, media=MEDIA, driver=driver, start=False)
    encoder.start(env=card(camera, [(LOW + RISE * x // 32, LOW + RISE // 2, 10) for x in range(32)]))
    panel = Panel(lab, "tv-1", has_agent=True)
    agent = case.decoder(lab, panel.name, panel.host, driver=DRIVER)
    other = Panel(lab, "tv-2", has_agent=True)
    case.decoder(lab, other.name, other.host, driver=DRIVER)
    for name in ("tv-2", "enc"):
        agent.wait_hears(name)
    case.exits(agent.yoke("pair", panel.name, "tv-2", "enc", "--wall", "1x2", "--timeout", "60"), 0, "pair")
    left, right = (sight("first", tile) for tile in tiles(1, 2))
    panel.eye.wait(left)
    other.eye.wait(right)
    start = time.monotonic()

    starve_until(
        "a lower size and rate",
        child_of(encoder),
        lambda: re.search(r"(512x288|480x270) at 30 frames per second instead of 768x432 at 60", warning()),
    )
    case.equal(encoder.status()["self"]["faults"], ["reduced-quality"], "faults")
    agent.wait_status("a smaller picture", lambda status: status["self"]["stream"]["width"] < SIZE[0])
    encoder.wait_status("the full picture", lambda status: status["self"]["faults"] == [])
    agent.wait_status("its own size", lambda status: status["self"]["stream"]["width"] == SIZE[0])
    case.equal([each.eye.seen_since(start) for each in (panel, other)], [[left], [right]], "the middle of each tile")


def test_a_given_value_and_the_size_of_a_computer_are_kept(lab):
    camera = Camera(lab)
    for options, size, rate, wanted in (
        ((), "768x432", 60, "768x432 at 60"),
        (("size=auto",), "auto", 60, "480x270 at 60"),
        (("size=auto", "max_pixels=2073600"), "auto", "auto", "768x432 at 30"),
    ):
        with Encoder(camera.host, "capture:/dev/video0", card(camera), *options, size=size, rate=rate) as encoder:
            encoder.wait_status("sending")
            starve_until(
                "the last step",
                encoder.process.pid,
                lambda: encoder.recording() and "source-too-slow" in encoder.status(),
            )
            encoder.wait_status(
                "reduced-quality", f"sending {wanted} frames per second", "instead of" if options else "less detail"
            )
            case.equal(min(widths(encoder)), int(wanted[:3]), "the smallest width")
            last = bars.frames(encoder.recording(), "-s", f"{bars.WIDTH}x{bars.HEIGHT}")[
                -bars.WIDTH * bars.HEIGHT * 3 :
            ]
            case.equal(bars.mismatch(last), None, "the picture")


def test_a_card_that_delivers_half_its_rate_is_no_slow_host(lab):
    camera = Camera(lab)
    with Encoder(
        camera.host, "capture:/dev/video0", card(camera, delivers=30), "size=auto", size="auto", rate="auto"
    ) as encoder:
        encoder.wait_status("sending")
        wait_for("ten seconds of video", lambda: len(widths(encoder)) > 300)
        case.equal(encoder.status().split(), ["sending", "ok", "ok"], "status")
        starve_until("a warning", encoder.process.pid, lambda: "instead of" in encoder.status())
        encoder.wait_status("instead of 768x432 at 30")


def test_a_damaged_jpeg_is_skipped_unless_all_are(lab):
    camera, good, green = Camera(lab), jpeg(), jpeg(colors=[GREEN])
    at = good.index(b"\xff\xc0") + 5  # the height
    with camera.start_auto(
        "MJPG", [good, good[:at] + b"\0\x40" + good[at + 2 :], good, green[:-300], good], rate=10
    ) as encoder:
        encoder.wait_status("sending")
        wait_for("two turns", lambda: len(widths(encoder)) > 16)
        case.equal({frame[0] for frame in probe(encoder.recording(), "v", "frame=height")}, {"180"}, "heights")
        case.true(
            min(bars.frames(encoder.recording(), "-vf", "crop=2:2:8:8")) > 150, "a part of the green frame was sent"
        )
    with camera.start("MJPG", [good[:-30]] * 2, rate=30) as encoder:
        encoder.wait_status("sending")


def test_short_stalls_are_not_taken_for_a_slow_card(lab):
    """As under a CPU quota. The missing audio device must not hide the warning."""
    camera = Camera(lab)
    with Encoder(
        camera.host, "capture:/dev/video0", card(camera), "size=auto", "audio=missing", size="auto", rate="auto"
    ) as encoder:
        encoder.wait_status("sending")
        starve_until("a warning", encoder.process.pid, lambda: "instead of 768x432 at 60" in encoder.status(), 0.06, 0)
        encoder.wait_status("reduced-quality", "audio-input-failed")


def test_a_still_desktop_returns_to_its_size(lab):
    desktop = Desktop(lab, options=("-screen", 0, "{}x{}x24".format(*SIZE)))
    with Encoder(
        desktop.host, "desktop", {"DISPLAY": desktop.display}, "size=auto", size="auto", rate="auto"
    ) as encoder:
        encoder.wait_status("sending")
        starve_until("a smaller picture", encoder.process.pid, lambda: "instead of" in encoder.status())
        wait_for("the own size again", lambda: min(found := widths(encoder)) < found[-1] == SIZE[0])
        encoder.wait_status("sending\nok\n\nok")
