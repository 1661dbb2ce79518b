"""Builds and runs the mutants of control's core, for tests/mutants/run.

Control's tests need most of the tree, so make builds them. A mutant is one object file, linked
before the archive that has the original.
"""

import functools
import os
import pathlib
import shlex
import shutil
import subprocess
from collections.abc import Iterator

import verdict
from control_mutants import Mutant

ROOT = pathlib.Path(__file__).resolve().parents[2]
CORE = ROOT / "src/servers/control/core"
BUILD = pathlib.Path("build/mutants/control")
CC = os.environ.get("CC", "gcc")
MAKE = ["make", "--no-print-directory", f"BUILD={BUILD}", "OPT=-O1", "WARN=", "SAN=", "RELEASE="]
SIMULATIONS = 100


def checks() -> list[list[str]]:
    """The commands that may catch a mutant, in the order in which they are tried."""
    units = sorted((ROOT / "tests/unit/control/core").glob("test_*.c"))
    return [
        *([f"{BUILD}/tests/{source.stem}"] for source in units),
        [f"{BUILD}/corpus/api", "tests/fuzz/corpus/api"],
        [f"{BUILD}/tests/sim/sim-control", "1", str(SIMULATIONS)],
    ]


def mutated_text(mutant: Mutant) -> str:
    text = (CORE / mutant.file).read_text()
    if text.count(mutant.old) != 1:
        raise ValueError(
            f"{mutant.file}: the text to change is there {text.count(mutant.old)} times; "
            "adapt tests/mutants/control_mutants.py"
        )
    return text.replace(mutant.old, mutant.new)


@functools.cache
def command_of(target: str, newer: str) -> list[str]:
    """The compiler command that make would run for `target` if the file `newer` had changed."""
    lines = subprocess.check_output([*MAKE, "-n", "-W", newer, target], cwd=ROOT, text=True).splitlines()
    return shlex.split(next(line for line in lines if f"-o {target} " in line))


def build(command: list[str], replacements: dict[str, list[str]]) -> None:
    subprocess.run([new for word in command for new in replacements.get(word, [word])], cwd=ROOT, check=True)


def prepare() -> dict[str, int]:
    """Builds the checks and returns the CPU limit of each. Raises SystemExit if one fails without a mutant."""
    subprocess.run(
        [*MAKE, "-s", f"-j{len(os.sched_getaffinity(0))}", *(argv[0] for argv in checks())], cwd=ROOT, check=True
    )
    return {argv[0]: verdict.cpu_limit(verdict.measure_unmutated(argv[0], argv)) for argv in checks()}


def catcher_of(limits: dict[str, int], mutant: Mutant) -> verdict.Verdict:
    folder = ROOT / BUILD.parent / mutant.name
    folder.mkdir()
    source, archive = f"src/servers/control/core/{mutant.file}", f"{BUILD}/libcontrol.a"
    original = f"{BUILD}/control/core/{pathlib.Path(mutant.file).with_suffix('.o')}"
    changed, mutated = folder / pathlib.Path(mutant.file).name, str(folder / "mutant.o")
    changed.write_text(mutated_text(mutant))
    build(command_of(original, source), {source: [str(changed)], original: [mutated]})

    def linked_checks() -> Iterator[verdict.Check]:
        linked = folder / "check"
        for program, *arguments in checks():
            build(command_of(program, archive), {program: [str(linked), mutated]})
            yield verdict.Check(pathlib.Path(program).name, [str(linked), *arguments], limits[program])

    found = verdict.first_catch(linked_checks())
    shutil.rmtree(folder)
    return found
