"""Reads a screenshot of a box's TV."""

import functools
import itertools
import math
import os
import pathlib
import re
import struct
import subprocess
import zlib
from collections.abc import Iterable

from lab import command

CODE_FONT = "/usr/share/fonts/truetype/dejavu/DejaVuSansMono-Bold.ttf"
CODE_LETTERS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ-"
GRID = 24  # letters are compared at this many points in each direction
TEST_PATTERN_BARS = [(1, 0, 0), (0, 1, 0), (1, 1, 0), (0, 0, 1), (1, 0, 1), (0, 1, 1)]
BRIGHT = bytes(value > 127 for value in range(256))
MAGENTA = b"\xff\0\xff"


def runs(flags: Iterable[bool]) -> list[range]:
    return [range(*match.span()) for match in re.finditer(b"\1+", bytes(flags))]


def split_letters(columns: list[range], height: int) -> list[range]:
    """Wide letters such as R and W touch. No single letter is as wide as the line is high."""
    letters = []
    for run in columns:
        count = min(len(run), math.ceil(len(run) / (0.85 * height)))
        letters += [run[len(run) * part // count : len(run) * (part + 1) // count] for part in range(count)]
    return letters


class Picture:
    def __init__(self, ppm: bytes, path: pathlib.Path = pathlib.Path()) -> None:
        _, size, _, self.pixels = ppm.split(b"\n", 3)
        self.width, self.height = map(int, size.split())
        self.path = path

    def rows(self) -> list[bytes]:
        return [self.pixels[at : at + 3 * self.width] for at in range(0, len(self.pixels), 3 * self.width)]

    def save(self) -> None:
        chunks = (
            b"IHDR" + struct.pack(">IIBBBBB", self.width, self.height, 8, 2, 0, 0, 0),
            b"IDAT" + zlib.compress(b"".join(b"\0" + row for row in self.rows()), 1),
            b"IEND",
        )
        self.path.write_bytes(
            b"\x89PNG\r\n\x1a\n"
            + b"".join(
                struct.pack(">I", len(chunk) - 4) + chunk + struct.pack(">I", zlib.crc32(chunk)) for chunk in chunks
            )
        )

    def text(self) -> str:
        """Of the saved picture, on one line."""
        return " ".join(
            command(["tesseract", self.path, "-", "--psm", "6"], env={**os.environ, "OMP_THREAD_LIMIT": "1"}).split()
        )

    def largest_letters(self) -> list[list[int]]:
        """The shapes in the tallest line of bright text."""
        rows = [row[1::3].translate(BRIGHT) for row in self.rows()]
        line = [rows[y] for y in max(runs(1 in row for row in rows), key=len, default=[])]
        shapes = []
        for columns in split_letters(runs(map(any, zip(*line, strict=True))), len(line)):
            letter = [part for row in line if 1 in (part := row[columns.start : columns.stop])]
            shapes.append(
                [
                    letter[int((y + 0.5) * len(letter) / GRID)][int((x + 0.5) * len(columns) / GRID)]
                    for y, x in itertools.product(range(GRID), repeat=2)
                ]
            )
        return shapes

    def code(self) -> str | None:
        """tesseract expects words, so the random letters of a code are compared with the font instead."""
        known = code_shapes()
        text = "".join(
            min(known, key=lambda letter: sum(map(int.__xor__, shape, known[letter])))
            for shape in self.largest_letters()
        )
        return text if re.fullmatch(r"\w{4}-\w{4}-\w{4}", text) else None

    def is_magenta(self) -> bool:
        return self.pixels.translate(BRIGHT).count(MAGENTA.translate(BRIGHT) * 2) > self.width * self.height / 4

    def is_test_pattern(self) -> bool:
        """Shapes move over the bars, so most rows of each must have its color."""
        rows = self.rows()
        for number, color in enumerate(TEST_PATTERN_BARS):
            at = 3 * int((number + 0.5) * self.width / len(TEST_PATTERN_BARS))
            if sum(row[at : at + 3].translate(BRIGHT) == bytes(color) for row in rows) < len(rows) / 2:
                return False
        return True


def make_magenta(path: pathlib.Path) -> pathlib.Path:
    Picture(b"P6\n320 180\n255\n" + MAGENTA * 320 * 180, path).save()
    return path


@functools.cache
def code_shapes() -> dict[str, list[int]]:
    source = (
        f"color=black:6000x200,drawtext=fontfile={CODE_FONT}:fontsize=128:"
        f"fontcolor=white:y=20:text='{' '.join(CODE_LETTERS)}'"
    )
    ppm = subprocess.run(
        [
            "ffmpeg",
            "-loglevel",
            "error",
            "-f",
            "lavfi",
            "-i",
            source,
            "-frames:v",
            "1",
            "-c:v",
            "ppm",
            "-f",
            "rawvideo",
            "-",
        ],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        check=True,
    ).stdout
    return dict(zip(CODE_LETTERS, Picture(ppm).largest_letters(), strict=True))
