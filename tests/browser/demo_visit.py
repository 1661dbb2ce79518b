"""The site of `make demo STAY=1` on a host of the lab, with its sign-in link open in a browser."""

import re

import case
from demo_run import Demo
from lab import BUILD
from venue import Person

TILES_WITH_PICTURE = 12  # the wall is one tile, and TV 4 has no picture
LIVE_SOURCES = ["football", "harbour", "menu", "music", "news", "satellite"]
FRESH = """return [...document.querySelectorAll("#sources [data-source]")]
  .filter((e) => e.querySelector("[data-preview=fresh]")).map((e) => e.dataset.source).sort()"""
FRESH_TILES = 'return document.querySelectorAll("#rooms .tile [data-preview=fresh]").length'


class Visit:
    """A context manager. It ends the demo with Ctrl+C, and checks that nothing is left."""

    def __init__(self, lab, size):
        for program in ("ffmpeg", "Xvfb", "chromium-headless-shell", "chromedriver"):
            case.need_program(program)
        for name in ("yoke-encoder", "yoke-player.so", "yoke-preview"):
            if not (BUILD / name).exists():
                raise case.Skip(f"{name} is not built; run make screen encoder preview")
        host = lab.host("desktop")
        self.demo = Demo(host, "--stay")
        self.demo.wait_output("Ctrl+C")
        self.page = Person(lab, host, *size)

    def __enter__(self):
        self.page.open(re.search(r"http://\S+", self.demo.process.log())[0])
        self.page.wait_status("live")
        return self

    def __exit__(self, *_):
        self.page.close()
        self.demo.press_ctrl_c()
        self.demo.expect_end(0)

    def sign_in_as_staff(self):
        self.page.open(re.findall(r"http://\S+", self.demo.process.log())[1])
        self.page.wait("the staff's page", lambda: self.page.run("return model.me?.role") == "staff")
        self.page.wait_status("live")

    def wait_previews(self):
        """Until each live source has one, and so has each screen that shows one."""
        self.page.wait("previews of the sources", lambda: self.page.run(FRESH) == LIVE_SOURCES)
        self.page.wait("previews on the screens", lambda: self.page.run(FRESH_TILES) == TILES_WITH_PICTURE)
        self.page.wait_text("#problems summary", "1 problem")
