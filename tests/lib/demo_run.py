"""A run of tools/demo or tools/try on a host of the lab, and what it leaves behind."""

import contextlib
import os
import pathlib
import re
import signal
import tempfile

import case
from lab import BUILD, OUTSIDE, ROOT, TOOL_LIMIT_S, Host, wait_for

NO_NAMESPACES = ("setpriv", "--bounding-set=-sys_admin,-net_admin")  # as in a container
AS_USER = ("unshare", "--map-user=1000", "--map-group=1000")  # without privileges, but it can read a private checkout


class Demo:
    """It has a session of its own, as in a terminal, and its temporary files are in `scratch`."""

    def __init__(self, host, *options, through=(), env=None, program=ROOT / "tools/demo"):
        self.scratch = pathlib.Path(tempfile.mkdtemp(prefix=""))
        self.scratch.chmod(0o711)
        self.process = host.spawn(
            f"demo-{self.scratch.name}",
            ["setsid", *through, program, *options],
            {OUTSIDE: "", "TMPDIR": str(self.scratch), **(env or {})},
        )

    def wait_output(self, text):
        self.process.wait_log(text, TOOL_LIMIT_S)

    def press_ctrl_c(self):
        os.killpg(self.process.pid, signal.SIGINT)

    def processes(self):
        """Those that it started: they inherit its TMPDIR."""
        found = []
        for pid in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                if f"TMPDIR={self.scratch}\0".encode() in pathlib.Path(f"/proc/{pid}/environ").read_bytes():
                    found.append(pathlib.Path(f"/proc/{pid}/comm").read_text().strip())
        return found

    def expect_end(self, status):
        """It ends so, and leaves nothing. Returns its output."""
        case.equal(self.process.wait(TOOL_LIMIT_S), status, f"exit status of the demo: {self.process.log()}")
        wait_for(
            "no process and no file is left",
            lambda: not self.processes() and not os.listdir(self.scratch),
            explain=lambda: (self.processes(), os.listdir(self.scratch)),
        )
        self.scratch.rmdir()
        case.true("Traceback" not in self.process.log(), self.process.log())
        return self.process.log()


class Trial(Demo):
    """tools/try, started in `folder`. A test run in a shell's background would pass on an ignored SIGINT."""

    def __init__(
        self,
        host: Host,
        *words: str,
        folder: pathlib.Path = ROOT,
        is_root: bool = False,
        program: pathlib.Path | str = ROOT / "tools/try",
    ) -> None:
        case.need_program("qrencode")
        if not all((BUILD / f"yoke-{name}").exists() for name in ("encoder", "gateway", "preview")):
            raise case.Skip("it needs the video programs; run make encoder gateway preview")
        super().__init__(
            host,
            *words,
            through=("env", "--default-signal=INT", "-C", folder, *(() if is_root else AS_USER)),
            program=program,
            env={"MAKEFLAGS": "", "YOKE_INSTALL": "0", "LC_ALL": "C", "PYTHONUTF8": "0"},
        )

    @classmethod
    def by_make(cls, host: Host, *variables: str, builds: bool = False) -> "Trial":
        """By default it builds nothing, because other tests are using the programs."""
        return cls(
            host,
            "try",
            f"BUILD={os.path.relpath(BUILD, ROOT)}",
            *(() if builds else ["MAKE=true"]),
            *variables,
            program="make",
        )

    def wait_links(self) -> tuple[list[str], str]:
        """Those of the screens, and the admin's."""
        self.wait_output("Ctrl+C")
        *screens, admin = re.findall(r"^ +(http\S+)$", self.process.log(), re.MULTILINE)
        return screens, admin
