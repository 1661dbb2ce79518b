"""Builds and runs the mutants of control's core, for tests/mutants/run.

Control's tests need most of the tree, so make builds them. A mutant is one object file, linked
before the archive that has the original.
"""

import functools
import os
import pathlib
import re
import shlex
import subprocess

from control_mutants import Mutant

ROOT = pathlib.Path(__file__).resolve().parents[2]
CORE = ROOT / "src/control/core"
BUILD = pathlib.Path("build/mutants/control")
CC = os.environ.get("CC", "gcc")
MAKE = ["make", "--no-print-directory", f"BUILD={BUILD}", "OPT=-O1", "WARN=", "SAN=", "RELEASE="]
CPU_LIMIT_S = 60
SIMULATIONS = 100


def checks() -> list[list[str]]:
    """The commands that may catch a mutant, in the order in which they are tried."""
    units = sorted((ROOT / "tests/unit/control/core").glob("test_*.c"))
    return [*([f"{BUILD}/tests/{source.stem}"] for source in units),
            [f"{BUILD}/corpus/api", "tests/fuzz/corpus/api"],
            [f"{BUILD}/tests/sim/sim-control", "1", str(SIMULATIONS)]]


def mutated_text(mutant: Mutant) -> str:
    text = (CORE / mutant.file).read_text()
    if text.count(mutant.old) != 1:
        raise ValueError(f"{mutant.file}: the text to change is there {text.count(mutant.old)} times; "
                         "adapt tests/mutants/control_mutants.py")
    return text.replace(mutant.old, mutant.new)


@functools.cache
def command_of(target: str, newer: str) -> list[str]:
    """The compiler command that make would run for `target` if the file `newer` had changed."""
    lines = subprocess.check_output([*MAKE, "-n", "-W", newer, target], cwd=ROOT, text=True).splitlines()
    return shlex.split(next(line for line in lines if f"-o {target} " in line))


def build(command: list[str], replacements: dict[str, list[str]]) -> None:
    subprocess.run([new for word in command for new in replacements.get(word, [word])], cwd=ROOT, check=True)


def failure_of(argv: list[str]) -> str | None:
    done = subprocess.run(["prlimit", f"--cpu={CPU_LIMIT_S}", *argv], cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, errors="replace", env={**os.environ, "CK_DEFAULT_TIMEOUT": "600"}, check=False)
    test = re.search(r":[FE]:[^:]*:([^:]*):", done.stdout)
    return None if done.returncode == 0 else f"{pathlib.Path(argv[0]).name} {test[1] if test else 'fails'}"


def prepare() -> None:
    """Builds the checks. Raises SystemExit if one fails without a mutant."""
    subprocess.run([*MAKE, "-s", f"-j{os.cpu_count()}", *(argv[0] for argv in checks())], cwd=ROOT, check=True)
    for argv in checks():
        if failure := failure_of(argv):
            raise SystemExit(f"control's core fails without a mutant: {failure}; fix that first")


def catcher_of(mutant: Mutant) -> str | None:
    """The first check that fails with this mutant; None if it survives."""
    folder = ROOT / BUILD.parent / mutant.name
    folder.mkdir()
    source, archive = f"src/control/core/{mutant.file}", f"{BUILD}/libcontrol.a"
    original = f"{BUILD}/control/core/{pathlib.Path(mutant.file).with_suffix('.o')}"
    changed, mutated = folder / pathlib.Path(mutant.file).name, str(folder / "mutant.o")
    changed.write_text(mutated_text(mutant))
    build(command_of(original, source), {source: [str(changed)], original: [mutated]})
    for program, *arguments in checks():
        linked = folder / pathlib.Path(program).name
        build(command_of(program, archive), {program: [str(linked), mutated]})
        failure = failure_of([str(linked), *arguments])
        linked.unlink()
        if failure:
            return failure
    return None
