"""An RTSP camera without RTCP, whose sound may have its own clock."""

import heapq
import itertools
import math
import re
import statistics
import struct
import time

import case
from encoding import MEDIA, need_encoder
from media_addresses import Listener
from media_streams import Television
from relay import Relay
from screen import make_picture
from servers import AUDIO, B_FRAMES, H264, RATE, VIDEO, ffmpeg

SDP = "v=0\r\nm=video 0 RTP/AVP 96\r\na=rtpmap:96 H264/90000\r\na=control:0\r\nm=audio 0 RTP/AVP {}\r\na=control:1\r\n"
# FFmpeg's options, RTP type, payload header, and the bytes, ticks and seconds of a packet
G711 = ("-ar 8000 -f alaw", 8, b"", 320, 320, 0.04)
MP2 = ("-b:a 64k -f mp2", 14, bytes(4), 192, 2160, 0.024)
CHANGE_S = 10


def rtp(track, kind, number, stamp, payload):
    return struct.pack(">cBHBBHII", b"$", 2 * track, 12 + len(payload), 0x80, kind, number, stamp + 1, track) + payload


class Camera:
    def __init__(self, host, speed, codec):
        folder = host.lab.dir
        red = make_picture(folder / f"red{speed}.ts", "red", "-an", seconds=2)
        video = ffmpeg(f"-i {red} -r {RATE} {H264} -threads 1", folder / "video.h264").read_bytes()
        self.units = re.split(b"\0?\0\0\1", video)[1:]
        self.sound = ffmpeg(f"{AUDIO} -t 3 {codec[0]}", folder / "sound").read_bytes()
        self.speed, self.codec, self.plays = speed, codec, 0
        self.url = f"rtsp://127.0.0.1:{Listener(host, self.serve).port}/live"

    def video(self):
        frames = 0
        for number, unit in enumerate(itertools.cycle(self.units)):
            is_frame = unit[0] & 31 <= 5
            yield frames / RATE, rtp(0, 96 | is_frame << 7, number, frames * 90000 // RATE, unit)
            frames += is_frame

    def audio(self):
        _, kind, header, size, ticks, seconds = self.codec
        for number in itertools.count():
            payload = self.sound[number * size % len(self.sound) :][:size]
            yield number * seconds / self.speed, rtp(1, kind, number, number * ticks, header + payload)

    def serve(self, connection):
        while request := connection.recv(4096).decode():
            body = SDP.format(self.codec[1]) if request.startswith("DESCRIBE") else ""
            echo = "".join(re.findall(r"(?:CSeq|Transport): .*\n", request))
            connection.sendall(f"RTSP/1.0 200 OK\r\n{echo}Content-Length: {len(body)}\r\n\r\n{body}".encode())
            if request.startswith("PLAY"):
                self.plays += 1
                start = time.monotonic()
                for due, packet in heapq.merge(self.video(), self.audio(), key=lambda item: item[0]):
                    time.sleep(max(0, start + due - time.monotonic()))
                    connection.sendall(packet)


class ChangingCamera(Camera):
    """Its tracks share a clock. After CHANGE_S, its frames are `interval` apart, and one that is ready at some
    time is sent at `sent(time)`, or lost if that is None."""

    def __init__(self, host, interval=1 / RATE, sent=lambda at: at, has_b_frames=False):
        super().__init__(host, 1, G711)
        self.interval, self.sent, self.has_b_frames = interval, sent, has_b_frames
        if has_b_frames:
            video = ffmpeg(f"{VIDEO} -t 1 {B_FRAMES} -threads 1", host.lab.dir / "b.h264").read_bytes()
            self.units = re.split(b"\0?\0\0\1", video)[1:]

    def time_of(self, frame):
        return min(frame / RATE, CHANGE_S) + max(frame - CHANGE_S * RATE, 0) * self.interval

    def video(self):
        frames = 0
        for number, unit in enumerate(itertools.cycle(self.units)):
            is_frame, place = unit[0] & 31 <= 5, frames % RATE
            shown = frames + (3, 0, -2, -1)[(place - 1) % 4] if self.has_b_frames and place else frames
            ready = self.time_of(frames + 3 * self.has_b_frames)
            if (at := ready if ready < CHANGE_S else self.sent(ready)) is not None:
                yield at, rtp(0, 96 | is_frame << 7, number, round(self.time_of(shown) * 90000), unit)
            frames += is_frame


def lead(packets):
    return statistics.median(packet.pts - packet.at for packet in packets[-50:])


@case.light
def test_fast_and_slow_sound_stays_with_the_picture(lab):
    need_encoder()
    host = lab.host("enc")
    cameras = [Camera(host, *one) for one in ((1.05, G711), (0.95, G711), (1.051, MP2), (0.949, MP2))]
    for camera, relay in [(camera, Relay(host, camera.url)) for camera in cameras]:
        for second in range(10, 41, 10):
            relay.wait_frames(second * RATE)
        offset = lead(relay.audio) - lead(relay.video)
        case.true(abs(offset) < 1, f"speed {camera.speed}: {offset:.2f} s remain of a drift of 2 s")
        case.equal((camera.plays, {report[1] for report in relay.reports}), (1, {"ok"}), "connections and faults")


def test_sound_keeps_its_times_when_only_the_video_is_late(lab):
    need_encoder()
    host = lab.host("enc")
    cameras = {
        "a dark scene": ChangingCamera(host, interval=0.5),
        "a dark scene with B-frames": ChangingCamera(host, interval=0.5, has_b_frames=True),
        "a still scene": ChangingCamera(host, interval=2),
        "bursts": ChangingCamera(host, sent=lambda at: math.ceil(at / 0.8) * 0.8),
        "a full queue": ChangingCamera(host, sent=lambda at: at + 0.5),
        "lost frames": ChangingCamera(host, sent=lambda at: at if at % 1 < 0.1 else None),
    }
    for name, relay in [(name, Relay(host, camera.url)) for name, camera in cameras.items()]:
        relay.expect_unmoved_audio(24, name)
        case.equal(cameras[name].plays, 1, f"{name}: connections")


def test_a_screen_shows_nothing_of_the_correction(lab):
    need_encoder()
    desk, host, tv = case.observe(lab), lab.host("enc"), Television(lab, "hwdec=no", has_agent=True)
    node = case.encoder(lab, host=host, media=MEDIA, driver={"type": "igmp", "source": Camera(host, 0.99, MP2).url})
    node.wait_state("active")
    case.pair(tv.agent, tv.node, node.id)
    tv.expect_tone(440)
    start, mark, loads = tv.eye.wait("red"), desk.mark(), tv.loads()
    time.sleep(40)
    tv.expect_tone(440)
    case.equal((tv.eye.seen_since(start), tv.loads()), (["red"], loads), "colours and starts")
    for node_id in (node.id, tv.node):
        bodies = [heard.frame["body"] for heard in desk.select("ann", node_id, since=mark)]
        case.equal({(body["state"], *body.get("faults", ())) for body in bodies}, {("active",)}, node_id)
