"""A stand-in for systemd's notification socket."""

import socket

from lab import wait_for

WATCHDOG_US = 900_000


class Manager:
    """A service manager's end: everything an agent told it, in order."""

    def __init__(self, lab, name="notify"):
        self.path = lab.dir / name
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
        self.socket.bind(str(self.path))
        self.told = []
        lab.on_close(self.socket.close)

    def lines(self):
        while True:
            try:
                self.told += self.socket.recv(4096).decode().split("\n")
            except BlockingIOError:
                return self.told

    def status(self):
        """The line that `systemctl status` would show."""
        return next((line.removeprefix("STATUS=") for line in reversed(self.lines()) if line.startswith("STATUS=")), "")

    def wait(self, *words):
        return wait_for(
            f"told {words}",
            lambda: [li for li in self.lines() if all(w in li for w in words)],
            explain=lambda: f"told: {self.told}",
        )

    def fill_queue(self):
        """Until the next read, sending fails with EAGAIN. Each datagram has its own sender, whose buffer cannot be the limit."""
        while True:
            with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) as other:
                try:
                    other.sendto(b"OTHER=1", str(self.path))
                except BlockingIOError:
                    return

    def start(self, made, watchdog=True):
        """Starts the agent below this manager."""
        env = {"NOTIFY_SOCKET": str(self.path)}
        if watchdog:
            env["WATCHDOG_USEC"] = str(WATCHDOG_US)
        return made.start(env=env)
