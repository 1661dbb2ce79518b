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


def affected(stage: Stage, path: str, focus: dict[str, str]) -> set[str] | None:
    """The names of the stage's test files that a change to the path affects, or None for the whole stage."""
    sources = tree.sources(stage)
    readers = {source.name for source in sources if path in source.reads}
    if matches(stage.scans, path):
        return None
    if not matches(stage.paths, path) or any(source.path == path for source in sources):
        return readers
    for pattern, expression in focus.items():
        if sources and matches(pattern, path):
            return readers | {
                source.name for source in sources if re.search(expression, source.path + tree.text(source.path))
            }
    return None


def since(stages: list[Stage], focus: dict[str, str], commit: str, changed: list[str]) -> Selection:
    """Each path must be in some row. Of a stage that has steps, only steps are chosen."""
    chosen: Selection = {}
    divided = {stage.step_of for stage in stages}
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
        elif names := [name for name in names if has_tests(stage, name)]:
            chosen[stage] = [test for test in stage.default.split() if test.split(".")[0] in names] or names
    return chosen


def has_tests(stage: Stage, name: str) -> bool:
    """False for a file of helpers, and for one that the stage does not run."""
    source = next(source for source in tree.sources(stage) if source.name == name)
    files = [test.split(".")[0] for test in stage.default.split()]
    return name in (files or [name]) and (not source.path.endswith(".py") or "def test_" in tree.text(source.path))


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
