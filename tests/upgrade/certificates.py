"""Two servers with built-in certificates that the timer of 0.7.0 has renewed.

The commands refuse a clock that is before their build, which may be after the end of all recorded certificates. So
they get the later of the day that a step needs and the present.
"""

import shutil
import ssl
import subprocess
import time
from typing import NamedTuple

from clock import Clock
from compare import Surface
from installation import Installation
from lab import command, wait_for
from probes import add_command
from readers import copy_files
from webclient import CONTROL_PORT, TlsClient

DAY_S = 86400
VALID_DAYS = 800
NAME = "control.bar.example"
FOLDERS = ("etc", "var/lib/tls")
TIMER = "control --renew-certificate --keep-authority"
COMMANDS = (TIMER, "control --renew-certificate", "control --make-certificate", "control --new-authority")


class Layout(NamedTuple):
    paths: dict[str, str]  # in control.json
    renewal_day: int


LAYOUTS = {
    "usual": Layout({}, 745),
    # On this day, the timer also extends the CA.
    "chosen": Layout({"certificate": "/var/lib/tls/web.pem", "key": "/etc/yoke-control/own.key"}, 3600),
}


def date_of(certificate, which):
    """`which` is "start" or "end"."""
    line = command(["openssl", "x509", "-noout", f"-{which}date", "-in", certificate])
    return ssl.cert_time_to_seconds(line.strip().partition("=")[2])


def served_certificate(client):
    with wait_for("the web UI's port is open", client.try_connect) as connection:
        return ssl.DER_cert_to_PEM_cert(connection.getpeercert(binary_form=True))


def is_trusted(pem, authority, address, *options):
    verify = ["openssl", "verify", "-CAfile", authority, "-purpose", "sslserver", "-verify_ip", address, *options]
    return subprocess.run(verify, input=pem, capture_output=True, text=True, check=False).returncode == 0


class Server(Installation):
    def __init__(self, lab):
        super().__init__(lab)
        self.clock = Clock(lab, "site")
        self.env |= self.clock.env
        self.certificate = self.authority = None

    def set_time(self, seconds):
        self.clock.put(seconds - time.time())

    def erase(self, layout):
        for folder in ("etc/yoke-control", "var/lib/tls"):
            shutil.rmtree(self.root / folder, ignore_errors=True)
        self.certificate = self.root / layout.paths.get("certificate", "/etc/yoke-control/page.crt")[1:]
        self.authority = self.certificate.with_name("authority.crt")

    def set_up(self, layout):
        self.erase(layout)
        self.clock.put(0)
        (self.root / "etc/yoke-control").mkdir()
        self.write(
            "control.json", {"http": {"listen": f"{self.host.address}:{CONTROL_PORT}", "names": [NAME], **layout.paths}}
        )
        self.run("control --make-certificate")

    def restore(self, layout, recording):
        self.erase(layout)
        copy_files(recording / "files", self.root)

    def serve(self, tablets_authority):
        """Starts the server, and reports who accepts its certificate."""
        self.start_control()
        pem = served_certificate(TlsClient(self.host, self.host.address))
        self.stop_control()
        now = str(int(time.time() + self.clock.wall_s))
        return {
            "serves the file": pem == self.certificate.read_text(),
            "valid": is_trusted(pem, self.authority, self.host.address, "-verify_hostname", NAME, "-attime", now),
            "same CA": is_trusted(pem, tablets_authority, self.host.address, "-no_check_time"),
        }


def write_certificates(lab, release):
    if (release / "certificates").exists():
        return
    server, target = Server(lab), lab.dir / "certificates"
    server.run("keygen")
    for name, layout in LAYOUTS.items():
        server.set_up(layout)
        (target / name).mkdir(parents=True)
        shutil.copy(server.authority, target / name / "tablet.crt")
        server.clock.put(layout.renewal_day * DAY_S)
        server.run(TIMER)
        for folder in filter(lambda folder: (server.root / folder).exists(), FOLDERS):
            shutil.copytree(server.root / folder, target / name / "files" / folder)
    shutil.copytree(target, release / "certificates")


def use_files(server, layout, recording):
    """Each command starts from the recorded files, 30 days before their certificate ends."""
    tablet = recording / "tablet.crt"
    server.restore(layout, recording)
    recorded = server.certificate.read_text()
    renewed_at, due_at = date_of(server.certificate, "start") + DAY_S, date_of(server.certificate, "end") - 30 * DAY_S
    due_at = max(due_at, time.time())
    is_authority_old = date_of(server.authority, "end") - due_at < (VALID_DAYS + 1) * DAY_S

    def run(line, seconds):
        server.restore(layout, recording)
        server.set_time(seconds)
        status = server.attempt(line).exit
        return {"exit": status, "replaced": server.certificate.read_text() != recorded} | server.serve(tablet)

    values = {"before it is due": run(TIMER, renewed_at)} | {line: run(line, due_at) for line in COMMANDS}
    # That command replaces a CA which would end before the new certificate.
    values["control --make-certificate"]["same CA"] |= is_authority_old
    return values


def renewed_certificates(lab, release):
    server = Server(lab)
    return {name: use_files(server, layout, release / "certificates" / name) for name, layout in LAYOUTS.items()}


def renewal_statuses(lab):
    """yoke-control-renew.service and the owners' crontabs depend on these."""
    surface, server = Surface(), Server(lab)
    server.set_up(LAYOUTS["usual"])
    add_command(surface, server, "control --new-authority --keep-authority")
    server.set_time(DAY_S)
    surface.add(f"yoke {TIMER}, with a lost clock", f"exit {server.attempt(TIMER).exit}")
    server.clock.put(LAYOUTS["usual"].renewal_day * DAY_S)
    server.authority.unlink()
    surface.add(f"yoke {TIMER}, without the CA", f"exit {server.attempt(TIMER).exit}")
    return surface
