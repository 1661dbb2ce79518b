"""Sources whose counters and timestamps reach their limits."""

import time

import case
from agent import SANITIZER_ENV
from encoding import need_encoder
from lab import preload, wait_for
from media_http import HLS, playlist, start
from media_losses import trickle
from relay import Relay, steps
from servers import AAC, AUDIO, B_FRAMES, H264, RATE, VIDEO, ffmpeg, rtp_video, start_rtsp

DAY_S = 86400
WRAP_S = 2**33 / 90000
MUXER_DELAY_S = 1.4  # FFmpeg's first timestamp in a transport stream
ENCODER_START_S = 10  # yoke's


def starting_at(seconds):
    return f"-output_ts_offset {seconds - MUXER_DELAY_S}"


def clips_around_wraps(lab):
    """Clips of 2 s. libavformat hides the wrap itself, and jumps back 60 s before the first timestamp instead."""
    clip = ffmpeg(f"{VIDEO} {AUDIO} -t 2 {B_FRAMES} {AAC}", lab.dir / "clip.ts")
    return [
        ffmpeg(f"-i {clip} -c copy {starting_at(seconds)}", lab.dir / f"part{i}.ts")
        for i, seconds in enumerate([100, WRAP_S / 3, WRAP_S * 2 / 3, WRAP_S - 1, 39])
    ]


def expect_smooth(relay, seconds):
    relay.wait_frames(seconds * RATE)
    relay.expect_continuous()
    relay.expect_audio()


def test_the_pattern_starts_again_each_day_without_a_gap_after_ten_years(lab):
    need_encoder()
    wraps = round(3653 * DAY_S / WRAP_S)
    ages = {"ENCODER_AGE_S": str(int(wraps * WRAP_S) - ENCODER_START_S - 4), "PATTERN_AGE_S": str(DAY_S - 2)}
    env = {
        "LD_PRELOAD": preload("old_pattern"),
        "ASAN_OPTIONS": SANITIZER_ENV["ASAN_OPTIONS"] + ":verify_asan_link_order=0",
    }
    relay = Relay(lab.host("enc"), "test", size="320x180", env=env | ages)
    relay.process.wait_log("pattern 2")
    wait_for("the wrap", lambda: relay.video and 1 < relay.video[-1].pts < WRAP_S / 2, explain=relay.explain)
    for packets in (list(relay.video), list(relay.audio)):
        case.true(packets[0].pts > WRAP_S / 2, "the stream starts before the wrap")
        gaps = [step % WRAP_S for step in steps([packet.pts for packet in packets])]
        case.equal([gap for gap in gaps if not 0.01 < gap < 0.045], [], "irregular steps")
    case.equal({report[0] for report in relay.reports}, {"sending"}, "states")
    case.true("pattern 3" not in relay.process.log(), "the second pattern lasts")


def test_a_stream_is_smooth_through_several_wraps(lab):
    host, web = start(lab)
    (lab.dir / "wraps.m3u8").write_text(playlist([clip.name for clip in clips_around_wraps(lab)] * 3))
    expect_smooth(Relay(host, f"{web.url}/wraps.m3u8"), 30)


def test_a_camera_is_smooth_when_its_rtp_numbers_wrap(lab):
    need_encoder()
    clip = ffmpeg(f"{VIDEO} -t 30 {H264}", lab.dir / "clip.ts")
    host, camera = lab.host("enc"), lab.host("camera")
    pipeline = (
        f"{rtp_video(clip)} seqnum-offset={2**16 - 100} timestamp-offset={2**32 - 3 * 90000} "
        "audiotestsrc samplesperbuffer=160 ! audio/x-raw,rate=8000 ! alawenc ! "
        f"rtppcmapay name=pay1 seqnum-offset={2**16 - 100} timestamp-offset={2**32 - 5 * 8000}"
    )
    start_rtsp(camera, {"/live": pipeline})
    expect_smooth(Relay(host, f"rtsp://{camera.address}:8554/live"), 7)


# ---- after a wrap, a new connection gets other timestamps for the same frames


def live_window(name, last):
    """A live playlist that advances by a segment each second, up to `last`."""
    began = []

    def serve(request):
        began.append(time.monotonic())
        first = min(int(began[-1] - began[0]), last - 2)
        request.stream([playlist([f"{name}{i}.ts" for i in range(first, first + 3)], first, is_live=True).encode()])

    return serve


def make_segments(lab, name, size):
    """The timestamps wrap between the first segment and the second."""
    options = f"{VIDEO} {H264} -s {size}"
    ffmpeg(f"{options} -t 9 {HLS}", lab.dir / f"{name}.m3u8")
    ffmpeg(f"{options} -t 1 {starting_at(WRAP_S - 1000)}", lab.dir / f"{name}0.ts")


def test_a_reconnection_after_a_wrap_repeats_no_segment(lab):
    host, web = start(lab, {"/live.m3u8": live_window("all", 5)})
    make_segments(lab, "all", "160x90")
    relay = Relay(host, f"{web.url}/live.m3u8")
    relay.wait_fault("server-stalled", "stalled")
    wait_for("two reconnections", lambda: web.paths.count("/all5.ts") >= 3)
    case.true(5 * RATE < len(relay.video) <= 6 * RATE, f"each segment is sent once: {relay.explain()}")


def test_a_change_of_variant_after_a_wrap_repeats_no_segment(lab):
    def too_slow(request):
        trickle(request, (lab.dir / "high5.ts").read_bytes() * 100, 6000)

    host, web = start(lab, {"/live.m3u8": live_window("high", 5), "/high5.ts": too_slow})
    make_segments(lab, "high", "160x90")
    make_segments(lab, "low", "64x36")
    (lab.dir / "low.m3u8").write_text(playlist([f"low{i}.ts" for i in (3, 4, 5, 6)], 3, is_live=True))
    (lab.dir / "master.m3u8").write_text(
        "#EXTM3U\n#EXT-X-STREAM-INF:BANDWIDTH=150000\nlow.m3u8\n#EXT-X-STREAM-INF:BANDWIDTH=400000\nlive.m3u8\n"
    )
    relay = Relay(host, f"{web.url}/master.m3u8")
    relay.wait_frames(5 * RATE + RATE // 2)
    relay.wait_fault("server-stalled", "stalled")
    case.true(len(relay.video) <= 7 * RATE, f"each segment is sent once: {relay.explain()}")
