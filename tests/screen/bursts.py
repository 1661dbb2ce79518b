"""A camera that delivers in bursts is sent evenly, and a steady one without delay."""

import itertools
import socket
import threading
import time

import case
from acceptor import Acceptor
from encoding import need_encoder
from lab import wait_for
from relay import Relay, steps
from servers import H264, RATE, VIDEO, WebServer, ffmpeg, forward, rtp_video, start_rtsp

G711 = "audiotestsrc samplesperbuffer=160 ! audio/x-raw,rate=8000 ! alawenc ! rtppcmapay name=pay1"
PERIOD_S, STALL_S = 2, 0.6
WINDOW = 2 * PERIOD_S * RATE  # frames


def wait_for_the_link():
    time.sleep(max(0, STALL_S - time.monotonic() % PERIOD_S))


def start_bad_link(host, port):
    """Returns a TCP port of the host that leads to `port`, and whose responses stall regularly."""

    def serve(client):
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        forward(client, host, port, wait_for_the_link)

    return Acceptor(host, ("127.0.0.1", 0), serve).port


def mjpeg(lab, sent):
    """A route that appends the time of each frame to `sent`."""
    image = ffmpeg(f"{VIDEO} -frames:v 1", lab.dir / "frame.jpg").read_bytes()

    def parts():
        start = time.monotonic()
        for number in itertools.count():
            time.sleep(max(0, start + number / RATE - time.monotonic()))
            sent.append(time.time())
            yield b"--x\r\nContent-Type: image/jpeg\r\nContent-Length: %d\r\n\r\n%s\r\n" % (len(image), image)

    return lambda request: request.stream(parts(), Content_Type="multipart/x-mixed-replace;boundary=x")


def expect_even(relay):
    def gaps():
        return steps([frame.at for frame in relay.video[-WINDOW:]])

    def is_even():
        return len(relay.video) > WINDOW and max(gaps()) < STALL_S / 2 and sum(gaps()) < 1.1 * WINDOW / RATE

    wait_for("all frames of two periods, without a freeze", is_even, 60, lambda: f"{relay.explain()}: {gaps()}")


def test_bursts_over_rtsp_are_evened_out_with_and_without_audio(lab):
    need_encoder()
    clip = ffmpeg(f"{VIDEO} -t 90 {H264}", lab.dir / "clip.ts")
    host = lab.host("enc")
    start_rtsp(host, {"/silent": rtp_video(clip), "/audible": f"{rtp_video(clip)} {G711}"}, "--transport", "tcp")
    url = f"rtsp://127.0.0.1:{start_bad_link(host, 8554)}"
    relays = [Relay(host, f"{url}/{path}", size=size) for path in ("silent", "audible") for size in ("auto", "128x72")]
    for relay in relays:
        expect_even(relay)
    for relay in relays[2:]:
        relay.expect_audio()
        wait_for(
            "even audio", lambda relay=relay: max(steps([packet.at for packet in relay.audio[-200:]])) < STALL_S / 2
        )


def test_bursts_over_srt_are_evened_out(lab):
    def stall():
        while True:
            datagram = link.recv(2048)
            wait_for_the_link()
            link.sendto(datagram, ("127.0.0.1", 7001))

    need_encoder()
    case.need_program("srt-live-transmit")
    clip = ffmpeg(f"{VIDEO} -t 90 {H264}", lab.dir / "clip.ts")
    host = lab.host("enc")
    with host.entered():
        link = socket.socket(type=socket.SOCK_DGRAM)
    link.bind(("127.0.0.1", 7000))
    threading.Thread(target=stall, daemon=True).start()
    relay = Relay(host, "srt://:9000?mode=listener")
    host.spawn("srt", ["srt-live-transmit", "-q", "udp://127.0.0.1:7001", "srt://127.0.0.1:9000"])
    host.spawn(
        "camera",
        [
            "ffmpeg",
            "-nostdin",
            "-loglevel",
            "error",
            "-re",
            "-i",
            clip,
            "-c",
            "copy",
            "-flush_packets",
            "1",
            "-f",
            "mpegts",
            "udp://127.0.0.1:7000?pkt_size=1316",
        ],
    )
    expect_even(relay)


def test_mjpeg_is_evened_out_only_behind_a_bad_link(lab):
    need_encoder()
    host, sent = lab.host("enc"), []
    web = WebServer(host, {"/steady": mjpeg(lab, sent), "/bursts": mjpeg(lab, [])})
    steady = Relay(host, f"{web.url}/steady", size="160x90")
    expect_even(Relay(host, f"http://127.0.0.1:{start_bad_link(host, web.port)}/bursts", size="160x90"))
    steady.wait_frames(WINDOW)
    delays = [frame.at - at for frame, at in zip(steady.video, sent, strict=False)]
    case.within(
        min(delays[-RATE:]) - min(delays[:RATE]), 0.14, "the steady camera's hold, which would be at least 150 ms"
    )
