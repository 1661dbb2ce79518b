"""Checks recordings of a live source that shows 75 % color bars or plays a tone."""

import array
import itertools
import subprocess

WIDTH, HEIGHT, RATE = 160, 90, 48000
BARS = [tuple(191 * int(bit) for bit in bits) for bits in ("111", "110", "011", "010", "101", "100", "001", "000")]
TOLERANCE = 9  # a wrong matrix is off by 20 or more, and a wrong range by 12 or more


def decode(stream, *options):
    """A recording may begin and end in the middle of a frame, so errors are expected."""
    if not stream:
        return b""
    return subprocess.run(
        ["ffmpeg", "-loglevel", "quiet", "-f", "mpegts", "-i", "-", *options, "-"],
        input=stream,
        stdout=subprocess.PIPE,
        check=False,
        timeout=120,
    ).stdout


def frames(stream, *options):
    """As RGB, one after the other."""
    return decode(
        stream,
        "-an",
        *options,
        "-fps_mode",
        "passthrough",
        "-sws_flags",
        "accurate_rnd+full_chroma_int",
        "-pix_fmt",
        "rgb24",
        "-f",
        "rawvideo",
    )


def last_frame(stream):
    return frames(stream)[-WIDTH * HEIGHT * 3 :]


def first_frame(stream):
    """Of a stream of any size, stretched to WIDTH x HEIGHT."""
    return frames(stream, "-frames:v", "1", "-s", f"{WIDTH}x{HEIGHT}")


def pixel(frame, x, y):
    return tuple(frame[3 * (y * WIDTH + x) :][:3])


def mismatch(frame, aspect=16 / 9, colors=BARS):
    """How the frame differs from centered bars with that aspect ratio; None if it does not."""
    if not frame:
        return "no frame"
    width = HEIGHT * aspect
    left = (WIDTH - width) / 2
    wanted = {int(left + (number + 0.5) * width / len(colors)): color for number, color in enumerate(colors)}
    if left > 0:
        wanted[int(left) - 4] = (0, 0, 0)
        if max(pixel(frame, int(left) + 2, HEIGHT // 4)) < max(colors[0]) / 2:
            return "the image is too narrow"
    for (x, color), y in itertools.product(wanted.items(), (3, HEIGHT // 4, HEIGHT - 4)):
        if any(abs(a - b) > TOLERANCE for a, b in zip(pixel(frame, x, y), color, strict=True)):
            return f"pixel {x},{y} is {pixel(frame, x, y)}, not {color}"
    return None


def samples(stream):
    return array.array("h", decode(stream, "-vn", "-ac", "1", "-f", "s16le"))


def frequency(audio):
    """Of a tone; 0 if it is quiet for 2 ms anywhere."""
    step = RATE // 500
    if not audio or any(max(audio[at : at + step]) < 1000 for at in range(0, len(audio) - step, step)):
        return 0
    return sum(a < 0 <= b for a, b in itertools.pairwise(audio)) * RATE / len(audio)
