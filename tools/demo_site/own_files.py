"""Turns the words that tools/try is given into the inputs of its sources."""

import dataclasses
import os
import re
import shlex
import stat
import urllib.parse

from foreground import Refusal

NAME_MAX = 40
FULL_HD = 1920 * 1080
CACHE_MB = 500  # of one source; /tmp may be in memory
NAME_HELP = """check the name; in FILES, write FILES="'my film.mp4' Tom\\'s.pdf", and a folder in place of *"""
QUOTED = re.compile(r"""\\.|'[^']*'|"(?:\\.|[^"\\])*\"""", re.DOTALL)


@dataclasses.dataclass(frozen=True)
class Input:
    label: str  # for messages; without a URL's login and path
    name: str
    driver: dict[str, object]


def unescape(quoted: re.Match[str]) -> str:
    """Removes the backslashes that a shell removes and shlex keeps."""
    if quoted[0].startswith("'"):
        return quoted[0]
    plain = {"\\\n": "", "\\$": "$", "\\`": "`"}
    return re.sub(r"\\.", lambda pair: plain.get(pair[0], pair[0]), quoted[0], flags=re.DOTALL)


def split(text: str) -> list[str]:
    """By the shell's quoting rules. The name of a single file needs no quotes."""
    try:
        words = shlex.split(QUOTED.sub(unescape, text))
    except ValueError:
        words = None
    if os.path.exists(text) and not (words and all(map(os.path.exists, words))):
        return [text]
    if words is None:
        raise Refusal("FILES: a quote or backslash is not closed; write a name such as Tom's.mp4 as Tom\\'s.mp4")
    return words


def printable(text: str) -> str:
    return "".join(letter if letter.isprintable() else "?" for letter in text)


def name_of(text: str) -> str:
    return " ".join(printable(text).split())[:NAME_MAX].strip() or "Source"


def read_path(word: str) -> Input:
    path = os.path.abspath(word if os.path.lexists(word) else os.path.expanduser(word))
    label, name = printable(word), name_of(os.path.basename(path))
    try:
        mode = os.stat(path).st_mode
    except OSError as error:
        raise Refusal(f"{printable(path)}: {error.strerror}; {NAME_HELP}") from None
    if stat.S_ISCHR(mode):
        return Input(label, name, {"source": f"capture:{path}", "size": "auto"})
    if not (stat.S_ISREG(mode) or stat.S_ISDIR(mode)):
        raise Refusal(f"{label}: is not a file, folder or capture device; give one of those, or a stream's URL")
    return Input(label, name, {"source": f"file:{path}", "max_pixels": FULL_HD, "cache_mb": CACHE_MB})


def read_url(url: str) -> Input:
    """With a size, the stream is encoded again, so that every browser can play it."""
    scheme, _, rest = url.partition("://")
    host = re.split(r"[/?#]", rest.rpartition("@")[2])[0]
    return Input(printable(f"{scheme}://{host}"), name_of(host), {"source": url, "size": "auto"})


def read(word: str) -> Input:
    if not word:
        raise Refusal("a file name is empty; remove its quotes")
    if word == "test":
        return Input(word, "Test pattern", {"source": word})
    if word.startswith("file://"):  # as a file manager copies it
        given = read_path(urllib.parse.unquote(word.removeprefix("file://")))
    elif re.match(r"[A-Za-z]+://", word):
        given = read_url(word)
    else:
        given = read_path(word if os.path.lexists(word) else re.sub(r"^(file|capture):(?=.)", "", word))
    if re.search("[\ud800-\udfff]", str(given.driver["source"])):
        raise Refusal(f"{given.label}: the path is not valid UTF-8; rename it")
    return given
