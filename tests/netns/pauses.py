"""The pause injection of `make pauses`, observed with strace."""

import os
import pathlib
import re
import signal

import agent
import case
import lab as lab_module
from case import equal, exits, true
from disk import Disk
from lab import Lab, wait_for

SLEEP = re.compile(r"nanosleep\(.*tv_nsec=(\d+)000000\}")


def tracer(trace: pathlib.Path) -> list[object]:
    case.need_strace()
    case.need_plain_build("strace")
    return ["strace", "-f", "-o", trace, "-e", "trace=/nanosleep,/^send,write,fsync,/^rename"]


def is_paused_after(trace: pathlib.Path, call: str) -> bool:
    """True if a thread slept as its next action after such a call."""
    previous: dict[str, str] = {}
    for thread, line in re.findall(r"^(\d+) +(\w.*)$", trace.read_text(), re.MULTILINE):
        if SLEEP.search(line) and previous.get(thread, "").startswith(call):
            return True
        previous[thread] = line
    return False


def test_an_agent_pauses_around_sending_logging_and_saving(lab: Lab) -> None:
    trace = lab.dir / "trace"
    os.environ[lab_module.PAUSES] = "1"
    dec = case.decoder(lab, start=False).start(through=tracer(trace))

    def all_are_paused() -> bool:
        exits(dec.yoke("unpair", "dec"), 0, "unpair")
        return all(is_paused_after(trace, call) for call in ("sendmsg(", "write(2,", "fsync("))

    wait_for("a pause after each kind of call", all_are_paused)
    os.kill(dec.status()["pid"], signal.SIGTERM)
    dec.process.wait()


def test_the_seed_determines_the_pauses(lab: Lab) -> None:
    trace, dec = lab.dir / "trace", case.offline(lab)
    os.environ.pop(lab_module.PAUSES, None)

    def pauses_ms(seed: int | None) -> list[str]:
        dec.state_file.unlink(missing_ok=True)
        env = {"LD_PRELOAD": lab_module.preload("pauses")} | ({} if seed is None else {lab_module.PAUSES: str(seed)})
        done = dec.host.call(
            [*tracer(trace), agent.YOKE, "agent", "--config", dec.config_file, "--commission", "--blind"], env
        )
        equal(done.returncode, 0, done.stderr)
        return SLEEP.findall(trace.read_text())

    first = [pauses_ms(seed) for seed in range(3)]
    equal([pauses_ms(seed) for seed in range(3)], first, "pauses with the same seeds")
    true(len(set(map(tuple, first))) > 1, f"different seeds give the same pauses: {first}")
    equal(pauses_ms(None), [], "pauses without a seed")


def test_the_preload_of_a_test_still_works(lab: Lab) -> None:
    case.need_plain_build("a second preloaded library")
    os.environ[lab_module.PAUSES] = "1"
    disk = Disk(lab)
    dec = case.decoder(lab, start=False).start(env=disk.env)
    true("pauses.so" in pathlib.Path(f"/proc/{dec.process.pid}/maps").read_text(), "pauses.so is not loaded")
    disk.hang()
    exits(dec.yoke("unpair", "dec", "--timeout", "1"), 69, "unpair while the disk hangs")
    disk.work()
    wait_for("the save completes", lambda: dec.saved()["pairing"]["version"][0] > 0)
