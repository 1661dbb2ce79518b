"""Runs tests in namespaces, several at a time, and adds them up.

The program beside the tests calls main(); each test, a function test_RULE of a file there, is a process
of its own. NAME on the command line is a theme (pairing), a test (pairing.late_producer) or a part of either.
The files of a failed test stay in build/failed. FAIL_FAST=1 stops at the first failure.
The last line is the sum: N passed, N failed, N skipped.
"""

import argparse
import contextlib
import faulthandler
import gc
import importlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback

# Each run would otherwise compile the test library again.
sys.pycache_prefix = str(pathlib.Path(__file__).resolve().parents[2] / os.environ.get("BUILD", "build") / "pycache")
sys.dont_write_bytecode = False

import case
import contract
import lab

SKIPPED = 77  # exit status of one test
TEST_LIMIT_S = 600 * lab.PATIENCE
LOG_LINES_MAX = 120  # of each log that a failed test shows
POLL_S = 0.02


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


def run_one(test):
    """In a process of its own: runs the test and gives its exit status. Its files stay."""
    contract.is_enforced = True
    ground = lab.Lab(snooping=True)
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
    finally:
        ground.end_processes()
    return 0


class Child:
    """One test in a fork of the runner, which has imported it already. The runner must have no threads."""

    def __init__(self, suite, name, test):
        self.name, self.start, self.limit_s = name, time.monotonic(), getattr(test, "limit_s", TEST_LIMIT_S)
        self.kept = lab.BUILD / "failed" / suite / name
        self.output = os.fdopen(os.memfd_create(name), "r", errors="replace")
        # The folder is the runner's, so that it outlasts a test that has to be killed. $TMPDIR may be too long for sockets.
        self.folder = tempfile.TemporaryDirectory(prefix="yoke-test-", dir="/tmp", ignore_cleanup_errors=True)
        # Agents save with fsync: on a busy disk it takes seconds, and then they are rightly silent.
        lab.command(["mount", "-t", "tmpfs", "-o", "mode=0755", "tmpfs", self.folder.name])
        sys.stdout.flush()
        self.pid = os.fork()
        if self.pid == 0:
            self.be_test(test)

    def be_test(self, test):
        status = 1
        try:
            os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
            output = os.open(f"/proc/self/fd/{self.output.fileno()}", os.O_WRONLY | os.O_APPEND)
            os.dup2(output, 1)
            os.dup2(output, 2)
            faulthandler.enable()  # for lab.abort
            tempfile.tempdir = os.environ["TMPDIR"] = self.folder.name
            lab.enter_forked()
            status = run_one(test)
        except BaseException:
            traceback.print_exc()
        finally:
            sys.stdout.flush()
            os._exit(status)

    def is_late(self):
        return time.monotonic() - self.start >= self.limit_s

    def keep_files(self):
        """Returns a line that says where they are."""
        with contextlib.suppress(OSError):
            self.kept.parent.mkdir(parents=True, exist_ok=True)
        done = subprocess.run(["cp", "-rT", "--preserve=timestamps", self.folder.name, self.kept], capture_output=True, text=True, check=False)
        return f"The test's files are in {self.kept}" + (f", except: {done.stderr.strip()}" if done.returncode != 0 else "")

    def finish(self, status, cpu_s):
        """Reports the test, whose process has ended."""
        seconds, lines = time.monotonic() - self.start, [self.output.read().strip()]
        if self.is_late():
            status = 1
            lines.append(f"not done after {self.limit_s} s")
        shutil.rmtree(self.kept, ignore_errors=True)
        if status not in (0, SKIPPED):
            lines.append(self.keep_files())
        self.close()
        return report(self.name, status, "\n".join(lines), seconds, cpu_s)

    def close(self):
        self.output.close()
        lab.command(["umount", "--lazy", self.folder.name])
        self.folder.cleanup()


def wait_for_one(running):
    """Removes the next test that ends from `running`, a dict by process ID, and reports it."""
    while True:
        pid, ending, usage = os.wait4(-1, os.WNOHANG)  # the usage includes the programs that the test has collected
        if pid in running:
            return running.pop(pid).finish(os.waitstatus_to_exitcode(ending), usage.ru_utime + usage.ru_stime)
        if pid == 0:
            for child in filter(Child.is_late, running.values()):
                lab.abort(child.pid)  # its hosts and programs end with it
            time.sleep(POLL_S)


def run_together(suite, tests, workers):
    """Runs the tests, a dict by name, so many at a time. Yields the word of each result."""
    waiting, running = list(tests), {}
    try:
        while waiting or running:
            while waiting and len(running) < workers:
                name = waiting.pop(0)
                child = Child(suite, name, tests[name])
                running[child.pid] = child
            yield wait_for_one(running)
    finally:
        for child in running.values():
            os.kill(child.pid, signal.SIGKILL)
            os.waitpid(child.pid, 0)
            child.close()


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


def run_chosen(suite, tests, workers, only_light):
    """Yields the word of each result."""
    together = [t for t in tests if not getattr(tests[t], "alone", only_light and not getattr(tests[t], "light", False))]
    together.sort(key=lambda t: not getattr(tests[t], "early", False))
    gc.freeze()  # or each fork would copy all memory when it collects garbage
    yield from run_together(suite, {t: tests[t] for t in together}, workers)
    yield from run_together(suite, {t: tests[t] for t in tests if t not in together}, 1)


def run_all(folder, names, workers, only_light, is_exact=False, excludes=False):
    if not (problem := lab.namespace_problem()):
        lab.enter()
    tests = all_tests(folder)
    named = {n: [t for t in tests if (t == n if is_exact else is_named(folder, t, n))] for n in names}
    chosen = {t: tests[t] for t in tests if not names or any(t in found for found in named.values()) != excludes}
    if unknown := [n for n in names if not named[n]]:
        print(f"FAIL {folder.name}: no test is named like {' or '.join(unknown)}; see --list")
        print("0 passed, 1 failed, 0 skipped")
        return 1
    if problem:
        themes = ", ".join(sorted({test.split(".")[0] for test in chosen}))
        print(f"skip {len(chosen)} tests of tests/{folder.name} ({themes}): {problem}")
        print(f"0 passed, 0 failed, {len(chosen)} skipped")
        return 0
    words = []
    with contextlib.closing(run_chosen(folder.name, chosen, workers, only_light)) as results:
        for word in results:
            words.append(word)
            if word == "FAIL" and lab.FAILS_FAST:
                break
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
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--exactly", action="store_true", help="each name is a test's whole name")
    choice.add_argument("--except", dest="excludes", action="store_true", help="run what --exactly leaves out")
    parser.add_argument("names", nargs="*")
    args = parser.parse_args()
    if args.workers < 1:
        parser.error(f"--workers {args.workers}: needs a number above 0")
    if args.list:
        print("\n".join(all_tests(folder)))
        return 0
    return run_all(folder, args.names, args.workers, only_light, args.exactly or args.excludes, args.excludes)
