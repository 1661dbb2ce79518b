"""The columns of the table of stages."""

import dataclasses
import fnmatch
import functools
import re


@dataclasses.dataclass(frozen=True)
class Stage:
    """Lists are separated by spaces. In a path pattern, `*` also matches `/`, and a leading `!` excludes."""

    name: str
    # For sh. It is one test, or it ends with its own totals. {tests} becomes the selected tests, or `default`.
    command: str
    packages: str = ""  # groups of tools/deps
    paths: str = ""  # what it depends on
    scans: str = ""  # more of that, but a path that is only scanned still counts as being in no row
    subject: str = ""  # those of its paths that always select all its tests
    long: bool = False  # not part of .ci/run
    group: str = ""  # a second name for --only
    step_of: str = ""  # the stages that run it in a full run; this row serves --only and --since

    default: str = ""
    lister: str = ""  # a command that prints the names of its tests; needed to resume within the stage
    sources: str = ""  # the files of its tests, each named like the tests in it
    runner: str = ""  # the program that imports those files, if they are Python
    incremental: str = ""  # replaces the command with --since; may use {since} and {changed}
    has_pauses: bool = False  # its programs obey YOKE_TEST_PAUSES

    is_setup: bool = False  # runs in every full run, also a resumed one, and in no other
    goals: str = ""  # what make builds first if the setup stages do not run
    output: str = ""  # a folder that it builds for other stages
    needs: str = ""  # the name of such a stage

    # With a value, it runs in the background. Only a stage that asserts no real time gets a value above 0.
    nice: int | None = None
    shares_session: bool = False  # so that the kernel weighs it against each of our processes, not against all together
    builds_nothing: bool = False  # so it can run in the background without the setup stages
    waits_for: str = ""  # background stages that must end first; a pattern


@functools.cache
def expression(patterns: tuple[str, ...]) -> re.Pattern[str]:
    return re.compile("|".join(map(fnmatch.translate, patterns)) or "(?!)")


@functools.cache
def split(patterns: str) -> tuple[re.Pattern[str], re.Pattern[str]]:
    words = patterns.split()
    return (
        expression(tuple(word for word in words if word[0] != "!")),
        expression(tuple(word[1:] for word in words if word[0] == "!")),
    )


def matches(patterns: str, path: str) -> bool:
    included, excluded = split(patterns)
    return bool(included.match(path) and not excluded.match(path))
