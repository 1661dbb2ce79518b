"""From an HDMI stick with sound to a display with a refresh: what a viewer sees and hears, with yoke and with
GStreamer."""

import dataclasses
import functools
import time
from collections.abc import Callable

import case
import screen
import sound_card
from figures import say
from lab import Process, wait_for
from media import loss, sync, tap
from media.display import FULL_HD, SMALL, Display
from media.latency import default_kbits_per_s
from media.studio import GROUP, KEYFRAME_PERIOD_S, Studio
from media.summary import mean, worst
from stick import Stick, Viewing
from tv_rig import Refresh

RATE = 60
REFRESH_HZ = 60.4  # the delay depends on the phase between stick and display, which this turns once in 2.5 s
FULL_HD_RATE = 20  # that two slow cores can encode and play; the bit rate, and so a keyframe's size, is that of RATE
SETTLE_S = 4
RECOVERY_S = 2  # after a stall
AFTER_STALL_S = 2
LOSS_PCT = 1
LOSS_ROUND_S = 20
LONG_ROUND_S = 100
LOG_DELAY_S = 0.2  # of the sound card
AUDIO_PORT = screen.PORT + 2
GSTREAMER_UDP = "multicast-iface=eth0 port"
GSTREAMER_CARD = "v4l2src io-mode=mmap"

Pipeline = Callable[[Studio, Stick, Display], None]


@dataclasses.dataclass(frozen=True)
class Round:
    steady: Viewing
    after_stall: Viewing


def start_screen(studio: Studio, stick: Stick, display: Display) -> None:
    studio.add_screen(True, display)
    studio.wait_for_stream()
    studio.show(display, stick.host)


def start_yoke(studio: Studio, stick: Stick, display: Display, **settings: object) -> None:
    studio.add_source(
        stick.host,
        {
            "source": "capture:/dev/video0",
            "size": str(studio.size),
            "frame_rate": round(stick.rate),
            "kbits_per_s": default_kbits_per_s(studio.size, RATE),
            **settings,
        },
        env=stick.env,
    )
    start_screen(studio, stick, display)


YOKE_WAYS: dict[str, Pipeline] = {
    "yoke": functools.partial(start_yoke, audio="default"),
    "low_delay": functools.partial(start_yoke, audio="default", low_delay=True),
}


def gstreamer_command(chains: list[list[str]]) -> list[str]:
    return ["gst-launch-1.0", "--quiet", *" ".join(" ! ".join(chain) for chain in chains).split()]


def start_gstreamer_screen(display: Display) -> None:
    """One clock times both tracks, after a jitter buffer of 40 ms."""
    udp, jitter = GSTREAMER_UDP, "rtpjitterbuffer latency=40"
    receiver = [
        [
            f"udpsrc address={GROUP} {udp}={screen.PORT} buffer-size={4 << 20}",
            "application/x-rtp,media=video,clock-rate=90000,encoding-name=H264",
            jitter,
            "rtph264depay",
            "video/x-h264,alignment=au",
            "avdec_h264 thread-type=slice",
            "videoconvert",
            "queue",
            "ximagesink processing-deadline=0 qos=false max-lateness=20000000",
        ],
        [
            f"udpsrc address={GROUP} {udp}={AUDIO_PORT}",
            "application/x-rtp,media=audio,clock-rate=48000,encoding-name=OPUS,payload=96",
            jitter,
            "rtpopusdepay",
            "opusdec",
            "alsasink buffer-time=40000 processing-deadline=0 provide-clock=false",
        ],
    ]
    display.host.spawn(
        "gstreamer-screen",
        gstreamer_command(receiver),
        {"DISPLAY": display.display, **display.env, **sound_card.install_card(display.host)},
    )
    wait_for("GStreamer joins the group", lambda: GROUP in display.host.memberships())


def start_gstreamer_sender(studio: Studio, stick: Stick, video: str) -> Process:
    """RTP with Opus and without repair."""
    udp = GSTREAMER_UDP
    sender = [
        [
            video,
            "videoconvert dither=none chroma-mode=none",
            "video/x-raw,format=I420",
            "queue max-size-buffers=1 leaky=downstream",
            "x264enc speed-preset=superfast tune=zerolatency "
            f"bitrate={default_kbits_per_s(studio.size, RATE)} vbv-buf-capacity=250 "
            f"key-int-max={KEYFRAME_PERIOD_S * RATE} option-string=scenecut=0",
            "rtph264pay aggregate-mode=zero-latency config-interval=-1",
            f"udpsink host={GROUP} {udp}={screen.PORT} sync=false async=false",
        ],
        [
            "alsasrc provide-clock=false",
            "opusenc frame-size=10 bitrate=128000",
            "rtpopuspay",
            f"udpsink host={GROUP} {udp}={AUDIO_PORT} sync=false async=false",
        ],
    ]
    process: Process = stick.host.spawn("gstreamer-source", gstreamer_command(sender), stick.env)
    return process


def start_gstreamer(studio: Studio, stick: Stick, display: Display) -> None:
    start_gstreamer_screen(display)
    start_gstreamer_sender(studio, stick, GSTREAMER_CARD)
    studio.wait_for_motion(display)


class Room:
    """A stick that plays on a display. The display logs its own frames, so nothing is polled."""

    def __init__(self, studio: Studio, stick: Stick, pipeline: Pipeline, has_queue: bool = True) -> None:
        self.stick = stick
        self.display = studio.add_display()
        self.refresh = Refresh(self.display.folder, REFRESH_HZ, has_queue=has_queue)
        self.display.env = dict(self.refresh.env)
        pipeline(studio, self.stick, self.display)
        time.sleep(SETTLE_S)

    def view(self, seconds: float) -> Viewing:
        start = time.monotonic()
        time.sleep(seconds + LOG_DELAY_S)
        return self.stick.viewing(self.refresh, self.display.host, start, start + seconds)


def small_stick(studio: Studio) -> Stick:
    return Stick(studio.host("source"), str(SMALL), RATE)


def measure(pipeline: Pipeline, has_queue: bool) -> Round:
    with Studio(SMALL) as studio:
        room = Room(studio, small_stick(studio), pipeline, has_queue)
        steady = room.view(2 * KEYFRAME_PERIOD_S)
        sync.stall(studio, room.display)
        time.sleep(RECOVERY_S)
        return Round(steady, room.view(AFTER_STALL_S))


def report(name: str, rounds: list[Round]) -> None:
    say(
        name,
        delay_ms=mean([one.steady.picture_ms for one in rounds]),
        sound_delay_ms=mean([one.steady.sound_ms for one in rounds]),
        distance_worst_ms=worst([one.steady.distance_ms for one in rounds]),
        shown_pct=mean([one.steady.shown_pct for one in rounds]),
        dropouts=sum(one.steady.dropouts for one in rounds),
        distance_after_stall_worst_ms=worst([one.after_stall.distance_ms for one in rounds]),
    )


def report_ratio(name: str, own: list[Round], peers: list[Round]) -> None:
    ratios = [one.steady.picture_ms / peer.steady.picture_ms for one, peer in zip(own, peers, strict=True)]
    say(name, delay=mean(ratios), delay_min=min(ratios), delay_max=max(ratios))


def run(rounds: int) -> None:
    case.need_program("gst-launch-1.0")
    ways: dict[str, Pipeline] = {**YOKE_WAYS, "silent": start_yoke, "gstreamer": start_gstreamer}
    for name, has_queue in (("tv", False), ("tv.queued", True)):
        results: dict[str, list[Round]] = {}
        for _ in range(rounds):
            for way, pipeline in ways.items():
                results.setdefault(way, []).append(measure(pipeline, has_queue))
        for way, own in results.items():
            report(f"{name}.{way}", own)
        report_ratio(f"{name}.ratio", results["yoke"], results["gstreamer"])
        report_ratio(f"{name}.low_delay.ratio", results["low_delay"], results["gstreamer"])


def run_loss(rounds: int) -> None:
    case.need_program("nft")
    delays = {}
    for way, pipeline in YOKE_WAYS.items():
        with Studio(SMALL) as studio:
            room = Room(studio, small_stick(studio), pipeline, has_queue=False)
            loss.set_loss(room.display, LOSS_PCT)
            start = time.monotonic()
            seen = room.view(rounds * LOSS_ROUND_S)
            stream = studio.screens[room.display].status()["self"]["stream"]
            delays[way] = seen.picture_ms
            say(
                f"tv.loss.{way}",
                delay_ms=seen.picture_ms,
                shown_pct=seen.shown_pct,
                dropouts=seen.dropouts,
                repaired_packets=stream["repaired_packets"],
                lost_packets=stream["lost_packets"],
                kbits_per_s=round(tap.kbits_per_s(studio.tap.between(start, start + LOSS_ROUND_S), LOSS_ROUND_S)),
            )
    say("tv.loss.ratio", delay=delays["low_delay"] / delays["yoke"])


def run_long(rounds: int) -> None:
    """Two screens show a source with low delay. Their displays refresh together."""
    with Studio(SMALL) as studio:
        stick = small_stick(studio)
        rooms = [Room(studio, stick, one, has_queue=False) for one in (YOKE_WAYS["low_delay"], start_screen)]
        start = time.monotonic()
        time.sleep(rounds * LONG_ROUND_S)
        end = time.monotonic() - LOG_DELAY_S
        seen = [stick.viewing(room.refresh, room.display.host, start, end) for room in rooms]
        first, second = ({frame.number: frame.at for frame in room.refresh.shown(start, end)} for room in rooms)
        say(
            "tv.long",
            delay_ms=mean([one.picture_ms for one in seen]),
            distance_worst_ms=worst([one.distance_ms for one in seen]),
            shown_pct=mean([one.shown_pct for one in seen]),
            dropouts=sum(one.dropouts for one in seen),
            skew_mean_ms=mean([1000 * abs(first[number] - second[number]) for number in first.keys() & second]),
        )


def run_keyframes(rounds: int) -> None:
    """Only the stamp moves. Keyframes are then large, and the small frames between them do not raise the hold."""
    with Studio(FULL_HD) as studio:
        room = Room(studio, Stick(studio.host("source"), str(FULL_HD), FULL_HD_RATE, pan_step=0), YOKE_WAYS["yoke"])
        start = time.monotonic()
        viewings = []
        for _ in range(2 * rounds):
            viewings.append(room.view(KEYFRAME_PERIOD_S))
            studio.tap.read()
        keyframes = [frame for frame in tap.video_frames(studio.tap.between(start, time.monotonic())) if frame.is_key]
        say(
            "keyframes",
            count=len(keyframes),
            kib=mean([len(frame.h264) / 1024 for frame in keyframes]),
            dropouts=sum(one.dropouts for one in viewings),
            shown_pct=mean([one.shown_pct for one in viewings]),
            sound_delay_ms=mean([one.sound_ms for one in viewings]),
        )
