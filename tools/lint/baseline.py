"""Decides which files are exempt because their code existed at the baseline commit.

A file at a new path is exempt if most of its code was moved there, that is, it is gone from the baseline file
that had it. A copy is therefore new. Code is compared as shingles (overlapping runs of tokens) without comments
and imports, so reformatting and changed include paths make no difference.
"""

import collections
import dataclasses
import functools
import io
import re
import subprocess

from sources import Language, decode, git, language

COMMIT = "9424c8339f19b8dc1ccc238ee98ec955fdb41dce"
SHINGLE_TOKENS = 6
# A shingle found in this many baseline files is boilerplate, which alone does not prove a move.
BOILERPLATE_FILES = 3
DISTINCTIVE_SHINGLES_MIN = 3

TOKEN = r"""("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|\w+|\S)"""
PYTHON_TOKENS = re.compile(r'#.*|^"""[\s\S]*?"""|^(?:import|from) .*|' + TOKEN, re.MULTILINE)
C_AND_JS_TOKENS = re.compile(r'//.*|/\*[\s\S]*?\*/|^(?:#include|#pragma|#!|"use strict").*|' + TOKEN, re.MULTILINE)

Shingle = int  # the hash of its tokens


@dataclasses.dataclass
class Candidate:
    """One version of a file at a new path."""

    path: str
    text: str

    @property
    def code(self) -> collections.Counter[Shingle]:
        return shingles(self.path, self.text)


def is_available(commit: str) -> bool:
    """False in a tarball, even one unpacked inside a repository, and in a clone that is too shallow."""
    try:
        git("cat-file", "-e", f"{commit}^{{commit}}")
        return not git("rev-parse", "--show-prefix").strip()
    except subprocess.CalledProcessError:
        return False


@functools.cache
def shingles(path: str, text: str) -> collections.Counter[Shingle]:
    pattern = PYTHON_TOKENS if language(path, text) is Language.PYTHON else C_AND_JS_TOKENS
    tokens: list[str] = list(filter(None, pattern.findall(text)))
    return collections.Counter(map(hash, zip(*(tokens[start:] for start in range(SHINGLE_TOKENS)), strict=False)))


def read_blobs(blobs: dict[str, str]) -> dict[str, str]:
    """Maps path -> object ID to path -> text, for source files only."""
    stream = io.BytesIO(git("cat-file", "--batch", stdin="".join(f"{blob}\n" for blob in blobs.values()).encode()))
    texts = {}
    for path in blobs:
        size = int(stream.readline().split()[2])
        texts[path] = decode(stream.read(size + 1)[:-1])
    return {path: text for path, text in texts.items() if language(path, text)}


def first_versions(commit: str, blobs: dict[str, str]) -> dict[str, str]:
    """The object ID that each file started with, so that later edits do not end an exemption."""
    first = dict(blobs)
    log = git("log", "--reverse", "--topo-order", "--format=", "--raw", "-z", "--no-abbrev", "-M80%", f"{commit}..HEAD")
    fields = iter(decode(log).split("\0")[:-1])
    for change in fields:
        blob, status = change.split()[3:]
        path = next(fields)
        if status.startswith("R"):
            first[next(fields)] = first.pop(path, blob)
        elif status == "A":
            first[path] = blob
        elif status == "D":
            first.pop(path, None)
    return first


def moved_files(old: dict[str, str], current: dict[str, str], candidates: list[Candidate], wanted: set[str]) -> set[str]:
    deleted = [text for path, text in old.items() if path not in current]
    removed: collections.Counter[Shingle] = collections.Counter()
    for path, text in old.items():
        if current.get(path) != text:
            removed.update(shingles(path, text) - shingles(path, current.get(path, "")))

    def moved_share(candidate: Candidate) -> float:
        if candidate.text in deleted:
            return 1
        code = candidate.code
        return sum(min(code[each], removed[each]) for each in code.keys() & removed.keys()) / max(code.total(), 1)

    if not any(moved_share(candidate) > 0.5 for candidate in candidates if candidate.path in wanted):
        return set()
    candidates = [candidate for candidate in candidates if moved_share(candidate) > 0.5]
    files_with = collections.Counter(shingle for path, text in old.items()
                                     for shingle in shingles(path, text).keys() & removed.keys())
    moved = set()
    # Removed code exempts only one file: the best match.
    for candidate in sorted(candidates, key=lambda each: (-moved_share(each), -each.code.total(), each.path)):
        if candidate.path in moved or moved_share(candidate) <= 0.5:
            continue
        matched = candidate.code & removed
        if candidate.text in deleted:
            deleted.remove(candidate.text)
        elif sum(files_with[shingle] < BOILERPLATE_FILES for shingle in matched) < DISTINCTIVE_SHINGLES_MIN:
            continue
        moved.add(candidate.path)
        removed.subtract(matched)
    return moved


def exempt_files(commit: str, current: dict[str, str], wanted: set[str]) -> set[str]:
    """Those of the wanted files that are exempt. Finding moved code takes seconds, so it is avoided where possible."""
    tree = decode(git("ls-tree", "-r", "-z", commit))
    blobs = {path: blob for blob, path in re.findall(r"blob (\w+)\t([^\0]+)", tree)}
    old = read_blobs(blobs)
    if wanted <= old.keys():
        return wanted
    added = {path: text for path, text in current.items() if path not in old}
    first = read_blobs({path: blob for path, blob in first_versions(commit, blobs).items() if path in added})
    candidates = [Candidate(path, text) for path, text in sorted(added.items() | first.items())]
    return wanted & (old.keys() | moved_files(old, current, candidates, wanted))
