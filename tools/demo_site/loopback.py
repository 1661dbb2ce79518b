"""The demo's site without namespaces: all hosts are this machine, and their network is its loopback interface."""

import contextlib
import os
import pathlib
import socket
from collections.abc import Iterable

import peer
from lab import Host, LabError, Workspace

ADDRESS = "127.0.0.1"
GROUP = "239.255.121.1"  # not a real site's default
ECHO_LIMIT_S = 5


class LocalHost(Host):
    """Runs commands on this machine. It has no cable."""

    def __init__(self, lab: Workspace, name: str) -> None:
        self.lab, self.name, self.address, self.root = lab, name, ADDRESS, pathlib.Path("/")

    def inside(self, argv: Iterable[object]) -> list[str]:
        return [str(word) for word in argv]


class Loopback(Workspace):
    """Has ports of its own, so that it meets neither another demo nor a real site."""

    def __init__(self) -> None:
        super().__init__()
        os.environ["YOKE_STANDALONE"] = "1"
        try:
            port, self.media_port = self.reserve_port(), self.reserve_port()
            with contextlib.closing(peer.open_group(ADDRESS, GROUP, port)) as member:
                member.settimeout(ECHO_LIMIT_S)
                member.sendto(b"echo", (GROUP, port))
                member.recv(16)
        except OSError as error:
            raise LabError(
                f"multicast does not work on the loopback interface ({error}); "
                "check that lo is up, and that no firewall blocks it"
            ) from None
        self.network = {"interface": "lo", "group": GROUP, "port": port}

    def host(self, name: str) -> LocalHost:
        return LocalHost(self, name)

    def reserve_port(self) -> int:
        """A free UDP port. Agents can bind it, but the kernel chooses it for nobody else."""
        holder = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.on_close(holder.close)
        holder.bind((ADDRESS, 0))
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        return holder.getsockname()[1]
