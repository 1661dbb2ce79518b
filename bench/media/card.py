"""A simulated 1080p60 capture card: frame rate, CPU time and picture quality of yoke-encoder and of ffmpeg."""

import dataclasses
import functools
import pathlib
import re
import struct
import subprocess
import time
from collections.abc import Callable

import screen
from figures import say
from lab import ROOT, LabError, Process, command
from media import quality, stamp, tap
from media.display import FULL_HD, GREEN, PIXEL_SIZE, Size
from media.latency import default_kbits_per_s
from media.studio import GROUP, KEYFRAME_PERIOD_S, Studio
from media.summary import mean, median
from page_servers import family
from rest import cpu_s

RATE = 60
FRAMES = 32  # the most buffers that V4L2 allows; each holds one frame, so the card copies nothing
SLOT_MIB = 4
ROW_SIZE = PIXEL_SIZE * FULL_HD.width
CELL_SIZE = ROW_SIZE // stamp.CELLS
FRAME_SIZE = ROW_SIZE * FULL_HD.height
YOKE_WARM_UP_S = 10  # it adapts to the host
FFMPEG_WARM_UP_S = 2
SLIDE_WARM_UP_S = 4  # the period then begins and ends at rest
SSIM_STEP = 17  # frames
NO_CARD = "missing"  # as the sound card; the encoder then sends silence
FONT = "/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf"
FFMPEG = ["ffmpeg", "-nostdin", "-y", "-v", "error"]
RAW = ["-f", "rawvideo", "-pix_fmt", "bgr0"]
ENCODINGS = {"YUYV": "-c:v rawvideo -pix_fmt yuyv422", "MJPG": "-c:v mjpeg -pix_fmt yuvj422p -huffman default -q:v 4"}
# Drawn at twice the size, so that it moves by 3.5 and 0.5 pixels. Whole pixels would favor a cheap motion search.
PAN = (
    "testsrc2=s=1024x552,trim=end_frame=1,eq=contrast=0.7:saturation=0.5,noise=c0s=30,scale=4096:2208,format=yuv444p,"
    "loop=-1:1,crop=3840:2160:7*n:n"
)


@dataclasses.dataclass(frozen=True)
class Round:
    frames_per_s: float
    lines: float
    megapixels_per_s: float
    cpu_ms_per_frame: float
    kbits_per_s: float
    ssim: float


def split_frames(pixels: bytes) -> list[bytes]:
    return [pixels[at : at + FRAME_SIZE] for at in range(0, len(pixels), FRAME_SIZE)]


def stamped(frame: bytes, number: int) -> bytes:
    row = b"".join(bytes([level]) * CELL_SIZE for level in stamp.encode(number))
    return frame[: -ROW_SIZE * stamp.HEIGHT] + row * stamp.HEIGHT


def number_of(frame: bytes) -> int:
    row = FRAME_SIZE - ROW_SIZE * stamp.HEIGHT // 2
    number = stamp.decode(frame[row + CELL_SIZE // 2 + GREEN : row + ROW_SIZE : CELL_SIZE])
    if number is None:
        raise LabError("a frame arrived with a damaged stamp")
    return number


def make_footage(clip: pathlib.Path | None) -> list[bytes]:
    source = ["-i", str(clip)] if clip else ["-f", "lavfi", "-i", PAN]
    done = subprocess.run(
        [*FFMPEG, *source, "-frames:v", str(FRAMES), "-s", str(FULL_HD), *RAW, "-"], capture_output=True, check=False
    )
    frames = split_frames(done.stdout)
    if len(frames) < FRAMES:
        raise LabError(
            f"{clip or 'the pan'}: {len(frames)} frames were read; "
            f"give a video with {FRAMES} or more\n{done.stderr.decode()}"
        )
    return [stamped(frame, number) for number, frame in enumerate(frames)]


class Card:
    """A host whose /dev/video0 offers the footage in one format."""

    def __init__(self, studio: Studio, fourcc: str, footage: list[bytes]) -> None:
        self.studio, self.fourcc, self.footage = studio, fourcc, footage
        self.host = studio.host("card")
        screen.hide_devices(self.host)
        self.fill(self.encode(footage))
        mock = studio.dir / "mock_camera.so"  # BUILD may be that of another release
        command(["cc", "-O2", "-shared", "-fPIC", "-o", mock, ROOT / "tests/preload/mock_camera.c"])
        self.env = {
            "LD_PRELOAD": str(mock),
            "MOCK_CAMERA_MODES": f"{fourcc}:{FULL_HD}@{RATE}",
            "MOCK_CAMERA": (
                f"{int.from_bytes(fourcc.encode(), 'little')} {FULL_HD.width} {FULL_HD.height} 0 1 0 {FRAMES}"
            ),
            "MOCK_CAMERA_RATE": str(RATE),
            "MOCK_CAMERA_SLOT_MIB": str(SLOT_MIB),
        }

    def encode(self, frames: list[bytes]) -> list[bytes]:
        paths = [self.studio.dir / f"{number + 1:02}.buffer" for number in range(len(frames))]
        subprocess.run(
            [
                *FFMPEG,
                *RAW,
                "-s",
                str(FULL_HD),
                "-i",
                "-",
                *ENCODINGS[self.fourcc].split(),
                "-f",
                "image2",
                self.studio.dir / "%02d.buffer",
            ],
            input=b"".join(frames),
            check=True,
        )
        return [path.read_bytes() for path in paths]

    def fill(self, buffers: list[bytes]) -> None:
        """No sender may be running."""
        with open(self.host.root / "dev/video0", "wb") as device:
            device.writelines(data.ljust((SLOT_MIB << 20) - 4, b"\0") + struct.pack("I", len(data)) for data in buffers)


def start_yoke(card: Card, **settings: object) -> Process:
    source = card.studio.add_source(card.host, {"source": "capture:/dev/video0", **settings}, env=card.env)
    assert source.process is not None
    return source.process


start_yoke_1080p60 = functools.partial(start_yoke, size=str(FULL_HD), frame_rate=RATE)
start_yoke_auto = functools.partial(start_yoke, size="auto")


def start_ffmpeg(card: Card) -> Process:
    """The bit rate, its buffer and the keyframe period are yoke-encoder's."""
    kbits_per_s = default_kbits_per_s(FULL_HD, RATE)
    options = (
        f"-f v4l2 -framerate {RATE} -i /dev/video0 -fps_mode passthrough "
        "-pix_fmt yuv420p -c:v libx264 -preset ultrafast "
        f"-tune zerolatency -b:v {kbits_per_s}k -maxrate {kbits_per_s}k "
        f"-bufsize {kbits_per_s // 4}k -g {KEYFRAME_PERIOD_S * RATE} "
        f"-f mpegts udp://{GROUP}:{screen.PORT}?pkt_size=1316&localaddr={card.host.address}"
    )
    card.studio.tap.key = None
    return card.host.spawn("ffmpeg", [*FFMPEG, *options.split()], card.env)


def decode(frames: list[tap.Frame], first: int) -> tuple[list[Size], list[bytes]]:
    """From the frame `first` on: the size of each frame, and some frames scaled to the card's size."""
    key = max(index for index in range(first + 1) if frames[index].is_key)
    graph = f"select='gte(n,{first - key})',showinfo=checksum=0,select='not(mod(n,{SSIM_STEP}))',scale={FULL_HD}"
    done = subprocess.run(
        [
            *FFMPEG,
            "-v",
            "info",
            "-reinit_filter",
            "0",
            "-f",
            "h264",
            "-i",
            "-",
            "-vf",
            graph,
            "-fps_mode",
            "passthrough",
            *RAW,
            "-",
        ],
        input=b"".join(frame.h264 for frame in frames[key:]),
        capture_output=True,
        check=True,
    )
    sizes = [Size(int(width), int(height)) for width, height in re.findall(rb" s:(\d+)x(\d+)", done.stderr)]
    if not sizes:
        raise LabError("ffmpeg's showinfo filter reported no frame sizes")
    return sizes, split_frames(done.stdout)


def used_by(sender: Process) -> float:
    """CPU seconds, including those of threads that have ended, as after a change of size."""
    return float(sum(map(cpu_s, family(sender.pid))))


def measure(card: Card, start_sender: Callable[[Card], Process], warm_up_s: float) -> Round:
    studio, launched_at = card.studio, time.monotonic()
    sender = start_sender(card)
    sender.wait_until("the first frame", lambda: studio.tap.between(launched_at, time.monotonic()), explain=sender.log)
    time.sleep(warm_up_s)
    start, used_s = time.monotonic(), used_by(sender)
    time.sleep(KEYFRAME_PERIOD_S)
    end, used_s = time.monotonic(), used_by(sender) - used_s
    time.sleep(0.2)  # completes the last frame
    sender.end()
    frames = [frame for frame in tap.video_frames(studio.tap.between(launched_at, time.monotonic())) if frame.at < end]
    count, seconds = sum(frame.at >= start for frame in frames), end - start
    if count == 0:
        raise LabError(f"{sender.name} stopped sending\n{sender.log()}")
    sizes, samples = decode(frames, len(frames) - count)
    ssim = quality.compare(studio.dir, FULL_HD, samples, [card.footage[number_of(sample)] for sample in samples])
    return Round(
        count / seconds,
        median([size.height for size in sizes]),
        sum(size.width * size.height for size in sizes) / 1e6 / seconds,
        1000 * used_s / count,
        tap.kbits_per_s(studio.tap.between(start, end), seconds),
        mean([value.luma for value in ssim]),
    )


def report(name: str, rounds: list[Round]) -> None:
    figures = {field.name: median([getattr(one, field.name) for one in rounds]) for field in dataclasses.fields(Round)}
    figures["kbits_per_s"] = round(figures["kbits_per_s"])
    say(name, **figures)


def compare(name: str, card: Card, senders: dict[str, Callable[[Card], Process]], rounds: int) -> None:
    peers: list[Round] = []
    results: dict[str, list[Round]] = {setting: [] for setting in senders}
    for _ in range(rounds):
        peers.append(measure(card, start_ffmpeg, FFMPEG_WARM_UP_S))
        for setting, start_sender in senders.items():
            results[setting].append(measure(card, start_sender, YOKE_WARM_UP_S))
    report(f"{name}.ffmpeg", peers)
    for setting, own in results.items():
        pairs = list(zip(own, peers, strict=True))
        report(f"{name}.{setting}.yoke", own)
        say(
            f"{name}.{setting}.ratio",
            frames=median([yoke.frames_per_s / peer.frames_per_s for yoke, peer in pairs]),
            pixels=median([yoke.megapixels_per_s / peer.megapixels_per_s for yoke, peer in pairs]),
            cpu_per_frame=median([yoke.cpu_ms_per_frame / peer.cpu_ms_per_frame for yoke, peer in pairs]),
            ssim_difference=median([yoke.ssim - peer.ssim for yoke, peer in pairs]),
        )


def cpu_pct(card: Card, buffers: list[bytes], **settings: object) -> float:
    """Over one keyframe period, so that a slide's figure includes sharpening it again."""
    card.fill(buffers)
    launched_at, sender = time.monotonic(), start_yoke_1080p60(card, **settings)
    sender.wait_until(
        "the first frame", lambda: card.studio.tap.between(launched_at, time.monotonic()), explain=sender.log
    )
    time.sleep(SLIDE_WARM_UP_S)
    start, used_s = time.monotonic(), used_by(sender)
    time.sleep(KEYFRAME_PERIOD_S)
    end, used_s = time.monotonic(), used_by(sender) - used_s
    sender.end()
    if not card.studio.tap.between(end - 1, end):
        raise LabError(f"{sender.name} stopped sending\n{sender.log()}")
    if "audio" in settings and not tap.has_audio(card.studio.tap.between(start, end)):
        raise LabError(f"{sender.name} sent no audio track\n{sender.log()}")
    return 100 * used_s / (end - start)


def make_slide(picture: bytes) -> bytes:
    """A title, eight lines of text, and the picture on a ninth of the area."""
    lines = [
        f"drawtext=fontfile={FONT}:fontsize=44:x=120:y={280 + 90 * number}:text='{number + 1}. "
        f"Doors open at {number + 9} in the main hall'"
        for number in range(8)
    ]
    graph = ",".join(
        [
            "scale=640:360,pad=1920:1080:1180:400:white,drawbox=h=180:c=navy:t=fill",
            f"drawtext=fontfile={FONT}:fontsize=88:fontcolor=white:x=120:y=50:text=Programme of the day",
            *lines,
        ]
    )
    return subprocess.run(
        [*FFMPEG, *RAW, "-s", str(FULL_HD), "-i", "-", "-vf", graph, *RAW, "-"],
        input=picture,
        stdout=subprocess.PIPE,
        check=True,
    ).stdout


def run_slide(rounds: int, clip: pathlib.Path | None) -> None:
    footage = make_footage(clip)
    for name, fourcc in (("mjpeg", "MJPG"), ("yuyv", "YUYV")):
        with Studio(FULL_HD) as studio:
            card = Card(studio, fourcc, footage)
            slide, dense = card.encode([make_slide(footage[0]), studio.add_desktop().original(0)])
            scenes = {"slide": [slide] * FRAMES, "dense": [dense] * FRAMES, "moving": card.encode(footage)}
            results = [
                {scene: cpu_pct(card, buffers) for scene, buffers in scenes.items()}
                | {"with_sound": cpu_pct(card, scenes["slide"], audio=NO_CARD)}
                for _ in range(rounds)
            ]
        say(f"slide.{name}.cpu_pct", **{scene: median([one[scene] for one in results]) for scene in results[0]})
        say(
            f"slide.{name}.ratio",
            **{
                scene: median([one[scene] / one["moving"] for one in results])
                for scene in ("slide", "dense", "with_sound")
            },
        )


def run_yuyv(rounds: int, clip: pathlib.Path | None) -> None:
    with Studio(FULL_HD) as studio:
        compare(
            "yuyv",
            Card(studio, "YUYV", make_footage(clip)),
            {"1080p60": start_yoke_1080p60, "auto": start_yoke_auto},
            rounds,
        )


def run_mjpeg(rounds: int, clip: pathlib.Path | None) -> None:
    with Studio(FULL_HD) as studio:
        compare("mjpeg", Card(studio, "MJPG", make_footage(clip)), {"1080p60": start_yoke_1080p60}, rounds)
