"""Runs tests in namespaces, several at a time, and adds them up.

The program beside the tests calls main(); each test, a function test_RULE of a file there, is a process
of its own. NAME on the command line is a theme (pairing), a test (pairing.late_producer) or a part of either.
The last line is the sum: N passed, N failed, N skipped.
"""

import argparse
import concurrent.futures
import importlib
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback

# Each test is a process, which would otherwise compile the test library again.
sys.pycache_prefix = str(pathlib.Path(__file__).resolve().parents[2] / os.environ.get("BUILD", "build") / "pycache")
sys.dont_write_bytecode = False

import case
import contract
import lab

SKIPPED = 77  # exit status of one test
TEST_LIMIT_S = 600 * lab.PATIENCE
LOG_LINES_MAX = 120  # of each log that a failed test shows


def tests_of(theme):
    """Names of its tests: theme.rule -> function."""
    module = importlib.import_module(theme)
    return {f"{theme}.{name[5:]}": value for name, value in vars(module).items()
            if name.startswith("test_") and value.__module__ == theme}


def all_tests(folder):
    tests = {}
    for path in sorted(folder.glob("*.py")):
        tests.update(tests_of(path.stem))
    return tests


def run_one(name):
    """In a process of its own: runs the test and gives its exit status."""
    test = tests_of(name.split(".")[0])[name]
    contract.is_enforced = True
    lab.enter()
    # Agents save with fsync: on a busy disk it takes seconds, and then they are rightly silent.
    lab.command(["mount", "-t", "tmpfs", "-o", "mode=0755", "tmpfs", tempfile.gettempdir()])
    with lab.Lab(snooping=True) as ground:
        try:
            test(ground)
            case.leave_orderly(ground)
        except case.Skip as reason:
            print(reason)
            return SKIPPED
        except Exception:  # whatever it is, the test failed and the logs say more
            traceback.print_exc(file=sys.stdout)
            print(ground.logs(LOG_LINES_MAX))
            return 1
    return 0


def run_apart(folder, name):
    """Starts one test as a process; gives its name, status, output, seconds and CPU seconds."""
    start = time.monotonic()
    limit_s = getattr(tests_of(name.split(".")[0])[name], "limit_s", TEST_LIMIT_S)
    argv = ["setpriv", "--pdeathsig", "KILL", *lab.unshare_command(), sys.executable,
            str(folder / "run"), "--one", name]
    # Its files are in a directory of ours, which goes even when the test has to be killed.
    with tempfile.TemporaryDirectory(prefix="yoke-test-", ignore_cleanup_errors=True) as files, \
            subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                             stderr=subprocess.STDOUT, text=True, errors="replace",
                             env={**os.environ, "TMPDIR": files}) as process:
        watchdog = threading.Timer(limit_s, os.kill, [process.pid, signal.SIGKILL])  # its hosts and programs end with it
        watchdog.daemon = True
        watchdog.start()
        output = process.stdout.read()
        watchdog.cancel()
        _, ending, usage = os.wait4(process.pid, 0)  # the usage includes the programs that the test has collected
        status = process.returncode = os.waitstatus_to_exitcode(ending)
    seconds = time.monotonic() - start
    if seconds >= limit_s:
        status, output = 1, f"{output}\nnot done after {limit_s} s"
    return name, status, output.strip(), seconds, usage.ru_utime + usage.ru_stime


def report(name, status, output, seconds, cpu_s=None):
    word = {0: "ok  ", SKIPPED: "skip"}.get(status, "FAIL")
    times = f"{seconds:.1f} s" if cpu_s is None else f"{seconds:.1f} s, CPU {cpu_s:.1f} s"
    if word == "FAIL":
        print(f"{output}\nFAIL {name} ({times})", flush=True)
    else:
        print(f"{word} {name} ({times}){': ' + output if output else ''}", flush=True)
    return word


def is_named(folder, test, name):
    theme = test.split(".")[0]
    return name == theme or (not (folder / f"{name}.py").exists() and name in test)


def run_all(folder, names, workers, only_light):
    tests = all_tests(folder)
    chosen = [t for t in tests if not names or any(is_named(folder, t, n) for n in names)]
    if not chosen:
        print(f"no test is named like {' or '.join(names)}; see --list")
    elif problem := lab.namespace_problem():
        themes = ", ".join(sorted({test.split(".")[0] for test in chosen}))
        print(f"skip {len(chosen)} tests of tests/{folder.name} ({themes}): {problem}")
        print(f"0 passed, 0 failed, {len(chosen)} skipped")
        return 0
    else:
        lab.enter()
    together = [t for t in chosen if not getattr(tests[t], "alone", only_light and not getattr(tests[t], "light", False))]
    together.sort(key=lambda t: not getattr(tests[t], "early", False))
    words = []
    with concurrent.futures.ThreadPoolExecutor(workers) as pool:
        for done in concurrent.futures.as_completed([pool.submit(run_apart, folder, t) for t in together]):
            words.append(report(*done.result()))
    for name in (t for t in chosen if t not in together):
        words.append(report(*run_apart(folder, name)))
    passed, failed, skipped = (words.count(w) for w in ("ok  ", "FAIL", "skip"))
    failed += not chosen
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0


def main(program, workers, only_light=False):
    """The whole of a program `run` beside the tests; `workers`: how many at a time. With `only_light`, a test runs alone
    unless it is marked with case.light."""
    folder = pathlib.Path(program).resolve().parent
    parser = argparse.ArgumentParser(description=__doc__, prog=program,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--list", action="store_true", help="only the names")
    parser.add_argument("--workers", type=int, default=workers)
    parser.add_argument("--one", help=argparse.SUPPRESS)
    parser.add_argument("names", nargs="*")
    args = parser.parse_args()
    if args.one:
        return run_one(args.one)
    if args.list:
        print("\n".join(all_tests(folder)))
        return 0
    return run_all(folder, args.names, args.workers, only_light)
