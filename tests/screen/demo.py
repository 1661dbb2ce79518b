"""`make demo` with video, and `make demo STAY=1`, used as the README describes."""

import signal
import sys

from case import equal, true
from demo_run import Demo
from file_source import ffmpeg
from lab import BUILD, ROOT, wait_for
from screen import need_everything

sys.path.append(str(ROOT / "tests/browser"))

from demo_visit import LIVE_SOURCES, Visit

SCREENSHOT = BUILD / "demo/wall.png"
PICTURE = "return document.querySelector(`#sources [data-source=${arguments[0]}] canvas`).toDataURL()"


def wall_colours():
    """The strongest of R, G and B on each of the four screens, in reading order."""
    pixels = (
        ffmpeg(f"-i {SCREENSHOT} -vf scale=2:2:flags=area+full_chroma_int+full_chroma_inp -pix_fmt rgb24 -f rawvideo")
        if SCREENSHOT.exists()
        else b""
    )
    return "".join(max(zip(pixels[at : at + 3], "RGB", strict=True))[1] for at in range(0, len(pixels), 3))


def tablet_colour(visit):
    pixels = visit.tablet.screenshot().pixels
    return max("RGB", key=lambda name: sum(pixels["RGB".index(name) :: 3]))


def test_the_site_has_previews_a_wall_and_schedules_and_stops_cleanly(lab):
    need_everything()
    SCREENSHOT.unlink(missing_ok=True)
    with Visit(lab, (1440, 810)) as visit:
        page = visit.page
        page.wait_text("[data-screen=bar-4]", "Source offline")
        page.wait_text("[data-screen=terrace-2]", "Browser closed")
        page.wait_text("#problems summary", "1 problem")  # only the offline source
        visit.open_screen()
        visit.wait_previews()
        visit.tablet.wait("the pitch in the browser", lambda: tablet_colour(visit) == "G")
        first = {source: page.run(PICTURE, source) for source in LIVE_SOURCES}
        equal(len(set(first.values())), len(LIVE_SOURCES), "distinct previews")
        page.wait_text("[data-screen=bar-3]", "Gull Sports Racing offline")
        page.wait_text("[data-screen=bar-3]", "Menu board")
        wait_for("the pitch on the wall", lambda: wall_colours() == "GGGG", explain=wall_colours)
        page.does("Sunset", answer="Done Sunset")
        wait_for("the sky above the sea on the wall", lambda: wall_colours() == "RRBB", explain=wall_colours)
        visit.tablet.wait("the music in the browser", lambda: tablet_colour(visit) == "B")
        page.wait("a preview that has moved", lambda: page.run(PICTURE, "football") != first["football"])
        page.tab("schedules")
        page.wait_text("#tab-schedules", "Staff party")
        visit.sign_in_as_staff()
        page.switch("satellite", "wall:Main wall")
        wait_for("the court on the wall", lambda: wall_colours() == "BBBB", explain=wall_colours)
        page.does("[data-source=satellite]", "Channel", "Sport 1", answer="Done Channel changed")
        page.wait_text("[data-source=satellite]", "206 Sport 1 Rovers v United")
        wait_for("the other channel on the wall", lambda: wall_colours() == "GGGG", explain=wall_colours)
        true(visit.demo.processes(), "the demo's processes can be found")


def test_a_killed_demo_leaves_no_player(lab):
    need_everything()
    host = lab.host("desktop")
    for options, text in (([], "frames displayed"), (["--stay"], "Ctrl+C")):
        demo = Demo(host, *options)
        demo.wait_output(text)
        true("yoke-screen" in demo.processes(), demo.processes())
        demo.process.kill()
        demo.expect_end(-signal.SIGKILL)
