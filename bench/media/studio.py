"""A lab with sources and screens, and the loop that watches the screens."""

import contextlib
import dataclasses
import os
import pathlib
import tempfile
import time
from collections.abc import Callable, Iterator

import peer
import screen
from agent import YOKE, Agent
from lab import Host, Lab, LabError, Process, command
from media.display import Display, Size
from media.painter import Painter
from media.tap import Tap
from stream_key import StreamKey

GROUP = screen.RED
KEYFRAME_PERIOD_S = 5  # of yoke-encoder; quality and bit rate vary with it, so measure whole periods
POLL_INTERVAL_S = 0.001
POLL_LATE_S = 0.003
POLLS_PER_TAP_READ = 20
TIMEOUT_S = 30
IGMP = {"type": "igmp", "interface": "eth0"}
LOGGING = {"log_level": "info"}  # the default; tests use debug


@dataclasses.dataclass
class Polls:
    count: int = 0
    late: int = 0


POLLS = Polls()


@contextlib.contextmanager
def files_in_memory() -> Iterator[None]:
    """Puts all temporary files on a tmpfs: Xvfb syncs its frame buffer file after each change."""
    with tempfile.TemporaryDirectory(prefix="yoke-bench-") as folder:
        command(["mount", "-t", "tmpfs", "tmpfs", folder])
        tempfile.tempdir = folder
        try:
            yield
        finally:
            tempfile.tempdir = None
            command(["umount", "--lazy", folder])


@contextlib.contextmanager
def _real_time_priority() -> Iterator[None]:
    """Keeps the programs under test from delaying the polls, where the system permits it."""
    with contextlib.suppress(PermissionError):
        os.sched_setscheduler(0, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, os.sched_param(1))
    try:
        yield
    finally:
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))


def processes_of(host: Host) -> list[int]:
    """All that run on a lab host. Its X server is not among them."""
    namespace = os.readlink(f"/proc/{host.keeper.pid}/ns/net")
    found = []
    for folder in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if os.readlink(folder / "ns/net") == namespace and int(folder.name) != host.keeper.pid:
                found.append(int(folder.name))
    return found


class Studio(Lab):
    def __init__(self, size: Size) -> None:
        screen.need_everything()
        screen.make_displays_private()
        super().__init__()
        self.size = size
        self.displays: list[Display] = []
        self.screens: dict[Display, Agent] = {}
        self.painter: Painter | None = None
        # Without a local agent, each command would first listen for the nodes.
        self._operator = Agent(self.host("operator"), "operator", "consumer", more=LOGGING).start()
        self.tap = Tap(self._operator.host, GROUP)

    def __enter__(self) -> "Studio":
        return self

    def add_desktop(self, is_typing: bool = False) -> Painter:
        self.painter = Painter(Display(self, "desktop", self.size), is_typing)
        return self.painter

    def add_display(self) -> Display:
        self.displays.append(Display(self, f"screen-{len(self.displays) + 1}", self.size))
        return self.displays[-1]

    def add_screen(self, has_sound: bool = False, display: Display | None = None) -> Display:
        """Starts yoke's agent and player on a display, by default a new one."""
        display = display or self.add_display()
        display.start_player(has_sound)
        self.screens[display] = Agent(
            display.host, display.name, "consumer", driver={**IGMP, "player": "screen"}, more=LOGGING
        ).start()
        self._operator.wait_hears(display.name)
        return display

    def add_source(
        self, host: Host, settings: dict[str, object], group: str = GROUP, env: dict[str, str] | None = None
    ) -> Agent:
        """Starts a source's agent, with the host's name as its ID."""
        source: Agent = Agent(
            host,
            host.name,
            "producer",
            driver={**IGMP, **settings},
            media={"group": group, "port": screen.PORT},
            more=LOGGING,
        ).start(env=env)
        self._operator.wait_hears(host.name)
        if group == GROUP and "source" in settings:
            self.tap.key = StreamKey(source)
        return source

    def add_desktop_source(self, desktop: Display, **settings: object) -> None:
        self.add_source(desktop.host, {"source": "desktop", **settings}, env={"DISPLAY": desktop.display})

    def request(self, *words: str) -> Process:
        """Starts a yoke command on the operator's host."""
        return self._operator.host.spawn("requests", [YOKE, *words, "--config", self._operator.config_file])

    def wait_for_stream(self) -> None:
        self.watch_until("the source sends", lambda: bool(self.tap.datagrams))

    def show(self, display: Display, source: Host) -> None:
        peer.wait_for_listeners()
        self.request("pair", display.name, source.name)
        self.wait_for_motion(display)

    def wait_for_motion(self, display: Display) -> None:
        count = len(display.sightings)
        self.watch_until(f"{display.name} shows a moving picture", lambda: len(display.sightings) > count + 3)

    def _polls(self, seconds: float) -> Iterator[list[Display]]:
        """Animates the desktop and polls the displays; yields those with a new frame."""
        previous = time.monotonic()
        end = previous + seconds
        while (now := time.monotonic()) < end:
            POLLS.count += 1
            POLLS.late += now - previous > POLL_LATE_S
            previous = now
            changed = [display for display in self.displays if display.poll()]
            if self.painter:
                self.painter.tick()
            if POLLS.count % POLLS_PER_TAP_READ == 0:
                self.tap.read()
            yield changed
            time.sleep(POLL_INTERVAL_S - time.monotonic() % POLL_INTERVAL_S)

    def watch(self, seconds: float, on_poll: Callable[[list[Display]], None] | None = None) -> tuple[float, float]:
        """Returns the start and end times."""
        for display in self.displays:
            display.poll()  # a frame that appeared while nobody watched is before the start
        start = time.monotonic()
        with _real_time_priority():
            for changed in self._polls(seconds):
                if on_poll:
                    on_poll(changed)
        return start, time.monotonic()

    def watch_until(self, what: str, is_done: Callable[[], bool]) -> None:
        with _real_time_priority():
            if not any(is_done() for _ in self._polls(TIMEOUT_S)):
                raise LabError(f"not within {TIMEOUT_S} s: {what}\n{self.logs(8)}")
