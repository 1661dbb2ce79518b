"""For services.py: Ctrl+C and a closed terminal while the real systemd stops or starts a unit."""

import os
import pty
import subprocess

from case import equal
from lab import DEADLINE_S, wait_for
from machine import Machine

WAIT = "+sh -c 'touch /run/waiting; until [ -e /run/go ]; do sleep 0.1; done'"


def interrupt(box: Machine, line: str, unit: str, step: str, *, hangs_up: bool) -> None:
    """Holds the unit in that step of its start or stop until the terminal has signalled the command."""
    folder = box.root / f"run/systemd/system/{unit}.service.d"
    folder.mkdir(exist_ok=True)
    (folder / "wait.conf").write_text(f"[Service]\n{step}={WAIT}\n")
    box.run("rm -f /run/waiting /run/go && systemctl daemon-reload")
    ours, theirs = pty.openpty()
    with subprocess.Popen(box.inside(f"exec setsid -wc {line}"), stdin=theirs, stdout=theirs, stderr=theirs) as job:
        os.close(theirs)
        with open(ours, "wb", buffering=0) as terminal:
            wait_for(f"{unit} waits", (box.root / "run/waiting").exists)
            if hangs_up:
                terminal.close()
            else:
                terminal.write(b"\3")
            box.run("touch /run/go")
            job.wait(DEADLINE_S)
    equal(
        box.run(f"systemctl is-enabled {unit}; systemctl is-active {unit}; true").split(),
        ["enabled", "active"],
        f"{unit} after {line} (a closed terminal: {hangs_up})",
    )


def check(box: Machine) -> None:
    box.run("yoke add source sat --stream 239.10.0.5:5004")
    for hangs_up in (False, True):
        interrupt(box, "yoke remove sat", "yoke-agent@sat", "ExecStop", hangs_up=hangs_up)
        interrupt(box, "yoke control --start", "yoke-control", "ExecStartPre", hangs_up=hangs_up)
        box.run("systemctl disable --now yoke-control")
