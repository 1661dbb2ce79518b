"""Chooses the stages and tests for --only and --since."""

import dataclasses
import re
import shlex

import tree
from stage import Stage, matches

# The selected stages, each with names or parts of names of its tests. No names select the whole stage.
Selection = dict[Stage, list[str]]
TEST_NAME = re.compile(r"\w[\w./-]*")


class SelectionError(Exception):
    """The command line names something that does not exist."""


def full(stages: list[Stage], long: bool) -> Selection:
    """Without the steps that another stage runs."""
    return {stage: [] for stage in stages if not stage.step_of and (long or not stage.long)}


def only(stages: list[Stage], words: list[str]) -> Selection:
    chosen: Selection = {}
    for word in words:
        name, slash, test = word.partition("/")
        named = [stage for stage in stages if name and name in (stage.name, stage.group)]
        if not named:
            raise SelectionError(f"--only {word}: no such stage; tests/all --long --list prints the stages")
        if slash and not TEST_NAME.fullmatch(test):
            raise SelectionError(f"--only {word}: expected STAGE or STAGE/TEST, such as image/dhcp")
        for stage in named:
            if slash and "{tests}" not in stage.command:
                raise SelectionError(f"--only {word}: {stage.name} has no separate tests; use --only {stage.name}")
            is_whole = not slash or chosen.get(stage) == []
            chosen[stage] = [] if is_whole else [*chosen.get(stage, []), test]
    return chosen


def concerns(expression: str, source: tree.Source) -> bool:
    rigs = {word for word in expression.split("|") if matches(tree.RIGS, word)}
    return bool(rigs & source.reads or re.search(expression, source.path + tree.text(source.path)))


def affected(stage: Stage, path: str, focus: dict[str, str]) -> set[str] | None:
    """The names of the stage's test files that a change to the path affects, or None for the whole stage."""
    sources = tree.sources(stage)
    readers = {source.name for source in sources if path in source.reads}
    if matches(stage.scans, path):
        return None
    if not matches(stage.paths, path) or any(source.path == path for source in sources):
        return readers
    if not sources or matches(stage.subject, path):
        return None
    if stage.runner and matches(tree.RIGS, path) and path in tree.files():
        return readers
    for pattern, expression in focus.items():
        if matches(pattern, path):
            return readers | {source.name for source in sources if concerns(expression, source)}
    return None


def since(stages: list[Stage], focus: dict[str, str], commit: str, changed: list[str]) -> Selection:
    """Each path must be in some row. Of a stage that has steps, only steps are chosen."""
    chosen: Selection = {}
    divided = {name for stage in stages for name in stage.step_of.split()}
    for stage in (stage for stage in stages if stage.name not in divided):
        found = {path: affected(stage, path, focus) for path in changed}
        names = sorted(set().union(*filter(None, found.values())))
        if None in found.values():
            if stage.incremental:
                existing = [path for path in changed if found[path] is None and path in tree.files()]
                stage = dataclasses.replace(
                    stage, command=stage.incremental.format(since=shlex.quote(commit), changed=shlex.join(existing))
                )
            chosen[stage] = []
        elif "{tests}" not in stage.command and names:
            chosen[stage] = []
        elif tests := tests_in(stage, names):
            chosen[stage] = tests
    return chosen


def tests_in(stage: Stage, names: list[str]) -> list[str]:
    """What the stage runs of these files. A file of helpers has no tests."""
    sources = [source for source in tree.sources(stage) if source.name in names]
    if not stage.default:
        return sorted(source.name for source in sources if not source.path.endswith(".py") or tree.tests(source))
    tests = [test for source in sources for test in tree.tests(source)]
    return [word for word in stage.default.split() if any(word in test for test in tests)]


def expand(names: list[str], listed: list[str]) -> list[str]:
    """The listed tests that the names select. A name is a test, its file, or else a part of a test's name."""
    found: set[str] = set()
    for name in names:
        tests = [test for test in listed if name in (test, test.split(".")[0])] or [
            test for test in listed if name in test
        ]
        if not tests:
            raise SelectionError(f"no test is named like {name}")
        found.update(tests)
    return [test for test in listed if test in found or not names]
