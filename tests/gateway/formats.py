"""Streams of third-party encoders and tuners, and uncompressed sound."""

import itertools
import time

import case
from lab import wait_for
from patio import in_both_browsers, is_audible, video, wait_moving
from transport import AUDIO, channel, joined_at, without

UNSUPPORTED = "browser-video-unsupported"


def stream(patio, colour, options="", **more):
    return channel(patio.lab, colour, f"-c:a aac {options}", seconds=60, **more)


def turns_blue(seconds):
    return f"-vf drawbox=h=ih*3/4:c=blue:t=fill:enable='gte(t,{seconds})'"


def expect_steady(tablet, what, seconds=3):
    """The page plays that much without starting again. It may jump once, to catch up on a busy machine."""
    source, start = video(
        tablet, "window.jumps = 0, video.onseeking = () => window.jumps++, [video.src, video.currentTime]"
    )
    tablet.wait(
        f"{seconds} s of {what}",
        lambda: video(tablet, f"video.src !== '{source}' || video.currentTime > {start + seconds}"),
    )
    case.equal(video(tablet, "video.src"), source, f"the media source with {what}")
    case.true(video(tablet, "window.jumps") <= 1, f"the video jumps with {what}")


@in_both_browsers
def a_source_with_low_delay_has_sound(patio, tablet):
    patio.desktop("red", audio="null", low_delay=True)
    patio.switch("desktop")
    patio.open(tablet)
    tablet.wait_colour("red")
    tablet.wait("sound", lambda: is_audible(tablet))
    patio.wait_active()


@in_both_browsers
def kinds_of_h264_and_aac_play(patio, tablet):
    send = patio.tune()
    patio.open(tablet)
    for colour, options in zip(
        itertools.cycle(("red", "blue")),
        (
            "-an -x264-params bframes=3:b-adapt=0:b-pyramid=normal",
            "-x264-params bframes=3:b-adapt=0:open-gop=1:keyint=14:b-pyramid=none",
            "-flags +ildct+ilme -x264-params tff=1:bframes=2",
            "-s 640x360 -ac 6",
            "-s 240x180 -aspect 16:9 -ar 44100",
        ),
    ):
        send(joined_at(stream(patio, colour, options), 1))
        patio.wait_playing(tablet, colour)
        expect_steady(tablet, options)
        case.equal(is_audible(tablet), "-an" not in options, f"sound with {options}")
        case.equal(tablet.screenshot().colour(0.08, 0.3), colour, f"the picture's edge with {options}")


@in_both_browsers
def one_frame_a_second_plays(patio, tablet):
    packets = stream(patio, "red", "-an -g 4 " + turns_blue(12), rate=1)
    patio.open(tablet)
    patio.tune()(packets)
    tablet.wait_colour("blue")
    patio.wait_active()
    mark = patio.observer.mark()
    expect_steady(tablet, "a slide show", 8)
    case.equal(patio.codes_since(mark), set(), "faults")


@in_both_browsers
def unplayable_video_is_named(patio, tablet):
    patio.film("red")
    patio.watch(tablet, "red")
    for number, (name, encoder, options, depends_on_browser) in enumerate(
        (
            ("MPEG-2", "mpeg2video", "", False),
            ("HEVC", "libx265", "-preset ultrafast -x265-params log-level=none", False),
            ("intra refresh", "libx264", "-x264-params intra-refresh=1", False),
            ("H.264", "libx264", "-x264-params bframes=3:b-adapt=0:open-gop=1:keyint=14", True),
            ("H.264 High 10", "libx264", "-pix_fmt yuv420p10le", True),
            ("H.264 High 4:2:2", "libx264", "-pix_fmt yuv422p", True),
        )
    ):
        packets = joined_at(stream(patio, "blue", options, encoder=encoder), 1)
        patio.tune(f"tuner-{number}")(packets)
        verdict = patio.wait(
            "a verdict",
            lambda body: UNSUPPORTED in patio.codes(body) or (body["state"] == "active" and not patio.codes(body)),
        )
        if depends_on_browser and not patio.codes(verdict):
            wait_moving(tablet, "blue")
        else:
            patio.expect_why(name, "--size")
            tablet.wait_colour("black")
        patio.switch("red")
        patio.wait_playing(tablet, "red")


@in_both_browsers
def a_browser_without_h264_is_told_from_a_bad_source(patio, tablet):
    patio.film("red")
    patio.open(tablet)
    tablet.run(
        "MediaSource.isTypeSupported = () => false; "
        "MediaSource.prototype.addSourceBuffer = () => { throw new Error('unsupported'); }"
    )
    patio.switch("red")
    patio.wait_fault(UNSUPPORTED)
    patio.expect_why("H.264")
    patio.watch(tablet, "red")


@in_both_browsers
def unplayable_audio_is_a_warning(patio, tablet):
    send = patio.tune()
    patio.open(tablet)
    for colour, name, options in (
        ("red", "MP2", "-c:a mp2"),
        ("blue", "AC-3", "-c:a ac3"),
        ("red", "LATM", "-mpegts_flags latm"),
    ):
        send(stream(patio, colour, options))
        wait_moving(tablet, colour)
        patio.wait_active({"browser-audio-unsupported"})
        patio.expect_why(name, "size")


@in_both_browsers
def a_source_changes_its_size(patio, tablet):
    wide, tall = stream(patio, "red"), stream(patio, "blue", "-vf scale=180:320,setsar=1")
    send = patio.tune()
    patio.open(tablet)
    send(wide)
    patio.wait_playing(tablet, "red")
    for packets, colour, edge in ((tall, "blue", "black"), (wide, "red", "red")):
        send(packets)
        case.true("black" not in patio.wait_playing(tablet, colour), "never black")
        case.equal(tablet.screenshot().colour(0.2, 0.3), edge, "the edge")


@in_both_browsers
def timestamps_wrap(patio, tablet):
    packets = stream(patio, "red", f"-output_ts_offset {2**33 / 90000 - 8} {turns_blue(9)}")
    patio.open(tablet)
    patio.tune()(packets)
    wait_moving(tablet, "red")
    expect_steady(tablet, "a wrap", 10)
    case.equal((tablet.screenshot().colour(), is_audible(tablet)), ("blue", True), "picture and sound")
    patio.wait_active()


@in_both_browsers
def the_timeline_starts_again_after_24_days(patio, tablet):
    def has_started_again():
        seen.add(tablet.screenshot().colour())
        return 0 < video(tablet, "video.currentTime") < 3600

    patio.gateway.process.kill()
    patio.gateway.start("old-gateway")
    wait_for("the gateway's port", patio.gateway.is_listening)
    patio.film("red")
    patio.open(tablet)
    patio.switch("red")
    patio.wait_playing(tablet, "red")
    mark, seen = patio.observer.mark(), set()
    case.true(video(tablet, "video.currentTime") > 24 * 86400, "the timeline is near its end")
    tablet.wait("a new timeline", has_started_again)
    case.equal(seen | patio.wait_playing(tablet, "red"), {"red"}, "the colours")
    expect_steady(tablet, "the new timeline")
    case.equal((is_audible(tablet), patio.codes_since(mark)), (True, set()), "sound and faults")


@in_both_browsers
def audio_starts_late_and_ends(patio, tablet):
    packets = without(without(stream(patio, "red", turns_blue(20)), AUDIO, end=8), AUDIO, start=16)
    patio.open(tablet)
    patio.tune()(packets)
    wait_moving(tablet, "red")
    case.true(not is_audible(tablet), "the picture does not wait for sound")
    tablet.wait("sound", lambda: is_audible(tablet))
    case.equal(tablet.wait_colour("blue"), {"red", "blue"}, "colours while the sound ends")
    expect_steady(tablet, "no more audio")


@in_both_browsers
def a_late_browser_does_not_wait_for_a_rare_keyframe(patio, tablet):
    packets = stream(patio, "red", f"-g 500 {turns_blue(4)},drawbox=c=yellow:t=fill:enable='gte(t,20)'")
    patio.tune()(packets)
    patio.screen.wait_state("active")
    time.sleep(6)
    patio.open(tablet)
    case.equal(tablet.wait_colour("blue") - {"black"}, {"blue"}, "the first picture is current")
    case.equal(tablet.wait_colour("yellow") - {"blue"}, {"yellow"}, "colours until the next keyframe")
    wait_for("played data is removed", lambda: video(tablet, "video.buffered.start(0) > video.played.start(0)"))
    expect_steady(tablet, "removed data")
