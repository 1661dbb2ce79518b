"""A PC with Secure Boot and a TV, emulated by qemu and plugged into the lab's switch."""

import array
import json
import os
import pathlib
import re
import shutil
import socket
import time
from collections.abc import Callable
from typing import TypeVar

import case
from lab import PATIENCE, ROOT, Host, Lab, Process, command, wait_for
from tv import Picture

IMAGE = pathlib.Path(os.environ.get("YOKE_IMAGE", ROOT / "build/image/yoke.img"))
RESULTS = ROOT / "build/image/test"
FIRMWARE = pathlib.Path("/usr/share/OVMF/OVMF_CODE_4M.ms.fd")
MICROSOFT_KEYS = FIRMWARE.with_name("OVMF_VARS_4M.ms.fd")
DISK_BYTES = 3_900_000_256  # a small "4 GB" stick
# /dev/kvm may exist without the processor's support, and is then slower than emulation.
HAS_KVM = os.access("/dev/kvm", os.R_OK | os.W_OK) and re.search(
    r"\b(vmx|svm)\b", pathlib.Path("/proc/cpuinfo").read_text()
)
# An emulated processor is too slow for video, and for the player's watchdog. So the PC's clocks run slower too.
SLOWDOWN = 1 if HAS_KVM else 5
LIMIT_S = 900 * PATIENCE  # for one step, emulated on a busy machine
LOOK_EVERY_S = 3  # reading a screenshot takes processor time from the emulation
WAV_HEADER_BYTES = 44
# The firmware passes these to the boot loader. They send the log to a file, and make the emulation faster.
KERNEL_OPTIONS = (
    "console=ttyS0 loglevel=6 systemd.journald.forward_to_console=1 systemd.show_status=no systemd.log_color=no "
    "mitigations=off cryptomgr.notests init_on_alloc=0 norandmaps"
)

T = TypeVar("T")


def slow_clocks(slowdown: int = SLOWDOWN) -> dict[str, str]:
    """The environment for qemu."""
    return {} if HAS_KVM else {"LD_PRELOAD": "/usr/$LIB/faketime/libfaketimeMT.so.1", "FAKETIME": f"+0 x{1 / slowdown}"}


def need_image() -> None:
    if not IMAGE.exists():
        raise case.Skip("there is no image; make image needs root on an amd64 host")


class Pc:
    """`number` selects the MAC address. `disk` is copied to the PC's USB stick."""

    def __init__(
        self, lab: Lab, name: str, number: int, disk: pathlib.Path = IMAGE, clock: str = "utc", slowdown: int = SLOWDOWN
    ) -> None:
        need_image()
        for program in ("qemu-system-x86_64", "tesseract", "ffmpeg", "mcopy", "faketime"):
            case.need_program(program)
        for path in (FIRMWARE, pathlib.Path("/dev/net/tun")):
            if not path.exists():
                raise case.Skip(f"{path} does not exist")
        self.lab, self.name, self.clock = lab, name, clock
        self.env, self.key = slow_clocks(slowdown), lab.dir / f"{name}.key"
        self.mac, self.tap = f"52:54:00:00:00:{number:02x}", f"tap{number}"
        self.disk, self.serial = RESULTS / f"{name}.img", RESULTS / f"{name}.log"
        self.variables, self.monitor, self.sound = (lab.dir / f"{name}.{kind}" for kind in ("vars", "qmp", "wav"))
        self.video = ["-device", "VGA,xres=1280,yres=720"]  # these and the next two apply at the next start
        self.devices: list[str] = []
        self.kernel_options = KERNEL_OPTIONS
        self.qemu: Process
        RESULTS.mkdir(parents=True, exist_ok=True)
        for old in RESULTS.glob(f"{name}[-.]*"):
            old.unlink()
        lab.on_close(self.disk.unlink)
        command(["cp", "--sparse=always", disk, self.disk])
        os.truncate(self.disk, DISK_BYTES)
        shutil.copy(MICROSOFT_KEYS, self.variables)
        command(["ip", "tuntap", "add", self.tap, "mode", "tap"])
        command(["ip", "link", "set", self.tap, "master", "br0", "up"])

    def allow_login(self, settings: str) -> None:
        """Writes yoke.txt, with these lines and an SSH key."""
        command(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "test", "-f", self.key])
        text = f"{settings}ssh_key = {self.key.with_suffix('.key.pub').read_text()}"
        command(["mcopy", "-o", "-i", f"{self.disk}@@1M", "-", "::yoke.txt"], input=text)

    def ssh_options(self) -> list[str]:
        settings = ("BatchMode=yes", "IdentitiesOnly=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null")
        return ["-F", "none", "-i", str(self.key), *(f"-o{setting}" for setting in settings)]

    def _ssh_to(self, address: str) -> list[str]:
        return ["ssh", *self.ssh_options(), f"root@{address}"]

    def ssh(self, desk: Host, address: str, script: str) -> str:
        return desk.run([*self._ssh_to(address), script]).strip()

    def send(self, desk: Host, address: str, path: pathlib.Path, script: str) -> None:
        """The file is the script's input."""
        with path.open("rb") as file:
            done = desk.call([*self._ssh_to(address), script], timeout=LIMIT_S, stdin=file)
        case.equal(done.returncode, 0, f"the exit status of {script}: {done.stderr}")

    def has_login(self, desk: Host, address: str) -> bool:
        return desk.call([*self._ssh_to(address), "true"], timeout=LIMIT_S).returncode == 0

    def start(self) -> "Pc":
        self.monitor.unlink(missing_ok=True)
        # In a session of its own, because the kernel may divide the processors between sessions (autogroup).
        self.qemu = self.lab.adopt(
            Process(
                self.name,
                [
                    "setsid",
                    "qemu-system-x86_64",
                    "-nodefaults",
                    "-no-user-config",
                    "-display",
                    "none",
                    "-no-reboot",
                    "-m",
                    "2048",
                    "-machine",
                    "q35,smm=on",
                    *(["-accel", "kvm", "-cpu", "host"] if HAS_KVM else ["-accel", "tcg", "-cpu", "Nehalem"]),
                    "-rtc",
                    f"base={self.clock}",
                    "-global",
                    "driver=cfi.pflash01,property=secure,value=on",
                    "-drive",
                    f"if=pflash,format=raw,readonly=on,file={FIRMWARE}",
                    "-drive",
                    f"if=pflash,format=raw,file={self.variables}",
                    "-smbios",
                    f"type=11,value=io.systemd.boot.kernel-cmdline-extra={self.kernel_options}",
                    "-drive",
                    f"if=none,id=disk,format=raw,cache=unsafe,file={self.disk}",
                    "-device",
                    "qemu-xhci",
                    "-device",
                    "usb-storage,drive=disk,bootindex=0",
                    "-netdev",
                    f"tap,id=wire,ifname={self.tap},script=no,downscript=no",
                    "-device",
                    f"virtio-net-pci,netdev=wire,mac={self.mac},romfile=",
                    *self.video,
                    *self.devices,
                    "-device",
                    "virtio-rng-pci",
                    "-audiodev",
                    f"wav,id=sound,path={self.sound}",
                    "-device",
                    "intel-hda",
                    "-device",
                    "hda-output,audiodev=sound",
                    "-chardev",
                    f"file,id=log,append=on,path={self.serial}",
                    "-serial",
                    "chardev:log",
                    "-qmp",
                    f"unix:{self.monitor},server=on,wait=off",
                ],
                self.lab.dir / f"{self.name}.log",
                self.env,
            )
        )
        self.wait("starts", self._has_monitor)
        return self

    def follow_restart(self) -> None:
        """qemu exits when the PC restarts."""
        wait_for(f"{self.name} restarts", lambda: not self.qemu.running(), LIMIT_S, lambda: f"see {self.serial}")
        self.start()

    def cut_power(self) -> None:
        self.qemu.kill()

    def log(self) -> str:
        return self.serial.read_text(errors="replace")

    def wait(self, what: str, check: Callable[[], T | None], pause_s: float = 0) -> T:
        def while_running() -> T | None:
            time.sleep(pause_s)
            case.true(self.qemu.running(), f"{self.name} has stopped or restarted; see {self.serial}")
            return check()

        return wait_for(f"{self.name} {what}", while_running, LIMIT_S, lambda: f"see {RESULTS}")

    def _has_monitor(self) -> bool:
        with socket.socket(socket.AF_UNIX) as monitor:
            return monitor.connect_ex(str(self.monitor)) == 0

    def _order(self, order: str, **arguments: object) -> None:
        with socket.socket(socket.AF_UNIX) as monitor:
            monitor.connect(str(self.monitor))
            replies = (reply for reply in map(json.loads, monitor.makefile()) if "return" in reply or "error" in reply)
            for request in ({"execute": "qmp_capabilities"}, {"execute": order, "arguments": arguments}):
                monitor.sendall(json.dumps(request).encode())
                case.equal(next(replies), {"return": {}}, f"the reply to {request}")

    def set_link(self, is_up: bool) -> None:
        """Plugs or unplugs the network cable."""
        self._order("set_link", name="wire", up=is_up)

    def photograph(self, name: str) -> Picture:
        raw = self.lab.dir / "screen.ppm"
        self._order("screendump", filename=str(raw))
        return Picture(raw.read_bytes(), RESULTS / f"{self.name}-{name}.png")

    def wait_tv(self, name: str, check: Callable[[Picture], T | None]) -> T:
        """Checks each new picture. The last one is kept under this name."""
        last = b""

        def look() -> T | None:
            nonlocal last
            time.sleep(LOOK_EVERY_S)
            picture = self.photograph(name)
            if picture.pixels == last:
                return None
            last = picture.pixels
            picture.save()
            return check(picture)

        return self.wait(f"shows {name}", look)

    def has_played_sound(self) -> bool:
        samples = self.sound.read_bytes()[WAV_HEADER_BYTES:]
        return max(array.array("h", samples[: len(samples) // 2 * 2]), default=0) > 100
