"""The site of `make demo STAY=1` on a host of the lab, with its sign-in link open in a browser."""

import os
import re
import signal

import case
from lab import BUILD, OUTSIDE, ROOT, TOOL_LIMIT_S, wait_for
from venue import Person

TILES_WITH_PICTURE = 12  # the wall is one tile, and TV 4 has no picture
LIVE_SOURCES = ["football", "harbour", "menu", "music", "news", "satellite"]
FRESH = """return [...document.querySelectorAll("#sources [data-source]")]
  .filter((e) => e.querySelector("[data-preview=fresh]")).map((e) => e.dataset.source).sort()"""
FRESH_TILES = 'return document.querySelectorAll("#rooms .tile [data-preview=fresh]").length'


class Visit:
    """A context manager. The demo has a session of its own, as in a terminal, and its files are in `scratch`."""

    def __init__(self, lab, size):
        for program in ("ffmpeg", "Xvfb", "chromium-headless-shell", "chromedriver"):
            case.need_program(program)
        for name in ("yoke-encoder", "yoke-player.so", "yoke-preview"):
            if not (BUILD / name).exists():
                raise case.Skip(f"{name} is not built; run make screen encoder preview")
        self.scratch = lab.dir / "scratch"
        self.scratch.mkdir()
        for folder in (lab.dir, self.scratch):
            folder.chmod(0o711)
        host = lab.host("desktop")
        self.demo = host.spawn("demo", ["setsid", ROOT / "tools/demo", "--stay"], {OUTSIDE: "", "TMPDIR": str(self.scratch)})
        wait_for("the demo starts", lambda: "Ctrl+C" in self.demo.log() or not self.demo.running(), TOOL_LIMIT_S, self.demo.log)
        case.true(self.demo.running(), self.demo.log())
        self.page = Person(lab, host, *size)

    def __enter__(self):
        self.page.open(re.search(r"http://\S+", self.demo.log())[0])
        self.page.wait_status("live")
        return self

    def __exit__(self, *_):
        self.page.close()
        os.killpg(self.demo.pid, signal.SIGINT)  # as Ctrl+C does
        case.equal(self.demo.wait(), 0, f"exit status of the demo: {self.demo.log()}")

    def sign_in_as_staff(self):
        self.page.open(re.findall(r"http://\S+", self.demo.log())[1])
        self.page.wait("the staff's page", lambda: self.page.run("return model.me?.role") == "staff")
        self.page.wait_status("live")

    def wait_previews(self):
        """Until each live source has one, and so has each screen that shows one."""
        self.page.wait("previews of the sources", lambda: self.page.run(FRESH) == LIVE_SOURCES)
        self.page.wait("previews on the screens", lambda: self.page.run(FRESH_TILES) == TILES_WITH_PICTURE)
        self.page.wait_text("#problems summary", "1 problem")
