"""Remembers the checks that passed, in $YOKE_CACHE/lint. Without that variable, nothing is stored.

A key covers the linter's version, this tool with its configuration, and the name and content of every file that
the check reads. Names are relative to the repository, so that checkouts can share the folder.
"""

import functools
import hashlib
import os
import pathlib
import subprocess
import time
from collections.abc import Iterable

from source_tree import VERSIONS
from toolchain import HERE

FOLDER = pathlib.Path(os.environ["YOKE_CACHE"], "lint").absolute() if os.environ.get("YOKE_CACHE") else None
START_NS = time.time_ns()


@functools.cache
def digest(path: str) -> str:
    return hashlib.sha256(pathlib.Path(path).read_bytes()).hexdigest()


@functools.cache
def options(program: str) -> str:
    version = subprocess.run([program, "--version"], capture_output=True, text=True, check=False).stdout
    tool = [digest(str(path)) for path in sorted(HERE.iterdir()) if path.is_file()]
    return repr([version, tool, VERSIONS, bool(os.environ.get("LINT_QUICK"))])


class Entry:
    """The result of one linter for one file."""

    def __init__(self, program: str, path: str, inputs: Iterable[str]) -> None:
        self.inputs = sorted(inputs)
        self.marker = None
        if FOLDER:
            key = repr([options(program), path, [(name, digest(name)) for name in self.inputs]])
            self.marker = FOLDER / hashlib.sha256(key.encode()).hexdigest()

    def has_passed(self) -> bool:
        return self.marker is not None and self.marker.exists()

    def store_pass(self) -> None:
        # If a file was edited during the run, the linter may have read other content than the key describes.
        if self.marker and all(os.path.exists(name) and os.stat(name).st_ctime_ns < START_NS for name in self.inputs):
            self.marker.parent.mkdir(parents=True, exist_ok=True)
            self.marker.touch()
