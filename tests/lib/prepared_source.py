"""A file source with a cache, whose markers tell which frames were stored ones."""

import itertools
import pathlib

from file_source import FileSource, ffmpeg

MARKER = b"yoke\x01"
ANSWERS_REQUESTS = 2


def is_stored(packet):
    """None for a packet that is not a marker."""
    return not packet[9] & ANSWERS_REQUESTS if packet[1:3] == b"\x1f\xff" and packet[4:9] == MARKER else None


def copies(cache):
    return [path for path in cache.iterdir() if path.name != "part"]


def descendants(pid):
    """Process IDs by name."""
    found = {}
    try:
        for child in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            found |= {pathlib.Path(f"/proc/{child}/comm").read_text().strip(): int(child)} | descendants(child)
    except (FileNotFoundError, ProcessLookupError):
        pass
    return found


class PreparedSource(FileSource):
    def __init__(self, path, cache, *options, **settings):
        cache.mkdir(parents=True, exist_ok=True)
        self.cache = cache
        super().__init__(path, f"cache={cache}", *options, **settings)

    def kinds(self, first=0):
        """ "stored" or "live" for each complete frame from that one on."""
        return [
            "stored" if next(kind for kind in map(is_stored, self.packets[start:end]) if kind is not None) else "live"
            for start, end in itertools.pairwise(self.starts[first:])
        ]

    def wait_kind(self, kind):
        """Returns the number of the first such frame from now on."""
        first = len(self.starts)
        return (
            first
            + self.wait(f"a {kind} frame", lambda: kind in (kinds := self.kinds(first)) and [kinds.index(kind)])[0]
        )

    def decode_strictly(self):
        ffmpeg("-xerror -err_detect explode -f mpegts -i - -f null", data=self.recording())
