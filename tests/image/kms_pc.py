"""The image's kernel and root on an emulated PC with several video ports. A shell replaces systemd, to save minutes."""

import json
import lzma
import pathlib
import re
import shutil
import socket
import struct
from collections.abc import Callable

import case
from lab import Lab, Process, command
from pc import HAS_KVM, IMAGE, LIMIT_S, RESULTS, need_image
from tv import Picture

# The emulated clock counts instructions, so that a busy host does not trip the player's timeouts.
PROCESSOR = ["-accel", "kvm", "-cpu", "host"] if HAS_KVM else ["-accel", "tcg", "-cpu", "Nehalem", "-icount", "shift=0"]
KERNEL_OPTIONS = (
    "console=ttyS0 loglevel=1 panic=-1 mitigations=off cryptomgr.notests init_on_alloc=0 norandmaps "
    "firmware_class.path=/tmp drm.edid_firmware=edid"
)
MODULES = ("drivers/block/virtio_blk", "fs/squashfs/squashfs")
INIT = """#!/busybox sh
set -e
/busybox insmod virtio_blk && /busybox insmod squashfs && /busybox mount -t devtmpfs devtmpfs /dev
/busybox mount -t squashfs -o ro /dev/vda2 /root && /busybox mount -t tmpfs tmpfs /root/tmp &&
    /busybox cp -R files/. /root/tmp
exec /busybox switch_root /root /bin/sh
"""
SETUP = (
    "stty -echo; PS1=; export PATH=/usr/sbin:/usr/bin; mount -t devtmpfs devtmpfs /dev && mount -t proc proc /proc && "
    "mount -t sysfs sysfs /sys && mount -t debugfs debugfs /sys/kernel/debug && "
    "mount -t tmpfs -o mode=755 tmpfs /run && "
    "chmod 1777 /tmp && cd /tmp && modprobe virtio-rng && ip link set lo up && "
    "install -d -o yoke-screen /run/yoke-screen"
)
WAIT_MAX_S = 60  # on the PC's clock
SET_DESKTOP_SIZE = 251  # of VNC


def make_edid(name: bytes, *modes: tuple[int, int, int]) -> bytes:
    """Up to three modes, as width, height and rate. The first is preferred."""
    edid = b"\0" + b"\xff" * 6 + b"\0" + b"\x65\xeb" + bytes(8) + b"\1\3\x80\x50\x2d\x78\x0a" + bytes(13) + b"\1" * 16
    for width, height, rate in modes:  # with 160 columns and 40 lines of blanking
        edid += struct.pack(
            "<H6B",
            round((width + 160) * (height + 40) * rate / 10000),
            width & 255,
            160,
            width >> 8 << 4,
            height & 255,
            40,
            height >> 8 << 4,
        ) + bytes([48, 32, 0x35, 0, 0, 0, 0, 0, 0, 0x1E])
    edid += b"\0\0\0\xfc\0" + (name + b"\n").ljust(13) + b"\0\0\0\x10".ljust(18, b"\0") * (3 - len(modes)) + b"\0"
    return edid + bytes([-sum(edid) % 256])


def make_initramfs(folder: pathlib.Path, files: pathlib.Path) -> pathlib.Path:
    """Debian's takes minutes to unpack and run."""
    table = json.loads(command(["sfdisk", "--json", IMAGE]))["partitiontable"]
    command(
        [
            "unsquashfs",
            "-offset",
            str(table["partitions"][1]["start"] * table["sectorsize"]),
            "-dest",
            folder,
            IMAGE,
            *(f"usr/lib/modules/*/kernel/{module}.ko.xz" for module in MODULES),
        ]
    )
    for module in list(folder.rglob("*.ko.xz")):
        (folder / module.name.removesuffix(".ko.xz")).write_bytes(lzma.decompress(module.read_bytes()))
    shutil.copytree(files, folder / "files")
    return pack_initramfs(folder, shutil.which("busybox"), INIT)


def pack_initramfs(folder: pathlib.Path, busybox: str | pathlib.Path, init: str) -> pathlib.Path:
    for name in ("dev", "root"):
        (folder / name).mkdir()
    shutil.copy(busybox, folder)
    (folder / "init").write_text(init)
    (folder / "init").chmod(0o755)
    command(["sh", "-c", "find . | cpio --quiet -o -H newc -R 0:0 >../initramfs"], cwd=folder)
    return folder.parent / "initramfs"


class ShellPc:
    """An emulated computer that starts a shell on its serial port. `qemu` is the emulator with its options."""

    def __init__(self, lab: Lab, name: str, qemu: list[str | pathlib.Path]) -> None:
        self.lab, self.name = lab, name
        RESULTS.mkdir(parents=True, exist_ok=True)
        serial, monitor = lab.dir / "serial", lab.dir / "qmp"
        self.qemu = lab.adopt(
            Process(
                name,
                [
                    "setsid",
                    qemu[0],
                    "-nodefaults",
                    "-no-user-config",
                    "-display",
                    "none",
                    "-no-reboot",
                    "-m",
                    "1024",
                    "-device",
                    "virtio-rng-pci",
                    *qemu[1:],
                    "-chardev",
                    f"socket,id=shell,path={serial},server=on,wait=on,logfile={RESULTS}/{name}.log",
                    "-serial",
                    "chardev:shell",
                    "-qmp",
                    f"unix:{monitor},server=on,wait=off",
                ],
                lab.dir / f"{name}.log",
            )
        )
        self.serial, self.monitor = self.connect(serial), self.connect(monitor)
        self.replies = (
            reply for reply in map(json.loads, self.monitor.makefile()) if "event" not in reply and "QMP" not in reply
        )
        self.order("qmp_capabilities")
        self.read_until(r"job control turned off")

    def connect(self, path: pathlib.Path) -> socket.socket:
        sock = socket.socket(socket.AF_UNIX)
        self.lab.on_close(sock.close)
        self.qemu.wait_until(path.name, lambda: sock.connect_ex(str(path)) == 0, LIMIT_S)
        sock.settimeout(LIMIT_S)
        return sock

    def read_until(self, pattern: str) -> re.Match[str]:
        text = ""
        while not (found := re.match(f"(.*){pattern}", text, re.DOTALL)):
            part = self.serial.recv(65536)
            case.true(part, f"{self.name} has stopped: {text}")
            text += part.decode(errors="replace").replace("\r", "")
        return found

    def run(self, line: str) -> str:
        self.serial.sendall(f'{line}\necho "<status $?>"\n'.encode())
        output, status = self.read_until(r"<status (\d+)>\n").groups()
        case.equal(status, "0", f"the status of {line}, which printed {output}")
        return output.strip()

    def order(self, name: str, **arguments: object) -> None:
        self.monitor.sendall(json.dumps({"execute": name, "arguments": arguments}).encode())
        case.equal(next(self.replies), {"return": {}}, f"the reply to {name}")

    def seconds(self) -> float:
        return float(self.run("read up idle </proc/uptime; echo $up"))

    def wait(self, what: str, check: Callable[[], object]) -> float:
        """Returns how many of the PC's seconds it took."""
        start = self.seconds()
        while not check():
            if self.seconds() > start + WAIT_MAX_S:
                raise case.Failure(
                    f"not within {WAIT_MAX_S} s: {what}\n{self.driven()}\n{self.run('tail -n 20 *.log')}"
                )
            self.run("sleep 0.5")
        return self.seconds() - start

    def photograph(self, name: str, card: str, head: int = 0) -> Picture:
        raw = self.lab.dir / "screen.ppm"
        self.order("screendump", filename=str(raw), device=card, head=head)
        picture = Picture(raw.read_bytes(), RESULTS / f"{self.name}-{name}.png")
        picture.save()
        return picture

    def set_head(self, head: int, width: int, height: int) -> None:
        """A size from a VNC client makes virtio-gpu raise a hot-plug interrupt. Size 0 is a pulled cable."""
        with self.connect(self.lab.dir / f"vnc{head}") as vnc, vnc.makefile("rb") as replies:
            for size, answer in ((12, b"RFB 003.003\n"), (4, b"\1")):
                replies.read(size)
                vnc.sendall(answer)
            replies.read(struct.unpack(">20xI", replies.read(24))[0])
            vnc.sendall(struct.pack(">BxHHBxIHHHHI", SET_DESKTOP_SIZE, width, height, 1, 0, 0, 0, width, height, 0))
            replies.read(4)

    def driven(self) -> dict[str, str]:
        """The kernel's ports that show a buffer of mpv, and their modes."""
        state = self.run("grep -hE '^[pc]|crtc=|allocated|mode:' /sys/kernel/debug/dri/[0-9]/state")
        crtcs = re.findall(r"crtc=(\S+)\n\s*allocated by = \S*vo\n", state)
        modes = {
            crtc: f"{size}@{rate}"
            for crtc, size, rate in re.findall(r'crtc\[\d+\]: (\S+)\n\s*mode: "(\w*)": (\d+)', state)
        }
        return {
            port: modes[crtc]
            for port, crtc in re.findall(r"connector\[\d+\]: (\S+)\n\s*crtc=(\S+)", state)
            if crtc in crtcs
        }


class KmsPc(ShellPc):
    """`files` appear in /tmp, which is the shell's directory. `devices` are qemu's options for the graphics cards."""

    def __init__(self, lab: Lab, name: str, files: pathlib.Path, devices: list[str]) -> None:
        need_image()
        case.need_static_busybox()
        for program in ("qemu-system-x86_64", "mcopy", "unsquashfs", "cpio"):
            case.need_program(program)
        kernel = lab.dir / "linux"
        command(["mcopy", "-i", f"{IMAGE}@@1M", "::yoke/*.linux", kernel])
        initrd = make_initramfs(lab.dir / "initrd", files)
        super().__init__(
            lab,
            name,
            [
                "qemu-system-x86_64",
                "-machine",
                "q35",
                *PROCESSOR,
                "-kernel",
                kernel,
                "-initrd",
                initrd,
                "-append",
                KERNEL_OPTIONS,
                *devices,
                "-drive",
                f"if=virtio,format=raw,readonly=on,file={IMAGE}",
            ],
        )
        self.run(SETUP)
