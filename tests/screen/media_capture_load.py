"""How a capture source saves work: it repeats a still picture, and a slow host reads a smaller mode."""

import errno
import itertools
import re
import subprocess

import bars
import case
from lab import wait_for
from media_capture import GREEN, Camera, Encoder, convert, jpeg
from media_capture_modes import listed, starts
from prepared import expect_gapless_audio
from screen import RED
from slow_hosts import starve_until, widths
from stills import WHITE, frame_times, wait_rest
from tv_rig import Tv

WIDTH, HEIGHT = 768, 432
FULL, SMALLER = f"YUYV:{WIDTH}x{HEIGHT}@60", "YUYV:512x288@60"
# Those in between have another shape or rate, and the last one is smaller than any step.
MODES = f"{FULL} YUYV:512x384@60 YUYV:512x288@30 {SMALLER} YUYV:480x270@30 " + listed("YUYV", "640x360 320x180", 60)
TWELVE_BARS = [*bars.BARS, *[GREEN] * 4]


def yuyv(colors=bars.BARS):
    return convert("-pix_fmt", "yuyv422", frames=[colors])


def pictures(encoder):
    pixels, size = bars.frames(encoder.recording(), "-s", f"{bars.WIDTH}x{bars.HEIGHT}"), 3 * bars.WIDTH * bars.HEIGHT
    return [pixels[at : at + size] for at in range(0, len(pixels), size)]


def wait_picture(encoder, what, colors):
    def mismatch():
        return bars.mismatch(b"".join(pictures(encoder)[-1:]), colors=colors)

    wait_for(what, lambda: not mismatch(), explain=mismatch)


def wait_seconds(encoder, seconds):
    """Returns the times of the frames that are sent meanwhile."""
    first = len(frame_times(encoder))
    return wait_for(
        f"{seconds} s of video",
        lambda: (times := frame_times(encoder)[first:]) and times[-1] - times[0] > seconds and times,
    )


def wait_still(encoder, has_sound):
    """For a card of 30 frames per second. Only one with sound slows down."""
    if has_sound:
        wait_rest(lambda: frame_times(encoder))
    else:
        wait_for("the full rate", lambda: len(wait_seconds(encoder, 3)) > 80)


def test_a_still_picture_rests_only_with_sound_and_each_change_is_sent(lab):
    camera = Camera(lab)
    for fourcc, make, options in (("YUYV", yuyv, ()), ("MJPG", jpeg, ("audio=missing",))):
        with camera.start_auto(fourcc, [make()] * 2, *options, modes=f"{fourcc}:320x180@30", rate=30) as encoder:
            for colors in ([GREEN] * 4, bars.BARS):
                wait_still(encoder, has_sound=bool(options))
                camera.fill([make(colors=colors)] * 2)
                wait_picture(encoder, f"a new slide in {fourcc}", colors)
            if options:
                expect_gapless_audio(encoder.recording())


def test_a_change_in_the_last_byte_is_sent(lab):
    camera, data = Camera(lab), convert("-pix_fmt", "gray", frames=[[(0, 0, 0)]])
    with camera.start_auto("GREY", [data] * 2, modes="GREY:320x180@30", rate=30) as encoder:
        wait_still(encoder, has_sound=False)
        camera.fill([data[:-1] + b"\xff"] * 2)
        wait_for(
            "a bright corner", lambda: bars.decode(encoder.recording(), "-pix_fmt", "gray", "-f", "rawvideo")[-1] > 128
        )


def test_a_change_is_sent_although_its_first_frame_is_skipped(lab):
    """The source sends a sixth of the card's frames."""
    camera = Camera(lab)
    between = yuyv()
    slides = [(colors, yuyv(colors)) for colors in ([GREEN] * 4, [WHITE] * 4)]
    with camera.start("YUYV", [between] * 2, rate=60) as encoder:
        encoder.wait_status("sending")
        for colors, data in slides * 2:
            camera.fill([between] * 2)
            camera.fill([data] * 2)
            wait_picture(encoder, "the last of two quick changes", colors)


def test_ffmpeg_probes_a_silent_slide_no_longer_than_a_video(lab):
    with Camera(lab).start_auto("MJPG", [jpeg()] * 2, modes="MJPG:320x180@60", rate=60) as encoder:
        wait_for("seven seconds", lambda: (times := frame_times(encoder)) and times[-1] - times[0] > 7)
        log = subprocess.run(
            ["ffprobe", "-v", "verbose", "-"], input=encoder.recording(), capture_output=True, check=True
        ).stderr.decode()
    case.true("max_analyze_duration 5000000 reached" in log, f"ffplay would still be waiting:\n{log}")


def test_a_screen_shows_the_first_frame_of_a_silent_slide(lab):
    """At one frame per second, the slide must not wait for its repeat."""
    camera, tv = Camera(lab), Tv(lab)
    slides = {"red": yuyv([(255, 0, 0)]), "blue": yuyv([(0, 0, 255)])}
    colours = itertools.cycle(slides)
    tv.play(RED)
    with camera.start_auto("YUYV", [slides["blue"]] * 2, modes="YUYV:320x180@30", rate=30, frame_rate=1) as encoder:

        def is_shown_before_its_repeat():
            wait_seconds(encoder, 0)
            count, colour = len(frame_times(encoder)), next(colours)
            camera.fill([slides[colour]] * 2)
            tv.eye.wait(colour)
            return len(frame_times(encoder)) == count + 1

        tv.eye.wait("blue")
        wait_for("a slide that is shown with its first frame", is_shown_before_its_repeat)


def recorded_frames(lab, stream):
    """How many frames GStreamer makes at the stated rate, up to 5,000."""
    path, frame_size = lab.dir / "card.ts", 8 * 8 * 3 // 2
    path.write_bytes(stream)
    pipeline = (
        "fdsrc ! tsdemux ! h264parse ! openh264dec ! videoscale ! video/x-raw,format=I420,width=8,height=8 ! "
        "videorate skip-to-first=true ! fdsink sync=false"
    )
    with (
        path.open("rb") as file,
        subprocess.Popen(
            ["env", f"GST_REGISTRY={lab.dir}/registry", "gst-launch-1.0", "-q", *pipeline.split()],
            stdin=file,
            stdout=subprocess.PIPE,
        ) as recorder,
    ):
        pixels = recorder.stdout.read(5000 * frame_size)
        recorder.kill()
    return len(pixels) // frame_size


def test_a_recorder_gets_the_rate_of_the_card(lab):
    case.need_program("gst-launch-1.0")
    camera, scenes = Camera(lab), {"moving": [yuyv(), yuyv([GREEN])], "still": [yuyv()] * 2}
    for scene, options in itertools.product(scenes, ((), ("audio=missing",))):
        with camera.start_auto(
            "YUYV", scenes[scene], *options, modes="YUYV:320x180@25", rate=25, frame_rate=25
        ) as encoder:
            wait_seconds(encoder, 4)
            times = frame_times(encoder)
        frames, seconds = recorded_frames(lab, encoder.stream), times[-1] - times[0]
        case.true(abs(frames / 25 - seconds) < 0.5, f"{scene} {options}: {frames} frames for {seconds:.1f} s")


def start_stick(camera, **mock):
    """Each mode has the same stride, so the smaller one shows the first eight of twelve bars."""
    line = b"".join(yuyv([color])[: 2 * WIDTH // len(TWELVE_BARS)] for color in TWELVE_BARS)
    data = line * HEIGHT
    env = camera.plug_in(
        "YUYV",
        [data, bytes([data[0] ^ 1]) + data[1:]],
        size=(WIDTH, HEIGHT),
        stride=2 * WIDTH,
        modes=MODES,
        rate=60,
        **mock,
    )
    return Encoder(camera.host, "capture:/dev/video0", env, "size=auto", "audio=missing", size="auto", rate=60)


def expect_no_failure(encoder):
    encoder.status()
    case.equal(
        [status for status in encoder.statuses if re.search(r"(?<!audio-)input-failed|no-signal", status)], [], "faults"
    )
    expect_gapless_audio(encoder.recording())


def test_a_slow_host_reads_the_smaller_mode_and_returns(lab):
    with start_stick(Camera(lab)) as encoder:
        encoder.wait_status("sending")
        starve_until(
            "the smaller mode", encoder.process.pid, lambda: encoder.recording() and SMALLER in starts(encoder)
        )
        encoder.wait_status(f"at 60 frames per second instead of {WIDTH}x{HEIGHT} at 60")
        wait_for("the smaller mode's picture", lambda: any(not bars.mismatch(frame) for frame in pictures(encoder)))
        wait_for("the full mode", lambda: encoder.recording() and starts(encoder)[-1] == FULL)
        wait_picture(encoder, "the full mode's picture", TWELVE_BARS)
        case.equal(starts(encoder)[:3], [FULL, SMALLER, FULL], "modes")
        case.equal(set(widths(encoder)) - {480}, {WIDTH, 512}, "widths")
        expect_no_failure(encoder)


def expect_scaling_after_a_refusal(lab, error, modes):
    with start_stick(Camera(lab), small_error=error) as encoder:
        encoder.wait_status("sending")
        starve_until(
            "a smaller picture", encoder.process.pid, lambda: encoder.recording() and "instead of" in encoder.status()
        )
        wait_for(
            "the refusal", lambda: encoder.recording() and "cannot capture in a smaller mode" in encoder.process.log()
        )
        gaps = [later - earlier for earlier, later in itertools.pairwise(frame_times(encoder))]
        case.within(
            max(gaps), 1.9, "the longest pause of the picture, which must not be the 2 s for which a mode is tried"
        )
        starve_until(
            "the next size", encoder.process.pid, lambda: encoder.recording() and "480x270" in encoder.status()
        )
        wait_picture(encoder, "the scaled picture", TWELVE_BARS)
        case.equal(starts(encoder), modes, "modes")
        expect_no_failure(encoder)


def test_a_stick_that_keeps_its_size_is_scaled(lab):
    expect_scaling_after_a_refusal(lab, errno.EINVAL, [FULL, FULL])


def test_a_stick_that_does_not_start_in_its_smaller_mode_is_scaled(lab):
    expect_scaling_after_a_refusal(lab, errno.EIO, [FULL, SMALLER, FULL])


def test_a_stick_without_frames_in_its_smaller_mode_is_scaled(lab):
    expect_scaling_after_a_refusal(lab, errno.EAGAIN, [FULL, SMALLER, FULL])
