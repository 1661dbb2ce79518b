"""The mode in which the size "auto" reads a device that does not report its signal."""

import errno
import os
import re

import bars
import case
from lab import wait_for
from media_capture import Camera, convert, jpeg


def listed(fourcc, sizes, *rates):
    return "".join(f"{fourcc}:{size}@{rate} " for size in sizes.split() for rate in rates)


USB2_STICK = (
    listed("MJPG", "1920x1080 1600x1200 1360x768 1280x1024", 30, 25, 10)
    + listed("MJPG", "1280x960", 50, 30)
    + listed("MJPG", "1280x720 1024x768", 60, 50, 30)
    + "YUYV:1920x1080@5 YUYV:1280x720@10 YUYV:640x480@30"
)
MS2109_STICK = listed("MJPG", "1920x1080", 60, 30, 25) + listed("MJPG", "1280x720 1024x768", 60, 50, 30)
USB3_STICK = "MJPG:3840x2160@30 " + "".join(
    listed(fourcc, "1600x1200 1920x1080 1280x720", 60, 50, 30, 10) for fourcc in ("MJPG", "YUYV")
)
SMALL_STICK = "YUYV:320x180@60 MJPG:320x180@30"


def starts(encoder):
    return re.findall(r"mock_camera: start (\S+)\n", encoder.process.log())


def expect_mode(encoder, mode, what):
    with encoder:
        case.equal(wait_for("the device to start", lambda: starts(encoder), explain=encoder.status)[0], mode, what)
    encoder.process.log_path.unlink()  # the next encoder would append to it


def wait_bars(encoder):
    encoder.wait_status("sending")
    wait_for("color bars", lambda: not bars.mismatch(bars.first_frame(encoder.recording())))


@case.light
def test_auto_takes_the_best_listed_mode(lab):
    camera = Camera(lab)
    for modes, rate, best in (
        (USB2_STICK, "auto", "MJPG:1920x1080@30"),
        (USB2_STICK, 50, "MJPG:1280x720@50"),
        (USB2_STICK, 25, "MJPG:1920x1080@25"),
        (MS2109_STICK, "auto", "MJPG:1920x1080@60"),
        (MS2109_STICK, 50, "MJPG:1280x720@50"),
        (MS2109_STICK, 30, "MJPG:1920x1080@30"),
        ("MJPG:1920x1080@30 MJPG:1280x720@50", 25, "MJPG:1280x720@50"),
        ("MJPG:3840x2160@50 MJPG:1920x1080@60 MJPG:1024x768@50", 50, "MJPG:1920x1080@60"),
        (USB3_STICK, "auto", "YUYV:1920x1080@60"),
        (USB3_STICK, 50, "YUYV:1920x1080@50"),
        (USB3_STICK, 25, "YUYV:1920x1080@50"),
        ("YU12:3840x2160@29.97 NV12:3840x2160@29.97", "auto", "NV12:3840x2160@29.97"),
        (listed("NV12", "3840x2160 2560x1440 640x480", 30), "auto", "NV12:2560x1440@30"),
        ("MJPG:1920x1080@60 BGR3:1920x1080@60 UYVY:1920x1080@59.94", "auto", "UYVY:1920x1080@59.94"),
        ("YUYV:1920x1080@30 MJPG:1920x1080@50", "auto", "MJPG:1920x1080@50"),
        (listed("YUYV", "1920x1080", 120, 60, 30), "auto", "YUYV:1920x1080@60"),
        (listed("YUYV", "1920x1080", 60, 59.94, 50), 59.94, "YUYV:1920x1080@59.94"),
        (listed("MJPG", "1920x1080", 30, 25, 10), 50, "MJPG:1920x1080@25"),
        (listed("MJPG", "1600x1200 1280x1024 1280x720", 30), "auto", "MJPG:1280x720@30"),
        ("YUYV:1920x1080@5 YUYV:640x480@30 YUYV:320x180@30", "auto", "YUYV:640x480@30"),
        ("GREY:1920x1080@60 MJPG:1280x720@30", "auto", "MJPG:1280x720@30"),
        ("GREY:1920x1080@60", "auto", "GREY:1920x1080@60"),
    ):
        expect_mode(
            camera.start_auto(modes[:4], [b""], modes=modes, frame_rate=rate),
            best,
            f"the choice for {rate} from {modes}",
        )
    for modes, best in (("YU12:2592x1944@90", "YU12:1920x1080@60"), ("YU12:1280x720@30", "YU12:1280x720@30")):
        expect_mode(camera.start_auto("YU12", [b""], modes=modes, ranges=1), best, f"the choice up to {modes}")
    expect_mode(camera.start("MJPG", [b""], modes=USB3_STICK), "MJPG:1280x720@10", "the choice without auto")


@case.light
def test_auto_asks_for_full_hd_if_no_rate_is_listed(lab):
    with Camera(lab).start_auto("MJPG", [jpeg()]) as encoder:
        encoder.process.wait_log("mock_camera: 1920x1080")
        wait_bars(encoder)


@case.light
def test_auto_falls_back_to_mjpeg_without_a_fault(lab):
    """Without an error, the buffers are too short for raw frames."""
    camera, buffers = Camera(lab), [jpeg(), jpeg(), b"damaged"]
    for error in (errno.ENOSPC, errno.EIO, errno.EAGAIN, 0):
        with camera.start_auto("YUYV", buffers, modes=SMALL_STICK, raw_error=error, rate=15) as encoder:
            wait_bars(encoder)
            case.equal(starts(encoder), SMALL_STICK.split(), f"modes with error {error}")
            case.equal(
                [status for status in encoder.statuses if re.search("input-failed|no-signal", status)], [], "faults"
            )
        encoder.process.log_path.unlink()
    with camera.start_auto("YUYV", buffers, modes="YUYV:320x180@60", raw_error=errno.ENOSPC) as encoder:
        encoder.wait_status("input-failed", "not enough USB bandwidth")


def expect_same_mode_after_a_stall(lab, data, mode):
    camera = Camera(lab)
    with camera.start_auto("YUYV", [data], modes=SMALL_STICK) as encoder:
        wait_bars(encoder)
        count = len(starts(encoder))
        os.truncate(camera.path, len(data))  # the buffer may be in use, so only its size goes
        encoder.wait_status("no-signal")
        wait_for("the device to be reopened", lambda: len(starts(encoder)) > count)
        camera.fill([data])
        encoder.wait_status("sending")
        case.equal(set(starts(encoder)[count - 1 :]), {mode}, "modes")


@case.light
def test_a_lost_signal_causes_no_fallback(lab):
    expect_same_mode_after_a_stall(lab, convert("-pix_fmt", "yuyv422"), "YUYV:320x180@60")


@case.light
def test_the_fallback_outlasts_a_lost_signal(lab):
    expect_same_mode_after_a_stall(lab, jpeg(), "MJPG:320x180@30")
