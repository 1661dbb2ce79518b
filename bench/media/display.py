"""A host with an X server whose frame buffer is read directly."""

import dataclasses
import time

import screen
import sound_card
from lab import Lab
from media import stamp

PIXEL_SIZE = 4  # blue, green, red, unused
GREEN = 1
GRID_POINTS = 2000
BLACK_BELOW = 24


@dataclasses.dataclass(frozen=True)
class Size:
    width: int
    height: int

    def __str__(self) -> str:
        return f"{self.width}x{self.height}"


FULL_HD = Size(1920, 1080)
HD = Size(1280, 720)
SMALL = Size(640, 360)


@dataclasses.dataclass(frozen=True)
class Sighting:
    """The first poll that found a stamp."""

    at: float
    number: int


class Display(screen.Screen):
    """Runs no player until start_player() is called."""

    def __init__(self, lab: Lab, name: str, size: Size) -> None:
        self.name = self.node = name
        self.size = str(size)
        self.dimensions = size
        self.sightings: list[Sighting] = []
        super().__init__(lab, has_agent=True)
        self.eye.ended = True  # its thread would compete with poll()
        self.eye.join()
        cell = PIXEL_SIZE * size.width // stamp.CELLS
        row = self.eye.pixels + (size.height - stamp.HEIGHT // 2) * self.eye.line
        self._cells = slice(row + cell // 2 + GREEN, row + self.eye.line, cell)
        step = size.width * size.height // GRID_POINTS | 1  # odd, so that the points do not line up in columns
        self._grid = slice(self.eye.pixels + GREEN, row, PIXEL_SIZE * step)

    def start(self) -> None:
        """Keeps the base class from starting the player."""

    def start_player(self, has_sound: bool) -> None:
        if has_sound:
            self.env |= sound_card.install_card(self.host)
        super().start()

    def number(self) -> int | None:
        return stamp.decode(self.eye.memory[self._cells])

    def poll(self) -> bool:
        """Records a new frame, and says whether there was one. Frames are drawn downward, so it is complete."""
        number = self.number()
        if number is None or (self.sightings and self.sightings[-1].number == number):
            return False
        self.sightings.append(Sighting(time.monotonic(), number))
        return True

    def seen_since(self, start: float) -> list[Sighting]:
        return [sighting for sighting in self.sightings if sighting.at >= start]

    def grid(self) -> bytes:
        """The green level at points all over the picture."""
        return self.eye.memory[self._grid]

    def is_black(self) -> bool:
        """True also for text on black."""
        levels = sorted(self.grid())
        return levels[len(levels) * 9 // 10] < BLACK_BELOW

    def screenshot(self) -> bytes | None:
        """None if the next frame was drawn during the copy."""
        pixels = self.eye.picture()
        top = pixels[: self.eye.line]
        return pixels if self.eye.memory[self.eye.pixels : self.eye.pixels + len(top)] == top else None
