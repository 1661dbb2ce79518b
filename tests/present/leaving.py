"""A screen that leaves a presentation keeps no slide, however long its next picture takes."""

import time

import case
import viewer
from file_source import ffmpeg
from lab import wait_for
from meeting import Meeting, warnings_of
from presenter import slide
from screen import PORT

CAMERA_GROUP = "239.10.4.9"
BEFORE_STALE_S = 4  # any other frame stays for at least 5 s


def add_camera_between_keyframes(meeting):
    """Its only keyframe has passed when a screen joins."""
    lab, host = meeting.lab, meeting.lab.host("camera")
    film = ffmpeg("-f lavfi -i color=white:s=64x36:r=10:d=600 -c:v libx264 -bf 0 -g 6000", lab.dir / "camera.ts")
    sender = ["ffmpeg", "-nostdin", "-v", "error", "-re", "-i", str(film), "-c", "copy", "-f", "mpegts"]
    host.spawn("camera-stream", [*sender, f"udp://{CAMERA_GROUP}:{PORT}?pkt_size=1316"])
    case.encoder(lab, "camera", host, media={"group": CAMERA_GROUP, "port": PORT})
    meeting.control.wait_heard("camera")


def expect_hidden(what, *colours):
    start = time.monotonic()
    wait_for(f"{what}: the slide has gone", lambda: all(colour() != "red" for colour in colours))
    case.within(time.monotonic() - start, BEFORE_STALE_S, what)


def test_only_a_private_picture_is_hidden_during_a_switch(lab):
    meeting = Meeting(lab)
    add_camera_between_keyframes(meeting)
    tv = meeting.add_player()
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        meeting.add_browser_screen(tablet)

        def switch(source, colour=None):
            for screen in meeting.screens:
                options = ["--blind"] if source == "missing" else []
                case.pair(tv.agent, screen, source, *options, wait="active" if colour else "applied")
            if colour:
                tv.eye.wait(colour)
                tablet.wait_colour(colour)

        meeting.present(slide("red"), sound=True)
        for source in ("camera", "missing"):
            switch("laptop", "red")
            switch(source)
            expect_hidden(source, tv.eye.now, lambda: tablet.screenshot().colour())
            gone_at = time.monotonic()
            case.exits(tv.agent.yoke("unpair", "tv"), 0, "unpair")
            switch("menu", "blue")
            case.true("red" not in tv.eye.seen_since(gone_at), "the slide has returned")
        switch("camera")
        tv.eye.wait_ink(bool)
        case.equal((tv.eye.now(), tablet.screenshot().colour(0.5, 0.05)), ("blue", "blue"), "the menu stays")


def test_a_private_fallback_is_hidden_too(lab):
    meeting = Meeting(lab)
    add_camera_between_keyframes(meeting)
    tv = meeting.add_player(shows="menu", fallback="laptop")
    meeting.present(slide("red"))
    case.pair(tv.agent, "tv", "missing", "--blind", wait="applied")
    tv.eye.wait("red")
    case.pair(tv.agent, "tv", "camera", wait="applied")
    expect_hidden("the fallback", tv.eye.now)


def test_a_fallback_without_a_keyframe_keeps_no_slide(lab):
    meeting = Meeting(lab)
    add_camera_between_keyframes(meeting)
    tv = meeting.add_player(fallback="camera")
    meeting.present(slide("red"))
    tv.eye.wait("red")
    mark = len(tv.agent.process.log())
    meeting.source.kill()
    wait_for("the fallback", lambda: "switching to the fallback" in tv.agent.process.log()[mark:])
    expect_hidden("a dead source", tv.eye.now)


def test_a_hidden_page_drops_its_slide_and_keeps_a_menu(lab):
    meeting = Meeting(lab)
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        meeting.add_browser_screen(tablet, fallback="menu")
        anna = meeting.present(slide("red"))
        tablet.wait_colour("red")
        tablet.run(
            """document.addEventListener("visibilitychange", () => {
                 window.hadPicture = video.readyState > 0 || !still.hidden;
               })"""
        )

        def returns_with_picture(meanwhile=lambda: None):
            meeting.wait_device("tablet", "visible", lambda view: "browser-hidden" not in warnings_of(view))
            tab = tablet.new_tab()
            meeting.wait_device("tablet", "hidden", lambda view: "browser-hidden" in warnings_of(view))
            meanwhile()
            tablet.show_tab(tab)
            tablet.wait_colour("blue")
            return tablet.run("return window.hadPicture")

        def wait_public():
            wait_for("the page knows that it has left the slide", lambda: not tablet.run("return display.private"))

        case.equal(returns_with_picture(lambda: (anna.stop(), meeting.wait_idle())), False, "the slide")
        wait_public()
        case.equal(returns_with_picture(), True, "the menu")

        meeting.present(slide("red"))
        tablet.wait_colour("red")
        meeting.control.switch(["tablet"], None)
        wait_public()
        case.equal(returns_with_picture(lambda: meeting.control.switch(["tablet"], "menu")), False, "a covered slide")
