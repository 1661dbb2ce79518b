"""A stand-in for systemd on a Box, so that the setup commands start and restart real agents.

tests/screen/services.py runs the same commands under the real systemd.
"""

import contextlib
import fnmatch
import os
import signal
import socket
import sys
import threading
from collections.abc import Callable, Iterator

import agent
from acceptor import Acceptor
from box import Box
from lab import Process, wait_for

FOLDER_UNIT = "yoke-appliances.service"
CONTROL_UNIT = "yoke-control.service"
SOCKET = "run/systemctl.sock"
# Boxes call it often, and importing `socket` would double its start-up time.
CLIENT = f"""#!{sys.executable} -IS
import _socket, sys
server = _socket.socket(_socket.AF_UNIX)
server.connect("/{SOCKET}")
server.sendall(" ".join(sys.argv[1:]).encode())
sys.exit(server.recv(4096).decode() or 0)
"""


class Unit:
    """One agent, or the control server. The lab checks that it stops in an orderly way."""

    def __init__(self, box: Box, name: str) -> None:
        self.box = box
        self.id = name
        self.process: Process | None = None
        self.starts = 0
        self.env: dict[str, str] = {}
        box.host.lab.agents.append(self)

    def is_active(self) -> bool:
        return self.process is not None and self.process.running()

    def start(self) -> bool:
        """Returns when the agent is ready, as Type=notify does; False if it has exited."""
        is_folder = self.id == FOLDER_UNIT
        if self.is_active() or (is_folder and not any(self.box.etc.glob("appliances/*.json"))):
            return True
        config = "appliances/" if is_folder else self.id.removeprefix("yoke-agent@").replace(".service", ".json")
        self.starts += 1
        name = f"{self.box.host.name}-{self.id}.{self.starts}"
        words = ["control"] if self.id == CONTROL_UNIT else ["agent", "--config", f"/etc/yoke/{config}"]
        process = self.process = self.box.host.spawn(name, [agent.YOKE, *words], agent.SANITIZER_ENV | self.env)
        wait_for(f"{self.id} is ready", lambda: "started" in process.log() or not process.running())
        return process.running()

    def stop(self) -> None:
        if self.process is not None:
            self.process.end()


class FakeSystemd:
    """`before_command` sees each command line, and fails it by returning an error message."""

    def __init__(self, box: Box) -> None:
        self.box = box
        self.units: dict[str, Unit] = {}
        self.commands: list[str] = []
        self.before_command: Callable[[str], str | None] = lambda _: None
        self.env = {"PATH": f"/run/bin:{os.environ['PATH']}"}
        self._wants = box.etc.parent / "systemd/system/multi-user.target.wants"
        self._wants.mkdir(parents=True)
        root = box.host.root
        for folder in ("run/bin", "run/systemd/system"):
            (root / folder).mkdir(parents=True)
        for unit in ("yoke-agent@.service", FOLDER_UNIT):
            (root / "run/systemd/system" / unit).touch()
        (root / "run/bin/systemctl").write_text(CLIENT)
        (root / "run/bin/systemctl").chmod(0o755)
        Acceptor(box.host, root / SOCKET, self._converse, in_turn=True)

    def unit(self, name: str = FOLDER_UNIT) -> Unit:
        if name not in self.units:
            self.units[name] = Unit(self.box, name)
        return self.units[name]

    @contextlib.contextmanager
    def held(self) -> Iterator[threading.Event]:
        """Commands wait until the block ends. The event is set once one is waiting."""
        is_waiting, may_run = threading.Event(), threading.Event()

        def hold(_: str) -> None:
            is_waiting.set()
            may_run.wait()

        self.before_command = hold
        try:
            yield is_waiting
        finally:
            may_run.set()

    def _converse(self, client: socket.socket) -> None:
        line = client.recv(4096).decode()
        if not line:  # the caller was killed before it could send
            return
        self.commands.append(line)
        error = self.before_command(line) or self._run(*line.split())
        client.sendall(error.encode())

    def _run(self, verb: str, *words: str) -> str:
        if verb == "daemon-reload":
            return ""
        if verb == "try-reload-or-restart":
            for one in list(self.units.values()):
                if one.process is not None and one.is_active() and any(fnmatch.fnmatch(one.id, word) for word in words):
                    one.process.signal(signal.SIGHUP)
            return ""
        if verb == "try-restart":
            running = [one.id for one in self.units.values() if one.is_active()]
            return "".join(
                self._run("restart", name) for name in running if any(fnmatch.fnmatch(name, word) for word in words)
            )
        unit = self.unit(words[-1])
        if verb == "enable":
            (self._wants / unit.id).touch()
        elif verb == "disable":
            (self._wants / unit.id).unlink(missing_ok=True)
        if "--now" in words:
            verb = "start" if verb == "enable" else "stop"
        if verb == "reload-or-restart" and unit.process is not None:
            unit.process.signal(signal.SIGHUP)
        if verb in ("stop", "restart"):
            unit.stop()
        if verb in ("start", "restart", "reload-or-restart") and not unit.start():
            return f"Job for {unit.id} failed"
        return ""
