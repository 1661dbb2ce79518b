"""HTTP sources: HLS, plain transport streams and MJPEG."""

import base64
import itertools
import pathlib
import re
import time

import case
from encoding import need_encoder
from lab import preload, wait_for
from relay import AUDIO_PID, VIDEO_PID, Relay, pid_of, ts_packets
from screen import held_by
from servers import AAC, AUDIO, B_FRAMES, H264, HEVC, RATE, VIDEO, WebServer, ffmpeg, make_certificate, start_dns

HLS = "-hls_time 1 -hls_playlist_type vod"


def start(lab, routes=None):
    need_encoder()
    host = lab.host("enc")
    return host, WebServer(host, routes)


def playlist(entries, sequence=0, is_live=False):
    lines = [entry if entry.startswith("#") else f"#EXTINF:1,\n{entry}" for entry in entries]
    return "\n".join(
        [
            "#EXTM3U",
            "#EXT-X-TARGETDURATION:1",
            f"#EXT-X-MEDIA-SEQUENCE:{sequence}",
            *lines,
            "" if is_live else "#EXT-X-ENDLIST\n",
        ]
    )


def without(clip, pid):
    return b"".join(packet for packet in ts_packets(clip.read_bytes()) if pid_of(packet) != pid)


def expect_faults(host, faults):
    relays = {url: Relay(host, *url.split()) for url in faults}
    for url, relay in relays.items():
        relay.wait_fault(*faults[url])
        relay.process.kill()
        case.equal(relay.video, [], f"{url}: frames")
        case.true("s3cret" not in f"{relay.reports}{relay.process.log()}", "the password is hidden")


def test_on_demand_streams_are_copied_paced_and_looped(lab):
    host, web = start(lab)
    h264 = ffmpeg(f"{VIDEO} {AUDIO} -t 3 {B_FRAMES} {AAC} -movflags faststart", lab.dir / "h264.mp4")
    hevc = ffmpeg(f"{VIDEO} {AUDIO} -t 3 {HEVC} {AAC}", lab.dir / "hevc.mp4")
    (lab.dir / "key").write_bytes(bytes(range(16)))
    (lab.dir / "key.info").write_text(f"key\n{lab.dir}/key\n")
    ffmpeg(f"-i {h264} -c copy {HLS} -hls_key_info_file {lab.dir}/key.info", lab.dir / "aes.m3u8")
    ffmpeg(f"-i {hevc} -c copy {HLS} -hls_time 2 -hls_segment_type fmp4", lab.dir / "fmp4.m3u8")
    ffmpeg(f"-i {h264} -c copy", lab.dir / "plain.ts")
    (lab.dir / "aes.m3u8").rename(lab.dir / "no-extension")
    relays = {
        Relay(host, f"{web.url}/{name}"): clip
        for name, clip in {"no-extension": h264, "fmp4.m3u8": hevc, "plain.ts": h264, "h264.mp4": h264}.items()
    }
    for relay, clip in relays.items():
        relay.wait_frames(7 * RATE)
        relay.expect_continuous()
        relay.expect_paced()
        relay.expect_audio()
        relay.expect_copy_of(clip)
        case.equal({report[0] for report in relay.reports}, {"sending"}, "states")


def test_a_live_playlist_is_smooth_and_does_not_loop_when_it_stops(lab):
    began, last = [], [6]

    def serve(request):
        began.append(time.monotonic())
        end = min(3 + int(began[-1] - began[0]), last[0])
        request.stream([playlist([f"all{i}.ts" for i in range(end - 3, end)], end - 3, is_live=True).encode()])

    host, web = start(lab, {"/live.m3u8": serve})
    ffmpeg(f"{VIDEO} {AUDIO} -t 9 {H264} {AAC} {HLS}", lab.dir / "all.m3u8")
    relay = Relay(host, f"{web.url}/live.m3u8")
    relay.wait_fault("server-stalled", "stalled")
    relay.expect_paced()
    relay.expect_audio()
    wait_for("two reconnections", lambda: web.paths.count("/all5.ts") >= 3)
    case.true(5 * RATE < len(relay.video) <= 6 * RATE, f"each segment is sent once: {relay.explain()}")
    last[0] = 9
    relay.wait_frames(relay.expect_return() + 10)
    relay.expect_continuous()


def test_discontinuities_leave_the_timestamps_continuous(lab):
    host, web = start(lab)
    clip = ffmpeg(f"{VIDEO} {AUDIO} -t 2 {B_FRAMES} {AAC}", lab.dir / "clip.ts")
    for name, options in {
        "near": "-output_ts_offset 6",
        "wrap": "-output_ts_offset 95441.5",
        "pids": "-mpegts_start_pid 0x200 -tables_version 1",
    }.items():
        ffmpeg(f"-stream_loop {3 if name == 'pids' else 0} -i {clip} -c copy {options}", lab.dir / f"{name}.ts")
    for name, parts in {"times": ("clip", "wrap", "near", "clip"), "pids": ("clip", "pids")}.items():
        (lab.dir / f"{name}.m3u8").write_text(
            playlist([line for part in parts for line in ("#EXT-X-DISCONTINUITY", f"{part}.ts")])
        )
    times, pids = Relay(host, f"{web.url}/times.m3u8"), Relay(host, f"{web.url}/pids.m3u8")
    times.wait_frames(8 * RATE)
    times.expect_continuous()
    times.expect_paced()
    times.expect_audio()
    pids.expect_copy_of(clip, 3 * RATE)
    pids.expect_continuous(0.2)


def test_a_new_initialization_segment_is_followed_live_and_reported_on_demand(lab):
    def entries(first, end):
        return [
            line
            for i in range(first, end)
            for name in ["ab"[i >= 4]]
            for line in (f'#EXT-X-MAP:URI="{name}.mp4"', f"{name}{i}.m4s")
        ]

    def serve(request):
        began.append(time.monotonic())
        first = min(int(began[-1] - began[0]), 7)
        request.stream([playlist(entries(first, first + 3), first, is_live=True).encode()])

    began = []
    host, web = start(lab, {"/live.m3u8": serve})
    for name, size in {"a": "160x90", "b": "64x36"}.items():
        ffmpeg(
            f"{VIDEO} -t 10 {H264} -s {size} {HLS} -hls_segment_type fmp4 -hls_fmp4_init_filename {name}.mp4",
            lab.dir / f"{name}.m3u8",
        )
    (lab.dir / "vod.m3u8").write_text(playlist(entries(0, 6)))
    live, vod = Relay(host, f"{web.url}/live.m3u8"), Relay(host, f"{web.url}/vod.m3u8")
    case.equal(live.tracks(4 * RATE), ["h264 64"], "tracks after the change")
    vod.wait_fault("unsupported-payload", "EXT-X-MAP")
    case.true(len(vod.video) > 3 * RATE, "repeating the same map is not a change")


@case.light
def test_scrambled_video_is_named_over_http_and_srt(lab):
    def scramble(packet):
        start = 5 + packet[4] if packet[3] & 0x20 else 4
        return packet[:3] + bytes([packet[3] | 0x80]) + packet[4:start] + bytes(byte ^ 0x5A for byte in packet[start:])

    host, web = start(lab)
    clip = ffmpeg(f"{VIDEO} {AUDIO} -t 3 {H264} {AAC}", lab.dir / "clip.ts")
    clip.write_bytes(
        b"".join(
            scramble(packet) if pid_of(packet) == VIDEO_PID else packet for packet in ts_packets(clip.read_bytes())
        )
    )
    srt = Relay(host, "srt://127.0.0.1:9000")
    host.spawn(
        "sender",
        [
            "sh",
            "-c",
            f"while cat {clip}; do sleep 0.5; done | ffmpeg -v error -f data -i - -map 0 "
            "-c copy -f data 'srt://127.0.0.1:9000?mode=listener'",
        ],
    )
    srt.wait_fault("scrambled")
    expect_faults(host, {f"{web.url}/clip.ts": ("scrambled",)})


def test_one_variant_of_a_master_playlist_is_played_with_its_audio(lab):
    host, web = start(lab)
    for name, options in {
        "low": f"{VIDEO} {H264} -s 64x36",
        "high": f"{VIDEO} {H264}",
        "described": f"{AUDIO} {AAC} -ar 16000",
        "en": f"{AUDIO} {AAC}",
        "de": f"{AUDIO} {AAC} -ar 32000",
    }.items():
        ffmpeg(f"{options} -t 4 {HLS}", lab.dir / f"{name}.m3u8")
    media = '#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="a"'
    (lab.dir / "master.m3u8").write_text(f"""#EXTM3U
{media},NAME="described",LANGUAGE="de",CHARACTERISTICS="public.accessibility.describes-video",URI="described.m3u8"
{media},NAME="de",LANGUAGE="de",URI="de.m3u8"
{media},NAME="en",LANGUAGE="en",DEFAULT=YES,URI="en.m3u8"
#EXT-X-STREAM-INF:BANDWIDTH=100000,AUDIO="a"
low.m3u8
#EXT-X-STREAM-INF:BANDWIDTH=900000,AUDIO="a"
missing.m3u8
#EXT-X-STREAM-INF:BANDWIDTH=500000,AUDIO="a"
high.m3u8
""")
    main, german = Relay(host, f"{web.url}/master.m3u8"), Relay(host, f"{web.url}/master.m3u8", "language=ger")
    case.equal([main.tracks(), german.tracks()], [["h264 160", "aac 48000"], ["h264 160", "aac 32000"]], "tracks")
    main.wait_frames(5 * RATE)
    main.expect_audio()
    case.equal({"/high3.ts", "/low3.ts", "/described3.ts"} & set(web.paths), {"/high3.ts"}, "downloads")


def test_programs_and_tracks_of_a_transport_stream_are_selected(lab):
    host, web = start(lab)
    ffmpeg(
        f"{VIDEO} {AUDIO} -t 3 -map 1 -map 0 -map 1 -map 1 -map 0 -map 1 {H264} -c:a mp2 "
        "-b:a 64k -s:4 64x36 -ar:0 16000 -ar:2 24000 -ar:5 32000 "
        "-metadata:s:2 language=eng -disposition:2 visual_impaired -program program_num=1:st=0 "
        "-program program_num=2:st=1:st=2:st=3 -program program_num=3:st=4:st=5",
        lab.dir / "mux.ts",
    )
    clip = ffmpeg(f"{VIDEO} {AUDIO} -t 3 {H264} {AAC}", lab.dir / "clip.ts")
    (lab.dir / "mute.ts").write_bytes(without(clip, AUDIO_PID))
    (lab.dir / "late.ts").write_bytes(without(clip, AUDIO_PID) + clip.read_bytes())
    (lab.dir / "blind.ts").write_bytes(without(clip, VIDEO_PID))
    url = f"{web.url}/mux.ts"
    relays = [
        Relay(host, url),
        Relay(host, url, "program=3"),
        Relay(host, f"{web.url}/mute.ts"),
        Relay(host, f"{web.url}/late.ts"),
    ]
    case.equal(
        [relay.tracks() for relay in relays],
        [["h264 160", "mp2 48000"], ["h264 64", "mp2 32000"], ["h264 160"], ["h264 160"]],
        "tracks",
    )
    case.equal(relays[3].tracks(4 * RATE), ["h264 160", "aac 48000"], "tracks once the audio has started")
    expect_faults(
        host,
        {
            f"{url} program=1": ("no-video",),
            f"{url} program=9": ("program-missing", "9"),
            f"{web.url}/blind.ts": ("no-video",),
        },
    )


@case.light
def test_the_main_audio_wins_over_a_description_in_the_preferred_language(lab):
    host, web = start(lab)
    ffmpeg(
        f"{VIDEO} {AUDIO} -t 3 -map 0 -map 1 -map 1 -map 1 {H264} -c:a mp2 -b:a 64k "
        "-ar:1 24000 -ar:3 32000 -disposition:1 visual_impaired "
        "-metadata:s:1 language=eng -metadata:s:2 language=deu -metadata:s:3 language=fra",
        lab.dir / "clip.ts",
    )
    relays = [Relay(host, f"{web.url}/clip.ts", f"language={code}") for code in ("eng", "fra")]
    case.equal([relay.tracks()[1] for relay in relays], ["mp2 48000", "mp2 32000"], "audio tracks")


@case.light
def test_video_is_transcoded_if_only_its_container_has_the_aspect_ratio(lab):
    host, web = start(lab)
    coded = ffmpeg(f"{VIDEO} -t 2 {H264} -aspect 4:3 -movflags faststart", lab.dir / "coded.mp4")
    ffmpeg(f"-i {coded} -c copy -aspect 2:1 -movflags faststart", lab.dir / "stated.mp4")
    relays = [Relay(host, f"{web.url}/{name}.mp4") for name in ("coded", "stated")]
    case.equal([relay.tracks() for relay in relays], [["h264 160"], ["h264 180"]], "tracks")


@case.light
def test_an_mp4_file_that_needs_range_requests_is_named(lab):
    host, web = start(lab)
    ffmpeg(f"{VIDEO} -t 4 {H264} -qp 0", lab.dir / "index-last.mp4")
    expect_faults(host, {f"{web.url}/index-last.mp4": ("server-error", "-movflags faststart")})


def test_other_codecs_are_transcoded(lab):
    def frames():
        while True:
            yield b"--frame\r\nContent-Type: image/jpeg\r\nContent-Length: %d\r\n\r\n%s\r\n" % (len(image), image)
            time.sleep(0.1)

    host, web = start(
        lab,
        {"/camera": lambda request: request.stream(frames(), Content_Type="multipart/x-mixed-replace; boundary=frame")},
    )
    image = ffmpeg(f"{VIDEO} -frames:v 1", lab.dir / "frame.jpg").read_bytes()
    ffmpeg(f"{VIDEO} {AUDIO} -t 2 -c:v mpeg2video -bf 2 -c:a mp2", lab.dir / "mpeg2.ts")
    camera, mpeg2 = Relay(host, f"{web.url}/camera"), Relay(host, f"{web.url}/mpeg2.ts", size="128x72")
    camera.wait_frames(30)
    camera.process.kill()
    case.equal([camera.tracks(), mpeg2.tracks()], [["h264 160"], ["h264 128", "aac 48000"]], "tracks")
    case.true(camera.video[30].pts - camera.video[0].pts > 2, "the camera's 10 frames per second keep their pace")
    mpeg2.wait_frames(3 * RATE)
    mpeg2.expect_continuous()
    mpeg2.expect_audio()


@case.light
def test_certificates_are_verified_for_playlists_segments_and_keys(lab):
    host, plain = start(lab)
    certificates = [
        make_certificate(lab.dir / f"{i}.pem", name) for i, name in enumerate(("localhost", "other.test", "localhost"))
    ]
    host.run(
        [
            "sh",
            "-c",
            "mount -t tmpfs tmpfs /etc/ssl/certs && "
            f"cat {certificates[0]} {certificates[1]} >/etc/ssl/certs/ca-certificates.crt",
        ]
    )
    good, misnamed, untrusted = (WebServer(host, certificate=certificate) for certificate in certificates)
    good.routes["/moved.ts"] = lambda request: request.stream([], 302, Location=f"{untrusted.url}/clip.ts")
    clip = ffmpeg(f"{VIDEO} -t 2 {H264}", lab.dir / "clip.ts")
    for name, entries in {
        "good": ["clip.ts", "moved.ts"],
        "segment": [f"{untrusted.url}/clip.ts"],
        "key": [f'#EXT-X-KEY:METHOD=AES-128,URI="{untrusted.url}/key"', "clip.ts"],
        "encrypted": ['#EXT-X-KEY:METHOD=AES-128,URI="clip.ts"', f"{untrusted.url}/clip.ts"],
    }.items():
        (lab.dir / f"{name}.m3u8").write_text(playlist(entries))
    Relay(host, f"{good.url}/good.m3u8").expect_copy_of(clip)
    expect_faults(
        host,
        {
            f"{untrusted.url}/good.m3u8": ("server-error", "untrusted"),
            f"{misnamed.url}/good.m3u8": ("server-error", "does not match"),
            f"https://127.0.0.1:{good.port}/good.m3u8": ("server-error", "does not match"),
            f"https://localhost:{plain.port}/good.m3u8": ("server-error", "TLS connection failed"),
            **{
                f"{good.url}/{name}": ("server-error", "untrusted")
                for name in ("segment.m3u8", "key.m3u8", "encrypted.m3u8", "moved.ts")
            },
        },
    )
    case.equal(untrusted.paths + misnamed.paths, [], "requests to servers with a bad certificate")


@case.light
def test_certificates_are_found_in_the_layouts_of_arch_and_fedora(lab):
    host, _ = start(lab)
    certificate = make_certificate(lab.dir / "server.pem", "localhost")
    server = WebServer(host, certificate=certificate)
    clip = ffmpeg(f"{VIDEO} -t 2 {H264}", lab.dir / "clip.ts")
    (lab.dir / "list.m3u8").write_text(playlist(["clip.ts"]))
    host.run(
        [
            "sh",
            "-ec",
            "mkdir /run/etc; cp -a /etc/alternatives /etc/hosts /etc/ld.so.cache /run/etc; mount --bind /run/etc /etc",
        ]
    )
    for bundle in (
        "/etc/ca-certificates/extracted/tls-ca-bundle.pem",
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    ):
        host.run(
            [
                "sh",
                "-ec",
                f"install -D {certificate} {bundle}; mkdir -p /etc/ssl/certs; "
                f"ln -sf {bundle} /etc/ssl/certs/ca-certificates.crt",
            ]
        )
        Relay(host, f"{server.url}/list.m3u8").expect_copy_of(clip)


@case.light
def test_the_login_is_used_for_the_playlist_and_its_segments(lab):
    def serve(request):
        if request.headers["Authorization"] == f"Basic {base64.b64encode(login.encode()).decode()}":
            request.stream([(lab.dir / request.path[1:]).read_bytes()])
        else:
            request.stream([], 401, WWW_Authenticate='Basic realm="x"')

    login = "user:p@ss/w#rd?%+ &"
    host, web = start(lab, dict.fromkeys(("/list.m3u8", "/list0.ts", "/list1.ts"), serve))
    clip = ffmpeg(f"{VIDEO} -t 2 {H264} {HLS}", lab.dir / "list.m3u8")
    Relay(host, f"http://{login}@127.0.0.1:{web.port}/list.m3u8").expect_copy_of(clip)


@case.light
def test_a_playlist_cannot_open_local_files(lab):
    host, web = start(lab)
    clip = ffmpeg(f"{VIDEO} -t 1 {H264}", lab.dir / "clip.ts")
    host.run(["sh", "-c", f"mount -t tmpfs tmpfs /usr/src && cp {clip} /usr/src"])  # where the sandbox may read
    (lab.dir / "segment.m3u8").write_text(playlist(["file:///usr/src/clip.ts"]))
    (lab.dir / "key.m3u8").write_text(playlist(['#EXT-X-KEY:METHOD=AES-128,URI="file:///usr/src/clip.ts"', "clip.ts"]))
    (lab.dir / "list").write_text("ffconcat version 1.0\nfile file:/usr/src/clip.ts\n")
    expect_faults(
        host,
        {
            f"{web.url}/segment.m3u8": ("server-error", "local file"),
            f"{web.url}/key.m3u8": ("server-error", "local file"),
            f"{web.url}/list": ("unsupported-payload",),
        },
    )


@case.light
def test_the_sandbox_allows_only_outgoing_connections(lab):
    host, web = start(lab)
    case.need_plain_build("a preloaded library")
    ffmpeg(f"{VIDEO} -t 1 {H264}", lab.dir / "clip.ts")
    relay = Relay(
        host, f"{web.url}/clip.ts", env={"LD_PRELOAD": preload("probe_network"), "PROBE_FILE": str(lab.dir / "clip.ts")}
    )
    relay.wait_frames(1)
    case.equal(
        dict(re.findall(r"probe (\S+): (\w+)", relay.process.log())),
        {
            "tcp": "allowed",
            "udp": "allowed",
            **dict.fromkeys(("listen", "unix", "netlink", "raw", "file", "exec"), "denied"),
        },
        "results",
    )


@case.light
def test_failures_are_named(lab):
    host, web = start(
        lab,
        {
            "/private": lambda request: request.stream([], 401, WWW_Authenticate='Basic realm="x"'),
            "/stall": lambda request: request.rfile.read(),
            "/null.ts": lambda request: request.stream([(b"\x47\x1f\xff\x10" + bytes(184)) * 1000]),
        },
    )
    (lab.dir / "page.html").write_text("<html>Sign in</html>" * 50)
    (lab.dir / "holes.m3u8").write_text(playlist(["missing.ts"]))
    (lab.dir / "empty.m3u8").write_text(playlist([]))
    (lab.dir / "empty.ts").touch()
    ffmpeg(f"-f lavfi -i color=size=8192x4608 -frames:v 1 {H264} -threads 1", lab.dir / "huge.ts")
    image = ffmpeg(f"{VIDEO} -frames:v 1", lab.dir / "small.jpg").read_bytes()
    (lab.dir / "huge.mjpeg").write_bytes(
        image.replace(b"\x08\x00\x5a\x00\xa0", b"\x08\x20\x00\x20\x00", 1) + bytes(1 << 20)
    )
    expect_faults(
        host,
        {
            f"http://user:s3cret@127.0.0.1:{web.port}/private": ("login-refused", "password"),
            f"{web.url}/missing?token=s3cret": ("server-error", "not found"),
            f"{web.url}/holes.m3u8": ("server-error", "playlist entry: not found"),
            f"{web.url}/empty.m3u8": ("empty-stream",),
            f"{web.url}/empty.ts": ("empty-stream",),
            f"{web.url}/null.ts": ("empty-stream",),
            f"{web.url}/page.html": ("unsupported-payload", "web page"),
            f"{web.url}/huge.ts": ("picture-too-large", "36 megapixels"),
            f"{web.url}/huge.mjpeg": ("picture-too-large",),
            "http://127.0.0.1:81/": ("server-unreachable", "refused"),
            f"{web.url}/stall": ("server-stalled",),
        },
    )


@case.light
def test_names_are_resolved_and_a_new_resolver_file_causes_a_restart(lab):
    host, web = start(lab)
    ffmpeg(f"{VIDEO} -t 1 {H264}", lab.dir / "clip.ts")
    start_dns(host, b"\x06camera\x04test\x00")
    replace = "echo nameserver 127.0.0.1 >/etc/new && mv /etc/new /etc/resolv.conf"
    host.run(
        [
            "sh",
            "-ec",
            f"mkdir /run/etc; cp -a /etc/ld.so.cache /etc/alternatives /run/etc; mount --bind /run/etc /etc; {replace}",
        ]
    )
    Relay(host, f"http://camera.test:{web.port}/clip.ts").wait_frames(1)
    relay = Relay(host, "http://other.test/")
    relay.wait_fault("server-unreachable", "cannot resolve")
    case.true(relay.process.running(), "it keeps trying")
    host.run(["sh", "-c", replace])
    case.equal(relay.process.wait(), 75, "exit status")


def test_memory_stays_bounded(lab):
    entries = f"#EXTINF:1,\n{'x' * 2000}.ts\n".encode() * 100
    host, web = start(
        lab,
        {
            "/endless.m3u8": lambda request: request.stream(
                itertools.chain([playlist([], is_live=True).encode()], itertools.repeat(entries))
            ),
            "/brief": lambda request: request.stream([clip]),
        },
    )
    case.need_plain_build("a memory limit")
    clip = ffmpeg(f"{VIDEO} {AUDIO} -t 0.4 {H264} {AAC}", lab.dir / "clip.ts").read_bytes()
    brief, endless = Relay(host, f"{web.url}/brief"), Relay(host, f"{web.url}/endless.m3u8")
    wait_for(
        "the download is aborted",
        lambda: re.search("memory limit|server stalled", endless.process.log()),
        explain=endless.explain,
    )
    peak = int(re.search(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{endless.process.pid}/status").read_text())[1]) >> 10
    endless.process.kill()
    case.true(peak < 300, f"{peak} MiB for an endless playlist")
    wait_for("reconnections", lambda: web.paths.count("/brief") > 12)
    case.true(held_by(brief.process.pid)[1] < 10, "connections are closed")
    brief.expect_continuous()
