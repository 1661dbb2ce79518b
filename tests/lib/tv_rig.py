"""A screen whose display takes one frame for each refresh (tests/preload/refresh.c), for whatever judges timing."""

import dataclasses
import mmap
import os
import pathlib
import shutil
import struct

import case
import sound_card
from lab import BUILD, Lab
from screen import USER, Screen

HEADER = struct.Struct("dQQ")  # struct display
SETTINGS = struct.Struct("dQ")
FRAME = struct.Struct("dq")
LOG_SIZE = 65536
ASLEEP_HZ = 1  # Xorg's rate for an output that is off


@dataclasses.dataclass(frozen=True)
class Shown:
    at: float
    number: int  # in its stamp


class Refresh:
    """With a queue, one frame may wait for its refresh while the next is drawn, as on a box. Without, drawing waits."""

    def __init__(self, folder: pathlib.Path, hz: float, *, has_queue: bool = True) -> None:
        case.need_plain_build("a preloaded library")
        path = folder / "refresh"
        with open(path, "w+b") as file:
            file.truncate(HEADER.size + LOG_SIZE * FRAME.size)
            self._memory = mmap.mmap(file.fileno(), 0)
        os.chown(path, USER, USER)
        library = shutil.copy(BUILD / "tests/preload/refresh.so", folder)  # where the player's user may read it
        self.env = {"LD_PRELOAD": str(library), "REFRESH_FILE": str(path)}
        self._has_queue = has_queue
        self.set_rate(hz)

    def set_rate(self, hz: float) -> None:
        self._memory[: SETTINGS.size] = SETTINGS.pack(hz, self._has_queue)

    def shown(self, start: float = 0, end: float = float("inf")) -> list[Shown]:
        """The frames with a stamp that first appeared in that period."""
        count = min(HEADER.unpack_from(self._memory)[-1], LOG_SIZE)
        frames: list[Shown] = []
        for at, number in sorted(FRAME.iter_unpack(self._memory[HEADER.size : HEADER.size + count * FRAME.size])):
            if number >= 0 and (not frames or frames[-1].number != number):
                frames.append(Shown(at, number))
        return [frame for frame in frames if start <= frame.at < end]


class Tv(Screen):
    """The player is not told the rate. `sound`: the traits of its sound card, if it has one."""

    def __init__(
        self,
        lab: Lab,
        hz: float = 60,
        sound: sound_card.Traits | None = None,
        *,
        name: str = Screen.name,
        options: tuple[str, ...] = (),
        has_agent: bool = False,
    ) -> None:
        self.name = name
        self._hz, self.sound = hz, sound
        super().__init__(lab, options=options, has_agent=has_agent)

    def start(self) -> None:
        self.refresh = Refresh(self.folder, self._hz)
        self.env = dict(self.refresh.env)
        if self.sound:
            plugin = str(self.folder / sound_card.PLUGIN.name)  # preloaded, so that the card can be unplugged
            self.env |= sound_card.install_card(self.host, self.sound, plugin)
            self.env["LD_PRELOAD"] += f" {shutil.copy(sound_card.PLUGIN, plugin)}"
        super().start()
