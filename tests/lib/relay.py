"""yoke-encoder with a network source, without an agent: what it reports and what it sends."""

import collections
import itertools
import json
import socket
import statistics
import struct
import threading
import time

import case
from lab import BUILD, command, wait_for
from screen import PORT, join

VIDEO_PID, AUDIO_PID = 0x100, 0x101
SO_TIMESTAMP = 29

# `offset` is that of its datagram in the recording. `at`, `pts` and `dts` are in seconds.
Packet = collections.namedtuple("Packet", "at pts dts is_key offset")


def pid_of(packet):
    return (packet[1] & 0x1F) << 8 | packet[2]


def ts_packets(data):
    return (data[at : at + 188] for at in range(0, len(data), 188))


def seconds_of(field):
    return ((field[0] & 0x0E) << 29 | field[1] << 22 | (field[2] & 0xFE) << 14 | field[3] << 7 | field[4] >> 1) / 90000


def steps(values):
    return [b - a for a, b in itertools.pairwise(values)]


def frame_hashes(path):
    lines = command(
        [
            "ffmpeg",
            "-nostdin",
            "-loglevel",
            "error",
            "-i",
            path,
            "-an",
            "-fps_mode",
            "passthrough",
            "-f",
            "framemd5",
            "-",
        ]
    )
    return [line.split()[-1] for line in lines.splitlines() if not line.startswith("#")]


class Relay:
    def __init__(self, host, url, *options, size="auto", env=None):
        number = len(host.lab.processes) + 1
        group = f"239.10.1.{number}"
        self.url, self.group, self.path = url, group, host.lab.dir / f"relay-{number}.ts"
        self.data, self.video, self.audio, self.reports = bytearray(), [], [], []
        tap = join(host, group)
        tap.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMP, 1)
        ours, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
        ours.send(url.encode())
        with theirs:
            self.process = host.spawn(
                f"relay-{number}",
                [BUILD / "yoke-encoder", "-", group, PORT, host.address, size, "auto", "auto", *options],
                {"http_proxy": "", **(env or {})},
                theirs,
            )
        threading.Thread(target=self.record, args=[tap], daemon=True).start()
        threading.Thread(target=self.listen, args=[ours], daemon=True).start()

    def listen(self, connection):
        while report := connection.recv(4096):
            self.reports.append(report.decode().split("\n"))

    def record(self, tap):
        while True:
            datagram, extras, *_ = tap.recvmsg(2048, 64)
            seconds, microseconds = struct.unpack("ll", extras[0][2])
            for packet in ts_packets(datagram):
                if packet[1] & 0x40 and pid_of(packet) in (VIDEO_PID, AUDIO_PID):
                    start = 5 + packet[4] if packet[3] & 0x20 else 4
                    header = packet[start:]
                    (self.video if pid_of(packet) == VIDEO_PID else self.audio).append(
                        Packet(
                            seconds + microseconds / 1e6,
                            seconds_of(header[9:]),
                            seconds_of(header[14 if header[7] & 0x40 else 9 :]),
                            start > 5 and packet[5] & 0x40,
                            len(self.data),
                        )
                    )
            self.data += datagram

    def explain(self):
        return f"{self.url}: {len(self.video)} frames, {self.reports[-1:]}, exit status {self.process.popen.poll()}"

    def wait_frames(self, count):
        wait_for(f"{count} frames", lambda: len(self.video) > count, explain=self.explain)

    def wait_fault(self, code, words=""):
        start = max(len(self.reports) - 1, 0)
        wait_for(
            f"{code}: {words}",
            lambda: any(r[:2] == ["waiting", code] and words in r[2] for r in self.reports[start:]),
            explain=self.explain,
        )

    def expect_return(self):
        """Call this when the server is back. Returns the index of the first new frame."""
        start, count = time.time(), len(self.video)
        self.wait_frames(count)
        case.true(self.video[count].is_key, "the stream resumes with a keyframe")
        case.within(self.video[count].at - start, 5, f"{self.url}: from the server's return to a keyframe")
        return count

    def save(self, first=1, count=30):
        """Saves what a receiver gets that joins at the first keyframe from this frame on."""
        start = wait_for(
            "a keyframe",
            lambda: [i for i, frame in enumerate(self.video) if i >= first and frame.is_key],
            explain=self.explain,
        )[0]
        self.wait_frames(start + count)
        self.path.write_bytes(self.data[self.video[start].offset : self.video[start + count].offset])
        return self.path

    def tracks(self, first=0):
        """Such as ["h264 160", "aac 48000"]: the codec with the width or the sample rate."""
        found = json.loads(command(["ffprobe", "-loglevel", "quiet", "-show_streams", "-of", "json", self.save(first)]))
        return [f"{track['codec_name']} {track.get('width', track.get('sample_rate'))}" for track in found["streams"]]

    def expect_copy_of(self, clip, first=1):
        sent, original = frame_hashes(self.save(first)), frame_hashes(clip)
        case.true(
            len(sent) >= 25 and "".join(sent[:20]) in "".join(original * 2),
            f"{self.url}: {len(sent)} frames, identical to the original's",
        )

    def expect_continuous(self, step_max=0.045):
        frames = list(self.video)
        for name, times in (
            ("dts", [frame.dts for frame in frames]),
            ("pts", sorted(frame.pts for frame in frames)[:-5]),
        ):
            wrong = [(i, round(step, 4)) for i, step in enumerate(steps(times)) if not 0.01 < step < step_max]
            case.equal(wrong, [], f"{self.url}: irregular {name} steps")

    def expect_paced(self):
        """Segments last a second or more, so sending them as they arrive would exceed this limit."""
        delays = sorted(frame.at - frame.dts for frame in self.video)
        case.within(delays[len(delays) * 9 // 10] - delays[0], 0.3, f"{self.url}: deviation from real time")

    def expect_audio(self):
        """The audio has no gaps and keeps up with the video."""
        case.true(len(self.audio) > 10, f"{self.url}: has audio")
        case.within(max(steps([packet.pts for packet in self.audio])), 0.2, f"{self.url}: longest gap in the audio")
        case.within(abs(self.audio[-1].pts - self.video[-1].dts), 0.8, f"{self.url}: distance between audio and video")

    def expect_unmoved_audio(self, seconds, what=""):
        """For this long, the audio's timestamps advance by its usual step."""
        wait_for(
            f"{seconds} s of audio",
            lambda: self.audio and self.audio[-1].pts - self.audio[0].pts > seconds,
            explain=self.explain,
        )
        gaps = steps([packet.pts for packet in self.audio])
        moved = sum(gaps) - statistics.median(gaps[:100]) * len(gaps)
        case.true(abs(moved) < 0.04, f"{what or self.url}: the audio has moved by {moved:.3f} s")
