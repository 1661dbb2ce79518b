"""Runs the checks of a mutant and decides whether one caught it. Reaching a limit is never a catch."""

import os
import re
import subprocess
from collections.abc import Iterable
from typing import NamedTuple

from lab import PATIENCE

UNMUTATED_CPU_S = 1200 * PATIENCE  # only ends a check that loops without a mutant
WALL_LIMIT_S = 3600 * PATIENCE  # of one unit test; the run has a low priority and may wait long for a processor
# How Check and the simulator report a child that reached a limit: SIGXCPU, SIGKILL, or Check's own timer.
LIMIT = re.compile(r"\bsignal (24|9)\b|Test timeout expired")
LIMIT_STATUSES = (-24, -9)
FAILURES = (
    re.compile(r"^.*?:[FE]:[^:\n]*:(?P<name>[^:\n]*):.*$", re.MULTILINE),
    re.compile(r"^sim: FAILED (?P<name>\S+) .*\nsim: again: make sim (?P<seed>SEED=\d+)", re.MULTILINE),
)


class Outcome(NamedTuple):
    failure: str | None  # the test or law that failed for another reason than a limit
    reached_limit: bool
    cpu_s: float
    output: str


class Check(NamedTuple):
    name: str
    argv: list[str]
    cpu_limit_s: int  # for each of its processes


class Verdict(NamedTuple):
    is_caught: bool
    text: str


def cpu_limit(unmutated_s: float) -> int:
    """The limit for a check that took so long without a mutant. CPU time also grows on a busy machine."""
    return round((20 + 4 * unmutated_s) * PATIENCE)


def classify(output: str, status: int) -> tuple[str | None, bool]:
    """Returns the failure and whether a limit was reached."""
    reached_limit = status in LIMIT_STATUSES or (status != 0 and bool(LIMIT.search(output)))
    if status == 0:
        return None, False
    for pattern in FAILURES:
        for found in pattern.finditer(output):
            if not LIMIT.search(found[0]):
                return " ".join(found.groups()), reached_limit
    return None if reached_limit else f"exit {status}", reached_limit


def run(check: Check) -> Outcome:
    limits = [f"--cpu={check.cpu_limit_s}:{check.cpu_limit_s + 5}", "--core=0"]
    with subprocess.Popen(
        ["prlimit", *limits, *check.argv],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        env={**os.environ, "CK_DEFAULT_TIMEOUT": str(WALL_LIMIT_S)},
    ) as process:
        output = process.stdout.read()
        _, status, used = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    return Outcome(*classify(output, process.returncode), used.ru_utime + used.ru_stime, output)


def measure_unmutated(name: str, argv: list[str]) -> float:
    """Returns the CPU seconds of a check. Raises SystemExit if it does not pass."""
    outcome = run(Check(name, argv, UNMUTATED_CPU_S))
    if outcome.failure or outcome.reached_limit:
        raise SystemExit(
            f"{outcome.output}FAIL {name} without a mutant: {outcome.failure or 'reached a limit'}; fix that first"
        )
    return outcome.cpu_s


def first_catch(checks: Iterable[Check]) -> Verdict:
    """Runs checks until one fails. After a check has reached a limit, the others with its name are left out."""
    limited: list[str] = []
    for check in checks:
        if check.name in limited:
            continue
        outcome = run(check)
        if outcome.failure:
            return Verdict(True, f"{check.name} {outcome.failure}")
        if outcome.reached_limit:
            limited.append(check.name)
    if limited:
        return Verdict(
            False, f"only reaches the time limit of {', '.join(limited)}; add a test that fails without looping"
        )
    return Verdict(False, "survives")
