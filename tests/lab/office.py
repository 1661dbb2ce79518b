"""One desk and two computers in the building. Video nodes use the null driver.

pc-1 has uinput. pc-2 has the gadget, and dummy_hcd makes its guest both the board and the computer.
"""

import contextlib
import re
import time
from collections.abc import Iterator

from building import Building
from guest import Guest
from lab import wait_for
from node import WAIT_S, Node
from watcher import Watcher

NULL = {"type": "null"}
MODULES = {"uinput": "uinput", "gadget": "dummy_hcd usb_f_hid"}
CONFIGFS = "/sys/kernel/config"
KEY_GAP_S = 0.04  # qemu's keyboard buffers only 16 changes


def load_modules(guest: Guest, output: str) -> None:
    guest.run(f"modprobe -a {MODULES[output]}")
    if output == "gadget":
        guest.run(f"grep -q configfs /proc/mounts || mount -t configfs none {CONFIGFS}")


def wait_fault(node: Node, code: str) -> None:
    node.wait_me(f"has the fault {code}", lambda me: code in me["faults"])


class Computer:
    def __init__(self, building: Building, guest: Guest, number: int, output: str, log_level: str = "debug") -> None:
        self.guest, self.number, self.id, self.output = guest, number, f"pc-{number}", output
        self.source = building.node(
            guest, self.id, "producer", NULL, kind="hdmi", media={"of": self.id}, log_level="info"
        )
        self.port = building.node(
            guest, f"{self.id}-input", "consumer", {"type": "input", "output": output}, log_level=log_level
        )
        self.warnings: set[str] = set()  # that a test has caused, and that last a minute
        self.start()

    def start(self) -> None:
        load_modules(self.guest, self.output)
        self.input = Watcher(self.guest, "yoke")
        self.source.start()
        self.port.start()

    def wait_free(self) -> None:
        self.port.wait_me("is free", lambda me: (me["pairing"]["producer"], me["state"]) == (None, "idle"))


class Desk:
    def __init__(self, building: Building, guest: Guest, desk_id: str, log_level: str = "debug") -> None:
        self.guest, self.id = guest, desk_id
        self.screen = building.node(guest, desk_id, "consumer", NULL, kind="hdmi", log_level="info").start()
        self.input = building.node(
            guest, f"{desk_id}-input", "producer", {"type": "input", "computers": ["pc-1", "pc-2"]}, log_level=log_level
        ).start()

    def wait_ready(self) -> None:
        self.input.wait_state("active")
        wanted = {self.id, "pc-1", "pc-1-input", "pc-2", "pc-2-input"}
        self.input.wait_hears(self.input.id, *wanted)

        def heard() -> set[str]:
            """From the log of this run, because `yoke list` also knows what the screen's agent has heard."""
            return set(re.findall(r'peer-new .*"node":"(.*?)"', self.input.log().rpartition(" info yoke ")[2]))

        wait_for(f"{self.input.id} hears all nodes", lambda: heard() >= wanted, WAIT_S, heard)

    def chord(self, *keys: str) -> None:
        """Presses qemu's keys in order, and releases them in reverse."""
        for action, order in ((self.guest.hold, keys), (self.guest.release, keys[::-1])):
            for key in order:
                action(key)
                time.sleep(KEY_GAP_S)

    def type(self, text: str) -> None:
        for letter in text:
            self.chord("spc" if letter == " " else letter)

    def hotkey(self, key: int | str) -> None:
        self.chord("ctrl_r", str(key))

    def wait_shows(self, computer: Computer) -> None:
        self.screen.wait_me(f"shows {computer.id}", lambda me: me["pairing"]["producer"] == computer.id)

    def wait_has(self, computer: Computer) -> None:
        self.wait_shows(computer)
        computer.port.wait_me(
            f"receives from {self.id}",
            lambda me: (
                (me["pairing"]["producer"], me["state"], set(me["faults"]) - computer.warnings)
                == (self.input.id, "active", set())
            ),
        )
        computer.input.wait_devices(2)

    def select(self, computer: Computer) -> None:
        self.hotkey(computer.number)
        self.wait_has(computer)

    def check_types_at(self, computer: Computer, text: str = "later") -> None:
        """The computer receives this text, and nothing before it."""
        self.wait_has(computer)
        self.type(text)
        computer.input.expect(text)


def furnish(building: Building, log_level: str = "debug") -> tuple[Desk, Computer, Computer]:
    desk = Desk(building, building.desk, "desk-1", log_level)
    linux = Computer(building, building.attic, 1, "uinput", log_level)
    board = Computer(building, building.screen, 2, "gadget", log_level)
    desk.wait_ready()
    return desk, linux, board


@contextlib.contextmanager
def office(building: Building) -> Iterator[tuple[Desk, Computer, Computer]]:
    """Fails at the end if a computer has received input that was not expected."""
    desk, linux, board = furnish(building)
    yield desk, linux, board
    for computer in (linux, board):
        computer.input.expect("")
        computer.port.stop()
        computer.input.wait_devices(0)
        computer.input.stop()
        computer.guest.run(f"rmmod {MODULES[computer.output]}")  # fails if a gadget is left
