"""A box's check of inputs and uploads, with the real encoder."""

import os
import pathlib
import shutil
import signal
import socket

import bars
import case
from encoding import need_encoder
from file_source import X264, ffmpeg, image, solid
from lab import BUILD, DEADLINE_S, Host, Lab, command
from media_capture import Camera, row
from servers import H264, VIDEO, WebServer, make_certificate, rtp_video, start_rtsp

ORANGE = (224, 96, 32)


class Prober:
    def __init__(self, lab: Lab, host: Host | None = None) -> None:
        need_encoder()
        self.host, self.jpeg, self.upload = host or lab.host("box"), lab.dir / "probe.jpg", lab.dir / ".upload.part"
        self.program = shutil.copy(BUILD / "tests/probe_input", lab.agent_dir)
        shutil.copy(BUILD / "yoke-encoder", lab.agent_dir)

    def run(self, *words: object, **env: str) -> str:
        done = self.host.call([self.program, self.jpeg, *words], {"http_proxy": "", **env})
        case.true(
            done.returncode == 0 and "s3cret" not in done.stdout + done.stderr, f"a result without secrets: {done}"
        )
        return done.stdout

    def file(self, data: bytes, label: str = "-rf; ../x: y") -> str:
        self.upload.write_bytes(data)
        self.upload.chmod(0o600)
        return self.run(self.upload, label)

    def expect_picture(self, size: str, colour: tuple[int, ...]) -> None:
        found = command(
            ["ffprobe", "-v", "error", "-show_entries", "stream=width,height", "-of", "csv=p=0:s=x", self.jpeg]
        )
        case.equal(found.strip(), size, "size of the JPEG")
        mean = ffmpeg(f"-i {self.jpeg} -vf scale=1:1 -pix_fmt rgb24 -f rawvideo")
        case.true(
            all(abs(a - b) <= 6 for a, b in zip(mean, colour, strict=True)), f"colour {tuple(mean)}, wanted {colour}"
        )


@case.light
def test_a_file_gives_its_facts_or_a_cause(lab: Lab) -> None:
    prober = Prober(lab)
    menu = ffmpeg(
        f"-f lavfi -i color=0x{bytes(ORANGE).hex()}:s=1080x1920,format=rgb24 -frames:v 1 -c:v png -f image2pipe"
    )
    case.equal(prober.file(menu), "image 1080x1920 0 ms", "a portrait menu")
    prober.expect_picture("360x640", ORANGE)
    film = ffmpeg(f"{solid('red', 3, ',fade=in:d=0.5')} {X264} -movflags faststart", lab.dir / "film.mp4").read_bytes()
    case.equal(prober.file(film), "video 64x36 3000 ms", "a video that fades in")
    prober.expect_picture("160x90", (255, 0, 0))
    case.equal(prober.file(ffmpeg(f"{solid('red')} -f gif")), "image 64x36 0 ms", "an animation")
    case.equal(
        prober.file(b"P6\n640 360\n255\n" + bytes(255 * (byte & 1) for byte in os.urandom(640 * 360 * 3))),
        "image 640x360 0 ms",
        "noise",
    )
    for data, cause in (
        (b"", "the file is incomplete; export or download it again"),
        (film[:-100], "the file is incomplete; export or download it again"),
        (menu[: len(menu) // 2], "the file is incomplete"),
        (b"%PDF-1.7\n", "the PDF is incomplete or damaged; export or copy it again"),
        (b"\0\0\0\x18ftypheic" + bytes(12), "the HEIC or AVIF image is incomplete"),
        (f"ffconcat version 1.0\nfile {lab.dir}/film.mp4\n".encode(), "unsupported format (text or playlist)"),
    ):
        found = prober.file(data)
        case.true(found.startswith(f"file-unreadable: {cause}"), f"{found}, wanted {cause}")
    case.true("camera raw" in prober.file(b"II*\0" + bytes(50), "IMG_1.CR2"), "the label's extension counts")
    case.true(prober.file(ffmpeg("-f lavfi -i sine=d=1 -f wav")).startswith("no-video"), "audio alone")


@case.light
def test_a_stream_gives_a_picture_or_a_cause_and_no_local_file(lab: Lab) -> None:
    prober, camera = Prober(lab), lab.host("camera")
    clip = ffmpeg(f"{VIDEO} -t 20 -vf drawbox=c=blue:t=fill {H264}", lab.agent_dir / "clip.ts")
    start_rtsp(camera, {"/live": rtp_video(clip)}, "--login", "admin:s3cret")
    case.equal(prober.run(f"rtsp://admin:s3cret@{camera.address}:8554/live"), "video 160x90 0 ms", "a camera")
    prober.expect_picture("160x90", (0, 0, 255))
    secure = lab.host("secure")
    start_rtsp(
        secure,
        {"/live": rtp_video(clip)},
        "--login",
        "admin:s3cret",
        "--certificate",
        make_certificate(lab.dir / "camera.pem", "localhost"),
    )
    url = f"rtsps://admin:s3cret@{secure.address}:8554/live"
    cause, fingerprint = prober.run(url).rsplit(" ", 1)
    case.true("trust the certificate" in cause and "driver." not in cause, cause)
    case.equal(prober.run(url, TRUST=fingerprint), "video 160x90 0 ms", "a trusted self-signed certificate")
    case.equal(prober.run(url, TRUST=fingerprint, SIZE="auto"), "video 160x90 0 ms", "the automatic size")
    case.true("not the trusted one" in prober.run(url, TRUST="0" * 64), "another certificate")
    (lab.dir / "still.png").write_bytes(image("red"))
    (lab.dir / "list.m3u").write_text(f"#EXTM3U\nfile://{clip}\n")
    (lab.dir / "hls.m3u8").write_text(
        f"#EXTM3U\n#EXT-X-TARGETDURATION:20\n#EXTINF:20,\nfile://{clip}\n#EXT-X-ENDLIST\n"
    )
    web = WebServer(prober.host)
    for source, words in (
        ("test", "video 1280x720"),
        (f"{web.url}/still.png", "video 64x36"),
        (f"rtsp://admin:s3cret2@{camera.address}:8554/live", "login-refused"),
        (f"rtsp://{camera.address}:1/s3cret?s3cret", "connection refused"),
        (f"{web.url}/list.m3u", "local file"),
        (f"{web.url}/hls.m3u8", "local file"),
        *(
            (name, "invalid address")
            for name in (f"file:{clip}", f"concat:{clip}", clip, "desktop", "rtsp://a:s3cret@", "")
        ),
    ):
        found = prober.run(source)
        case.true(words in found, f"{source}: {found}")


@case.light
def test_a_capture_card_gives_a_picture_or_a_cause(lab: Lab) -> None:
    camera = Camera(lab)
    prober = Prober(lab, camera.host)
    case.equal(
        prober.run("capture:/dev/video0"),
        "input-failed: /dev/video0: device not found; plug it in, or choose another one",
        "no card",
    )
    camera.fill([row([bars.BARS[3]]) * 180])
    shutil.chown(camera.path, group="video")
    camera.path.chmod(0o660)
    card = {
        "LD_PRELOAD": shutil.copy(BUILD / "tests/preload/mock_camera.so", lab.agent_dir),
        "MOCK_CAMERA": f"{int.from_bytes(b'RGB3', 'little')} 320 180 0 1 0 1",
    }
    for size in ("", "auto"):
        case.equal(
            prober.run("capture:/dev/video0", SIZE=size, **card), "video 320x180 0 ms", f"a card with the size {size!r}"
        )
        prober.expect_picture("320x180", bars.BARS[3])


@case.light
def test_a_probe_is_confined_and_always_ends(lab: Lab) -> None:
    prober = Prober(lab)
    with prober.host.entered():
        server = socket.create_server(("127.0.0.1", 8554))
    server.settimeout(DEADLINE_S)
    for number, words in (
        (signal.SIGKILL, "crashed"),
        (signal.SIGSTOP, "no picture after 20 s"),
        (signal.SIGCONT, "the server stalled"),
    ):
        process = prober.host.spawn(number.name, [prober.program, prober.jpeg, "rtsp://a:s3cret@127.0.0.1:8554/"])
        with server.accept()[0]:
            child = int(pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text())
            facts = "".join(
                pathlib.Path(f"/proc/{child}/{name}").read_text() for name in ("status", "cmdline", "environ")
            )
            case.true(
                "Seccomp:\t2" in facts and "Uid:\t0" not in facts and "s3cret" not in facts,
                "sandboxed, not root, and no URL in ps",
            )
            case.equal(os.getpriority(os.PRIO_PROCESS, child), 10, "niceness")
            os.kill(child, number)
            process.popen.wait(20 + DEADLINE_S)
        case.true(words in process.log() and not pathlib.Path(f"/proc/{child}").exists(), process.log())
    server.close()
