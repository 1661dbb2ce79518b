"""RTSP, SRT and HTTP servers on lab hosts, and clips for them to serve."""

import contextlib
import http.server
import pathlib
import shlex
import socket
import subprocess
import threading

import case
from acceptor import HttpServer
from lab import command, wait_ended

PYTHON = "/usr/bin/python3"
RATE = 25
H264 = f"-c:v libx264 -preset ultrafast -g {RATE} -sc_threshold 0"
B_FRAMES = f"{H264} -bf 3 -b_strategy 0 -b-pyramid normal"
HEVC = f"-c:v libx265 -preset ultrafast -x265-params log-level=none:keyint={RATE}:scenecut=0"
VIDEO = f"-f lavfi -i testsrc2=size=160x90:rate={RATE}"
AUDIO = "-f lavfi -i sine=440:r=48000"
AAC = "-c:a aac -aac_coder fast"


def ffmpeg(arguments, output):
    command(["ffmpeg", "-nostdin", "-loglevel", "error", "-y", *shlex.split(arguments), str(output)])
    return output


def rtp_video(clip, codec="h264"):
    """A GStreamer pipeline that sends the video of a transport stream."""
    return f"filesrc location={clip} ! tsdemux ! {codec}parse ! rtp{codec}pay name=pay0 pt=96"


def start_rtsp(host, mounts, *options):
    """Returns the process once it listens."""
    probe = [PYTHON, "-c", "import gi; gi.require_version('GstRtspServer', '1.0')"]
    if subprocess.run(probe, capture_output=True, check=False).returncode != 0:
        raise case.Skip("GStreamer's RTSP server is not installed; run tools/deps screen-test")
    server = host.spawn(
        f"rtsp-{len(host.lab.processes)}",
        [
            PYTHON,
            "-I",
            pathlib.Path(__file__).with_name("rtsp_server.py"),
            *options,
            *(f"{path}={pipeline}" for path, pipeline in mounts.items()),
        ],
    )
    server.wait_log("listening")
    return server


class SrtSender:
    """srt-live-transmit, fed with a looped clip through a local UDP port."""

    def __init__(self, host, clip, url):
        case.need_program("srt-live-transmit")
        self.host, self.url, self.port = host, url, 7000 + len(host.lab.processes)
        host.spawn(
            f"feed-{self.port}",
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
                "mpegts",
                f"udp://127.0.0.1:{self.port}?pkt_size=1316",
            ],
        )
        self.start()

    def start(self):
        self.process = self.host.spawn(
            f"srt-{self.port}", ["srt-live-transmit", "-q", f"udp://127.0.0.1:{self.port}", self.url]
        )


class Request(http.server.SimpleHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.server.paths.append(self.path)
        self.directory = str(self.server.folder)
        self.server.routes.get(self.path, http.server.SimpleHTTPRequestHandler.do_GET)(self)

    def stream(self, chunks, status=200, **headers):
        """Responds without a length."""
        self.send_response(status)
        for name, value in {"Connection": "close", **headers}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        for chunk in chunks:
            self.wfile.write(chunk)

    def log_message(self, *_):
        pass


class WebServer(HttpServer):
    """Serves the lab's folder, except for `routes`, which maps paths to functions of a Request."""

    def __init__(self, host, routes=None, certificate=None):
        self.folder, self.routes, self.paths = host.lab.dir, routes or {}, []
        super().__init__(host, ("127.0.0.1", 0), Request, certificate=certificate)
        self.url = f"{'https' if certificate else 'http'}://localhost:{self.port}"


def forward(client, host, port, before_response=lambda: None):
    """Continues a connection to a port on the host's loopback interface, until the client ends it."""

    def copy(source, sink, before):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                before()
                sink.sendall(data)

    with host.entered():
        server = socket.create_connection(("127.0.0.1", port))
    responses = threading.Thread(target=copy, args=[server, client, before_response], daemon=True)
    responses.start()
    copy(client, server, lambda: None)
    with contextlib.suppress(OSError):  # the server has reset it
        server.shutdown(socket.SHUT_RDWR)
    wait_ended(responses)
    server.close()


def make_certificate(path, name):
    case.need_program("openssl")
    command(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-subj",
            f"/CN={path.stem}",
            "-addext",
            f"subjectAltName=DNS:{name}",
            "-keyout",
            path.with_suffix(".key"),
            "-out",
            path,
        ]
    )
    return path


def make_issued_certificate(path, name):
    """A certificate from an issuing authority under a root. The file has the chain; returns the issuer's and
    the root's."""
    issuer, root = path.with_name("issuer.crt"), make_certificate(path.with_name("root.crt"), "root")
    for made, signer, extensions in (
        (issuer, root, []),
        (path, issuer, [f"subjectAltName=DNS:{name}", "basicConstraints=CA:FALSE"]),
    ):
        command(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-subj",
                f"/CN={made.stem}",
                "-CA",
                signer,
                "-CAkey",
                signer.with_suffix(".key"),
                *(word for one in extensions for word in ("-addext", one)),
                "-keyout",
                made.with_suffix(".key"),
                "-out",
                made,
            ]
        )
    path.write_text(path.read_text() + issuer.read_text())
    return issuer, root


def start_dns(host, name):
    """A name server on the host's loopback interface. It knows one name, given in wire format, as 127.0.0.1."""

    def serve():
        while True:
            query, client = server.recvfrom(512)
            is_known = query[12:].startswith(name + b"\0\1")
            answer = bytes.fromhex("c00c 0001 0001 00000000 0004 7f000001") if is_known else b""
            server.sendto(query[:2] + b"\x81\x80\0\1\0" + bytes([is_known, 0, 0, 0, 0]) + query[12:] + answer, client)

    with host.entered():
        server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("127.0.0.1", 53))
    threading.Thread(target=serve, daemon=True).start()
