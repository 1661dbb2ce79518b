"""Capture devices and desktops as sources. tests/devices covers what needs a real driver."""

import contextlib
import os
import re
import socket
import struct
import subprocess
import time

import bars
import case
from encoding import need_encoder
from lab import BUILD, preload, wait_for
from screen import PORT, RED, hide_devices, join, make_displays_private

WIDTH, HEIGHT = 320, 180
SLOT_SIZE = 1 << 20
PROGRESSIVE, TOP, INTERLACED, SEQUENTIAL, ALTERNATE = 1, 2, 4, 5, 7  # enum v4l2_field
FULL_RANGE, LIMITED_RANGE = 1, 2
GREEN = bars.BARS[3]


class Encoder:
    """Runs yoke-encoder in place of its agent, and records the stream."""

    def __init__(self, host, source, env, *options, size=f"{bars.WIDTH}x{bars.HEIGHT}", rate=10):
        self.receiver, self.stream, self.last_status = join(host, RED), b"", ""
        self.statuses = []
        self.link, other_end = socket.socketpair(type=socket.SOCK_SEQPACKET)
        with other_end:
            self.process = host.spawn(
                "encoder",
                [BUILD / "yoke-encoder", source, RED, PORT, host.address, size, rate, 500, *options],
                env,
                other_end,
            )

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.receiver.close()
        self.link.close()

    def recording(self):
        datagrams = []
        with contextlib.suppress(BlockingIOError):
            while True:
                datagrams.append(self.receiver.recv(2048, socket.MSG_DONTWAIT))
        self.stream += b"".join(datagrams)
        return self.stream

    def status(self):
        with contextlib.suppress(BlockingIOError):
            while packet := self.link.recv(2048, socket.MSG_DONTWAIT):
                self.last_status = packet.decode()
                self.statuses.append(self.last_status)
        return self.last_status

    def wait_status(self, *words):
        wait_for(f"the status {words}", lambda: all(word in self.status() for word in words), explain=self.status)

    def frame(self):
        return bars.last_frame(self.recording())

    def wait_bars(self, what, **shape):
        self.wait_status("sending")
        wait_for(
            what, lambda: not bars.mismatch(self.frame(), **shape), explain=lambda: bars.mismatch(self.frame(), **shape)
        )


class Camera:
    def __init__(self, lab):
        need_encoder()
        case.need_plain_build("a preloaded library")
        self.host = lab.host("enc")
        hide_devices(self.host)
        self.path = self.host.root / "dev/video0"

    def fill(self, buffers):
        with open(os.open(self.path, os.O_WRONLY | os.O_CREAT), "wb") as file:
            file.writelines(data.ljust(SLOT_SIZE - 4, b"\0") + struct.pack("I", len(data)) for data in buffers)

    def plug_in(self, fourcc, buffers, size=(WIDTH, HEIGHT), stride=0, field=PROGRESSIVE, quantization=0, **mock):
        """Returns the encoder's environment. `mock` has the variables MOCK_CAMERA_*, such as `modes`."""
        self.fill(buffers)
        mode = (int.from_bytes(fourcc.encode(), "little"), *size, stride, field, quantization, len(buffers))
        return {
            "LD_PRELOAD": preload("mock_camera"),
            "MOCK_CAMERA": " ".join(map(str, mode)),
            "HOME": "/run",
            **{f"MOCK_CAMERA_{name.upper()}": str(value) for name, value in mock.items()},
        }

    def start(self, fourcc, buffers, *options, **device):
        return Encoder(self.host, "capture:/dev/video0", self.plug_in(fourcc, buffers, **device), *options)

    def start_auto(self, fourcc, buffers, *options, frame_rate="auto", **device):
        return Encoder(
            self.host,
            "capture:/dev/video0",
            self.plug_in(fourcc, buffers, **device),
            "size=auto",
            *options,
            size="auto",
            rate=frame_rate,
        )


def row(colors=bars.BARS):
    return b"".join(bytes(color) * (WIDTH // len(colors)) for color in colors)


def convert(*options, frames=(bars.BARS,)):
    """Bars in another format. FFmpeg converts with BT.601, as the mock camera declares."""
    return subprocess.run(
        [
            "ffmpeg",
            "-loglevel",
            "error",
            "-f",
            "rawvideo",
            "-pix_fmt",
            "rgb24",
            "-s",
            f"{WIDTH}x{HEIGHT}",
            "-i",
            "-",
            *options,
            "-f",
            "rawvideo",
            "-",
        ],
        input=b"".join(row(colors) * HEIGHT for colors in frames),
        stdout=subprocess.PIPE,
        check=True,
        timeout=60,
    ).stdout


def jpeg(*options, colors=bars.BARS):
    return convert(
        *options, "-pix_fmt", "yuvj422p", "-c:v", "mjpeg", "-huffman", "default", "-q:v", "2", frames=[colors]
    )


def nv16(stride):
    """FFmpeg 5.1 cannot write it. YUYV has the same samples in the same order."""
    packed = convert("-vf", f"pad={stride}", "-pix_fmt", "yuyv422")
    return packed[0::2] + packed[1::2]


def test_raw_formats_keep_their_colors(lab):
    camera = Camera(lab)
    limited = [[16 + level * 219 // 255 for level in color] for color in bars.BARS]
    bayer = bytes(row()[3 * x + x % 2 + y] for y in range(2) for x in range(WIDTH))
    for fourcc, data, mode in (
        ("YUYV", convert("-pix_fmt", "yuyv422"), {}),
        ("UYVY", convert("-vf", "scale=out_range=pc", "-pix_fmt", "uyvy422"), {"quantization": FULL_RANGE}),
        ("YV12", convert("-vf", "format=yuv420p,swapuv,pad=384"), {"stride": 384}),
        ("YU12", convert("-pix_fmt", "yuv420p"), {"stride": WIDTH * 3 // 2}),  # a driver's mistake
        ("NV12", convert("-vf", "pad=384", "-pix_fmt", "nv12"), {"stride": 384}),
        ("NV21", convert("-pix_fmt", "nv21"), {}),
        ("NV16", nv16(WIDTH), {}),
        ("NV16", nv16(384), {"stride": 384}),
        ("422P", convert("-pix_fmt", "yuv422p"), {}),
        ("BGR3", convert("-pix_fmt", "bgr24"), {}),
        ("AR24", convert("-vf", "format=bgra,lut=a=0"), {}),
        ("RGBP", convert("-pix_fmt", "rgb565le"), {}),
        ("RGB3", row(limited) * HEIGHT, {"quantization": LIMITED_RANGE}),
        ("RGGB", bayer * (HEIGHT // 2), {}),
    ):
        with camera.start(fourcc, [data], **mode) as encoder:
            encoder.wait_bars(fourcc)


def test_an_mjpeg_stick_keeps_colors_shadows_and_shape(lab):
    camera = Camera(lab)
    colors = [(16, 16, 16), (235, 235, 235), *bars.BARS[1:7]]
    data = jpeg(colors=colors)
    at = data.index(b"\xff\xc4")  # USB devices omit the Huffman tables
    with camera.start("MJPG", [data[:at] + data[at + 2 + int.from_bytes(data[at + 2 : at + 4], "big") :]]) as encoder:
        encoder.wait_bars("MJPEG", colors=colors)
        encoder.process.wait_log(f"mock_camera: {WIDTH}x{HEIGHT}")
    with camera.start("MJPG", [jpeg("-vf", "scale=720:480,setsar=1")], size=(720, 480)) as encoder:
        encoder.wait_bars("NTSC", aspect=4 / 3)


def test_only_the_newest_intact_frame_is_sent(lab):
    camera = Camera(lab)
    h264 = convert(
        "-pix_fmt",
        "yuv420p",
        "-c:v",
        "libx264",
        "-tune",
        "zerolatency",
        "-qp",
        "10",
        "-aud",
        "1",
        "-sc_threshold",
        "0",
        frames=[[GREEN], bars.BARS],
    )
    for fourcc, buffers in (
        ("RGB3", [row([GREEN]) * HEIGHT, row() * HEIGHT, row([GREEN])]),
        ("MJPG", [jpeg(colors=[GREEN]), jpeg(), b"damaged", b""]),
        ("H264", re.split(b"(?=\0\0\0\1\x09)", h264)[1:]),
    ):
        with camera.start(fourcc, buffers) as encoder:
            encoder.wait_bars(fourcc)
            first_bar = bars.decode(encoder.recording(), "-vf", "crop=2:2:8:8", "-pix_fmt", "rgb24", "-f", "rawvideo")
            case.true(min(first_bar) > 150, f"{fourcc}: an older frame was sent")


def test_fields_are_not_mixed(lab):
    """The bars are in the first field. The second one flickers, because a deinterlacer weaves fields that stand
    still."""
    camera, half = Camera(lab), HEIGHT // 2

    def check(field, height, layout):
        def has_bars():
            for level in (0, 255, 0, 255):
                camera.fill(layout(row(), row([(level, 255, level)])))
                time.sleep(0.1)  # one frame
            frames, size = bars.frames(encoder.recording()), bars.WIDTH * bars.HEIGHT * 3
            return any(not bars.mismatch(frames[at : at + size]) for at in range(0, len(frames), size))

        with camera.start("RGB3", layout(row(), row([GREEN])), size=(WIDTH, height), field=field) as encoder:
            encoder.wait_status("sending")
            wait_for(f"field layout {field}", has_bars, explain=lambda: bars.mismatch(encoder.frame()))

    check(INTERLACED, HEIGHT, lambda first, second: [(first + second) * half])
    check(SEQUENTIAL, HEIGHT, lambda first, second: [first * half + second * half])
    check(ALTERNATE, half, lambda first, second: [first * half, second * half])
    check(TOP, half, lambda first, _: [first * half])


def test_deinterlacing_keeps_the_aspect_ratio(lab):
    camera = Camera(lab)
    for height in (480, 576):
        data = convert("-vf", f"scale=720:{height}", "-pix_fmt", "yuyv422")
        with camera.start("YUYV", [data], size=(720, height), field=INTERLACED) as encoder:
            encoder.wait_bars(f"{height} lines", aspect=4 / 3)


@case.light
def test_device_failures_are_named_and_recovered_from(lab):
    camera = Camera(lab)
    with Encoder(camera.host, "capture:/dev/null", {}) as encoder:
        encoder.wait_status("input-failed", "/dev/null: not a video capture device")
    with camera.start("YUYV", [b""], size=(8000, 8000)) as encoder:
        encoder.wait_status("picture-too-large", "36 megapixels")
    with camera.start("MJPG", [b""]) as encoder:
        encoder.wait_status("input-failed", "all frames are damaged")
        os.truncate(camera.path, 0)
        encoder.wait_status("no-signal", "no frames are received")
        camera.fill([jpeg()])
        encoder.wait_bars("the video")


def test_video_does_not_wait_for_a_missing_audio_device(lab):
    with Camera(lab).start("MJPG", [jpeg()], "audio=hw:CARD=Missing,DEV=0") as encoder:
        encoder.wait_status("sending", "audio-input-failed", '"hw:CARD=Missing,DEV=0": device not found')
        encoder.wait_bars("the video")
        case.equal(set(wait_for("an audio track", lambda: bars.samples(encoder.recording()))), {0}, "samples")


class Desktop:
    def __init__(self, lab, depth=24, options=()):
        need_encoder()
        for program in ("xsetroot", "xrandr"):
            case.need_program(program)
        make_displays_private()
        self.host = lab.host(f"desk{len(lab.hosts)}")
        self.server = self.host.spawn(
            self.host.name,
            [
                "Xvfb",
                "-displayfd",
                1,
                "-ac",
                "-noreset",
                "-nolisten",
                "tcp",
                "-screen",
                0,
                f"{WIDTH}x{HEIGHT}x{depth}",
                *options,
            ],
        )
        self.display = ":" + wait_for("the X server", lambda: re.search(r"^\d+$", self.server.log(), re.MULTILINE))[0]
        self.run("xsetroot", "-solid", "#00bf00")

    def run(self, program, *arguments):
        self.host.run([program, "-display", self.display, *map(str, arguments)])

    def start(self, *options):
        return Encoder(self.host, "desktop", {"DISPLAY": self.display, "HOME": "/run"}, *options)


def test_a_desktop_may_change_its_resolution(lab):
    desktop, green = Desktop(lab), [GREEN] * 4
    with desktop.start() as encoder:
        encoder.wait_bars("the desktop", colors=green)
        desktop.run("xrandr", "--output", "screen", "--off", "--fb", "121x121")
        encoder.wait_bars("the smaller desktop", colors=green, aspect=1)
        desktop.run("xrandr", "--fb", f"{WIDTH}x{HEIGHT}")
        encoder.wait_bars("the larger desktop", colors=green)
        desktop.server.kill()
        case.equal(encoder.process.wait(), 75, "exit status")
        encoder.wait_status("input-failed", "the X server closed the connection")


def test_desktops_of_other_depths_keep_their_colors(lab):
    for depth in (16, 30):
        with Desktop(lab, depth=depth).start() as encoder:
            encoder.wait_bars(f"depth {depth}", colors=[GREEN] * 4)


@case.light
def test_the_pointer_is_drawn(lab):
    desktop, square = Desktop(lab), lab.dir / "square.xbm"
    square.write_text(
        "#define s_width 32\n#define s_height 32\n#define s_x_hot 16\n#define s_y_hot 16\n"
        "static char s_bits[] = {\n" + ",".join(["0xff"] * 128) + "};\n"
    )
    desktop.run("xsetroot", "-cursor", square, square, "-fg", "red")
    with desktop.start() as encoder:
        red, green, blue = bars.pixel(wait_for("a frame", encoder.frame), bars.WIDTH // 2 - 3, bars.HEIGHT // 2 - 3)
        case.true(red > 200 > 50 > max(green, blue), f"the center is {red, green, blue}")


def test_a_desktop_is_sent_with_audio(lab):
    """The device is mono, with 24 bits and 44.1 kHz."""
    desktop = Desktop(lab)
    folder = desktop.host.root / "run/.config/alsa"
    folder.mkdir(parents=True)
    desktop.host.run(
        ["ffmpeg", "-f", "lavfi", "-i", "sine=1000:r=44100:d=120", "-f", "s24le", "/run/.config/alsa/tone"]
    )
    (desktop.host.root / "run/.asoundrc").write_text(
        "pcm.tone { type plug; slave { rate 44100; channels 1; format S24_3LE; "
        'pcm { type file; slave.pcm null; file "/dev/null"; infile "/run/.config/alsa/tone" } } }'
    )
    with desktop.start("audio=tone") as encoder:
        encoder.wait_bars("the desktop", colors=[GREEN] * 4)
        wait_for(
            "the tone",
            lambda: abs(bars.frequency(bars.samples(encoder.recording())[-bars.RATE // 2 :]) - 1000) < 10,
            explain=encoder.status,
        )
        case.equal(encoder.status().split(), ["sending", "ok", "ok"], "status")
