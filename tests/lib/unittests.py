"""The main function of a suite that uses Python's unittest. Its arguments are parts of the tests' names."""

import sys
import unittest

from lab import FAILS_FAST


def main() -> int:
    everything = [
        test for group in unittest.defaultTestLoader.loadTestsFromModule(sys.modules["__main__"]) for test in group
    ]
    names = sys.argv[1:]
    if unknown := [name for name in names if not any(name in test.id() for test in everything)]:
        print(f"FAIL {sys.argv[0]}: no test is named like {' or '.join(unknown)}\n0 passed, 1 failed, 0 skipped")
        return 1
    chosen = unittest.TestSuite(test for test in everything if not names or any(name in test.id() for name in names))
    result = unittest.TextTestRunner(failfast=FAILS_FAST).run(chosen)
    for test, reason in result.skipped:
        print(f"skip {test.id()}: {reason}")
    failed = len(result.failures) + len(result.errors) + (not result.testsRun)
    print(
        f"{max(result.testsRun - failed - len(result.skipped), 0)} passed, "
        f"{failed} failed, {len(result.skipped)} skipped"
    )
    return 1 if failed else 0
