"""What the Makefile knows of the source: the versions that it requires, and the groups in src.

The groups are include roots, so their names appear neither in an #include nor in build/.
"""

import pathlib
import re

SRC = pathlib.Path(__file__).resolve().parents[2] / "src"
GROUPS = re.findall(r"^SOURCE_GROUPS := (.*)", (SRC.parent / "Makefile").read_text(encoding="utf-8"), re.MULTILINE)[
    0
].split()
VERSIONS = dict(re.findall(r"^(\w+)=(.*)", (SRC.parent / "tools/versions").read_text(encoding="utf-8"), re.MULTILINE))


def roots(src: pathlib.Path = SRC) -> list[pathlib.Path]:
    return [src, *(src / group for group in GROUPS)]


def include_flags(src: pathlib.Path = SRC) -> list[str]:
    return [f"-I{root}" for root in roots(src)]


def folders(src: pathlib.Path = SRC) -> list[pathlib.Path]:
    """The folders that an #include can start with."""
    return sorted(path for root in roots(src) for path in root.glob("*") if path.is_dir() and path not in roots(src))


def include_name(path: pathlib.Path, src: pathlib.Path = SRC) -> pathlib.Path:
    """For example, base/file.h for src/lib/base/file.h."""
    name = path.relative_to(src)
    return name.relative_to(name.parts[0]) if name.parts[0] in GROUPS else name
