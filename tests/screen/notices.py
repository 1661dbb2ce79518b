"""`yoke screen --notice`, looked at on the player's output. YOKE_SHOTS names a folder for screenshots."""

import os
import pathlib
import signal

import case
from lab import wait_for
from messages import box_of
from screen import FOLDER, USER, Eye, Screen

CODE = "7KQ2-M9XD-4TFB"
WAITING = f"""This box is waiting for adoption
# {CODE}
In yoke's web UI, open Devices and enter this code.

First box of a new site? Open https://10.0.9.23 in a browser.
Certificate (SHA-256): 3F:9A:12:C4:77:0B:E1:5D...

Network: enp1s0 is connected, address 10.0.9.23
"""


class NoticeScreen(Screen):
    def __init__(self, lab, size="640x360"):
        self.size = size
        super().__init__(lab)

    def command(self, *words):
        return [
            "setpriv",
            f"--reuid={USER}",
            f"--regid={USER}",
            "--clear-groups",
            self.program,
            "--notice",
            self.folder / "notice",
            *words,
        ]

    def start(self):
        self.process = self.host.spawn("yoke-screen", self.command(), {"DISPLAY": self.display, "HOME": "/nonexistent"})

    def write(self, text):
        (self.folder / "notice.new").write_text(text)
        (self.folder / "notice.new").replace(self.folder / "notice")

    def wait_text(self, what, check):
        """Returns the bounds of the text once check(width, height) accepts its share of the screen."""

        def bounds():
            box = box_of(self.eye, lambda pixel: min(pixel) > 150)
            return box and check((box[2] - box[0]) / self.eye.width, (box[3] - box[1]) / self.eye.height) and box

        return wait_for(what, bounds, explain=self.process.log)

    def wait_starting(self):
        return self.wait_text('"Starting"', lambda width, height: width < 0.3 and height < 0.1)

    def wait_code(self):
        return self.wait_text("one large line", lambda width, height: width > 0.7 and height < 0.25)

    def save(self, name):
        if "YOKE_SHOTS" in os.environ:
            self.eye.save(pathlib.Path(os.environ["YOKE_SHOTS"]) / f"{name}.png")


@case.light
def test_a_notice_follows_its_file(lab):
    screen = NoticeScreen(lab)
    screen.wait_starting()
    player = screen.player()
    screen.write(f"# {CODE}\n")
    screen.wait_code()
    screen.write("x" * 2049)
    screen.wait_starting()
    screen.process.wait_log("at most 2048 bytes")
    screen.write("{\\alpha&HFF&}${osd-ass-cc/0} " * 70)  # invisible if it were interpreted
    screen.wait_text("the longest text", lambda width, height: 0.6 < width < 1 and 0.5 < height < 1)
    (screen.folder / "notice").unlink()
    screen.wait_starting()
    case.equal(screen.player(), player, "the player's process")
    case.equal(list((screen.host.root / FOLDER).iterdir()), [], "sockets for an agent")


@case.light
def test_a_notice_outlasts_its_player_and_its_display(lab):
    screen = NoticeScreen(lab)
    screen.write(f"# {CODE}\n")
    screen.wait_code()
    screen.server.terminate()
    screen.server.wait()
    screen.process.wait_log("not running")
    screen.eye.ended = True
    screen.start_server(screen.display)
    screen.eye = Eye(screen.folder)
    screen.wait_code()

    player = screen.player()
    screen.process.signal(signal.SIGTERM)
    case.equal(screen.process.wait(), 0, "the exit status")
    case.true(not os.path.exists(f"/proc/{player}"), "the player ends before its parent")


def expect_centred(lab, size):
    screen = NoticeScreen(lab, size)
    screen.write(WAITING)
    left, top, right, bottom = screen.wait_text(
        "the text, within the screen", lambda width, height: 0.7 < width < 0.92 and 0.3 < height < 0.92
    )
    screen.save(f"notice-{size}")
    case.true(abs(left + right - screen.eye.width) < screen.eye.width / 20, f"centred between {left} and {right}")
    case.true(abs(top + bottom - screen.eye.height) < screen.eye.height / 20, f"centred between {top} and {bottom}")


def test_a_notice_fits_a_wide_screen(lab):
    expect_centred(lab, "1280x720")


def test_a_notice_fits_a_portrait_screen(lab):
    expect_centred(lab, "540x960")


@case.light
def test_a_notice_excludes_a_configuration(lab):
    screen = NoticeScreen(lab)
    screen.wait_starting()
    done = screen.host.call(screen.command("--config", screen.config))
    case.equal((done.returncode, "cannot be combined with --config" in done.stderr), (64, True), done.stderr)
