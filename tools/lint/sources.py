"""Finds the source files of the repository in the current directory."""

import enum
import functools
import glob
import pathlib
import re
import subprocess


class Language(enum.Enum):
    C = enum.auto()
    PYTHON = enum.auto()
    JAVASCRIPT = enum.auto()


SUFFIXES = {
    ".c": Language.C,
    ".h": Language.C,
    ".py": Language.PYTHON,
    ".js": Language.JAVASCRIPT,
    ".cjs": Language.JAVASCRIPT,
    ".mjs": Language.JAVASCRIPT,
}
INTERPRETERS = {"python": Language.PYTHON, "node": Language.JAVASCRIPT}
EXEMPT_LIST = "tools/lint/exempt.txt"


def git(*arguments: str) -> bytes:
    return subprocess.run(["git", *arguments], capture_output=True, check=True).stdout


def decode(data: bytes) -> str:
    return data.decode(errors="surrogateescape")


def read(path: str) -> str:
    return decode(pathlib.Path(path).read_bytes())


def language(path: str, text: str) -> Language | None:
    if shebang := re.match(r"#!.*\b(python|node)", text):
        return INTERPRETERS[shebang[1]]
    return SUFFIXES.get(pathlib.Path(path).suffix)


@functools.cache
def files() -> list[str]:
    """Includes files that are not committed yet. Without a repository, all files outside build/."""
    try:
        paths = decode(git("ls-files", "-z", "--cached", "--others", "--exclude-standard")).split("\0")
    except subprocess.CalledProcessError:
        paths = []
    paths = [path for path in paths if path] or [
        path for top in glob.glob("*") if top != "build" for path in [top, *glob.glob(f"{top}/**", recursive=True)]
    ]
    return [path for path in paths if pathlib.Path(path).is_file() and not pathlib.Path(path).is_symlink()]


@functools.cache
def working_tree() -> dict[str, str]:
    """The text of each source file by path."""
    texts = {path: read(path) for path in files()}
    return {path: text for path, text in texts.items() if language(path, text)}


def exempt() -> set[str]:
    """The files whose code dates from release 0.1.0."""
    return set(read(EXEMPT_LIST).splitlines())


def has_commit(commit: str) -> bool:
    """False in a tarball, even one unpacked inside a repository, and in a clone that is too shallow."""
    try:
        git("cat-file", "-e", f"{commit}^{{commit}}")
        return not git("rev-parse", "--show-prefix").strip()
    except subprocess.CalledProcessError:
        return False


def changed_since(commit: str) -> set[str]:
    """The paths that differ from the commit, including files that are not committed yet."""
    return set(
        decode(
            git("diff", "--name-only", "--no-renames", "-z", commit, "--")
            + git("ls-files", "-z", "--others", "--exclude-standard")
        ).split("\0")[:-1]
    )
