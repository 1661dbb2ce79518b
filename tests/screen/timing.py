"""When frames are shown: live video at once, everything else in step on all screens."""

import os
import random
import signal
import statistics
import subprocess
import threading
import time

import case
from encoding import MEDIA, child_of, need_encoder, source
from lab import PATIENCE, wait_for
from screen import RED, Desktop, Source, join, make_picture, need_everything
from tv_rig import Tv

DRIVER = {"type": "igmp", "interface": "eth0", "player": "screen"}
MARKER = b"yoke\x01"


class FrameEnds(threading.Thread):
    """When each frame of yoke's encoder is complete on the wire, and its size."""

    def __init__(self, host):
        super().__init__(daemon=True)
        self.socket = join(host, RED)
        self.frames = []
        self.start()

    def run(self):
        size = 0
        while True:
            datagram = self.socket.recv(65536)
            size += sum(188 for at in range(0, len(datagram), 188) if datagram[at + 1] & 0x1F == 1)
            if datagram[-184:].startswith(MARKER):
                self.frames.append((time.monotonic(), size))
                size = 0


def start_encoder(lab, name, env=None, **members):
    encoder = case.encoder(lab, media=MEDIA, driver=source(name, **members), start=False).start(env=env)
    encoder.wait_state("active")
    return encoder


def test_a_live_frame_is_shown_before_the_next_one_arrives(lab):
    need_encoder()
    case.need_program("xsetroot")
    desktop, screen = Desktop(lab), Tv(lab)
    start_encoder(lab, "desktop", {"DISPLAY": desktop.display}, frame_rate=1, encrypt=False)
    ends = FrameEnds(lab.host("tap"))
    screen.play(RED)
    found = screen.wait_fact("a picture", lambda facts: facts["picture_ms"] > 0)
    case.equal(found["hold_ms"], 0, "the hold")
    for colour in ("red", "blue", "red"):
        sent = len(ends.frames)
        wait_for("a frame", lambda sent=sent: len(ends.frames) > sent)
        subprocess.run(["xsetroot", "-display", desktop.display, "-solid", colour], check=True)
        sent = len(ends.frames)
        shown = screen.eye.wait(colour)
        case.true(sum(at < shown for at, _ in ends.frames[sent:]) <= 1, f"{colour} waited for a later frame")


def test_frames_over_200_kib_are_shown_whole(lab):
    need_encoder()
    dice = random.Random(1)
    noise = lab.dir / "noise.gray"
    noise.write_bytes(dice.randbytes(1280 * 720 * 4))
    film = lab.dir / "noise.mkv"
    subprocess.run(
        [
            "ffmpeg",
            "-nostdin",
            "-loglevel",
            "error",
            "-f",
            "rawvideo",
            "-pix_fmt",
            "gray",
            "-s",
            "1280x720",
            "-r",
            "2",
            "-i",
            noise,
            "-vf",
            "format=yuv420p,drawbox=h=80:color=red:t=fill",
            "-c:v",
            "rawvideo",
            film,
        ],
        check=True,
    )
    start_encoder(lab, f"file:{film}", size="1280x720", frame_rate=2, kbits_per_s=20000, encrypt=False)
    ends, screen = FrameEnds(lab.host("tap")), Tv(lab)
    screen.play(RED)
    screen.eye.wait("red")
    first = len(ends.frames)
    wait_for(
        "six large frames",
        lambda: sum(size > 300_000 for _, size in ends.frames[first:]) >= 6,
        explain=lambda: ends.frames,
    )
    found = screen.wait_fact("the picture moves", lambda facts: facts["still_ms"] < 1000)
    case.equal((found["lost"], found["decoder_errors"]), (0, 0), "loss, decoder errors")


def make_slow_bar(path, *options):
    """The bar changes every 0.8 s, so that the same change can be found on both screens."""
    return make_picture(
        path,
        "red",
        "-vf",
        "drawbox=y=135:color=white:t=fill,drawbox=y=135:color=black:t=fill:enable='lt(mod(n,40),20)'",
        *options,
        seconds=64,
    )


def wait_in_step(screens):
    """A busy host draws late now and then, so the median of five changes counts."""
    start = time.monotonic()

    def skew():
        first, second = ([at for at in screen.eye.moves if at > start] for screen in screens)
        skews = [min(abs(at - other) for other in second) for at in first[-6:-1] if second]
        return statistics.median(skews) if len(skews) == 5 else 1

    wait_for(
        "the screens are in step", lambda: skew() < 0.015 * PATIENCE, explain=lambda: f"{skew() * 1000:.0f} ms apart"
    )


def stay_in_step(lab, *options):
    screens = Tv(lab, options=options), Tv(lab, name="other")
    for screen in screens:
        screen.play(RED)
        screen.eye.wait("red")
    wait_in_step(screens)
    player = screens[0].player()
    os.kill(player, signal.SIGSTOP)
    time.sleep(0.3)
    os.kill(player, signal.SIGCONT)
    wait_in_step(screens)
    case.equal([screen.fact()["starts"] for screen in screens], [1, 1], "starts of the players")


def test_screens_with_and_without_a_sound_card_show_b_frames_in_step(lab):
    need_everything()
    Source(lab, RED, make_slow_bar(lab.dir / "red.ts", "-x264-params", "bframes=3:b-adapt=0"))
    stay_in_step(lab, "ao=null")


def test_screens_show_the_encoders_stream_in_step(lab):
    need_encoder()
    start_encoder(lab, f"file:{make_slow_bar(lab.dir / 'red.ts')}", frame_rate=25, encrypt=False)
    stay_in_step(lab, "ao=null")


def test_the_source_sets_the_hold(lab):
    need_everything()
    Source(lab, RED, make_picture(lab.dir / "red.ts", "red"), what="0:v")
    screen = Tv(lab, has_agent=True)
    decoder = case.decoder(lab, "screen-1", screen.host, driver=DRIVER)
    for hold in (0, 1200):
        encoder = case.encoder(lab, f"hold-{hold}", media={**MEDIA, "hold_ms": hold})
        case.pair(decoder, "screen-1", f"hold-{hold}")
        decoder.wait_status(
            f"a delay of about {hold} ms",
            lambda status, hold=hold: (
                status["self"]["stream"]["hold_ms"] == hold and abs(status["self"]["stream"]["delay_ms"] - hold) < 200
            ),
        )
        screen.eye.wait_moving()
        encoder.stop()


def test_a_desktop_that_is_short_of_cpu_skips_frames_and_says_so(lab):
    need_encoder()
    desktop = Desktop(lab)
    encoder = start_encoder(lab, "desktop", {"DISPLAY": desktop.display})
    process = child_of(encoder)

    def starve():
        os.kill(process, signal.SIGSTOP)
        time.sleep(0.4)
        os.kill(process, signal.SIGCONT)
        return "source-too-slow" in encoder.status()["self"]["faults"]

    wait_for("the overload is reported", starve)
    encoder.wait_status(
        "it is withdrawn", lambda status: status["self"]["faults"] == [] and status["self"]["state"] == "active"
    )
