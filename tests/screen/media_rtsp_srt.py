"""RTSP and SRT sources, against GStreamer's RTSP server and srt-tools."""

import pathlib
import signal
import time

import case
from encoding import MEDIA, child_of, need_encoder
from relay import Relay
from screen import Screen, make_picture
from servers import AAC, AUDIO, B_FRAMES, H264, HEVC, VIDEO, SrtSender, ffmpeg, rtp_video, start_rtsp

PASSWORD = "s3cr@t/p#w?%:+x"
G711 = "audiotestsrc samplesperbuffer=160 ! audio/x-raw,rate=8000 ! alawenc ! rtppcmapay name=pay1"


def looped(clip):
    return ffmpeg(f"-stream_loop 30 -i {clip} -an -c copy", clip.with_suffix(".long.ts"))


def test_a_camera_is_shown_again_after_an_outage_and_a_change_of_codec(lab):
    need_encoder()
    red = looped(make_picture(lab.dir / "red.ts", "red", "-an", seconds=2))
    blue = looped(make_picture(lab.dir / "blue.ts", "blue", "-an", *HEVC.split(), seconds=2))
    screen, camera = Screen(lab, has_agent=True), lab.host("camera")
    login = ("--login", f"admin:{PASSWORD}")
    server = start_rtsp(camera, {"/live": f"{rtp_video(red)} {G711}"}, *login)
    url = f"rtsp://admin:{PASSWORD}@{camera.address}:8554/live"
    encoder = case.encoder(lab, media=MEDIA, driver={"type": "igmp", "interface": "eth0", "source": url})
    decoder = case.decoder(
        lab, "screen-1", screen.host, driver={"type": "igmp", "interface": "eth0", "player": "screen"}
    )
    encoder.wait_state("active")
    case.pair(decoder, "screen-1", "enc")
    screen.eye.wait("red")
    for colour, pipeline in (("blue", rtp_video(blue, "h265")), ("red", f"{rtp_video(red)} {G711}")):
        server.kill()
        status = encoder.wait_status("the cause", lambda s: "connection refused" in str(s["self"]))
        server = start_rtsp(camera, {"/live": pipeline}, *login)
        start = time.monotonic()
        case.within(screen.eye.wait(colour) - start, 5, "from the server's return to the picture")
        screen.eye.wait_moving()
        decoder.wait_state("active")
    shown = (
        f"{status}{decoder.status()}{encoder.process.log()}"
        + pathlib.Path(f"/proc/{child_of(encoder)}/cmdline").read_text()
    )
    case.true("s3cr" not in shown, f"the password is hidden: {shown}")


def test_rtsp_video_is_copied_over_tcp_and_udp(lab):
    need_encoder()
    h264 = ffmpeg(f"{VIDEO} -t 2 {B_FRAMES}", lab.dir / "h264.mp4")
    hevc = ffmpeg(f"{VIDEO} -t 2 {HEVC}", lab.dir / "hevc.mp4")
    # MP4 keeps the parameter sets out of the frames, so the server has them for the SDP only.
    bare = ffmpeg(f"-stream_loop 30 -i {h264} -c copy", lab.dir / "bare.mp4")
    host, tcp, udp = lab.host("enc"), lab.host("tcp"), lab.host("udp")
    start_rtsp(
        tcp, {"/live": f"filesrc location={bare} ! qtdemux ! rtph264pay name=pay0 pt=96 {G711}"}, "--transport", "tcp"
    )
    start_rtsp(udp, {"/live": rtp_video(looped(hevc), "h265")}, "--transport", "udp")
    first, second = (Relay(host, f"rtsp://{server.address}:8554/live") for server in (tcp, udp))
    scaled = Relay(host, first.url, size="128x72")
    first.expect_copy_of(h264)
    second.expect_copy_of(hevc)
    case.equal(
        [relay.tracks() for relay in (first, second, scaled)],
        [["h264 160", "aac 48000"], ["hevc 160"], ["h264 128", "aac 48000"]],
        "tracks",
    )
    for relay in (first, second, scaled):
        relay.expect_continuous(0.2)
    first.expect_audio()
    scaled.expect_audio()


def test_rtsp_failures_are_named(lab):
    need_encoder()
    clip = looped(ffmpeg(f"{VIDEO} -t 2 {H264}", lab.dir / "clip.ts"))
    host = lab.host("enc")
    server = start_rtsp(
        host, {"/live": rtp_video(clip), "/radio": G711.replace("pay1", "pay0")}, "--login", "admin:right"
    )
    base = "rtsp://admin:right@127.0.0.1:8554"
    good = Relay(host, f"{base}/live")
    for relay, *fault in [
        (Relay(host, f"rtsp://admin:{PASSWORD}@127.0.0.1:8554/live"), "login-refused", "password"),
        (Relay(host, f"{base}/other"), "server-error", "not found"),
        (Relay(host, f"{base}/radio"), "no-video"),
    ]:
        relay.wait_fault(*fault)
        relay.process.kill()
        case.true("s3cr" not in f"{relay.reports}{relay.process.log()}", "the password is hidden")
    good.wait_frames(10)
    server.signal(signal.SIGSTOP)
    good.wait_fault("server-stalled")
    server.signal(signal.SIGCONT)
    good.wait_frames(good.expect_return() + 10)
    good.expect_continuous(0.1)


def test_srt_reconnects_as_caller_and_as_listener(lab):
    need_encoder()
    clip = ffmpeg(f"{VIDEO} {AUDIO} -t 4 {B_FRAMES} {AAC}", lab.dir / "clip.ts")
    host, peer = lab.host("enc"), lab.host("peer")
    secret = "passphrase=s3cr+t@-phrase"
    relays = [
        Relay(host, f"srt://{peer.address}:9000?{secret}&streamid=#!::r=live,m=request"),
        Relay(host, f"srt://:9001?mode=listener&{secret}"),
    ]
    relays[1].wait_fault("no-signal", "waiting for an SRT caller")
    senders = [
        SrtSender(peer, clip, f"srt://:9000?{secret}"),
        SrtSender(peer, clip, f"srt://{host.address}:9001?{secret}"),
    ]
    for relay in relays:
        relay.expect_copy_of(clip)
        relay.expect_audio()
    for sender in senders:
        sender.process.kill()
    relays[0].wait_fault("server-unreachable", "timed out")
    relays[1].wait_fault("no-signal")
    for relay, sender in zip(relays, senders, strict=True):
        sender.start()
        relay.wait_frames(relay.expect_return() + 10)
        relay.expect_continuous(0.25)


@case.light
def test_srt_failures_are_named(lab):
    need_encoder()
    clip = ffmpeg(f"{VIDEO} -t 1 {H264}", lab.dir / "clip.ts")
    host = lab.host("enc")
    SrtSender(host, clip, "srt://:9000?passphrase=the-right-one")
    SrtSender(host, clip, "srt://127.0.0.1:9001?passphrase=the-right-one")
    for url, *fault in [
        ("127.0.0.1:9000?passphrase=s3cret-but-wrong", "login-refused", "wrong SRT passphrase"),
        (":9001?mode=listener&passphrase=s3cret-but-wrong", "login-refused", "wrong SRT passphrase"),
        ("127.0.0.1:9000", "login-refused", "only one end"),
        (":9001?mode=listener", "login-refused", "only one end"),
        ("127.0.0.1:9000?passphrase=s3cret", "login-refused", "10 to 79"),
        (":9000?mode=listener", "input-failed", "cannot listen"),
    ]:
        relay = Relay(host, f"srt://{url}")
        relay.wait_fault(*fault)
        relay.process.kill()
        case.true("s3cr" not in f"{relay.reports}{relay.process.log()}", "the passphrase is hidden")
