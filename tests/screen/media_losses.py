"""Nothing is lost silently: audio that needs probing, and encrypted, damaged or slow input."""

import itertools
import random
import time
from collections.abc import Callable

import case
import transport
from encoding import need_encoder
from file_source import FileSource
from lab import DEADLINE_S, Lab, command, wait_for
from media_http import HLS, expect_faults, playlist, start
from relay import AUDIO_PID, VIDEO_PID, Relay, steps
from servers import AAC, AUDIO, H264, HEVC, RATE, VIDEO, Request, ffmpeg, rtp_video, start_rtsp

CENC = f"-encryption_scheme cenc-aes-ctr -encryption_key {'12' * 16} -encryption_kid {'34' * 16} -movflags faststart"
FAIRPLAY = '#EXT-X-KEY:METHOD=SAMPLE-AES,URI="skd://key",KEYFORMAT="com.apple.streamingkeydelivery"'
HEALTHY = ["sending", "ok", "ok"]
LARGER = VIDEO.replace("160x90", "640x360")  # in a few blocks of HEVC, noise often decodes without an error
LONG_WAIT_S = 2 * DEADLINE_S


def codes(report):
    """The state, the fault and the warning."""
    return [report[0], report[1], report[3]]


def wait_codes(relay, wanted, words=""):
    wait_for(
        f"{wanted}: {words}",
        lambda: any(codes(last) == wanted and words in " ".join(last) for last in relay.reports[-1:]),
        LONG_WAIT_S,
        relay.explain,
    )


def expect_always_healthy(relay):
    case.equal(
        [report for report in relay.reports if report[0] == "sending" and codes(report) != HEALTHY],
        [],
        f"{relay.url}: problems",
    )


def read(clip):
    return transport.schedule(clip.read_bytes(), RATE)


def save(path, stream):
    """Writes a transport stream, and a playlist of it."""
    path.write_bytes(b"".join(packet for _, packet in stream))
    path.with_suffix(".m3u8").write_text(playlist([path.name]))
    return path


def damaged(clip, name, is_hit):
    """Replaces the second half of the frames whose number passes `is_hit` with noise."""
    noise, stream = random.Random(1), []
    for number, (_, frame) in enumerate(
        itertools.groupby(
            (item for item in read(clip) if transport.pid(item[1]) == VIDEO_PID), key=lambda item: item[0]
        )
    ):
        packets = list(frame)
        for i, (at, packet) in enumerate(packets):
            head = 5 + packet[4] if packet[3] & 0x20 else 4
            is_noise = is_hit(number) and i >= max(len(packets) // 2, 1)
            stream.append((at, packet[:head] + noise.randbytes(188 - head) if is_noise else packet))
    return save(clip.with_name(name), [item for item in read(clip) if transport.pid(item[1]) != VIDEO_PID][:3] + stream)


def encrypted_webm(path):
    """A track's name makes room for ContentEncodings, which say AES and give a key ID."""
    encodings = bytes.fromhex("6d80 95 6240 92 5033 81 01 5035 8b 47e1 81 05 47e2 84 01020304")
    title = b"x" * (len(encodings) - 3)
    data = ffmpeg(
        f"{VIDEO} -t 1 -c:v libvpx -deadline realtime -metadata:s:v title={title.decode()}", path
    ).read_bytes()
    path.write_bytes(data.replace(b"\x53\x6e\x95" + title, encodings))
    case.true(path.read_bytes() != data, "the name was replaced")
    return path


def trickle(request, data, seconds):
    began = time.monotonic()
    request.send_response(200)
    request.send_header("Content-Length", len(data))
    request.end_headers()
    for at in range(0, len(data), 1000):
        time.sleep(max(0, began + seconds * at / len(data) - time.monotonic()))
        request.wfile.write(data[at : at + 1000])


# ---- audio


def test_audio_that_needs_probing_plays(lab):
    host, web = start(lab)
    one_frame_each = "-pes_payload_size 0"
    inputs = {
        "eac3": ("eac3", 0x87, "eac3"),
        "private": ("ac3", 0x06, "ac3"),
        "latm": (f"aac -mpegts_flags latm {one_frame_each}", 0x11, "aac"),
        "mp2": (f"mp2 {one_frame_each}", 0x06, "mp2"),
        "dts": ("dca -strict -2 -b:a 320k", 0x82, "aac"),
        "late": (f"eac3 {one_frame_each}", 0x87, "eac3"),
    }
    for name, (codec, kind, _) in inputs.items():
        stream = transport.relabelled(
            read(ffmpeg(f"{VIDEO} {AUDIO} -t 6 {H264} -c:a {codec}", lab.dir / f"{name}.ts")),
            {VIDEO_PID: 0x1B, AUDIO_PID: kind},
        )
        save(lab.dir / f"{name}.ts", transport.without(stream, AUDIO_PID, 0, 2) if name == "late" else stream)
    for name, suffix in itertools.product(inputs, ("m3u8", "ts")):
        relay = Relay(host, f"{web.url}/{name}.{suffix}")
        case.equal(
            relay.tracks(3 * RATE if name == "late" else 1),
            ["h264 160", f"{inputs[name][2]} 48000"],
            f"{relay.url}: tracks",
        )
        if name != "late":  # which has a gap in each loop
            relay.expect_audio()
        expect_always_healthy(relay)
        relay.process.kill()


@case.light
def test_audio_that_needs_probing_returns_after_each_connection(lab):
    """It is found after the first keyframe, but begins a little before it."""
    host, web = start(lab)
    for codec, kind in (("ac3", 0x06), ("eac3", 0x87)):
        clip = read(ffmpeg(f"{VIDEO} {AUDIO} -t 2 {H264} -c:a {codec}", lab.dir / f"{codec}.ts"))
        save(lab.dir / f"{codec}.ts", transport.relabelled(clip, {VIDEO_PID: 0x1B, AUDIO_PID: kind}))
        relay = Relay(host, f"{web.url}/{codec}.ts")
        relay.wait_frames(7 * RATE)
        case.true(len(relay.audio) > 180, f"{codec}: {len(relay.audio)} audio frames of 32 ms in 7 s")
        relay.process.kill()


def test_dts_with_one_frame_in_each_packet_plays(lab):
    """libavformat's brief guess takes it for MP3."""
    host, web = start(lab)
    ffmpeg(f"{VIDEO} {AUDIO} -t 6 {H264} -c:a dca -strict -2 -ac 2 -pes_payload_size 0", lab.dir / "dts.ts")
    relay = Relay(host, f"{web.url}/dts.ts")
    case.equal(relay.tracks(1), ["h264 160", "aac 48000"], "tracks")
    relay.expect_audio()
    expect_always_healthy(relay)


def test_audio_that_needs_probing_plays_over_srt(lab):
    host, _ = start(lab)
    clip = ffmpeg(f"{VIDEO} {AUDIO} -t 3 {H264} -c:a dca -strict -2 -b:a 320k", lab.dir / "dts.ts")
    relay = Relay(host, "srt://127.0.0.1:9000")
    host.spawn(
        "sender",
        [
            "ffmpeg",
            "-v",
            "error",
            "-re",
            "-stream_loop",
            "-1",
            "-i",
            clip,
            "-c",
            "copy",
            "-f",
            "mpegts",
            "srt://127.0.0.1:9000?mode=listener",
        ],
    )
    case.equal(relay.tracks(RATE), ["h264 160", "aac 48000"], "tracks")


def test_broadcast_audio_plays_over_rtsp(lab):
    host, _ = start(lab)
    clip = ffmpeg(f"{VIDEO} -t 20 {H264}", lab.dir / "clip.ts")
    payloads = {
        "ac3": ("ac3parse ! rtpac3pay", "ac3"),
        "mp2": ("mpegaudioparse ! rtpmpapay", "mp2"),
        "aac": ("aacparse ! rtpmp4apay", "aac"),
    }  # as LATM
    mounts = {
        f"/{name}": (
            f"{rtp_video(clip)} filesrc location={ffmpeg(f'{AUDIO} -t 20', lab.dir / f'tone.{name}')} "
            f"! {pipeline} name=pay1"
        )
        for name, (pipeline, _) in payloads.items()
    }
    start_rtsp(host, mounts)
    for relay, sent in {
        Relay(host, f"rtsp://127.0.0.1:8554/{name}"): sent for name, (_, sent) in payloads.items()
    }.items():
        case.equal(relay.tracks(RATE), ["h264 160", f"{sent} 48000"], f"{relay.url}: tracks")


def test_audio_that_cannot_be_played_is_reported(lab):
    host, web = start(lab)
    stream = read(ffmpeg(f"{VIDEO} {AUDIO} -t 4 {H264} {AAC} -pes_payload_size 0", lab.dir / "clip.ts"))
    noise = transport.edited(stream, AUDIO_PID, transport.garble)
    save(lab.dir / "scrambled.ts", transport.edited(noise, AUDIO_PID, transport.scramble))
    save(lab.dir / "mpegh.ts", transport.relabelled(noise, {VIDEO_PID: 0x1B, AUDIO_PID: 0x2D}))
    save(lab.dir / "absent.ts", transport.without(stream, AUDIO_PID))
    absent = Relay(host, f"{web.url}/absent.m3u8")
    relays = {
        Relay(host, f"{web.url}/{name}.{suffix}"): words
        for name, words in {"scrambled": "scrambled", "mpegh": "cannot decode"}.items()
        for suffix in ("m3u8", "ts")
    }
    for relay, words in relays.items():
        wait_codes(relay, ["sending", "ok", "audio-input-failed"], words)
    absent.wait_frames(2 * RATE)
    expect_always_healthy(absent)


# ---- encryption


def test_encrypted_files_are_named_and_skipped(lab):
    need_encoder()
    folder = lab.dir / "folder"
    folder.mkdir()
    for path in (
        ffmpeg(f"{VIDEO} {AUDIO} -t 2 {H264} {AAC} {CENC}", folder / "film.mp4"),
        encrypted_webm(folder / "film.webm"),
    ):
        with FileSource(path) as source:
            source.wait_status("waiting encrypted", path.name, "DRM")
            case.equal(source.times, [], "frames")
    stream = read(ffmpeg(f"{VIDEO} {AUDIO} -t 12 {H264} {AAC}", lab.dir / "recording.ts"))
    rest = transport.edited(
        transport.edited(transport.joined_at(stream, 3), VIDEO_PID, transport.garble), VIDEO_PID, transport.scramble
    )
    with FileSource(save(lab.dir / "recording.ts", [item for item in stream if item[0] < 3] + rest)) as source:
        source.wait_status("waiting scrambled")
    ffmpeg(f"{VIDEO} -t 2 {H264}", folder / "open.mp4")
    with FileSource(folder) as source:
        source.wait_status("sending ok", "file-skipped", "film.mp4: the file is encrypted", "film.webm")


def in_chunks(head: bytes, rest: bytes, size: int) -> Callable[[Request], None]:
    """A route that sends `head` whole, then small HTTP chunks, and stalls. FFmpeg reads one chunk at a time."""
    chunks = [head, *(rest[at : at + size] for at in range(0, len(rest), size))]

    def respond(request: Request) -> None:
        request.stream((b"%x\r\n%s\r\n" % (len(chunk), chunk) for chunk in chunks), Transfer_Encoding="chunked")
        request.rfile.read()

    return respond


@case.light
def test_scrambled_packets_and_keys_are_found_across_reads(lab: Lab) -> None:
    host, web = start(lab)
    clip = ffmpeg(f"{VIDEO} {AUDIO} -t 12 {H264} {AAC}", lab.dir / "clip.ts")
    clear = b"".join(packet for at, packet in read(clip) if at < 10)  # more than is read to probe the stream
    hidden = transport.edited(transport.joined_at(read(clip), 10), VIDEO_PID, transport.scramble)
    web.routes["/late.ts"] = in_chunks(clear, b"".join(packet for _, packet in hidden), 100)
    (lab.dir / "master.m3u8").write_text("#EXTM3U\n#EXT-X-STREAM-INF:BANDWIDTH=100000\nkeys.m3u8\n")
    web.routes["/keys.m3u8"] = in_chunks(b"#", playlist([FAIRPLAY, "clip.ts"]).encode()[1:], 5)
    expect_faults(host, {f"{web.url}/master.m3u8": ("encrypted",)})
    Relay(host, f"{web.url}/late.ts").wait_fault("scrambled")


def test_encrypted_streams_are_named(lab):
    host, web = start(lab)
    clip = ffmpeg(f"{VIDEO} {AUDIO} -t 2 {H264} {AAC}", lab.dir / "clip.ts")
    ffmpeg(f"{VIDEO} -t 2 {H264} {CENC}", lab.dir / "film.mp4")
    encrypted_webm(lab.dir / "film.webm")
    (lab.dir / "key").write_bytes(bytes(range(16)))
    keys = {
        "fairplay": FAIRPLAY,
        "widevine": (
            '#EXT-X-KEY:METHOD=SAMPLE-AES-CTR,URI="key",KEYFORMAT="urn:uuid:edef8ba9-79d6-4ace-a3c8-27dcd51d21ed"'
        ),
        "vendor": '#EXT-X-KEY:METHOD=AES-128,URI="key",KEYFORMAT="com.example.drm"',
        "wrong": '#EXT-X-KEY:METHOD=SAMPLE-AES,URI="key"',
    }
    for name, key in keys.items():
        (lab.dir / f"{name}.m3u8").write_text(playlist([key, "clip.ts"]))
    (lab.dir / "master.m3u8").write_text("#EXTM3U\n#EXT-X-STREAM-INF:BANDWIDTH=100000\nfairplay.m3u8\n")
    (lab.dir / "long.m3u8").write_text(playlist([FAIRPLAY] + ["clip.ts"] * 5000))
    (lab.dir / "none.m3u8").write_text(playlist(["#EXT-X-KEY:METHOD=NONE", "clip.ts"]))
    save(
        lab.dir / "scrambled.ts",
        transport.edited(transport.edited(read(clip), VIDEO_PID, transport.garble), VIDEO_PID, transport.scramble),
    )
    for name, size in [
        ("film.mp4", "auto"),
        ("film.mp4", "128x72"),
        ("film.webm", "auto"),
        *((f"{name}.m3u8", "auto") for name in [*keys, "master", "long", "scrambled"]),
    ]:
        relay = Relay(host, f"{web.url}/{name}", size=size)
        relay.wait_fault("scrambled" if name == "scrambled.m3u8" else "encrypted")
        relay.process.kill()
        case.equal(relay.video, [], f"{name}: frames")
    Relay(host, f"{web.url}/none.m3u8").expect_copy_of(clip)
    (lab.dir / "key").write_bytes(b"\x12" * 16)
    (lab.dir / "right.m3u8").write_text(playlist([keys["wrong"], "film.mp4"]))
    Relay(host, f"{web.url}/right.m3u8").expect_copy_of(clip)


# ---- damage


def test_a_garbled_file_is_reported_until_it_is_replaced(lab):
    need_encoder()
    clip = ffmpeg(f"{VIDEO} -t 3 {H264}", lab.dir / "clip.ts")
    mpeg2 = ffmpeg(f"{VIDEO} -t 3 -c:v mpeg2video -q 2", lab.dir / "mpeg2.ts")
    hevc = ffmpeg(f"{LARGER} -t 1 {HEVC}", lab.dir / "hevc.ts")
    one = damaged(clip, "one.ts", lambda number: number == RATE)
    middle = save(lab.dir / "middle.ts", transport.joined_at(read(clip), 0.3))
    with (
        FileSource(one) as flawed,
        FileSource(middle) as cut,
        FileSource(damaged(clip, "all.ts", lambda number: number % RATE)) as source,
    ):
        source.wait_status("sending picture-damaged", "all.ts")
        clip.rename(lab.dir / "all.ts")
        for other in (mpeg2, hevc):
            with FileSource(damaged(other, "other.ts", lambda _: True)) as garbled:
                garbled.wait_status("sending picture-damaged")
        source.wait_healthy()
        for harmless in (flawed, cut):
            harmless.recording(9)
            case.true(
                all(status[1] != "picture-damaged" for status in harmless.statuses),
                f"no false alarm: {harmless.statuses}",
            )


def test_a_garbled_stream_is_reported(lab):
    host, web = start(lab)
    clip = ffmpeg(f"{VIDEO} -t 4 {H264}", lab.dir / "clip.ts")
    damaged(clip, "keyframes.ts", lambda number: number % RATE == 0)
    damaged(clip, "others.ts", lambda number: number % RATE)
    damaged(clip, "one.ts", lambda number: number == 0)
    damaged(ffmpeg(f"{LARGER} -t 1 {HEVC}", lab.dir / "hevc.ts"), "hevc.ts", lambda _: True)
    harmless = [Relay(host, f"{web.url}/one.ts", size=size) for size in ("auto", "128x72")]
    for relay in [
        Relay(host, f"{web.url}/{name}.ts", size=size)
        for name, size in (("keyframes", "auto"), ("keyframes", "128x72"), ("others", "128x72"), ("hevc", "auto"))
    ]:
        wait_codes(relay, ["sending", "picture-damaged", "ok"])
        relay.process.kill()
    for relay in harmless:
        relay.wait_frames(7 * RATE)
        expect_always_healthy(relay)


# ---- slow links


def test_slow_input_is_reported_until_it_recovers(lab):
    def segment(request):
        trickle(request, (lab.dir / request.path[1:]).read_bytes(), slowdown[0])

    def live(request):
        def packets():
            for _, frame in itertools.groupby(read(clip), key=lambda item: item[0]):
                time.sleep(slowdown[0] / RATE)
                yield b"".join(packet for _, packet in frame)

        request.stream(packets())

    slowdown = [1.6]
    host, web = start(
        lab,
        {
            "/live": live,
            "/late.ts": lambda request: trickle(request, clip.read_bytes()[:200000], 60),
            **{f"/list{i}.ts": segment for i in range(120)},
        },
    )
    clip = ffmpeg(
        f"-stream_loop 59 -i {ffmpeg(f'{VIDEO} -t 2 {H264}', lab.dir / 'short.mp4')} -c copy", lab.dir / "clip.ts"
    )
    ffmpeg(f"-i {clip} -c copy {HLS}", lab.dir / "list.m3u8")
    relays = [Relay(host, f"{web.url}/{name}") for name in ("live", "list.m3u8")]
    (lab.dir / "crawl.m3u8").write_text(playlist(["short.ts", "late.ts"]))
    ffmpeg(f"-i {clip} -t 1 -c copy", lab.dir / "short.ts")
    crawl, srt = Relay(host, f"{web.url}/crawl.m3u8"), Relay(host, "srt://127.0.0.1:9000")
    host.spawn(
        "sender",
        [
            "ffmpeg",
            "-v",
            "error",
            "-readrate",
            "0.6",
            "-i",
            clip,
            "-c",
            "copy",
            "-f",
            "mpegts",
            "srt://127.0.0.1:9000?mode=listener",
        ],
    )
    crawl.wait_fault("server-stalled", "too slowly")
    for relay in [*relays, srt]:
        wait_codes(relay, ["sending", "ok", "input-too-slow"], "too slowly")
    slowdown[0] = 0.7
    for relay in relays:
        wait_codes(relay, HEALTHY)


def test_a_slow_link_gets_a_lower_variant_and_returns(lab):
    def segment(request):
        trickle(request, (lab.dir / request.path.split("/")[-1]).read_bytes(), slowdown[0])

    def window(name):
        def serve(request):
            first = int((time.monotonic() - began) / 2)
            lines = playlist([f"{name}{i}.ts" for i in range(first, first + 6)], first, is_live=True)
            request.stream([lines.replace("INF:1", "INF:2").replace("DURATION:1", "DURATION:2").encode()])

        return serve

    def widths(relay):
        return relay.tracks(len(relay.video))

    slowdown = [3]
    host, web = start(
        lab,
        {
            "/live-low.m3u8": window("low"),
            "/live-high.m3u8": window("high"),
            **{f"/{name}": segment for i in range(100) for name in (f"high{i}.ts", f"fmp4-high{i}.m4s")},
        },
    )
    for name, size in {"low": "64x36", "high": "160x90"}.items():
        short = ffmpeg(f"{VIDEO} -t 2 {H264} -s {size}", lab.dir / f"{name}.mp4")
        looped = f"-stream_loop 99 -i {short} -c copy {HLS} -hls_time 2"
        ffmpeg(looped, lab.dir / f"{name}.m3u8")
        ffmpeg(
            f"{looped} -hls_segment_type fmp4 -hls_fmp4_init_filename init-{name}.mp4", lab.dir / f"fmp4-{name}.m3u8"
        )
    for name, prefix in {"live": "live-", "demand": "", "fmp4": "fmp4-"}.items():
        (lab.dir / f"{name}.m3u8").write_text(
            "#EXTM3U\n"
            + "".join(
                f"#EXT-X-STREAM-INF:BANDWIDTH={rate}\n{prefix}{variant}.m3u8\n"
                for variant, rate in {"low": 150000, "high": 400000}.items()
            )
        )
    began = time.monotonic()
    relays = [Relay(host, f"{web.url}/{name}.m3u8") for name in ("live", "demand")]
    fmp4 = Relay(host, f"{web.url}/fmp4.m3u8")
    if not command(["ffmpeg", "-version"]).startswith("ffmpeg version 5"):  # there, it returns only at its end
        relays.append(fmp4)
    for relay in [*relays, fmp4]:
        wait_codes(relay, ["sending", "ok", "reduced-quality"], "lower variant")
    slowdown[0] = 0
    for width, wanted in ((64, "reduced-quality"), (160, "ok")):
        for relay in relays:
            wait_codes(relay, ["sending", "ok", wanted])
            wait_for(
                f"a width of {width}",
                lambda relay=relay, width=width: widths(relay) == [f"h264 {width}"],
                LONG_WAIT_S,
                relay.explain,
            )
    for relay in relays:
        relay.expect_continuous()
        case.within(
            max(steps([frame.at for frame in relay.video[-20 * RATE :]])),
            0.5,
            f"{relay.url}: longest pause around the return",
        )
        case.equal(
            [
                warning
                for warning, _ in itertools.groupby(report[3] for report in relay.reports)
                if warning == "reduced-quality"
            ],
            ["reduced-quality"],
            "changes",
        )
    case.true(widths(fmp4) == ["h264 64"] or fmp4 in relays, "fMP4 plays the lower variant")
    fmp4.expect_continuous()
    case.true(web.paths.count("/low1.ts") <= 2, f"the on-demand stream does not start again: {web.paths}")


def test_a_change_of_variant_after_the_last_keyframe_starts_again(lab):
    host, web = start(lab, {"/late.ts": lambda request: trickle(request, high.read_bytes() * 100, 6000)})
    high = ffmpeg(f"{VIDEO} -t 1 {H264}", lab.dir / "high.ts")
    ffmpeg(f"{VIDEO} -t 1 {H264} -s 64x36", lab.dir / "low.ts")
    (lab.dir / "high.m3u8").write_text(playlist(["high.ts", "late.ts"]))
    (lab.dir / "low.m3u8").write_text(playlist(["low.ts"]))
    (lab.dir / "master.m3u8").write_text(
        "#EXTM3U\n#EXT-X-STREAM-INF:BANDWIDTH=150000\nlow.m3u8\n#EXT-X-STREAM-INF:BANDWIDTH=400000\nhigh.m3u8\n"
    )
    relay = Relay(host, f"{web.url}/master.m3u8")
    wait_codes(relay, ["sending", "ok", "reduced-quality"])
    relay.wait_frames(3 * RATE)
    master = (lab.dir / "master.m3u8").rename(lab.dir / "away.m3u8")
    offline = wait_for("a fault", lambda: (last := relay.reports[-1])[0] == "waiting" and last, explain=relay.explain)
    case.equal(offline[3], "ok", "the warning while the stream is offline")
    master.rename(lab.dir / "master.m3u8")
    wait_codes(relay, ["sending", "ok", "reduced-quality"])
