"""Addresses that people paste: RTSP over TLS, RTMP, snapshots, playlists, and what is not supported."""

import base64
import hashlib
import re
import ssl
import threading
import time

import case
from acceptor import Acceptor
from encoding import MEDIA, need_encoder
from lab import ROOT, wait_for
from media_http import expect_faults, start
from media_options import ADD, make_box, written
from media_rtsp_srt import looped
from relay import Relay
from servers import AAC, AUDIO, H264, VIDEO, WebServer, ffmpeg, forward, make_certificate, rtp_video, start_rtsp

LOGIN = "admin:s3cret"
BASIC = f"Basic {base64.b64encode(LOGIN.encode()).decode()}"


def fingerprint(certificate):
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(certificate.read_text())).hexdigest()


def trust(host, *certificates):
    files = " ".join(map(str, certificates))
    host.run(["sh", "-c", f"mount -t tmpfs tmpfs /etc/ssl/certs && cat {files} >/etc/ssl/certs/ca-certificates.crt"])


class Listener(Acceptor):
    """On a free port of the loopback interface."""

    def __init__(self, host, serve, certificate=None):
        super().__init__(host, ("127.0.0.1", 0), serve, certificate=certificate)


def answer(status, *headers):
    def serve(connection):
        while request := connection.recv(4096):
            sequence = re.search(rb"CSeq: \d+", request)
            lines = [status, sequence[0].decode() if sequence else "Content-Length: 0", *headers, "", ""]
            connection.sendall("\r\n".join(lines).encode())

    return serve


def play(*relays):
    for relay in relays:
        relay.wait_frames(3)
        relay.process.kill()


def colour_of(relay):
    """Of the next keyframe: the index of its strongest channel, in RGB order."""
    pixel = ffmpeg(
        f"-i {relay.save(len(relay.video), 2)} -frames:v 1 -s 1x1 -pix_fmt rgb24 -f rawvideo",
        relay.path.with_suffix(".rgb"),
    ).read_bytes()
    return pixel.index(max(pixel))


@case.light
def test_rtsps_plays_with_a_known_authority_or_a_trusted_certificate(lab):
    need_encoder()
    clip = ffmpeg(f"{VIDEO} -t 2 {H264}", lab.dir / "clip.ts")
    certificate = make_certificate(lab.dir / "camera.pem", "localhost")
    host = lab.host("enc")
    start_rtsp(host, {"/live": rtp_video(looped(clip))}, "--login", LOGIN, "--certificate", certificate)
    url = f"rtsps://{LOGIN}@127.0.0.1:8554/live"

    def add(name, **driver):
        return case.encoder(
            lab, name, host, media=MEDIA, driver={"type": "igmp", "interface": "eth0", "source": url, **driver}
        )

    status = str(add("new").wait_status("the cause", lambda s: "untrusted" in str(s["self"])))
    case.true(f"driver.certificate to {fingerprint(certificate)}" in status and "s3cret" not in status, status)
    add("trusting", certificate=fingerprint(certificate)).wait_state("active")
    trust(host, certificate)
    Relay(host, url.replace("127.0.0.1", "localhost")).expect_copy_of(clip)


@case.light
def test_a_server_with_a_wrong_certificate_receives_nothing(lab):
    need_encoder()
    host, received = lab.host("enc"), []
    own, known = (
        make_certificate(lab.dir / "own.pem", "localhost"),
        make_certificate(lab.dir / "known.pem", "localhost"),
    )
    trust(host, known)
    stranger, vouched = (
        Listener(host, lambda connection: received.append(connection.recv(4096)), one) for one in (own, known)
    )
    for scheme in ("rtsps", "rtmps", "https"):
        expect_faults(
            host,
            {
                f"{scheme}://{LOGIN}@localhost:{stranger.port}/a/s3cret": ("server-error", "untrusted"),
                f"{scheme}://{LOGIN}@127.0.0.1:{vouched.port}/a/s3cret": ("server-error", "does not match"),
                f"{scheme}://{LOGIN}@localhost:{vouched.port}/a/s3cret certificate={fingerprint(own)}": (
                    "server-error",
                    fingerprint(known),
                ),
                f"{scheme}://{LOGIN}@localhost:{stranger.port}/a/s3cret former_certificate={fingerprint(known)}": (
                    "server-error",
                    fingerprint(own),
                ),
                f"{scheme}://{LOGIN}@127.0.0.1:{vouched.port}/a/s3cret former_certificate={fingerprint(own)}": (
                    "server-error",
                    "does not match",
                ),
                (
                    f"{scheme}://{LOGIN}@localhost:{stranger.port}/a/s3cret certificate={fingerprint(known)} "
                    f"former_certificate={fingerprint(own)}"
                ): (
                    "server-error",
                    "not the trusted one",
                ),
            },
        )
    case.equal(b"".join(received), b"", "what the servers received")
    Relay(host, f"rtsps://{LOGIN}@127.0.0.1:{stranger.port}/a", f"certificate={fingerprint(own)}")
    wait_for("a request to the trusted server", lambda: b"OPTIONS" in b"".join(received))


@case.light
def test_a_former_certificate_is_trusted_beside_the_authorities(lab):
    need_encoder()
    host, received = lab.host("enc"), []
    own, known, third = (
        make_certificate(lab.dir / f"{stem}.pem", name)
        for stem, name in (("own", "other.test"), ("known", "localhost"), ("third", "localhost"))
    )
    trust(host, known)
    option = f"former_certificate={fingerprint(own)}"
    for scheme in ("rtsps", "rtmps"):
        for certificate in (own, known):
            requests = []
            server = Listener(
                host, lambda connection, requests=requests: requests.append(connection.recv(4096)), certificate
            )
            relay = Relay(host, f"{scheme}://localhost:{server.port}/a/b", option)
            wait_for(
                f"a request by {scheme} to the server with {certificate.name}", lambda requests=requests: any(requests)
            )
            relay.process.kill()

    ffmpeg(f"{VIDEO} -t 2 {H264}", lab.dir / "clip.ts")
    replaced = WebServer(host, certificate=known)
    stranger = Listener(host, lambda connection: received.append(connection.recv(4096)), third)
    moved = Listener(host, answer("HTTP/1.1 302 Found", f"Location: https://localhost:{stranger.port}/"), own)
    expect_faults(host, {f"https://127.0.0.1:{moved.port}/ {option}": ("server-error", fingerprint(third))})
    case.equal(b"".join(received), b"", "what a server received behind a redirect from the trusted one")
    for name, server in (("moved", WebServer(host, certificate=own)), ("replaced", replaced)):
        driver = {
            "type": "igmp",
            "interface": "eth0",
            "source": f"{server.url}/clip.ts",
            "former_certificate": fingerprint(own),
        }
        case.encoder(lab, name, host, media={**MEDIA, "port": server.port}, driver=driver).wait_state("active")


@case.light
def test_yoke_add_takes_the_new_addresses_and_a_certificate(lab):
    box, certificate = make_box(lab), make_certificate(lab.dir / "camera.pem", "localhost")
    for name, url, *options in (
        ("file", f"rtsps://{LOGIN}@camera/1", "--certificate", str(certificate)),
        ("key", "rtmp://server/live/s3cret"),
        ("hex", "https://camera/snapshot.jpg", "--certificate", fingerprint(certificate), "--seconds", "5"),
    ):
        added = case.exits(box.yoke(*ADD, name, "--from", url, *options), 0, "add")
        driver = written(box, name)["driver"]
        case.equal(
            (driver["source"], driver.get("certificate")),
            (url, fingerprint(certificate) if options else None),
            "driver",
        )
        case.true(
            "s3cret" not in added.out + added.err and (box.etc / f"{name}.json").stat().st_mode & 0o007 == 0,
            "the secret is hidden",
        )
    case.exits(box.yoke(*ADD, "pasted", "--from", " http://camera/a b.jpg \r"), 0, "add")
    case.equal(written(box, "pasted")["driver"]["source"], "http://camera/a b.jpg", "a URL with blanks around it")
    for url, value, message in (
        ("rtsp://camera", certificate, "does not use TLS"),
        ("rtsps://camera", certificate.with_suffix(".key"), "PEM or DER"),
    ):
        case.refused(box.yoke(*ADD, "bad", "--from", url, "--certificate", str(value)), 64, message)


def start_nginx(host):
    tools = ROOT / "build/tools"
    if not (tools / "ngx_rtmp_module.so").exists():
        raise case.Skip("nginx is missing; tools/deps screen-test fetches it")
    config = host.lab.dir / "nginx.conf"
    config.write_text(f"""load_module {tools}/ngx_rtmp_module.so;
        daemon off; master_process off; pid {host.lab.dir}/nginx.pid; error_log stderr info; events {{}}
        rtmp {{ access_log off; server {{ listen 127.0.0.1:1935; application live {{ live on; }} }} }}""")
    server = host.spawn("nginx", [tools / "nginx", "-e", "stderr", "-p", host.lab.dir, "-c", config])
    wait_for("nginx listens", lambda: (host.lab.dir / "nginx.pid").exists(), explain=server.log)
    return server


def test_rtmp_is_played_from_nginx_and_its_key_stays_secret(lab):
    def publish():
        return host.spawn(
            f"publisher-{len(lab.processes)}",
            [
                "ffmpeg",
                "-nostdin",
                "-loglevel",
                "error",
                "-re",
                "-stream_loop",
                "-1",
                "-i",
                clip,
                "-c",
                "copy",
                "-f",
                "flv",
                url,
            ],
        )

    need_encoder()
    host, url = lab.host("enc"), "rtmp://127.0.0.1/live/s3cret-key"
    clip = ffmpeg(f"{VIDEO} {AUDIO} -t 4 {H264} {AAC}", lab.dir / "clip.mp4")
    certificate = make_certificate(lab.dir / "server.pem", "other.test")
    server, publisher = start_nginx(host), publish()
    relay = Relay(host, url)
    proxy = Listener(host, lambda client: forward(client, host, 1935), certificate)
    secure = Relay(
        host,
        f"rtmps://127.0.0.1:{proxy.port}/live/s3cret-key",
        f"certificate={fingerprint(certificate)}",
    )
    relay.expect_copy_of(clip)
    relay.expect_audio()
    play(secure)
    expect_faults(host, {"rtmp://127.0.0.1/other/s3cret-key": ("server-unreachable", "port and path")})
    publisher.kill()
    relay.wait_fault("server-stalled", "publishing")
    count, publisher = len(relay.video), publish()
    relay.wait_frames(count + 10)
    server.kill()
    relay.wait_fault("server-unreachable", "refused")
    case.true("s3cret" not in f"{relay.reports}{relay.process.log()}", "the stream key is hidden")
    case.equal(
        {report[1] for report in relay.reports if report[0] == "waiting"} - {"server-unreachable", "server-stalled"},
        set(),
        "other faults",
    )


def test_snapshots_play_under_any_name(lab):
    def serve(name):
        return lambda request: request.stream([(lab.dir / name).read_bytes()])

    def motion(request):
        request.send_response(200)
        request.end_headers()
        while True:
            request.wfile.write(b"--frame\r\nContent-Type: image/jpeg\r\n\r\n%s\r\n" % (lab.dir / "a.jpg").read_bytes())
            time.sleep(0.1)

    routes = {
        "/snapshot": serve("a.jpg"),
        "/cgi-bin/snapshot.cgi?channel=1&name=%02d.jpg": serve("a.jpg"),
        "/image.php?type=png": serve("a.png"),
        "/video.cgi?name=a.jpg": motion,
    }
    host, web = start(lab, routes)
    files = [ffmpeg(f"{VIDEO} -frames:v 1", lab.dir / f"a.{ending}") for ending in ("jpg", "png", "webp", "bmp")]
    (lab.dir / "many.mjpeg").write_bytes(files[0].read_bytes() * 20)
    play(
        *(
            Relay(host, f"{web.url}{path}", size="160x90")
            for path in [*routes, "/many.mjpeg", *(f"/{file.name}" for file in files)]
        )
    )


def test_a_snapshot_is_refreshed_also_from_a_slow_camera_with_its_own_certificate(lab):
    def serve(request):
        if request.headers["Authorization"] != BASIC:
            return request.stream([], 401, WWW_Authenticate='Basic realm="camera"')
        answering.wait()
        return request.stream([camera["image"]], camera["status"])

    need_encoder()
    red, blue = (
        ffmpeg(f"-f lavfi -i color={colour}:s=160x90 -frames:v 1", lab.dir / f"{colour}.jpg").read_bytes()
        for colour in ("red", "blue")
    )
    host, certificate = lab.host("enc"), make_certificate(lab.dir / "camera.pem", "other.test")
    camera, answering = {"image": red, "status": 200}, threading.Event()
    answering.set()
    web = WebServer(host, {"/snapshot.jpg": serve}, certificate)
    url, option = f"https://{LOGIN}@127.0.0.1:{web.port}", f"certificate={fingerprint(certificate)}"
    relay, rare = (
        Relay(host, f"{url}/snapshot.jpg", option, size="160x90"),
        Relay(host, f"{url}/red.jpg", option, "seconds=600", size="160x90"),
    )
    case.equal(colour_of(relay), 0, "the first image is red")
    answering.clear()
    relay.wait_frames(len(relay.video) + 12)
    camera["image"] = blue
    answering.set()
    wait_for("the second image", lambda: colour_of(relay) == 2)
    case.equal({report[0] for report in relay.reports[-3:]}, {"sending"}, "states")
    rare.wait_frames(15)
    case.equal(web.paths.count("/red.jpg"), 2, "requests with a long interval: one to probe, and one for the image")
    camera["status"] = 503
    relay.wait_fault("server-unreachable", "status 503")


@case.light
def test_a_playlist_with_one_channel_plays_and_keeps_the_login_on_its_host(lab):
    def private(request):
        if request.headers["Authorization"] == BASIC:
            return request.stream([(lab.dir / request.path[1:]).read_bytes()])
        return request.stream([], 401, WWW_Authenticate='Basic realm="tuner"')

    def curious(request):
        logins.append(request.headers["Authorization"])
        request.stream([], 401, WWW_Authenticate='Basic realm="other"')

    host, web = start(lab)
    logins, other = [], WebServer(host, {"/clip.ts": curious})
    clip = ffmpeg(f"{VIDEO} -t 2 {H264}", lab.dir / "clip.ts")
    start_rtsp(host, {"/live": rtp_video(looped(clip))})
    # libavformat takes a text of this length with a "G" in it for MPEG-TS.
    lists = {
        "absolute.m3u": f'#EXTM3U\r\n#EXTINF:-1 tvg-id="{"x" * 170}",Golf\r\n{web.url}/clip.ts\r\n',
        "relative.m3u8": "#EXTM3U\nclip.ts\n",
        "nested.pls": "[playlist]\nFile1=relative.m3u8\n",
        "camera": "rtsp://127.0.0.1:8554/live\n",
    }
    faults = {
        "other.m3u": (f"{other.url}/clip.ts", "login-refused"),
        "file.m3u": (f"file://{clip}", "server-error", "local file"),
        "srt.m3u": ("srt://:9000?mode=listener", "server-error", "not allowed"),
        "loop.m3u": ("loop.m3u", "server-error", "more playlists"),
        "udp.m3u": ("udp://@239.1.1.1:5004", "unsupported-payload", "--stream"),
        "empty.m3u": ("", "empty-stream", "playlist"),
        "dead.m3u": ("gone.ts", "server-error", "playlist entry: not found"),
        "all.m3u": ("clip.ts\n" * 50000, "unsupported-payload", "several channels"),
    }
    for name, text in {**lists, **{name: f"#EXTM3U\n{fault[0]}\n" for name, fault in faults.items()}}.items():
        (lab.dir / name).write_text(text)
    web.routes.update({f"/{name}": private for name in (*lists, *faults, "clip.ts")})
    base = web.url.replace("//", f"//{LOGIN}@")
    play(*(Relay(host, f"{base}/{name}") for name in lists))
    expect_faults(host, {f"{base}/{name}": fault[1:] for name, fault in faults.items()})
    case.equal(set(logins), {None}, "logins sent to another server")


@case.light
def test_what_is_not_supported_is_named(lab):
    def digest(protocol, *algorithms):
        headers = [f'WWW-Authenticate: Digest realm="camera", nonce="1", algorithm={name}' for name in algorithms]
        return Listener(host, answer(f"{protocol} 401 Unauthorized", *headers)).port

    host, web = start(
        lab,
        {
            "/cam/whep": lambda request: request.stream([], 405),
            "/token": lambda request: request.stream([], 401, WWW_Authenticate="Bearer"),
        },
    )
    documents = {
        "manifest": ('<?xml version="1.0"?>\n<MPD profiles="urn:mpeg:dash:profile:isoff-live:2011"></MPD>', "DASH"),
        "snapshot.jpg": ("<!DOCTYPE html><title>Sign in</title>", "web page"),
        "a.sdp": ("v=0\r\nc=IN IP4 239.1.1.1\r\n", "SDP"),
        "api": ('{"error": "no such camera"}', "JSON"),
    }
    for name, (text, _) in documents.items():
        (lab.dir / name).write_text(text)
    expect_faults(
        host,
        {
            **{f"{web.url}/{name}": ("unsupported-payload", words) for name, (_, words) in documents.items()},
            f"{web.url}/cam/whep": ("unsupported-payload", "WebRTC"),
            f"{web.url}/token": ("login-refused", "Bearer"),
            f"rtsp://127.0.0.1:{Listener(host, answer('HTTP/1.1 400 Bad Request')).port}/": (
                "server-error",
                "HTTP, not RTSP",
            ),
            f"rtsp://{LOGIN}@127.0.0.1:{digest('RTSP/1.0', 'SHA-256')}/": ("login-refused", "SHA-256"),
            f"rtsp://{LOGIN}@127.0.0.1:{digest('RTSP/1.0', 'MD5', 'SHA-512-256')}/": ("login-refused", "SHA-512"),
            f"rtsp://{LOGIN}@127.0.0.1:{digest('RTSP/1.0', 'SHA-256', 'MD5')}/": ("login-refused", "wrong or missing"),
            f"http://{LOGIN}@127.0.0.1:{digest('HTTP/1.1', 'SHA-256')}/": ("login-refused", "SHA-256"),
        },
    )


@case.light
def test_a_camera_that_stops_is_offline_throughout(lab):
    need_encoder()
    host = lab.host("enc")
    mounts = {"/live": rtp_video(looped(ffmpeg(f"{VIDEO} -t 2 {H264}", lab.dir / "clip.ts")))}
    server = start_rtsp(host, mounts)
    relay = Relay(host, "rtsp://127.0.0.1:8554/live")
    dying = Relay(host, f"rtsp://127.0.0.1:{Listener(host, lambda connection: connection.recv(4096)).port}/live")
    dying.wait_fault("server-unreachable", "closed")
    relay.wait_frames(10)
    server.kill()
    relay.wait_fault("server-unreachable", "refused")
    start_rtsp(host, {"/other": mounts["/live"]})
    relay.wait_fault("server-unreachable", "status 404")
    case.equal(
        {report[1] for report in relay.reports if report[0] == "waiting"} - {"server-unreachable", "server-stalled"},
        set(),
        "other faults",
    )
