"""Video walls: what the screens show, compared with the source."""

import dataclasses
import itertools
import os
import pathlib
import signal
import subprocess
import time
from collections.abc import Callable, Sequence

import case
from agent import Agent
from defaults import DRIVER
from lab import TOOL_LIMIT_S, Lab, wait_for
from screen import BLUE, PORT, RED, Eye, Screen, Source, need_everything

# In the test picture, red rises to the right and green downward. Blue is a chequerboard, with other levels
# in each source.
LOW, RISE = 40, 200
COLUMNS, ROWS = 32, 18
BLUES = {"first": (10, 95), "second": (160, 245)}
GROUPS = {"first": RED, "second": BLUE}
TOLERANCE = 22  # levels
EDGE = 0.2  # of a square: this near to its edge, blue is blurred
PICTURES = os.environ.get("YOKE_PICTURES")  # a folder for the stitched screenshots

Colour = tuple[int, int, int]


@dataclasses.dataclass(frozen=True)
class Tile:
    rows: int = 1
    columns: int = 1
    row: int = 1
    column: int = 1
    bezel_width: int = 0
    bezel_height: int = 0

    def place(self, x: float, y: float) -> tuple[float, float]:
        """Where a point of this screen is on the wall, both as fractions."""
        across, down = 1 + self.bezel_width / 1000, 1 + self.bezel_height / 1000
        return (
            ((self.column - 1) * across + x) / ((self.columns - 1) * across + 1),
            ((self.row - 1) * down + y) / ((self.rows - 1) * down + 1),
        )


WHOLE = Tile()


def tiles(rows: int, columns: int, *bezel: int) -> list[Tile]:
    return [Tile(rows, columns, row + 1, column + 1, *bezel) for row in range(rows) for column in range(columns)]


def colour_at(source: str, x: float, y: float) -> Colour:
    return round(LOW + RISE * x), round(LOW + RISE * y), BLUES[source][(int(x * COLUMNS) + int(y * ROWS)) % 2]


def make_film(
    lab: Lab, source: str, width: int = 640, height: int = 360, sar: str = "1", start: int = 0
) -> pathlib.Path:
    need_everything()
    path = lab.dir / f"{source}-{width}x{height}.ts"
    pixels = bytes(
        level
        for y in range(height)
        for x in range(width)
        for level in colour_at(source, (x + 0.5) / width, (y + 0.5) / height)
    )
    subprocess.run(
        [
            "ffmpeg",
            "-v",
            "error",
            "-f",
            "rawvideo",
            "-pix_fmt",
            "rgb24",
            "-s",
            f"{width}x{height}",
            "-r",
            "10",
            "-i",
            "-",
            "-vf",
            f"setsar={sar},format=yuv420p,loop=29:1",
            "-c:v",
            "libx264",
            "-preset",
            "ultrafast",
            "-tune",
            "zerolatency",
            "-g",
            "5",
            "-qp",
            "18",
            "-output_ts_offset",
            str(start),
            str(path),
        ],
        input=pixels,
        check=True,
        timeout=TOOL_LIMIT_S,
    )
    return path


def send(lab: Lab, name: str) -> Source:
    """A source with an agent."""
    source = Source(lab, GROUPS[name], make_film(lab, name))
    case.encoder(lab, name, source.host, media={"group": GROUPS[name], "port": PORT})
    return source


def sight(source: str, tile: Tile) -> str:
    """What WallEye records of a 2x2 wall or a whole picture."""
    x, y = tile.place(0.5, 0.5)
    return f"{source} at {round(4 * x)}/4, {round(4 * y)}/4"


class WallEye(Eye):
    """Records which source is in the middle of the screen, and which part of it."""

    def at(self, x: float, y: float) -> Colour:
        start = self.pixels + int(y * self.height) * self.line + 4 * int(x * self.width)
        blue, green, red = self.memory[start : start + 3]
        return red, green, blue

    def colour(self, row: int) -> str:
        red, green, blue = self.at(0.5, 0.5)
        if max(red, green) < LOW - TOLERANCE:
            return "black"
        return (
            f"{'first' if blue < 128 else 'second'} at {round(4 * (red - LOW) / RISE)}/4, "
            f"{round(4 * (green - LOW) / RISE)}/4"
        )


class Panel(Screen):
    """One screen of a wall."""

    def __init__(self, lab: Lab, name: str = "tv", *, has_agent: bool = False, options: Sequence[str] = ()) -> None:
        self.name = self.node = name
        self.rotate = 0
        super().__init__(lab, has_agent=has_agent, options=options)
        self.eye.ended = True
        self.eye: WallEye = WallEye(self.folder)

    def seen(self, x: float, y: float) -> Colour:
        """The colour at a point as the viewer sees it, with the screen mounted for its rotation."""
        return self.eye.at(*{0: (x, y), 90: (1 - y, x), 180: (1 - x, 1 - y), 270: (y, 1 - x)}[self.rotate])

    def errors(self, source: str, tile: Tile) -> list[str]:
        """Includes the outermost pixels, where a wrong shape leaves black bars."""
        steps = [0.001, *((step + 0.5) / 37 for step in range(37)), 0.999]
        found = []
        for point in itertools.product(steps, steps):
            x, y = tile.place(*point)
            is_sharp = all(EDGE < share % 1 < 1 - EDGE for share in (x * COLUMNS, y * ROWS))
            wanted, seen = colour_at(source, x, y), self.seen(*point)
            if any(abs(wanted[channel] - seen[channel]) > TOLERANCE for channel in range(3 if is_sharp else 2)):
                found.append(f"at {point[0]:.3f}, {point[1]:.3f}: {seen}, not {wanted}")
        return found

    def wait_tile(self, source: str, tile: Tile) -> None:
        wait_for(
            f"{self.name} shows {tile} of {source}",
            lambda: not self.errors(source, tile),
            explain=lambda: (
                f"{len(errors := self.errors(source, tile))} errors: {errors[:5]}\n{self.fact()}\n{self.process.log()}"
            ),
        )

    def play_tile(self, source: str, tile: Tile, **selection: int) -> None:
        self.play(GROUPS[source], **({} if tile == WHOLE else dataclasses.asdict(tile)), **selection)
        self.wait_tile(source, tile)

    def turn(self, degrees: int) -> None:
        self.rotate = degrees
        self.send("output", rotate=degrees, volume=100)


class Wall:
    """Four screens with their agents."""

    def __init__(self, lab: Lab) -> None:
        self.panels = [Panel(lab, f"tv-{number}", has_agent=True) for number in range(1, 5)]
        self.agents: list[Agent] = [case.decoder(lab, panel.name, panel.host, driver=DRIVER) for panel in self.panels]
        self.names = [panel.name for panel in self.panels]
        for name in self.names[1:]:
            self.agents[0].wait_hears(name)

    def yoke(self, *words: str) -> None:
        case.exits(self.agents[0].yoke(*words), 0, " ".join(words))

    def pair(self, source: str, *options: str) -> None:
        self.yoke("pair", *self.names, source, "--wait", "active", "--timeout", "60", *options)

    def wait(self, source: str, layout: list[Tile]) -> None:
        for panel, tile in zip(self.panels, layout, strict=True):
            panel.wait_tile(source, tile)

    def save(self, name: str, layout: list[Tile]) -> None:
        """Stitches the screenshots as the viewer sees them, with gray bezels."""
        if not PICTURES:
            return
        width, height = 640, 360
        pixels = bytearray(b"\x60" * 3 * width * height)
        for panel, tile in zip(self.panels, layout, strict=True):
            for point in itertools.product(
                ((x + 0.5) / 320 for x in range(320)), [(y + 0.5) / 180 for y in range(180)]
            ):
                x, y = tile.place(*point)
                start = 3 * (int(y * height) * width + int(x * width))
                pixels[start : start + 3] = panel.seen(*point)
        pathlib.Path(PICTURES, f"{name}.ppm").write_bytes(f"P6\n{width} {height}\n255\n".encode() + pixels)


def test_four_screens_show_one_picture_and_never_black(
    lab: Lab, start_source: Callable[[Lab, str], object] = send
) -> None:
    for name in GROUPS:
        start_source(lab, name)
    wall, whole, quarters = Wall(lab), [WHOLE] * 4, tiles(2, 2)
    steps = [
        ("first", whole),
        ("first", quarters),
        ("second", quarters),
        ("second", whole),
        ("first", quarters),
        ("second", whole),
    ]
    start = None
    for number, (source, layout) in enumerate(steps):
        wall.pair(source, *([] if layout is whole else ["--wall", "2x2"]))
        wall.wait(source, layout)
        wall.save(f"step-{number}", quarters)
        for index, panel in enumerate(wall.panels):
            panel.eye.wait(sight(source, layout[index]))
        start = start or time.monotonic()
    for index, panel in enumerate(wall.panels):
        case.equal(panel.eye.seen_since(start), [sight(source, layout[index]) for source, layout in steps], panel.name)


def test_bezels_and_mixed_rotations_survive_a_power_cut(lab: Lab) -> None:
    send(lab, "first")
    wall, layout = Wall(lab), tiles(2, 2, 60, 110)
    wall.pair("first", "--wall", "2x2")
    wall.wait("first", tiles(2, 2))
    for panel, degrees in zip(wall.panels, (0, 90, 180, 270), strict=True):
        wall.yoke("set", panel.name, "bezel=60,110", f"rotate={degrees}")
        panel.rotate = degrees
    wall.wait("first", layout)
    wall.save("bezel", layout)

    for panel, agent in zip(wall.panels, wall.agents, strict=True):
        agent.kill()
        panel.process.kill()
        panel.eye.wait("black")
    start = time.monotonic()
    for panel, agent in zip(wall.panels, wall.agents, strict=True):
        panel.start()
        agent.start()
    wall.wait("first", layout)
    for panel in wall.panels:
        case.true(
            sight("first", WHOLE) not in panel.eye.seen_since(start), f"{panel.name}: {panel.eye.seen_since(start)}"
        )


def show_layouts(lab: Lab, *options: str, kind: type[Panel] = Panel) -> Panel:
    Source(lab, RED, make_film(lab, "first"))
    Source(lab, BLUE, make_film(lab, "second", 480, 576, sar="8/5"))  # anamorphic 4:3
    panel = kind(lab, options=options)
    for source, tile, degrees in (
        ("first", Tile(2, 2, 1, 2), 0),
        ("first", Tile(1, 3, 1, 3, 40, 40), 90),
        ("second", Tile(2, 1, 2, 1), 180),
        ("second", Tile(3, 3, 2, 2, 250, 250), 270),
        ("first", Tile(16, 16, 16, 7, 30, 50), 0),
        ("first", WHOLE, 180),
    ):
        panel.turn(degrees)
        panel.play_tile(source, tile)
    panel.play_tile("first", Tile(2, 2, 2, 1))
    panel.turn(90)
    panel.wait_tile("first", Tile(2, 2, 2, 1))
    panel.play_tile("second", Tile(2, 2, 1, 1))  # the rotation outlasts the stream in which it was set
    case.equal({facts["trouble"] for facts in panel.facts if "Landlock" not in facts["trouble"]}, {""}, "trouble")
    return panel


def test_layouts_without_a_gpu(lab: Lab) -> None:
    show_layouts(lab, "vo=x11")


def test_layouts_with_opengl(lab: Lab) -> None:
    show_layouts(lab, "vo=gpu", "gpu-sw=yes")


def test_a_tile_follows_a_change_of_resolution(lab: Lab) -> None:
    film = lab.dir / "changing.ts"
    film.write_bytes(make_film(lab, "first").read_bytes() + make_film(lab, "second", 800, 600, start=3).read_bytes())
    Source(lab, RED, film)
    panel, tile = Panel(lab), Tile(2, 2, 2, 2, 50, 50)
    panel.play_tile("first", tile)
    panel.wait_tile("second", tile)
    panel.wait_tile("first", tile)


def test_a_tile_has_a_hold_and_the_players_own_options(lab: Lab) -> None:
    Source(lab, RED, make_film(lab, "first"))
    panel = Panel(lab, options=["video-rotate=180", "vf=lavfi=[vflip,vflip]", "audio-delay=-0.2"])
    panel.rotate = 180
    for tile in (Tile(2, 2, 1, 2), WHOLE):
        panel.play_tile("first", tile, hold_ms=0)
        facts = panel.wait_fact(
            "its picture", lambda facts: facts["generation"] == panel.generation and facts["picture_ms"]
        )
        case.true(facts["hold_ms"] == 0 if tile == WHOLE else facts["hold_ms"] >= 85, f"{tile}: {facts}")


def test_a_tile_gives_way_to_texts_and_the_fallback(lab: Lab) -> None:
    first = send(lab, "first")
    send(lab, "second")
    panel, tile = Panel(lab, "tv-2", has_agent=True), Tile(1, 2, 1, 2)
    other = Panel(lab, "tv-1", has_agent=True)
    agent = case.decoder(lab, panel.name, panel.host, driver=DRIVER)
    case.decoder(lab, other.name, other.host, driver=DRIVER)
    agent.wait_hears(other.name)
    case.exits(agent.yoke("set", panel.name, "fallback=second"), 0, "set")
    case.exits(agent.yoke("pair", other.name, panel.name, "first", "--wall", "1x2", "--timeout", "60"), 0, "pair")
    panel.wait_tile("first", tile)

    case.observe(lab).send("evt", {"event": "identify", "detail": {"screens": [panel.name], "seconds": 2}})
    panel.eye.wait_ink(lambda ink: ink > 40)
    panel.wait_tile("first", tile)
    killed = time.monotonic()
    os.kill(panel.player(), signal.SIGKILL)
    wait_for("the window has gone", lambda: "black" in panel.eye.seen_since(killed))
    panel.wait_tile("first", tile)

    first.process.kill()
    panel.wait_tile("second", WHOLE)
    first.start()
    panel.wait_tile("first", tile)


def test_a_screen_is_active_only_with_its_new_tile(lab: Lab) -> None:
    """A new tile needs a keyframe, and the source is paused before that."""
    source = send(lab, "first")
    panel = Panel(lab, "tv-1", has_agent=True)
    agent = case.decoder(lab, panel.name, panel.host, driver=DRIVER)
    case.wait_both(agent, case.decoder(lab, "tv-2"))
    case.pair(agent, panel.name, "first")
    for words, tile in ((("tv-2", "first", "--wall", "1x2"), Tile(1, 2, 1, 1)), (("first",), WHOLE)):
        source.process.signal(signal.SIGSTOP)
        case.exits(agent.yoke("pair", panel.name, *words, "--wait", "active", "--timeout", "3"), 75, f"pair {words}")
        source.process.signal(signal.SIGCONT)
        panel.wait_tile("first", tile)
        agent.wait_state("active")
