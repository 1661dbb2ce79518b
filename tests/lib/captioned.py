"""Makes videos with CEA-608 captions or bitmap subtitles, and finds both in a transport stream."""

import itertools
import re
import struct

from file_source import X264, ffmpeg
from relay import VIDEO_PID, pid_of, seconds_of, ts_packets

RATE = 30
ATSC = b"GA94\3"
LOAD, ERASE, FLIP = b"\x14\x20", b"\x14\x2c", b"\x14\x2f"
ROWS = {1: b"\x11\x40", 14: b"\x14\x40", 15: b"\x14\x60"}


def pop_on(rows):
    """The pairs of bytes that show a caption. `rows` maps the numbers of rows to text."""
    data = (
        LOAD
        + b"\x14\x2e"
        + b"".join(ROWS[row] + text.encode().ljust(len(text) + len(text) % 2, b"\0") for row, text in rows.items())
        + FLIP
    )
    return [data[at : at + 2] for at in range(0, len(data), 2)]


def with_parity(pair):
    return bytes(byte | (byte.bit_count() + 1) % 2 << 7 for byte in pair)


def captioned(path, video, pairs, codec="h264", options=""):
    """Writes `video`, which is ffmpeg's input at RATE, with one pair in each frame until they run out."""
    encoder, sei, is_slice = {
        "h264": (f"{X264} -g 15 -threads 1", b"\6", lambda unit: unit[0] & 31 in (1, 5)),
        "hevc": (
            "-c:v libx265 -preset ultrafast -x265-params log-level=none:keyint=15:bframes=0",
            b"\x4e\1",
            lambda unit: unit[0] >> 1 < 32,
        ),
    }[codec]
    pairs, stream = itertools.chain(pairs, itertools.repeat(b"\0\0")), b""
    for unit in re.split(b"\0?\0\0\1", ffmpeg(f"{video} {encoder} -pix_fmt yuv420p -f {codec}"))[1:]:
        if is_slice(unit):
            message = b"\xb5\0\x31" + ATSC + b"\x42\xff\xfc" + with_parity(next(pairs)) + b"\xfd\x80\x80\xff"
            stream += b"\0\0\0\1" + sei + bytes([4, len(message)]) + message + b"\x80"
        stream += b"\0\0\0\1" + unit
    plain = ffmpeg(
        f"-f {codec} -framerate {RATE} -i - -c copy -bsf:v setts=ts=N/{RATE}/TB", path.with_suffix(".plain.mp4"), stream
    )
    return ffmpeg(f"-i {plain} {options or '-c copy'}", path)


def pes_packets(data):
    """(PID, PTS, content) of each packet of video or subtitles."""
    found, latest = [], {}
    for packet in ts_packets(data):
        payload = packet[5 + packet[4] if packet[3] & 0x20 else 4 :]
        if packet[1] & 0x40 and payload[:4] in (b"\0\0\1\xe0", b"\0\0\1\xbd"):
            latest[pid_of(packet)] = bytearray(payload[9 + payload[8] :])
            found.append((pid_of(packet), seconds_of(payload[9:]), latest[pid_of(packet)]))
        elif pid_of(packet) in latest:
            latest[pid_of(packet)] += payload
    return found


def sent_pairs(data):
    """The pairs of field 1 in H.264 video without B-frames, without parity and padding."""
    video = b"".join(content for pid, _, content in pes_packets(data) if pid == VIDEO_PID)
    entries = [part[at : at + 3] for part in video.split(ATSC)[1:] for at in range(2, 2 + 3 * (part[0] & 31), 3)]
    return [
        bytes(byte & 127 for byte in entry[1:]) for entry in entries if entry[0] == 0xFC and entry[1:] != b"\x80\x80"
    ]


def sent_pages(data):
    """(seconds from the first frame, whether it shows anything) for each change of the DVB subtitles."""
    packets, pages = pes_packets(data), []
    start = min(pts for pid, pts, _ in packets if pid == VIDEO_PID)
    for _, pts, content in (packet for packet in packets if packet[0] != VIDEO_PID):
        at = 2
        while content[at] == 0x0F:
            kind, size = content[at + 1], int.from_bytes(content[at + 4 : at + 6], "big")
            if kind == 0x10 and (size > 2) != (bool(pages) and pages[-1][1]):
                pages.append((pts - start, size > 2))
            at += 6 + size
    return pages


def blu_ray(path, size, box, start, end, is_forced=False, rows=None):
    """Writes a PGS file with one white rectangle (left, top, right, bottom), or with `rows` of 0 and 1 in it."""
    width, height = box[2] - box[0], box[3] - box[1]
    pixels = b"".join(
        b"".join(b"\1" if bit else b"\2" for bit in row) + b"\0\0" for row in rows or [[1] * width] * height
    )

    def display(seconds, number, shown):
        segments = [
            (
                0x16,
                struct.pack(">HHBHBBBB", *size, 0x10, number, 0x80 * shown, 0, 0, shown)
                + struct.pack(">HBBHH", 0, 0, 0x40 * is_forced, *box[:2]) * shown,
            ),
            *[
                (0x14, bytes([0, 0, 1, 235, 128, 128, 255, 2, 16, 128, 128, 255])),
                (
                    0x15,
                    b"\0\0\0\xc0" + (len(pixels) + 4).to_bytes(3, "big") + struct.pack(">HH", width, height) + pixels,
                ),
            ]
            * shown,
            (0x80, b""),
        ]
        return b"".join(
            b"PG" + struct.pack(">IIBH", round(seconds * 90000), 0, kind, len(body)) + body for kind, body in segments
        )

    path.write_bytes(display(start, 0, True) + display(end, 1, False))
    return path


def dvd(path, size, box, start, end=50, rows=None):
    """The same as DVD subtitles in Matroska. Convert these to DVB: FFmpeg 7.1 cannot read its own DVB subtitles
    of 256 colours."""
    return ffmpeg(
        f"-copyts -fix_sub_duration -i {blu_ray(path.with_suffix('.sup'), size, box, start, end, rows=rows)} "
        "-c:s dvdsub",
        path,
    )
