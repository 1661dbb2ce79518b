"""The manual's four tiles on an Xorg whose TV starts late, or changes its resolution.

PICTURES=FOLDER keeps what was seen."""

import ctypes
import os
import re
from collections.abc import Iterable

import case
import manual
from defaults import IdleScreen
from file_source import ffmpeg
from hosts import DUMMY_CONFIG, XorgScreen
from lab import Lab, wait_for
from outputs import ALL_PLANES, Z_PIXMAP
from screen import Screen

PAGE = "docs/devices/multiview-and-speakers.md"
COLOURS = {0x800000: "red", 0x008000: "lime", 0x000080: "blue", 0x808000: "yellow"}  # by their top bits
MARGIN = 4  # pixels between a tile's corner and the place that is checked
CARDINAL = 6
TV = """
Section "Monitor"
    Identifier "DUMMY0"
    Modeline "1920x1080" 148.5 1920 2008 2052 2200 1080 1084 1089 1125
    Modeline "1280x720" 74.25 1280 1390 1430 1650 720 725 730 750
    Option "PreferredMode" "1920x1080"
EndSection
"""


class Multiview(XorgScreen):
    """Each tile shows a logo of one colour."""

    xorg_config = DUMMY_CONFIG + TV

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab)
        self.x11, self.connection, self.root = self.open_display()
        self.x11.XGetImage.restype = ctypes.c_void_p
        self.settled = self.x11.XInternAtom(self.connection, b"_YOKE_SETTLED_OUTPUTS", 0)
        lab.on_close(lambda: self.x11.XCloseDisplay(self.connection))

    def add_player(self, name: str, colour: str, options: list[str]) -> None:
        logo = self.folder / f"{colour}.png"
        ffmpeg(f"-f lavfi -i color={colour}:320x180 -frames:v 1", logo)
        logo.chmod(0o644)
        player = type("Tile", (IdleScreen,), {"name": name})(self.lab, options=options, driver={"logo": str(logo)})
        player.display = self.display
        Screen.start(player)

    def add_tiles(self) -> None:
        recipe = manual.blocks(PAGE, "Four sources on one TV")[1].replace("%%", "%")
        places = re.findall(r"^add_tile (\S+) +(\d+) +(\d+)", recipe, re.MULTILINE)
        for colour, (name, x, y) in zip(COLOURS.values(), places, strict=True):
            script = recipe.replace("$2", x).replace("$3", y).replace("$4", "null")
            self.add_player(name, colour, re.findall(r'--mpv ([^\s"]+)', script))

    def remove_tv(self) -> None:
        """The dummy driver has no hot-plug, so the players are told that somebody wants the output off."""
        self.xrandr("--output", "DUMMY0", "--off", "--fb", "1024x768")
        self.x11.XChangeProperty(self.connection, self.root, self.settled, CARDINAL, 8, 0, b"\xff" * 8, 8)
        self.x11.XSync(self.connection, 0)

    def connect_tv(self) -> None:
        """A new mode causes the same event as a TV. It does not switch the output on."""
        self.x11.XDeleteProperty(self.connection, self.root, self.settled)
        self.x11.XSync(self.connection, 0)
        self.xrandr("--newmode", "late", "25.2", "640", "656", "752", "800", "480", "490", "492", "525")
        self.xrandr("--addmode", "DUMMY0", "late")

    def colour(self, x: int, y: int) -> str:
        image = ctypes.c_void_p(self.x11.XGetImage(self.connection, self.root, x, y, 1, 1, ALL_PLANES, Z_PIXMAP))
        pixel = self.x11.XGetPixel(image, 0, 0)
        self.x11.XDestroyImage(image)
        return COLOURS.get(pixel & 0x808080, "other")

    def wait_quarters(self, width: int, height: int, colours: Iterable[str] = COLOURS.values()) -> None:
        """Two opposite corners of each quarter have its tile's colour."""
        areas = {"DUMMY0": f"{width}x{height}+0+0"}
        wait_for(f"the output {areas}", lambda: self.areas() == areas, explain=self.xrandr)

        def seen() -> list[tuple[str, str]]:
            return [
                (self.colour(x + MARGIN, y + MARGIN), self.colour(x + width // 2 - MARGIN, y + height // 2 - MARGIN))
                for y in (0, height // 2)
                for x in (0, width // 2)
            ]

        wanted = [(colour, colour) for colour in colours]
        wait_for(f"the quarters of {width}x{height}", lambda: seen() == wanted, explain=seen)
        if os.environ.get("PICTURES"):
            ffmpeg(f"-f x11grab -i {self.display} -frames:v 1", f"{os.environ['PICTURES']}/tiles-{height}.png")


@case.light
def test_tiles_fill_a_tv_that_starts_after_its_host(lab: Lab) -> None:
    pc = Multiview(lab)
    pc.remove_tv()
    pc.add_tiles()
    case.equal(pc.areas(), {}, "outputs without a TV")
    pc.connect_tv()
    pc.wait_quarters(1920, 1080)


@case.light
def test_tiles_follow_a_lower_and_a_higher_resolution(lab: Lab) -> None:
    """xrandr switches the output off and on for a lower one only."""
    pc = Multiview(lab)
    pc.add_tiles()
    pc.wait_quarters(1920, 1080)
    for width, height in ((1280, 720), (1920, 1080)):
        pc.xrandr("--output", "DUMMY0", "--mode", f"{width}x{height}")
        pc.wait_quarters(width, height)


@case.light
def test_a_full_screen_follows_a_higher_resolution(lab: Lab) -> None:
    pc = Multiview(lab)
    pc.add_player("tv", "red", [])
    for width, height in ((1280, 720), (1920, 1080)):
        pc.xrandr("--output", "DUMMY0", "--mode", f"{width}x{height}")
        pc.wait_quarters(width, height, ["red"] * 4)
