"""What screens show of a presentation, and after it. The presenter posts recorded video."""

import os
import signal
import time

import bars
import case
import viewer
from lab import wait_for
from meeting import LAPTOP_GROUP, Meeting
from presenter import TONE_HZ, VP8, Presenter, encode, slide
from screen import join


def test_screens_show_slides_of_any_size_and_then_their_fallback(lab):
    meeting = Meeting(lab)
    tv = meeting.add_player(fallback="menu")
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        meeting.add_browser_screen(tablet, fallback="menu")

        def wait_colour(colour):
            tv.eye.wait(colour)
            tablet.wait_colour(colour)

        for sound in (False, True):
            wait_colour("blue")
            meeting.wait_healthy("tv", ["no-presenter"])
            anna = meeting.present(slide("red"), sound)
            wait_colour("red")
            meeting.wait_healthy("tv")
            meeting.wait_healthy("laptop")
            case.equal(sorted(anna.answer["screens"]), ["tablet", "tv"], "the screens that the presenter is told of")
            for colour, size in (("white", "1920x1024"), ("red", "360x640")):
                anna.frames = slide(colour, size)
                wait_colour(colour)
            anna.stop()
        wait_colour("blue")
    meeting.wait_idle()
    for node in ("tv", "laptop"):
        why = tv.agent.yoke("why", node)
        case.exits(why, 0, f"why {node}")
        case.true("presenting" in why.out and "hours" not in why.out and "playlist" not in why.out, why)


def test_no_slide_outlives_its_presentation(lab):
    meeting = Meeting(lab)
    tv, late = meeting.add_player(), meeting.add_player("late", shows="menu")
    endings = {
        "stop": Presenter.stop,
        "sign-out": lambda anna: anna.client.call("DELETE", "/session"),
        "closed lid": Presenter.halt,
        "dead server": lambda _: meeting.control.process.kill(),
        "dead encoder": lambda _: os.kill(meeting.encoder_pid(), signal.SIGKILL),
        "frozen encoder": lambda _: os.kill(meeting.encoder_pid(), signal.SIGSTOP),
        "dead agent": lambda _: meeting.source.kill(),
    }
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        screen = meeting.add_browser_screen(tablet)
        for number, (name, end) in enumerate(endings.items()):
            anna = meeting.present(slide("red"), sound=number % 2 == 0)
            tv.eye.wait("red")
            tablet.wait_colour("red")
            end(anna)
            wait_for(f"{name}: the slide leaves the player", lambda: tv.eye.now() != "red")
            wait_for(f"{name}: the slide leaves the browser", lambda: tablet.screenshot().colour() != "red")
            gone_at = time.monotonic()
            case.pair(late.agent, "late", "laptop", wait="applied")
            tablet.open(screen.link)
            tablet.wait_state("connected")
            tablet.keys("Enter")
            if name == "dead server":
                meeting.control.start()
            elif name == "dead agent":
                meeting.source.start()
            elif name == "frozen encoder":
                anna.thread.join(60)
                case.true("ended" in anna.answer, f"the presenter is told: {anna.answer}")
                os.kill(meeting.encoder_pid(), signal.SIGCONT)
            seen = set()
            wait_for(
                "the browser plays again",
                lambda seen=seen: (
                    seen.add(tablet.screenshot().colour())
                    or tablet.run("return document.querySelector('video').currentTime > 0")
                ),
            )
            meeting.wait_idle()
            late.eye.wait("black")
            case.true(
                "red" not in {*seen, *tv.eye.seen_since(gone_at), *late.eye.seen_since(0)},
                f"{name}: the slide has returned",
            )
            case.pair(late.agent, "late", "menu")


def test_the_source_stays_healthy_while_the_server_restarts(lab):
    meeting = Meeting(lab)
    observer, pid = case.observe(lab), meeting.encoder_pid()
    meeting.control.process.kill()
    wait_for("three announcements", lambda: len(observer.select("ann", "laptop")) >= 3)
    meeting.control.start()
    meeting.wait_idle()
    case.equal(
        {
            (body["state"], *body.get("faults", ()), *body["warnings"])
            for body in (heard.frame["body"] for heard in observer.select("ann", "laptop"))
        },
        {("active", "off-hours", "no-presenter")},
        "what the source announced",
    )
    case.equal(meeting.encoder_pid(), pid, "the encoder")


def test_a_laptop_that_stops_sending_is_named_as_the_cause(lab):
    meeting = Meeting(lab)
    meeting.add_player()
    observer = case.observe(lab)
    for sound in (False, True):
        anna = meeting.present(slide("red"), sound)
        meeting.wait_healthy("tv")
        anna.halt()
        meeting.wait_idle()
    faults = [fault for heard in observer.select("ann", "laptop") for fault in heard.frame["body"].get("faults", ())]
    case.equal(set(faults) - {"off-hours"}, {"presenter-stalled"}, "the source's faults")
    case.true("no picture arrives from the laptop" in meeting.source.process.log(), "the agent's log")


def test_an_encrypted_presentation_fills_a_wall_that_joins_it(lab):
    meeting = Meeting(lab, encrypt=True)
    left, right = (meeting.add_player(name, shows="menu") for name in ("left", "right"))
    anna = meeting.present(encode("color=red:s=128x36,drawbox=x=64:color=white:t=fill", 2000))
    meeting.wait_healthy("laptop")
    wall = {"screens": ["left", "right"], "source": "laptop", "wall": "1x2", "timeout_ms": 60000}
    meeting.control.call("POST", "/switch", wall)
    left.eye.wait("red")
    right.eye.wait("white")
    anna.stop()
    left.eye.wait("blue")
    right.eye.wait("blue")
    meeting.control.call("POST", "/switch", wall)
    left.eye.wait("black")
    meeting.present(encode("color=white:s=640x180,drawbox=x=320:color=red:t=fill"))
    left.eye.wait("white")
    right.eye.wait("red")
    case.equal(bars.first_frame(record_stream(lab.host("tap"), 3)), b"", "what a host without the key decodes")


def test_sound_brings_an_early_keyframe(lab):
    """A screen that is already playing needs it to begin the sound."""
    anna = Meeting(lab).present(slide("red"), sound=True)
    start = time.monotonic()
    wait_for("a request for a keyframe", lambda: anna.keyframe_requests)
    case.within(time.monotonic() - start, 5, "the request, before the regular one")


def record_stream(host, seconds):
    with join(host, LAPTOP_GROUP) as tap:
        tap.settimeout(60)
        stream, end = b"", time.monotonic() + seconds
        while time.monotonic() < end:
            stream += tap.recv(2048)
        return stream


def test_both_codecs_keep_colours_and_sound(lab):
    meeting, tap = Meeting(lab, encrypt=False), lab.host("tap")
    graph = "pal75bars=s=1280x720,drawbox=w=160:color=0xbfbfbf:t=fill"  # in BT.601
    for frames, options in (
        (encode(graph, options="-colorspace bt709"), {"matrix": 6}),
        (encode(graph, kind=VP8, options="-b:v 8M -qmax 4 -crf 4"), {"kind": VP8}),
    ):
        anna = meeting.present(frames, sound=True, **options)
        meeting.wait_healthy("laptop")
        case.equal(
            bars.mismatch(wait_for("a keyframe", lambda: bars.first_frame(record_stream(tap, 6)))),
            None,
            f"the bars with {options}",
        )
        wait_for(
            "two seconds of the tone without a gap",
            lambda: (
                abs(bars.frequency(bars.samples(record_stream(tap, 3))[bars.RATE // 4 :][: 2 * bars.RATE]) - TONE_HZ)
                < 3
            ),
        )
        anna.stop()
        meeting.wait_idle()
