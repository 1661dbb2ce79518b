"""smcroute between the networks of a campus.

It runs on the campus's router. If this kernel cannot route multicast, it runs in a virtual machine with Debian's
kernel, which has the address 10.N.0.2 on its interface netN.
"""

import os
import pathlib
import platform
import shutil
import socket
import subprocess
import sys

import case
from lab import BUILD, ROOT, command, outside

sys.path.append(str(ROOT / "tests/lab"))

from guest import Guest

IMAGES = BUILD / "router"
GUEST_NEEDS = (
    "qemu-system-x86_64",
    "busybox",
    "cpio",
    "depmod",
    "mke2fs",
    "usbip",
    "curl",
    "cec-ctl",
    "nft",
    "mmdebstrap",
    "openssl",
)


def build_images():
    """Shares the downloaded kernel with tests/lab."""
    missing = [name for name in GUEST_NEEDS if shutil.which(name) is None]
    if platform.machine() != "x86_64" or missing or not os.access("/dev/net/tun", os.W_OK):
        needs = ", ".join(missing) or "amd64 and /dev/net/tun"
        raise case.Skip(f"this kernel cannot route multicast, and a virtual router needs {needs}")
    for folder in (IMAGES, BUILD / "lab/kernel"):
        folder.mkdir(parents=True, exist_ok=True)
    if not (IMAGES / "kernel").is_symlink():
        (IMAGES / "kernel").symlink_to("../lab/kernel")
    done = subprocess.run(
        outside([ROOT / "tests/lab/build", IMAGES, shutil.which("smcrouted")]),
        capture_output=True,
        text=True,
        check=False,
    )
    case.true(done.returncode == 0, f"tests/lab/build: exit {done.returncode}: {done.stderr}")


class VirtualRouter(Guest):
    def __init__(self, campus):
        super().__init__(IMAGES, campus.lab.dir, "router", "10.77.0.1")
        self.networks = list(campus.networks.values())
        campus.lab.on_close(self.cut_power)

    def _command(self):
        return super()._command() + [
            word
            for network in self.networks
            for word in (
                "-netdev",
                f"tap,id={network.interface},ifname=tap{network.number},script=no,downscript=no",
                "-device",
                f"virtio-net-pci,netdev={network.interface},romfile=,mac=52:54:00:10:00:{network.number:02x}",
            )
        ]

    def route(self, configuration):
        self.boot()
        for card, network in enumerate(self.networks, 1):
            name = network.interface
            command(["ip", "link", "set", f"tap{network.number}", "up", "master", network.bridge])
            self.run(
                f"ip link set eth{card} name {name} && ip addr add 10.{network.number}.0.2/24 dev {name} && "
                f"ip link set {name} up"
            )
        self.write("/etc/smcroute.conf", configuration)
        self.spawn("smcroute.log", "smcrouted -n")
        self.wait_for("smcroute is ready", "grep Ready /run/smcroute.log")


def start(campus, configuration):
    """Returns a function that reads the kernel's table of multicast routes."""
    case.need_program("smcrouted")
    if not os.path.exists("/proc/net/ip_mr_cache"):
        build_images()
        router = VirtualRouter(campus)
        router.route(configuration)
        return lambda: router.read("/proc/net/ip_mr_cache")
    path = campus.lab.agent_dir / "smcroute.conf"
    path.write_text(configuration)
    campus.router.spawn(
        "smcroute", ["smcrouted", "-n", "-f", path, "-u", "/run/smcroute.sock", "-P", "/run/smcroute.pid"]
    ).wait_log("Ready")
    return pathlib.Path(f"/proc/{campus.router.keeper.pid}/net/ip_mr_cache").read_text


def packets(table, group):
    """How many packets of this group the table has counted."""
    wanted = f"{int.from_bytes(socket.inet_aton(group), sys.byteorder):08X}"
    return sum(int(row[3]) for row in map(str.split, table.splitlines()[1:]) if row[0] == wanted)
