"""Checks the verdicts with a real Check program that passes, fails, crashes, loops or hangs."""

import os
import pathlib
import subprocess
import tempfile

import verdict
from verdict import Check

TESTS = pathlib.Path(__file__).resolve().parents[1]
PROGRAM = r"""
#include <unistd.h>
#include "lib/suite.h"
START_TEST(passes) {} END_TEST
START_TEST(fails) { ck_assert(0); } END_TEST
START_TEST(crashes) { abort(); } END_TEST
START_TEST(loops) { for (;;) {} } END_TEST
START_TEST(hangs) { pause(); } END_TEST
int main(int argc, char **argv)
{
    const TTest *all[] = {passes, fails, crashes, loops, hangs}, *chosen[6] = {NULL};

    for (int i = 1; i < argc; i++)
        for (int j = 0; j < 5; j++)
            if (strcmp(argv[i], all[j]->name) == 0) chosen[i - 1] = all[j];
    return suite_main("example", chosen);
}
"""
SIM_REPORT = "printf 'sim: FAILED {} at 1.0 s: {}\\nsim: again: make sim SEED=7; reduced\\n'; exit 1"
LIMITED = "only reaches the time limit"


def cases(program: str) -> list[tuple[list[Check], bool, str]]:
    """The checks of a mutant, whether they catch it, and the start of the report."""

    def unit(*tests: str) -> Check:
        return Check("unit", [program, *tests], 1)

    def shell(script: str) -> Check:
        return Check("sim", ["sh", "-c", script], 1)

    return [
        ([unit("passes")], False, "survives"),
        ([unit("passes", "fails")], True, "unit fails"),
        ([unit("crashes")], True, "unit crashes"),
        ([shell("exit 1")], True, "sim exit 1"),
        ([unit("loops")], False, LIMITED),
        ([Check("unit", ["env", "CK_DEFAULT_TIMEOUT=0.1", program, "hangs"], 1)], False, LIMITED),
        ([shell("kill -KILL $$")], False, LIMITED),
        ([unit("loops", "fails")], True, "unit fails"),
        ([shell("while :; do :; done"), unit("fails")], True, "unit fails"),
        ([shell(SIM_REPORT.format("no-crash", "the process ended with signal 24"))], False, LIMITED),
        ([shell(SIM_REPORT.format("no-crash", "the process ended with signal 11"))], True, "sim no-crash SEED=7"),
    ]


def main() -> int:
    failed = 0
    with tempfile.TemporaryDirectory() as folder:
        program = f"{folder}/example"
        flags = subprocess.check_output(["pkg-config", "--cflags", "--libs", "check"], text=True).split()
        subprocess.run(
            [os.environ.get("CC", "gcc"), f"-I{TESTS}", "-o", program, "-x", "c", "-", *flags],
            input=PROGRAM,
            text=True,
            check=True,
        )
        examples = cases(program)
        for checks, is_caught, start in examples:
            found = verdict.first_catch(checks)
            if found.is_caught != is_caught or not found.text.startswith(start):
                failed += 1
                print(f"FAIL {checks}: {found}")
    print(f"{len(examples) - failed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0
