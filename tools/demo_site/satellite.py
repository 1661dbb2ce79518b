"""A simulated DirecTV receiver behind a network encoder, whose stream follows the channel."""

import contextlib
import http.server
import subprocess
import threading

import channels
import clips
from directv_sim import DirecTV
from lab import Host

PORT = 8081
CHUNK = 7 * 188
LINEUP = {  # name, programme and picture
    "202": ("News 24", "Harbour bridge reopens", channels.news),
    "206": ("Sport 1", "Rovers v United", channels.football),
    "209": ("Sport 2", "Tennis final", channels.tennis),
    "333": ("Hits", "Friday night mix", channels.music),
}
FAVOURITES = [{"channel": number, "name": name} for number, (name, _, _) in LINEUP.items()]


class Output(http.server.BaseHTTPRequestHandler):
    server: "Satellite"

    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        with contextlib.suppress(OSError):
            while self.play(self.server.receiver.channel):
                pass

    def play(self, number: str) -> bool:
        """Returns true when the channel has changed."""
        clip = clips.path_of(LINEUP[number][2])
        with subprocess.Popen(
            [
                "ffmpeg",
                "-nostdin",
                "-loglevel",
                "quiet",
                "-re",
                "-stream_loop",
                "-1",
                "-i",
                clip,
                "-c:v",
                "mpeg2video",
                "-q:v",
                "3",
                "-f",
                "mpegts",
                "-",
            ],
            stdout=subprocess.PIPE,
        ) as ffmpeg:
            while ffmpeg.stdout and self.server.receiver.channel == number and (chunk := ffmpeg.stdout.read(CHUNK)):
                self.wfile.write(chunk)
        return self.server.receiver.channel != number

    def log_message(self, *_: object, **__: object) -> None:
        pass


class Satellite(http.server.ThreadingHTTPServer):
    def __init__(self, host: Host) -> None:
        self.url = f"http://127.0.0.1:{PORT}/"
        self.receiver = DirecTV(host)
        self.receiver.channels = {number: (name, title) for number, (name, title, _) in LINEUP.items()}
        self.receiver.channel = "209"
        with host.entered():
            super().__init__(("127.0.0.1", PORT), Output)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_bind(self) -> None:
        super(http.server.HTTPServer, self).server_bind()  # without a name lookup
