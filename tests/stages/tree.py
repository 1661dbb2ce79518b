"""The files of the checkout in the current directory, and which of them each stage reads."""

import dataclasses
import functools
import hashlib
import os
import pathlib
import re
import subprocess

from stage import Stage, matches

MODULES = "tests/* tools/demo_site/*"
RIGS = "tests/lib/*.py tests/preload/*.c"  # those whose users can be found
DEMOS = "tools/demo* tools/try"  # they import rigs too
IMPORT = re.compile(r"^\s*(?:from|import) (\w+)", re.MULTILINE)
STRING = re.compile(r"""(?<=["'])[\w./-]+(?=["'])""")


def git(*arguments: str) -> list[str]:
    """Runs a command that ends each name with NUL."""
    return os.fsdecode(subprocess.run(["git", *arguments], capture_output=True, check=True).stdout).split("\0")[:-1]


def changed_since(commit: str) -> list[str]:
    """Includes changes that are not committed, new files, and both names of a renamed file."""
    return sorted(
        {
            *git("diff", "--name-only", "--no-renames", "-z", f"{commit}^{{commit}}", "--"),
            *git("ls-files", "-z", "--others", "--exclude-standard"),
        }
    )


@functools.cache
def files() -> frozenset[str]:
    try:
        paths = git("ls-files", "-z", "--cached", "--others", "--exclude-standard")
    except (OSError, subprocess.CalledProcessError):  # an unpacked archive, or git is not installed yet
        paths = []
    paths = paths or [
        str(path)
        for top in pathlib.Path().iterdir()
        if top.name not in ("build", ".git")
        for path in (top, *top.rglob("*"))
    ]
    return frozenset(filter(os.path.isfile, paths))


@functools.cache
def text(path: str) -> str:
    return pathlib.Path(path).read_text(errors="replace")


@functools.cache
def modules_named(name: str) -> frozenset[str]:
    return frozenset(path for path in files() if path.endswith(f"/{name}.py") and matches(MODULES, path))


def imports(path: str) -> set[str]:
    """A module is beside the file or in tests/lib. Otherwise, it may be any file of its name."""
    found: set[str] = set()
    for name in IMPORT.findall(text(path)):
        own, shared = (f"{folder}/{name}.py" for folder in (os.path.dirname(path), "tests/lib"))
        found |= files() & {own} or files() & {shared} or modules_named(name)
    return found


@functools.cache
def strings(path: str) -> set[str]:
    return set(STRING.findall(text(path)))


@functools.cache
def uses(path: str) -> set[str]:
    """The modules that a file imports, and the rigs, preloaded libraries and demos that its strings name."""
    found = imports(path)
    for string in strings(path):
        name = os.path.basename(string)
        candidates = {string, f"tests/lib/{name}", f"tests/preload/{name.removesuffix('.so')}.c"}
        found |= {file for file in files() & candidates if matches(f"{RIGS} {DEMOS}", file)}
    return found


@dataclasses.dataclass(frozen=True)
class Source:
    """A file of tests."""

    path: str
    name: str
    reads: frozenset[str]  # itself, its runner, what they use, and the strings in those files that may be paths


@functools.cache
def sources(stage: Stage) -> list[Source]:
    found = []
    for path in sorted(path for path in files() if matches(stage.sources, path)):
        modules = added = files() & {path, stage.runner}
        while added := frozenset().union(*map(uses, added)) - modules:
            modules |= added
        found.append(Source(path, pathlib.Path(path).stem, modules.union(*map(strings, modules))))
    return found


def tests(source: Source) -> list[str]:
    """Read from the text, because importing it may need packages. Chromium stands for all browsers of a test."""
    names = re.findall(r"def test_(\w+)", text(source.path))
    names += [f"{name}_in_chromium" for name in re.findall(r"@in_\w*browsers.*\ndef (\w+)", text(source.path))]
    return [f"{source.name}.{name}" for name in names]


def is_in_no_row(stages: list[Stage], path: str) -> bool:
    return not any(matches(stage.paths, path) for stage in stages)


def inputs(stage: Stage) -> set[str]:
    read = frozenset().union(*(source.reads for source in sources(stage)))
    return {path for path in files() if path in read or matches(stage.paths, path) or matches(stage.scans, path)}


def stamp(path: str) -> tuple[int, int] | None:
    try:
        status = os.stat(path)
    except FileNotFoundError:
        return None
    return status.st_ctime_ns, status.st_size


def digest(path: str) -> str:
    return f"{hashlib.sha256(pathlib.Path(path).read_bytes()).hexdigest()} {os.access(path, os.X_OK)}"


class Snapshot:
    """The files when the run started. A late stage may test programs that an early one built from them."""

    def __init__(self, stages: list[Stage], used: list[Stage]) -> None:
        self.stamps = {path: stamp(path) for path in files()}
        self.digests = {path: digest(path) for path in files()}
        common = {path for path in files() if is_in_no_row(stages, path)}
        self.inputs = {stage.name: sorted(common | inputs(stage)) for stage in used}

    def key(self, stage: Stage) -> str:
        return hashlib.sha256(
            repr([(path, self.digests[path]) for path in self.inputs.get(stage.name, [])]).encode()
        ).hexdigest()

    def is_current(self, stage: Stage) -> bool:
        return all(stamp(path) == self.stamps[path] for path in self.inputs.get(stage.name, []))
