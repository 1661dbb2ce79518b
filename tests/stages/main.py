"""Runs stages of tests and adds them up. The last line, alone, is the sum: N passed, N failed, N skipped.

    tests/all                                  what each change must pass (.ci/run)
    tests/all --long                           all stages, for a release (make check-all)
    tests/all --since main                     what the changes since that commit need
    tests/all --only image/dhcp --only venue   named stages and tests
    tests/all --long --resume                  what has not passed with today's files

See docs/testing.md.
"""

import argparse
import contextlib
import dataclasses
import os
import random
import signal
import subprocess
import sys
from collections.abc import Iterator

import job
import selection
import table
import tree
from focus import FOCUS
from job import Job
from journal import Totals
from selection import Selection, SelectionError
from stage import Stage, matches

PAUSES_LIBRARY = "$(BUILD)/tests/preload/pauses.so"


class FirstFailure(Exception):
    """Ends a run with --fail-fast."""


def default_cache() -> str:
    """All checkouts of a contributor share one. CI builds and lints everything."""
    if os.environ.get("CI"):
        return ""
    folder = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "yoke")
    with contextlib.suppress(OSError):
        os.makedirs(folder, exist_ok=True)
    return folder if os.access(folder, os.W_OK) else ""


class Run:
    """A full run has all stages of .ci/run or --long. Its setup stages build first, so that the others can overlap."""

    def __init__(self, stages: list[Stage], options: argparse.Namespace, chosen: Selection | None) -> None:
        self.stages, self.options, self.is_full = stages, options, chosen is None
        self.chosen: Selection = selection.full(stages, options.long) if chosen is None else chosen
        self.snapshot = tree.Snapshot(stages, [*self.chosen, *(stage for stage in stages if stage.output)])
        self.running: list[Job] = []
        self.results: list[Totals] = []
        self.failures: list[str] = []
        self.built: set[str] = set()

    def job(self, stage: Stage, names: list[str], **more: str) -> Job:
        environment = os.environ | {"WERROR": "1", "BUILD": "build/san" if os.environ.get("SAN") else "build"} | more
        if not self.options.long and not stage.long:
            environment["LINT_QUICK"] = "1"
            if "YOKE_CACHE" not in environment:
                environment["YOKE_CACHE"] = default_cache()
        if self.options.fail_fast:
            environment["FAIL_FAST"] = "1"
        return Job(stage, names, environment, self.snapshot)

    def count(self, name: str, totals: Totals, remark: str, lines: list[str]) -> None:
        self.results.append(totals)
        if totals[1]:
            self.failures += [f"==== failed: {name}", *job.excerpt(lines)]
        print(f"---- {name}: {totals[0]} passed, {totals[1]} failed, {totals[2]} skipped {remark}", flush=True)
        if totals[1] and self.options.fail_fast:
            raise FirstFailure

    def start(self, new: Job, resume: bool, title: str = "") -> None:
        stage, title = new.stage, title or new.stage.name
        if resume and (totals := new.earlier_totals()):
            return self.count(title, totals, "earlier", [])
        try:
            if not new.choose_tests(resume):
                return self.count(title, (sum(new.reused.values()), 0, 0), "earlier", [])
        except SelectionError as error:
            print(f"FAIL {title}: {error}")
            return self.count(title, (0, 1, 0), "before it started", [f"FAIL {title}: {error}"])
        if stage.needs and not self.is_full and not self.provide(new):
            return self.count(title, (0, 1, 0), "before it started", [f"FAIL {title}: needs the stage {stage.needs}"])
        background = stage.nice is not None and (self.is_full or stage.builds_nothing) and not self.options.repeat
        remark = f", after {len(new.reused)} tests that passed earlier" if new.reused else ""
        print(
            f"==== {title}{remark}{f': started in the background, output in {new.log}' if background else ''}",
            flush=True,
        )
        self.running.append(new)
        new.start(build=not self.is_full, background=background)
        if not background:
            self.finish(new, title)

    def finish(self, old: Job, title: str) -> None:
        if old.is_background:
            print(f"==== {title}", flush=True)
        totals, status = old.finish()
        self.running.remove(old)
        self.count(title, totals, f"in {old.seconds} s (exit {status})", old.lines)
        if not totals[1]:
            self.built.add(old.stage.name)

    def provide(self, user: Job) -> bool:
        """Runs the stage that the job needs, unless its output is up to date or the chosen tests never name it."""
        needed = next(stage for stage in self.stages if stage.name == user.stage.needs)
        chosen = [
            source for source in tree.sources(user.stage) if source.name in {test.split(".")[0] for test in user.tests}
        ]
        provider = self.job(needed, [])
        if (chosen and not any(needed.output in source.reads for source in chosen)) or provider.earlier_totals():
            return True
        if needed.name not in self.built:
            self.start(provider, resume=False)
        return needed.name in self.built

    def wait(self, names: str) -> None:
        for old in sorted(self.running, key=lambda each: each.stage.nice or 0):
            if matches(names, old.stage.name) or (self.options.fail_fast and old.has_ended()):
                self.finish(old, old.stage.name)

    def repeat(self, stage: Stage, names: list[str]) -> None:
        rounds = range(1, self.options.repeat + 1)
        for number in rounds:
            self.start(self.job(stage, names), False, f"{stage.name}, alone, run {number}")
        with load():
            for number in rounds:
                self.start(self.job(stage, names), False, f"{stage.name}, under load, run {number}")
        if not stage.has_pauses:
            print(f"skip {stage.name} with pauses: this stage cannot inject them")
            return self.results.append((0, 0, 1))
        stage = dataclasses.replace(stage, goals=f"{stage.goals} {PAUSES_LIBRARY}")
        for seed in (str(random.randrange(10**6)) for _ in rounds):
            self.start(self.job(stage, names, YOKE_TEST_PAUSES=seed), False, f"{stage.name}, with pauses, seed {seed}")

    def execute(self) -> None:
        chosen = self.chosen
        groups = " ".join(dict.fromkeys(group for stage in chosen for group in stage.packages.split()))
        if groups:
            self.start(self.job(Stage("packages", f"tools/deps {groups}", is_setup=True), []), resume=False)
        by_name = {stage.name: stage for stage in chosen}
        for row in self.stages:
            self.wait(row.waits_for)
            if stage := by_name.get(row.name):
                if self.options.repeat:
                    self.repeat(stage, chosen[stage])
                else:
                    self.start(self.job(stage, chosen[stage]), self.options.resume)
        self.wait("*")

    def describe(self, stage: Stage, names: list[str]) -> str:
        planned = self.job(stage, names)
        notes = [" ".join(names)] if names else []
        if self.options.resume and planned.earlier_totals():
            notes.append("(passed earlier)")
        elif self.options.resume and planned.journal.tests:
            notes.append(f"({len(planned.journal.tests)} tests passed earlier)")
        elif not names and planned.journal.seconds is not None:
            notes.append(f"(last took {planned.journal.seconds} s)")
        return f"{stage.name:22}{' '.join(notes)}".rstrip()


@contextlib.contextmanager
def load() -> Iterator[None]:
    """Two busy processes for each processor. They also end if this process is killed."""
    argv = ["setpriv", "--pdeathsig", "KILL", "sh", "-c", "while :; do :; done"]
    processes = [subprocess.Popen(argv) for _ in range(2 * len(os.sched_getaffinity(0)))]
    try:
        yield
    finally:
        for process in processes:
            process.kill()
            process.wait()


def choose(stages: list[Stage], focus: dict[str, str], options: argparse.Namespace) -> Selection | None:
    """None for a full run."""
    if options.only:
        return selection.only(stages, options.only)
    if options.since is None:
        return None
    try:
        changed = tree.changed_since(options.since)
    except (OSError, subprocess.CalledProcessError):
        raise SelectionError(f"--since {options.since}: git finds no such commit in this checkout") from None
    if unknown := [path for path in changed if tree.is_in_no_row(stages, path)]:
        print(f"{unknown[0]} is in no row of tests/stages/table.py, so all stages are selected.")
        return None
    chosen = selection.since(stages, focus, options.since, changed)
    if not changed:
        print(f"Nothing has changed since {options.since}.")
    elif not options.long and (more := [stage.name for stage in chosen if stage.long]):
        print(f"With --long, these would run too: {' '.join(more)}")
    return {stage: names for stage, names in chosen.items() if options.long or not stage.long}


def main(stages: list[Stage], focus: dict[str, str]) -> int:
    parser = argparse.ArgumentParser(
        prog="tests/all", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--long", action="store_true", help="include the stages that take hours together")
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument(
        "--only", nargs="+", action="extend", metavar="STAGE[/TEST]", help="TEST may be a part of a name"
    )
    choice.add_argument("--since", metavar="COMMIT", help="run what depends on the files that differ from COMMIT")
    parser.add_argument(
        "--resume", action="store_true", help="skip what has passed, unless its files have changed since"
    )
    parser.add_argument(
        "--repeat", type=int, metavar="N", help="with --only: run N times each alone, under load and with pauses"
    )
    parser.add_argument(
        "--fail-fast", action="store_true", default=os.environ.get("FAIL_FAST") == "1", help="stop at the first failure"
    )
    parser.add_argument("--list", action="store_true", help="print what would run")
    options = parser.parse_args()
    if options.repeat is not None and (options.repeat < 1 or not options.only or options.resume):
        parser.error(
            f"--repeat {options.repeat}: needs a number above 0 and --only, and cannot be combined with --resume"
        )
    try:
        chosen = choose(stages, focus, options)
    except SelectionError as error:
        parser.error(str(error))
    run = Run(stages, options, chosen)
    if options.list:
        for stage, names in run.chosen.items():
            print(run.describe(stage, names))
        return 0

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, lambda received, _: sys.exit(128 + received))
    try:
        with contextlib.suppress(FirstFailure):
            run.execute()
    finally:
        for unfinished in run.running:
            unfinished.stop()
    # Repeated here because a log viewer may keep only the end of the output.
    for line in run.failures:
        print(line)
    passed, failed, skipped = (sum(totals[column] for totals in run.results) for column in range(3))
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(table.STAGES, FOCUS))
