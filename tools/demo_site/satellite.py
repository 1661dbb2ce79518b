"""A simulated DirecTV receiver behind a network encoder, whose stream follows the channel."""

import subprocess

import channels
import clips
from acceptor import HttpRequest, HttpServer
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


class Output(HttpRequest):
    server: "Satellite"

    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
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


class Satellite(HttpServer):
    def __init__(self, host: Host) -> None:
        self.url = f"http://127.0.0.1:{PORT}/"
        self.receiver = DirecTV(host)
        self.receiver.channels = {number: (name, title) for number, (name, title, _) in LINEUP.items()}
        self.receiver.channel = "209"
        super().__init__(host, ("127.0.0.1", PORT), Output)
