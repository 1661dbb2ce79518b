"""A TV channel as MPEG-TS from GStreamer's RTSP server. Its video is sent early, but less so in a busy scene."""

import binascii
import statistics
import time

import case
import sound_card
import transport as ts
from encoding import MEDIA, need_encoder
from lab import PATIENCE
from relay import Relay, seconds_of, ts_packets
from screen import HEIGHT, PORT, RED, WIDTH
from servers import H264, RATE, ffmpeg, start_rtsp
from tv_rig import Tv

BIT_RATE = 300_000
VIDEO_LEAD_S, AUDIO_LEAD_S = 0.9, 0.1
BUSY_FROM_S, BUSY_UNTIL_S, END_S = 16, 34, 46
MUXER_BYTES = 20  # of each frame: its PES header and delimiter
FLASH = 1  # the number in the stamp of a white picture


def stamp(number, when):
    """Filters that draw the barcode of tests/preload/stamp.h."""
    bits = f"{number:024b}{binascii.crc_hqx(number.to_bytes(3, 'big'), 0xFFFF):016b}"
    boxes = [(0, len(bits), "black"), *((at, 1, "white") for at, bit in enumerate(bits) if bit == "1")]
    cell = WIDTH // len(bits)
    return ",".join(
        f"drawbox={at * cell}:{HEIGHT - 16}:{cells * cell}:16:{colour}:fill:enable='{when}'"
        for at, cells, colour in boxes
    )


def programme(lab):
    """It flashes and beeps at the start of each second."""
    flash = f"lt(mod(n,{RATE}),5)"
    picture = (
        f"color=gray:{WIDTH}x{HEIGHT}:{RATE},noise=c0s=30:c0f=t:enable='between(t,{BUSY_FROM_S},{BUSY_UNTIL_S})',"
        f"drawbox=0:0:32:32:white:fill:enable='{flash}',{stamp(0, 1)},{stamp(FLASH, flash)}"
    )
    return ffmpeg(
        f'-f lavfi -i "{picture}" -f lavfi -i "aevalsrc=\'0.9*sin(6000*t)*lt(mod(t,1),0.1)\':s=48000" -t {END_S} '
        f"{H264} -threads 1 -crf 15 -maxrate {BIT_RATE} -bufsize {BIT_RATE * 0.8:.0f} -c:a mp2 -pes_payload_size 0",
        lab.dir / "programme.ts",
    ).read_bytes()


def multiplex(data):
    """The video has a channel of limited rate. Returns the stream, and how early each frame is sent."""
    stream, leads, start = [], [], None
    video_at = audio_at = 0
    for packet in ts_packets(data):
        payload = packet[5 + packet[4] :] if packet[3] & 0x20 else packet[4:]
        if packet[1] & 0x40 and ts.pid(packet) in (ts.VIDEO, ts.AUDIO):
            start = seconds_of(payload[9:14]) - VIDEO_LEAD_S if start is None else start
            due = seconds_of(payload[9:14]) - start
            if ts.pid(packet) == ts.AUDIO:
                audio_at = due - AUDIO_LEAD_S
            else:
                video_at = max(video_at, due - VIDEO_LEAD_S)
                leads.append(due - video_at)
                payload = payload[MUXER_BYTES:]
        stream.append((audio_at if ts.pid(packet) == ts.AUDIO else video_at, packet))
        video_at += len(payload) * 8 / BIT_RATE if ts.pid(packet) == ts.VIDEO else 0
    return sorted(stream, key=lambda item: item[0]), leads


def serve(lab, stream):
    """Returns the sender that feeds the server, and the channel's URL."""
    host, sender = lab.host("server"), ts.Sender(lab)
    caps = "video/mpegts,systemstream=true,packetsize=188"
    start_rtsp(host, {"/tv": f"udpsrc port={PORT} caps={caps} ! rtpmp2tpay name=pay0"})
    sender.send(stream, host.address)
    return sender, f"rtsp://{host.address}:8554/tv"


def test_flash_and_beep_stay_together_through_a_busy_scene(lab):
    need_encoder()
    stream, leads = multiplex(programme(lab))
    busy_lead = statistics.median(leads[BUSY_FROM_S * RATE : BUSY_UNTIL_S * RATE])
    case.true(0 < busy_lead < VIDEO_LEAD_S - 0.4, f"in the busy scene, the video is {busy_lead:.2f} s early")
    tv = Tv(lab, 60, sound_card.IDEAL)
    tv.play(RED)
    sender, url = serve(lab, stream)
    node = case.encoder(lab, media=MEDIA, driver={"type": "igmp", "source": url, "encrypt": False})
    node.wait_state("active")
    for scene, end in (("before", BUSY_FROM_S), ("in", BUSY_UNTIL_S), ("after", END_S)):
        sender.wait_until(end)
        now = time.monotonic()
        flashes = [frame.at for frame in tv.refresh.shown(now - 8, now - 1) if frame.number == FLASH]
        beeps = sound_card.heard(tv.host, 0, 0).beeps
        case.true(len(flashes) > 3 and beeps, f"flashes and beeps {scene} the busy scene: {tv.fact()}")
        offsets = [round(1000 * min((beep - flash for beep in beeps), key=abs)) for flash in flashes]
        case.true(abs(statistics.median(offsets)) < 40 * PATIENCE, f"{scene} the busy scene: {offsets} ms")


@case.light
def test_video_that_falls_behind_by_over_a_second_moves_no_sound(lab):
    need_encoder()
    stream = [
        (at + 1.5 * (at > 16 and ts.pid(packet) == ts.VIDEO), packet)
        for at, packet in ts.channel(lab, "red", "-pes_payload_size 0", 40)
    ]
    _, url = serve(lab, sorted(stream, key=lambda item: item[0]))
    Relay(lab.host("enc"), url).expect_unmoved_audio(26)
