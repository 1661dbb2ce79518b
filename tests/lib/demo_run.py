"""A run of tools/demo on a host of the lab, and what it leaves behind."""

import contextlib
import os
import pathlib
import signal
import tempfile

import case
from lab import OUTSIDE, ROOT, TOOL_LIMIT_S, wait_for

NO_NAMESPACES = ("setpriv", "--bounding-set=-sys_admin,-net_admin")  # as in a container


class Demo:
    """It has a session of its own, as in a terminal, and its temporary files are in `scratch`."""

    def __init__(self, host, *options, through=(), env=None):
        self.scratch = pathlib.Path(tempfile.mkdtemp(prefix=""))
        self.scratch.chmod(0o711)
        self.process = host.spawn(f"demo-{self.scratch.name}", ["setsid", *through, ROOT / "tools/demo", *options],
                                  {OUTSIDE: "", "TMPDIR": str(self.scratch), **(env or {})})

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
        wait_for("no process and no file is left", lambda: not self.processes() and not os.listdir(self.scratch),
                 explain=lambda: (self.processes(), os.listdir(self.scratch)))
        self.scratch.rmdir()
        case.true("Traceback" not in self.process.log(), self.process.log())
        return self.process.log()
