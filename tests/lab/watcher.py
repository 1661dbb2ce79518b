"""The keyboard and mouse input that a program on a guest receives."""

import collections
import dataclasses
import threading
import time

import case
from guest import COMMAND_LIMIT_S, EVENT_PORT, Guest
from lab import LabError, wait_ended, wait_for

EV_REL = 2
REL_X, REL_Y, REL_WHEEL = 0, 1, 8
UP, DOWN, REPEAT = range(3)
ROWS = {2: "1234567890", 16: "qwertyuiop", 30: "asdfghjkl", 44: "zxcvbnm", 57: " "}
NAMES = {first + i: letter for first, row in ROWS.items() for i, letter in enumerate(row)}
NAMES |= {42: "<shift>", 58: "<caps>", 272: "<left>", 273: "<right>"}


def name_of(code: int) -> str:
    return NAMES.get(code, f"<{code}>")


@dataclasses.dataclass(frozen=True)
class Press:
    key: str
    at: float  # time.monotonic() of this host


class Watcher:
    """Follows the devices whose name starts with `prefix`. A guest can have one watcher at a time."""

    def __init__(self, guest: Guest, prefix: str) -> None:
        self.guest = guest
        self.devices: dict[int, set[str]] = {}  # with the keys that are down
        self.opened = self.repeats = 0
        self.presses: list[Press] = []
        self.pressed = threading.Event()
        self.motion: collections.Counter[int] = collections.Counter()
        self.process = guest.spawn("watch.log", f"sh -c 'exec watch_input \"{prefix}\" >{EVENT_PORT}'")
        self.thread = threading.Thread(target=self._read, daemon=True)
        self.thread.start()
        guest.events.reader = self.thread

    def _read(self) -> None:
        events = self.guest.events
        try:
            while (line := events.receive(time.monotonic() + 86400, "events")) != "end":
                word, device, *event = line.split()
                if word == "open":
                    self.devices[int(device)] = set()
                    self.opened += 1
                elif word == "gone":  # the kernel releases its keys
                    del self.devices[int(device)]
                else:
                    self._note(self.devices[int(device)], *map(int, event))
        except (LabError, OSError):
            pass  # the guest's power was cut

    def _note(self, down: set[str], kind: int, code: int, value: int) -> None:
        if kind == EV_REL:
            self.motion[code] += value
        elif value == REPEAT:
            self.repeats += 1
        elif value == UP:
            down.discard(name_of(code))
        else:
            down.add(name_of(code))
            self.presses.append(Press(name_of(code), time.monotonic()))
            self.pressed.set()

    def stop(self) -> None:
        self.guest.run(f"kill {self.process}")
        self.guest.wait_for("the event port is free", f"echo end >{EVENT_PORT}")
        wait_ended(self.thread)

    def clear(self) -> None:
        self.presses.clear()
        self.pressed.clear()

    def text(self) -> str:
        return "".join(press.key for press in self.presses)

    def down(self) -> set[str]:
        return set().union(*self.devices.values())

    def wait_devices(self, count: int) -> None:
        wait_for(f"{self.guest.name} has {count} devices", lambda: len(self.devices) == count, COMMAND_LIMIT_S)

    def wait_down(self, *keys: str) -> None:
        wait_for(
            f"{self.guest.name}: exactly {keys} are down", lambda: self.down() == set(keys), COMMAND_LIMIT_S, self.down
        )

    def expect(self, text: str) -> None:
        """Exactly this was pressed since the last call, and everything is released."""
        wait_for(
            f"{self.guest.name} receives {text!r}",
            lambda: self.text() == text or not text.startswith(self.text()),
            COMMAND_LIMIT_S,
            lambda: f"found {self.text()!r}",
        )
        self.wait_down()
        case.equal(self.text(), text, f"the input of {self.guest.name}")
        self.clear()
