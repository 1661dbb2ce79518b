"""Desktop to screen: latency, CPU time and picture quality of yoke and of a GStreamer pipeline tuned for latency."""

import contextlib
import dataclasses
import itertools
import time
from collections.abc import Callable

import case
import screen
from figures import say
from lab import Host
from media import quality, tap
from media.display import FULL_HD, HD, Display, Sighting, Size
from media.studio import GROUP, KEYFRAME_PERIOD_S, Studio, processes_of
from media.summary import mean, median, p95
from rest import cpu_s

RATES = (30, 60)
WARM_UP_S = KEYFRAME_PERIOD_S  # yoke adapts to the host
SETTLE_S = 0.5  # after starting the CPU meters, which pauses the animation

Pipeline = Callable[[Studio, Display, int], Display]


@dataclasses.dataclass(frozen=True)
class Round:
    latencies_ms: list[float]
    frames_per_s: float
    kbits_per_s: float
    source_cpu_pct: float
    screen_cpu_pct: float
    ssim: list[quality.Ssim]

    def cpu_pct(self) -> float:
        return self.source_cpu_pct + self.screen_cpu_pct

    def mean_ssim(self) -> float:
        return mean([value.luma for value in self.ssim])


def default_kbits_per_s(size: Size, rate: int) -> int:
    return 200 + size.width * size.height * rate // 7300


def start_yoke(studio: Studio, desktop: Display, rate: int) -> Display:
    studio.add_desktop_source(desktop, size=str(studio.size), frame_rate=rate)
    display = studio.add_screen()
    studio.wait_for_stream()
    studio.show(display, desktop.host)
    return display


def start_gstreamer(studio: Studio, desktop: Display, rate: int) -> Display:
    """x264's settings, the bit rate and the color matrix are yoke-encoder's. Nothing is queued or waits for a clock."""
    kbits_per_s = default_kbits_per_s(studio.size, rate)
    udp = f"port={screen.PORT} multicast-iface=eth0"
    receiver = [
        f"udpsrc address={GROUP} {udp} buffer-size={4 << 20}",
        "application/x-rtp,media=video,clock-rate=90000,encoding-name=H264",
        "rtph264depay",
        "video/x-h264,alignment=au",
        "avdec_h264 thread-type=slice",
        "videoconvert",
        "ximagesink sync=false",
    ]
    sender = [
        "ximagesrc use-damage=false",
        f"video/x-raw,framerate={rate}/1",
        "videoconvert dither=none chroma-mode=none",
        "video/x-raw,format=I420,colorimetry=bt601",
        f"x264enc speed-preset=veryfast tune=zerolatency bitrate={kbits_per_s} vbv-buf-capacity=250 qp-min=12 "
        f"key-int-max={KEYFRAME_PERIOD_S * rate} option-string=scenecut=0",
        "rtph264pay aggregate-mode=zero-latency config-interval=-1",
        f"udpsink host={GROUP} {udp} sync=false",
    ]

    def launch(at: Display, elements: list[str]) -> None:
        at.host.spawn(
            f"gstreamer-{at.name}",
            ["gst-launch-1.0", "--quiet", *" ! ".join(elements).split()],
            {"DISPLAY": at.display},
        )

    display = studio.add_display()
    launch(display, receiver)
    studio.watch_until("GStreamer joins the group", lambda: GROUP in display.host.memberships())
    launch(desktop, sender)
    studio.wait_for_motion(display)
    return display


class CpuMeter:
    """The load of a host's processes since the meter was made, in percent of one core."""

    def __init__(self, host: Host) -> None:
        self._start_s: dict[int, float] = {}
        for pid in processes_of(host):
            with contextlib.suppress(OSError):
                self._start_s[pid] = cpu_s(pid)
        self._started_at = time.monotonic()

    def percent(self) -> float:
        return (
            100
            * sum(cpu_s(pid) - start for pid, start in self._start_s.items())
            / (time.monotonic() - self._started_at)
        )


def latencies_ms(sightings: list[Sighting], painted_at: list[float]) -> list[float]:
    """For each change of the desktop, the time to the first frame that includes it."""
    return [
        1000 * (current.at - painted_at[number])
        for previous, current in itertools.pairwise(sightings)
        for number in range(previous.number + 1, current.number + 1)
    ]


def measure(pipeline: Pipeline, size: Size, rate: int, is_typing: bool) -> Round:
    with Studio(size) as studio:
        painter = studio.add_desktop(is_typing)
        display = pipeline(studio, painter.display, rate)
        studio.watch(WARM_UP_S)
        meters = CpuMeter(painter.display.host), CpuMeter(display.host)
        studio.watch(SETTLE_S)
        start = time.monotonic()
        screenshots = quality.take_screenshots(studio, display, KEYFRAME_PERIOD_S)
        end = time.monotonic()
        source_cpu, screen_cpu = (meter.percent() for meter in meters)
        sightings = display.seen_since(start)
        return Round(
            latencies_ms(sightings, painter.painted_at),
            len(sightings) / (end - start),
            tap.kbits_per_s(studio.tap.between(start, end), end - start),
            source_cpu,
            screen_cpu,
            quality.ssim(painter, screenshots),
        )


def report(name: str, rounds: list[Round]) -> None:
    latencies = [value for one in rounds for value in one.latencies_ms]
    say(
        name,
        median_ms=median(latencies),
        p95_ms=p95(latencies),
        frames_per_s=median([one.frames_per_s for one in rounds]),
        kbits_per_s=round(median([one.kbits_per_s for one in rounds])),
        source_cpu_pct=median([one.source_cpu_pct for one in rounds]),
        screen_cpu_pct=median([one.screen_cpu_pct for one in rounds]),
        **quality.figures([value for one in rounds for value in one.ssim]),
    )


def compare(part: str, rounds: int, size: Size, rate: int, is_typing: bool = False) -> None:
    case.need_program("gst-launch-1.0")
    pairs = [
        (measure(start_yoke, size, rate, is_typing), measure(start_gstreamer, size, rate, is_typing))
        for _ in range(rounds)
    ]
    name = f"{part}.{size.height}p{rate}"
    report(f"{name}.yoke", [yoke for yoke, _ in pairs])
    report(f"{name}.gstreamer", [gstreamer for _, gstreamer in pairs])
    ratios = [median(yoke.latencies_ms) / median(gstreamer.latencies_ms) for yoke, gstreamer in pairs]
    say(
        f"{name}.ratio",
        latency=median(ratios),
        latency_min=min(ratios),
        latency_max=max(ratios),
        p95=median([p95(yoke.latencies_ms) / p95(gstreamer.latencies_ms) for yoke, gstreamer in pairs]),
        cpu=median([yoke.cpu_pct() / gstreamer.cpu_pct() for yoke, gstreamer in pairs]),
        source_cpu=median([yoke.source_cpu_pct / gstreamer.source_cpu_pct for yoke, gstreamer in pairs]),
        ssim_difference=median([yoke.mean_ssim() - gstreamer.mean_ssim() for yoke, gstreamer in pairs]),
    )


def run(rounds: int) -> None:
    for rate in RATES:
        compare("latency", rounds, HD, rate)


def run_typing(rounds: int) -> None:
    compare("typing", rounds, FULL_HD, 30, is_typing=True)


def run_moving(rounds: int) -> None:
    compare("moving", rounds, FULL_HD, 30)
