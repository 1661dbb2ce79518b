"""A host that runs the real box service, with stand-ins for systemd, the player and the clock.

`make image-test` runs the same service under the real systemd.
"""

import contextlib
import json
import os
import pathlib
import shutil
import signal
import socket
import sys
import threading
from collections.abc import Sequence

import agent
import fake_encoder
from acceptor import Acceptor
from avahi import start_bus
from box import Box
from case import need_program
from control import Control
from fake_systemd import CONTROL_UNIT, FOLDER_UNIT, FakeSystemd, Unit
from lab import BUILD, Host, Lab, Process

PORT = 9757
NOTICE_UNIT = "yoke-box-notice.service"
PROGRAMS = (
    "yoke",
    "yoke-add",
    "yoke-agent",
    "yoke-box",
    "yoke-control",
    "yoke-directv.so",
    "yoke-http.so",
    "yoke-tar.so",
)
PROGRAMS_IF_BUILT = (
    "yoke-change",
    "yoke-report",
    "yoke-scan",
    "yoke-usb-link",
    *(module.name for module in BUILD.glob("yoke-*.so") if module.name not in (*PROGRAMS, "yoke-player.so")),
)
FAKE_ENCODER = pathlib.Path(fake_encoder.__file__)
# The tests must never set the clock: these only record their arguments, and the service loses the capability.
CLOCK_TOOL = '#!/bin/sh\necho "${0##*/} $*" >>/run/clock.log\n[ "${0##*/}" != chronyc ]\n'
# On a host with tests/preload/clock.c at /run/clock, `date -s` moves that clock.
DATE_TOOL = f"""#!/bin/sh
[ "$1" = -s ] || exec /bin/date "$@"
echo "date $*" >>/run/clock.log
[ ! -e /run/clock ] || exec env -u LD_PRELOAD {sys.executable} -ISc '
import glob, struct, sys, time
with open("/run/clock", "r+b") as clock:
    clock.write(struct.pack("q", int(sys.argv[1][1:]) * 10**9 - time.time_ns()))
for name in glob.glob("/run/clock.watchers/*") or ["/run/clock.set"] * 25:  # its readers compete for the bytes
    with open(name, "r+b", buffering=0) as fifo:
        fifo.write(bytes([1] * 512))
        time.sleep(0.02)
' "$2"
"""
CARD = "v4l/by-path/usb-0:1:1.0-video-index0"
WITHOUT_CLOCK = ["setpriv", "--bounding-set=-sys_time"]


class IdleUnit:
    """A unit without a process."""

    def __init__(self, name: str) -> None:
        self.id = name
        self.process = None
        self.is_started = False

    def is_active(self) -> bool:
        return self.is_started

    def start(self) -> bool:
        self.is_started = True
        return True

    def stop(self) -> None:
        self.is_started = False


class BoxSystemd(FakeSystemd):
    def unit(self, name: str = "") -> Unit:
        if not name.startswith("yoke-agent@") and name not in (CONTROL_UNIT, FOLDER_UNIT):
            self.units.setdefault(name, IdleUnit(name))
        return super().unit(name)

    def start_enabled(self) -> None:
        for link in self._wants.iterdir():
            self.unit(link.name).start()


class PlayerUnit(IdleUnit):
    """A player that has a window, but plays nothing. Its screen has a fault only while it has a stream."""

    def __init__(self, host: Host, name: str) -> None:
        super().__init__(name)
        self._host = host
        self._path = host.root / "run/yoke-screen" / name.partition("@")[2].replace(".service", ".sock")
        self._agents: set[socket.socket] = set()
        self._lock = threading.Lock()

    def start(self) -> bool:
        if not self.is_started:
            self._path.parent.mkdir(exist_ok=True)
            self._acceptor = Acceptor(self._host, self._path, self._converse, kind=socket.SOCK_SEQPACKET)
        return super().start()

    def stop(self) -> None:
        if self.is_started:
            self._acceptor.close()
            self._path.unlink(missing_ok=True)
        with self._lock:
            for link in self._agents:
                link.shutdown(socket.SHUT_RDWR)
        super().stop()

    def _converse(self, link: socket.socket) -> None:
        with self._lock:
            self._agents.add(link)
        try:
            link.send(b'{"output":"null","trouble":"this player shows no video"}')
            while link.recv(4096):
                pass
        finally:
            with self._lock:
                self._agents.remove(link)


class SystemdWithPlayers(BoxSystemd):
    def unit(self, name: str = "") -> Unit:
        if name.startswith("yoke-screen@"):
            self.units.setdefault(name, PlayerUnit(self.box.host, name))
        return super().unit(name)


class BoxHost:
    """`settings` is the content of its yoke.txt. Call boot(); it announces itself once the host runs Avahi.

    `encoder` is installed as yoke-encoder for all boxes of the lab.
    """

    def __init__(
        self, lab: Lab, name: str = "box", *, settings: str | bytes | None = None, encoder: pathlib.Path | None = None
    ) -> None:
        need_program("systemd-socket-activate")
        self.box = Box(lab, name)
        self.host = self.box.host
        self.etc = self.box.etc
        self.systemd = SystemdWithPlayers(self.box)
        self.state_file = self.box.state.parent / "yoke-box/box.json"
        self.media = self.box.state.parent / "yoke-media"
        self.media.mkdir()
        self.programs = lab.agent_dir / "box-programs"
        self.settings_file = self.host.root / "boot/yoke.txt"
        self.chrony_file = self.etc.parent / "chrony/conf.d/yoke-box.conf"
        self.controller = self.host.root / "sys/class/udc/test.0"
        self.service: Process | None = None
        self._admin: Process | None = None
        self._boots = 0
        self._cutting = threading.Lock()
        self._install(self.programs)
        if encoder is not None:
            self._install_encoder(encoder)
        if settings is not None:
            self.settings_file.write_bytes(settings.encode() if isinstance(settings, str) else settings)

    def _install(self, programs: pathlib.Path) -> None:
        if not programs.exists():
            programs.mkdir()
            for name in (*PROGRAMS, *(name for name in PROGRAMS_IF_BUILT if (BUILD / name).exists())):
                try:
                    os.link(BUILD / name, programs / name)
                except OSError:
                    shutil.copy(BUILD / name, programs)
            (programs / "yoke-player.so").touch()  # `yoke add` only looks for it
        self.env = {**agent.SANITIZER_ENV, "PATH": f"{programs}:{self.systemd.env['PATH']}", "DISPLAY": ":7"}
        self._yoke = programs / "yoke"
        self.host.run(["mount", "-t", "tmpfs", "tmpfs", "/boot"])
        self.host.run(["mount", "-t", "tmpfs", "tmpfs", "/sys/class/net"])  # it lists this machine's interfaces
        self.chrony_file.parent.mkdir(parents=True)
        for name in ("passwd", "group", "machine-id"):  # for D-Bus and Avahi
            with contextlib.suppress(FileNotFoundError):
                shutil.copy(f"/etc/{name}", self.etc.parent)
        run = self.host.root / "run"
        (run / "systemd/system/yoke-screen@.service").touch()
        for name in ("yoke-box", "yoke-box-notice"):
            (run / name).mkdir()
        (run / "clock.log").touch()
        for name in ("date", "hwclock", "chronyc"):
            (run / "bin" / name).write_text(DATE_TOOL if name == "date" else CLOCK_TOOL)
            (run / "bin" / name).chmod(0o755)

    def _install_encoder(self, encoder: pathlib.Path) -> None:
        if not (self.programs / "yoke-encoder").exists():
            shutil.copy(encoder, self.programs / "yoke-encoder")
        if encoder != FAKE_ENCODER:  # some of FFmpeg's libraries are found through these links
            shutil.copytree("/etc/alternatives", self.etc.parent / "alternatives", symlinks=True)
        self.programs.parent.chmod(0o711)  # a probe does not run as root
        self.host.run(["mount", "--bind", self.programs, BUILD])  # this host's agents look for it beside themselves

    def isolate_devices(self) -> None:
        """Hides this machine's devices and modules, so that no agent takes its keyboard. Adds an inert `controller`."""
        self.host.run(
            [
                "sh",
                "-ec",
                """
            mkdir /run/dev; mount --rbind /dev /run/dev; mount -t tmpfs -o mode=755 tmpfs /dev
            for name in null zero random urandom fd; do ln -s /run/dev/$name /dev; done
            mkdir /dev/shm; mount --rbind /run/dev/shm /dev/shm
            mount -t tmpfs tmpfs /sys
            for name in modprobe usbip; do cp /bin/true /run/bin/$name; done""",
            ]
        )
        self.controller.mkdir(parents=True)

    def plug_in_card(self) -> None:
        """Adds a capture card. Call it after isolate_devices() and before boot()."""
        self.host.run(
            [
                "sh",
                "-ec",
                f"test -d /run/dev; mkdir -p /dev/v4l/by-path; touch /dev/video0; ln -s ../../video0 /dev/{CARD}",
            ]
        )
        self.env["LD_PRELOAD"] = shutil.copy(BUILD / "tests/preload/mock_camera.so", self.programs)
        self.env["ASAN_OPTIONS"] += ":verify_asan_link_order=0"

    def pretend_gateway(self) -> None:
        """Lets it add browser screens. gateway.Gateway starts the real service."""
        (self.programs / "yoke-gateway").touch()
        (self.host.root / "run/systemd/system/yoke-gateway.socket").touch()

    def record_commands(self) -> None:
        """Appends the arguments of each yoke command to /run/command. Call it before boot()."""
        spy = self.host.root / "run/bin/yoke"
        spy.write_text(f'#!/bin/sh\necho "$*" >>/run/command\nexec {self._yoke} "$@"\n')
        spy.chmod(0o755)
        self.env["PATH"] = f"/run/bin:{self.env['PATH']}"

    def yoke(self, *words: str, through: Sequence[object] = ()) -> agent.Result:
        return agent.Result(self.host.call([*through, *WITHOUT_CLOCK, self._yoke, *words], env=self.env), 0)

    def _spawn(self, name: str, argv: list[object]) -> Process:
        return self.host.spawn(f"{self.host.name}-{name}.{self._boots}", ["setsid", *WITHOUT_CLOCK, *argv], self.env)

    def boot(self, through: Sequence[object] = ()) -> "BoxHost":
        """Starts the units in their order, and waits until the service knows the box's state.

        `through` is a command that runs the service, such as a tracer."""
        with self._cutting:  # a client notices a cut before the thread that makes it has finished
            self._boots += 1
        prepared = self.yoke("box", "--prepare")
        assert prepared.exit == 0, prepared
        self.systemd.start_enabled()
        admin_socket = "/run/yoke-box/admin.sock"
        variables = [f"--setenv={name}" for name in self.env]
        self._admin = self._spawn(
            "admin",
            [
                "systemd-socket-activate",
                "--inetd",
                "--accept",
                f"--listen={admin_socket}",
                *variables,
                self._yoke,
                "box",
                "--admin",
            ],
        )
        self._admin.wait_log("Listening")
        return self._start_service(through)

    def restart_service(self) -> None:
        self.service.end()
        self._boots += 1
        self._start_service()

    def _start_service(self, through: Sequence[object] = ()) -> "BoxHost":
        self.service = self._spawn("service", [*through, self._yoke, "box", "--serve"])
        self.service.wait_until(
            f"{self.host.name} has started",
            lambda: "Adoption" in self.notice() or "This box is" in self.notice().replace("This box is starting", ""),
            explain=self.service.log,
        )
        return self

    def boot_as_old_release(self) -> "BoxHost":
        """Until its next boot, the box says that it runs 0.9.0."""
        preload = shutil.copy(BUILD / "tests/preload/old_release.so", self.programs)
        options = f"{self.env['ASAN_OPTIONS']}:verify_asan_link_order=0"
        return self.boot(["env", f"LD_PRELOAD={preload}", f"ASAN_OPTIONS={options}"])

    def cut_power(self) -> None:
        """Kills everything. It may be called from `systemd.before_command`, which should then return an error."""
        with self._cutting:
            self._kill_all()

    def _kill_all(self) -> None:
        for process in (self.service, self._admin):
            if process is not None and process.running():
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()
        for unit in list(self.systemd.units.values()):
            if unit.process is not None:
                unit.process.kill()
            unit.stop()
        for name in ("yoke-box/admin.sock", "yoke-box-notice/notice"):
            (self.host.root / "run" / name).unlink(missing_ok=True)

    def state(self) -> dict[str, str]:
        return json.loads(self.state_file.read_bytes())

    @property
    def id(self) -> str:
        return self.state()["id"]

    @property
    def code(self) -> str:
        """As its TV shows it."""
        return next(line[2:] for line in self.notice().splitlines() if line.startswith("# "))

    def notice(self) -> str:
        with contextlib.suppress(FileNotFoundError):
            return (self.host.root / "run/yoke-box-notice/notice").read_text()
        return ""

    def shows_notice(self) -> bool:
        return self.systemd.unit(NOTICE_UNIT).is_active()

    def clock_commands(self) -> list[str]:
        return (self.host.root / "run/clock.log").read_text().splitlines()

    def listens(self, port: int) -> bool:
        with self.host.entered(), socket.socket() as probe:
            return probe.connect_ex((self.host.address, port)) == 0


def adopted_box(lab: Lab, encoder: pathlib.Path | None = FAKE_ENCODER, **config: object) -> tuple[Control, BoxHost]:
    """A control server with its web API, and its box "Bar TV" in the room Bar. `config` is for control.json."""
    control = Control(lab.host("office"), **{"http": {}, **config})
    start_bus(control.host)
    control.start()
    box = BoxHost(lab, encoder=encoder).boot()
    control.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "room": "Bar", "address": box.host.address})
    return control, box
