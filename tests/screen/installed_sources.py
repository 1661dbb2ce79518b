"""Folder and network sources under the installed unit; services.py provides the machine."""

import functools
import http.server

from case import equal, exits, true
from acceptor import HttpServer
from lab import command, wait_for
from screen import make_picture


def serve_hls(lab, box):
    """Serves a playlist over HTTPS under a name and a certificate that `box` knows. Returns its URL."""
    host, key, certificate = lab.host("cdn"), lab.dir / "cdn.key", lab.dir / "cdn.crt"
    command(["ffmpeg", "-nostdin", "-i", make_picture(lab.dir / "cdn.ts", "red"), "-c", "copy", lab.dir / "live.m3u8"])
    command(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=cdn.test",
            "-addext",
            "subjectAltName=DNS:cdn.test",
            "-keyout",
            key,
            "-out",
            certificate,
        ]
    )
    files = functools.partial(http.server.SimpleHTTPRequestHandler, directory=lab.dir)
    HttpServer(host, (host.address, 443), files, certificate=certificate)
    box.run(
        f"echo {host.address} cdn.test >>/etc/hosts && mkdir -p /etc/ssl/certs && "
        "cat >>/etc/ssl/certs/ca-certificates.crt",
        pasted=certificate.read_text(),
    )
    return "https://viewer:hunter2@cdn.test/live.m3u8"


def check_network_source(lab, box):
    true("active" in box.run("yoke add source web --from -", pasted=serve_hls(lab, box) + "\n"), "the source is active")
    equal(box.run("stat -c '%a %U' /etc/yoke/web.json"), "600 yoke\n", "its file")
    true(
        "hunter2" not in box.run("journalctl; systemctl status yoke-agent@web; yoke list --json"),
        "the password is shown",
    )
    box.run("yoke remove web")


def check_folder_source(lab, box):
    box.run("mkdir -m 700 /srv/ads")
    added = exits(box.type("yoke add source ads --from file:/srv/ads --size 320x180"), 75, "an unreadable folder")
    true("cannot read /srv/ads" in added.err, repr(added))
    (box.root / "srv/ads/a.ts").write_bytes(make_picture(lab.dir / "ad.ts", "red", seconds=1).read_bytes())
    box.run("chmod -R a+rX /srv/ads")
    wait_for(
        "the folder plays", lambda: " active " in box.run("yoke list"), explain=lambda: box.run("journalctl -n 20")
    )
    box.run("yoke remove ads")
