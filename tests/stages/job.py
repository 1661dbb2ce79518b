"""Runs one stage: skips what has passed, follows the output, and records and counts the results."""

import collections
import contextlib
import glob
import os
import pathlib
import re
import shlex
import signal
import subprocess
import threading
import time

import journal
import selection
from journal import Journal, Totals
from stage import Stage
from tree import Snapshot

TOTALS = re.compile(r"(\d+) passed, (\d+) failed, (\d+) skipped")
PASSED = re.compile(r"ok   ([\w.-]+)(?:: (\d+) passed)?")
# A result is valid only for the same values of these.
VARIABLES = "CC CFLAGS CPPFLAGS LDFLAGS SAN RELEASE LINT_QUICK YOKE_SHARED YOKE_TEST_MARGIN".split()
EXCERPT_LINES = 25


def excerpt(lines: list[str]) -> list[str]:
    """Each FAIL line after the start of the report that precedes it, or else the last lines."""
    found: list[str] = []
    report: list[str] = []
    failures = 0
    for line in lines:
        if line.startswith("FAIL"):
            failures += 1
            found += (report[:EXCERPT_LINES] if failures <= 4 else []) + ([line] if failures <= 20 else [])
        if line.startswith(("FAIL", "ok  ", "skip ", "== ")):
            report = []
        else:
            report.append(line)
    return [line[:400] for line in found or report[-EXCERPT_LINES:]]


def with_descendants(pid: int) -> list[int]:
    children = collections.defaultdict(list)
    for path in glob.glob("/proc/[0-9]*/stat"):
        with contextlib.suppress(OSError):
            children[int(pathlib.Path(path).read_bytes().rpartition(b")")[2].split()[1])].append(
                int(path.split("/")[2])
            )
    found = [pid]
    for each in found:
        found += children[each]
    return found


class Job:
    def __init__(self, stage: Stage, names: list[str], environment: dict[str, str], snapshot: Snapshot) -> None:
        self.stage, self.names, self.environment, self.snapshot = stage, names, environment, snapshot
        options = [stage.command, "YOKE_TEST_PAUSES" in environment, *map(environment.get, VARIABLES)]
        self.journal = Journal(stage.name, options, snapshot.key(stage))
        self.log = journal.FOLDER / f"{stage.name}.log"
        self.tests = names or stage.default.split()  # to run; none means all
        self.reused: dict[str, int] = {}  # tests that passed earlier
        self.lines: list[str] = []
        self.totals: Totals | None = None  # as the command printed them
        self.process: subprocess.Popen[bytes] | None = None
        self.follower = threading.Thread(target=self.follow, daemon=True)
        self.is_background = self.has_session = self.is_listed = False
        self.seconds = 0

    def earlier_totals(self) -> Totals | None:
        has_output = not self.stage.output or os.path.isdir(self.stage.output)
        return self.journal.runs.get(" ".join(self.names)) if has_output and not self.stage.is_setup else None

    def choose_tests(self, resume: bool) -> bool:
        """Expands the names, and with `resume` leaves out what has passed. Returns whether anything is left to run."""
        if not self.stage.lister or not (self.names or (resume and self.journal.tests)):
            return True
        listing = subprocess.run(
            ["sh", "-c", self.stage.lister], env=self.environment, capture_output=True, text=True, check=False
        )
        if listing.returncode != 0:
            raise selection.SelectionError(f"{self.stage.lister}: exit {listing.returncode}\n{listing.stderr}")
        try:
            wanted = selection.expand(self.tests, listing.stdout.split())
        except selection.SelectionError as error:
            raise selection.SelectionError(f"{error}; see {self.stage.lister}") from None
        self.reused = {test: self.journal.tests[test] for test in wanted if resume and test in self.journal.tests}
        if self.journal.has_failed and len(self.reused) == len(wanted) and not self.names:
            self.reused = {}  # no test explains the failure
        self.tests = [test for test in wanted if test not in self.reused]
        self.is_listed = True
        return bool(self.tests)

    def start(self, build: bool, background: bool) -> None:
        command = self.stage.command
        if build and self.stage.goals:
            command = f"make --no-print-directory goals GOALS={shlex.quote(self.stage.goals)} && {command}"
        argv = ["sh", "-c", command.replace("{tests}", " ".join(self.tests))]
        if background:
            # Tests send SIGINT and SIGQUIT, which our caller may ignore.
            argv = ["env", "--default-signal=INT,QUIT", "nice", "-n", str(self.stage.nice), *argv]
        self.is_background, self.has_session = background, background and not self.stage.shares_session
        # The new result replaces the old one, also if this run is interrupted.
        self.journal.runs.clear()
        self.journal.tests = {
            test: count for test, count in self.journal.tests.items() if self.is_listed and test not in self.tests
        }
        self.journal.save()
        self.log.unlink(missing_ok=True)
        with self.log.open("ab") as output:
            self.process = subprocess.Popen(
                argv,
                env=self.environment,
                stdin=subprocess.DEVNULL if background else None,
                stdout=output,
                stderr=subprocess.STDOUT,
                start_new_session=self.has_session,
            )
        self.weigh_session(self.stage.nice)
        self.follower.start()

    def weigh_session(self, nice: int | None) -> None:
        """The kernel may weigh sessions before processes (autogroup)."""
        if self.process and self.has_session:
            with contextlib.suppress(OSError):
                pathlib.Path(f"/proc/{self.process.pid}/autogroup").write_text(str(nice))

    def follow(self) -> None:
        assert self.process
        start, pending, has_ended = time.monotonic(), b"", False
        with self.log.open("rb") as output:
            while not has_ended:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    self.process.wait(1)
                has_ended = self.process.returncode is not None
                *lines, pending = (pending + output.read()).split(b"\n")
                self.read_lines([*lines, pending] if has_ended and pending else lines)
        self.seconds = round(time.monotonic() - start)

    def read_lines(self, lines: list[bytes]) -> None:
        passed = {}
        for line in (each.decode(errors="replace") for each in lines):
            # The closing line of an inner run becomes part of the stage's line: only the last of all is alone.
            if totals := TOTALS.fullmatch(line):
                self.totals = int(totals[1]), int(totals[2]), int(totals[3])
                continue
            self.lines.append(line)
            if not self.is_background:
                print(line, flush=True)
            if self.stage.lister and (test := PASSED.match(line)):
                passed[test[1]] = int(test[2] or 1)
            elif line.startswith("FAIL "):
                # A name also selects the tests whose names contain it, so one that passed earlier may run again.
                name = line[5:].split(" ")[0].rstrip(":")
                self.reused.pop(name, None)
                if self.journal.tests.pop(name, None):
                    self.journal.save()
        for name in passed:
            self.reused.pop(name, None)
        if passed and self.snapshot.is_current(self.stage):
            self.journal.tests |= passed
            self.journal.save()

    def has_ended(self) -> bool:
        return not self.follower.is_alive()

    def finish(self) -> tuple[Totals, int]:
        """Waits for the command. Returns the totals and its exit status."""
        assert self.process
        if self.has_session and self.process.returncode is None:
            # At a low priority, other jobs on the machine would starve it. Only root can undo the nice value.
            self.weigh_session(0)
            with contextlib.suppress(OSError):
                os.setpriority(os.PRIO_PGRP, self.process.pid, 0)
        self.follower.join()
        assert self.process.returncode is not None, f"cannot follow the output of {self.stage.name}"
        if self.is_background and self.lines:
            print("\n".join(self.lines), flush=True)
        status = self.process.returncode
        passed, failed, skipped = self.totals or (int(status == 0), 0, 0)
        totals = passed + sum(self.reused.values()), failed or int(status != 0), skipped
        if not totals[1] and self.snapshot.is_current(self.stage):
            self.journal.runs[" ".join(self.names)] = totals
            if not self.names and not self.reused:
                self.journal.seconds = self.seconds
        self.journal.has_failed = bool(totals[1])
        self.journal.save()
        return totals, status

    def stop(self) -> None:
        if self.process and self.process.returncode is None:
            for pid in with_descendants(self.process.pid):
                with contextlib.suppress(OSError):
                    os.kill(pid, signal.SIGTERM)
            if self.has_session:
                with contextlib.suppress(OSError):
                    os.killpg(self.process.pid, signal.SIGTERM)
        if self.follower.is_alive():
            self.follower.join(60)  # it records the last results
