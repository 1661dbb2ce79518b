"""A browser that cannot keep up with its source."""

import case
import viewer
from patio import SLOW, Patio, in_browsers, video
from screen import make_picture

KBITS = 2000


@in_browsers(viewer.Chromium, viewer.WebKit)
def weak_wifi_gives_a_steady_warning(patio: Patio, tablet: viewer.Viewer) -> None:
    patio.ignores_slow = False
    rate = f"{KBITS}k"  # of filler data, which is cheap to decode
    patio.loop(
        "red",
        make_picture(
            patio.lab.dir / "red.ts",
            "red",
            "-b:v",
            rate,
            "-maxrate",
            rate,
            "-bufsize",
            rate,
            "-x264-params",
            "nal-hrd=cbr",
        ),
    )
    patio.watch(tablet, "red")
    for kbits in (KBITS * 3 // 4, KBITS // 3):
        tablet.host.throttle(kbits)
        patio.expect_lasting(SLOW)
    patio.expect_why("Wi-Fi", "device", "smaller picture size")
    tablet.host.throttle(100 * KBITS)
    patio.wait_playing(tablet, "red")


@in_browsers(viewer.Chromium)
def a_slow_device_gives_a_steady_warning(patio: Patio, tablet: viewer.Viewer) -> None:
    patio.ignores_slow = False
    patio.film("red")
    patio.watch(tablet, "red")
    video(
        tablet,
        "video.playbackRate = 0.25, Object.defineProperty(video, 'playbackRate', {set() {}, configurable: true}), 0",
    )
    patio.expect_lasting(SLOW)
    video(tablet, "delete video.playbackRate")
    patio.wait_playing(tablet, "red")


@in_browsers(viewer.WebKit)
def the_speed_never_changes(patio: Patio, tablet: viewer.Viewer) -> None:
    patio.film("red")
    patio.watch(tablet, "red")
    video(tablet, "window.changes = 0, video.onratechange = () => window.changes++, 0")
    for seconds in (1, 4):
        start = video(tablet, f"video.currentTime -= {seconds}")
        tablet.wait("further video", lambda start=start: video(tablet, "video.currentTime") > start + 6)
    patio.wait_playing(tablet, "red")
    case.equal(video(tablet, "window.changes"), 0, "changes of speed")
