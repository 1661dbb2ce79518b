#!/usr/bin/env python3
"""A DirecTV receiver for tests. tests/venue/tv_tuners.py checks it with python3-directv.

    tests/lib/directv_sim.py ADDRESS:PORT

What a real one answers to an unknown channel is not documented. `unknown` chooses among the guesses.
"""

import json
import sys
import threading
import time
import urllib.parse
from typing import Any

from acceptor import HttpRequest, HttpServer

PORT = 8080
NO_MINOR = 65535
CHANNELS = {
    "202": ("CNN", "Newsroom"),
    "206": ("ESPN", "SportsCenter"),
    "209": ("ESPN2", "College Basketball"),
    "212": ("NFL", "Game Day"),
    "5.1": ("KTLA", "Morning News"),
}
MESSAGES = {200: "OK.", 403: "Forbidden.", 404: "Not found.", 500: "Request conflict.", 501: "Not implemented."}

Json = dict[str, Any]


class Request(HttpRequest):
    server: "DirecTV"

    def do_GET(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        code, members = self.server.answer(url.path, dict(urllib.parse.parse_qsl(url.query)))
        status = {"code": code, "commandResult": int(code != 200), "msg": MESSAGES[code], "query": self.path}
        body = json.dumps({**members, "status": status}, indent=2, ensure_ascii=False).encode(self.server.encoding)
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class DirecTV(HttpServer):
    """`host` is one of a lab; without it, the caller's network is used. Set `channel` to use the remote control."""

    def __init__(self, host: Any = None, address: str = "127.0.0.1", port: int = PORT) -> None:
        self.channels = dict(CHANNELS)
        self.channel = "202"
        self.receiver_id = "0288 7745 5858"
        self.is_standby = False
        self.allows_access = True
        self.refusals: dict[str, list[int]] = {}  # the next statuses of each path, until a tune succeeds
        self.delays: dict[str, float] = {}  # seconds before the next answer to each path
        self.unknown = 403  # with 200, it accepts an unknown channel and stays where it is
        self.encoding = "utf-8"
        self.tunes: list[str] = []  # that have changed or kept the channel
        self.keys: list[str] = []
        self.reads = 0
        super().__init__(host, (address, port), Request, in_turn=True)

    def config(self, **more: object) -> Json:
        """The member "tuner" of a source."""
        return {"type": "directv", "host": self.address, "port": self.port, **more}

    def answer(self, path: str, query: dict[str, str]) -> tuple[int, Json]:
        time.sleep(self.delays.pop(path, 0))
        if self.refusals.get(path):
            return self.refusals[path].pop(0), {}
        if not self.allows_access or query.get("clientAddr", "0") != "0":
            return 403, {}
        if path == "/info/getVersion":
            return 200, {
                "accessCardId": "0021-1495-6572",
                "receiverId": self.receiver_id,
                "stbSoftwareVersion": "0x4ed7",
                "version": "1.2",
            }
        if path == "/info/getLocations":
            return 200, {"locations": [{"clientAddr": "0", "locationName": "Host"}]}
        if path == "/info/mode":
            return 200, {"mode": int(self.is_standby)}
        if path == "/remote/processKey":
            self.keys.append(query["key"])
            self.is_standby = {"poweron": False, "poweroff": True}.get(query["key"], self.is_standby)
            return 200, {"key": query["key"], "hold": query.get("hold")}
        if path not in ("/tv/tune", "/tv/getTuned"):
            return 404, {}
        if self.is_standby:
            return 403, {}
        return self.tune(query) if path == "/tv/tune" else self.describe()

    def tune(self, query: dict[str, str]) -> tuple[int, Json]:
        minor = query.get("minor", str(NO_MINOR))
        channel = query.get("major", "") + ("" if minor == str(NO_MINOR) else f".{minor}")
        if channel not in self.channels:
            return self.unknown, {}
        self.channel = channel
        self.tunes.append(channel)
        self.refusals = {}
        return 200, {}

    def describe(self) -> tuple[int, Json]:
        major, _, minor = self.channel.partition(".")
        callsign, title = self.channels[self.channel]
        self.reads += 1
        return 200, {
            "callsign": callsign,
            "title": title,
            "major": int(major),
            "minor": int(minor or NO_MINOR),
            "duration": 3600,
            "isOffAir": bool(minor),
            "isVod": False,
            "startTime": 1796000000,
        }


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    listen, _, number = sys.argv[1].partition(":")
    DirecTV(None, listen, int(number or PORT))
    threading.Event().wait()
