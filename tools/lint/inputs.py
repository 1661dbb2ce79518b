"""Lists the files that a linter reads when it checks a file. A list may be too long, but never too short."""

import functools
import glob
import os
import re

import source_tree
import sources

INCLUDE_PATH = ["src", *(f"src/{group}" for group in source_tree.GROUPS), "tests", "bench"]
SYSTEM_INCLUDE_PATH = ["/usr/local/include", *glob.glob("/usr/include/*-linux-*"), "/usr/include"]
INCLUDE = re.compile(r'^\s*#\s*include(?:_next)?\s*["<]([^">]+)', re.MULTILINE)
# Folders that scripts add to sys.path.
PYTHON_PATH = [
    "tests/lib",
    "tests/browser",
    "tests/lab",
    "tests/netns",
    "tests/vectors",
    "tests/upgrade",
    "tests/gateway",
    "tests/present",
    "tools/demo_site",
    "tools/lint",
]


def itself(path: str) -> set[str]:
    return {path}


@functools.cache
def find_header(folder: str, name: str) -> list[str]:
    paths = (os.path.normpath(os.path.join(each, name)) for each in [folder, *INCLUDE_PATH, *SYSTEM_INCLUDE_PATH])
    return [path for path in paths if os.path.isfile(path)]


@functools.cache
def included_by(path: str) -> set[str]:
    return {
        header for name in INCLUDE.findall(sources.read(path)) for header in find_header(os.path.dirname(path), name)
    }


def with_headers(path: str) -> set[str]:
    """Follows every #include, whatever its condition. That is much faster than running the preprocessor."""
    found, added = {path}, {path}
    while added := set().union(*map(included_by, added)) - found:
        found |= added
    return found


@functools.cache
def files_below(prefixes: tuple[str, ...], suffixes: tuple[str, ...]) -> set[str]:
    return {path for path in sources.files() if path.startswith(prefixes) and path.endswith(suffixes)}


def with_modules(path: str) -> set[str]:
    return {path} | files_below((f"{os.path.dirname(path)}/".lstrip("/"), *PYTHON_PATH), (".py",))


def with_scripts(path: str) -> set[str]:
    suffixes = (".js", ".cjs", ".mjs")
    page = files_below(("src/page/",), suffixes)
    return {path} | (page if path in page else files_below(("",), suffixes) - page)
