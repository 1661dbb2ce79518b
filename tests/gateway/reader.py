"""The page's side of src/video/gateway/routes.h, without a browser."""

import contextlib
import http.client
import json
import struct
import time

import case
import ticket
from file_source import colour_name, ffmpeg
from lab import DEADLINE_S

REPORT = {
    "sequence": 0,
    "frames": 0,
    "position_ms": 0,
    "dropped_frames": 0,
    "hidden": False,
    "sound_blocked": False,
    "lacks_video_codec": False,
    "lacks_audio_codec": False,
}


def request(host, screen, path, body=None):
    return ticket.request(host, screen.link, path, body)


class Reader:
    def __init__(self, host, screen):
        self.ticket = ticket.Ticket(host, screen.link)
        self.response = self.ticket.request("stream?page=reader")
        case.equal(self.response.status, 200, "the status of the stream")

    def records(self):
        """Yields type, value and bytes, until the stream ends."""
        deadline = time.monotonic() + DEADLINE_S
        with contextlib.suppress(http.client.IncompleteRead, ConnectionResetError):
            while header := self.response.read(12):
                case.true(time.monotonic() < deadline, "the stream goes on without the awaited event")
                kind, value, size = struct.unpack(">III", header)
                yield chr(kind), value, self.ticket.unseal(self.response.read(size))

    def colours(self, frames=5):
        """Of the first frames of the next sequence, which must decode without an error."""
        parts = []
        for kind, _, data in self.records():
            if kind == "V":
                parts = [data]
            elif kind in "Kv" and parts:
                parts.append(data)
            if len(parts) > frames:
                break
        pixels = ffmpeg(
            "-xerror -f mp4 -i - -vf crop=8:8:0:0,scale=1:1 -fps_mode passthrough -pix_fmt rgb24 -f rawvideo",
            data=b"".join(parts),
        )
        case.equal(len(pixels), 3 * frames, "bytes of the decoded frames")
        return {colour_name(pixels[at : at + 3]) for at in range(0, len(pixels), 3)}

    def wait_end(self):
        for _ in self.records():
            pass

    def post(self, body, page="reader"):
        return self.ticket.request(f"report?page={page}", body).status

    def report(self, page="reader", **members):
        return self.post(json.dumps(REPORT | members), page)
