"""The command of yoke-control-renew.service. tests/screen/installed_renewal.py runs the units."""

import case
from case import equal, exits, refused, true
from clock import Clock
from control import Control
from installer import Installer
from lab import command, wait_for
from start import files

DAY_S = 86400


class Server(Installer):
    def __init__(self, lab):
        super().__init__(lab)
        self.clock = Clock(lab, "server")
        self.folder = self.box.etc.parent / "yoke-control"
        self.box.write("control.json", {"http": {"listen": "0.0.0.0:9755"}})
        self.succeed("control", "--make-certificate")

    def renew(self, day, status=0, said=""):
        """Returns the names of the files that have changed."""
        before = files(self)
        self.clock.put(day * DAY_S)
        result = self.yoke("control", "--renew-certificate", "--keep-authority", env=self.clock.env)
        true(said in exits(result, status, f"the renewal on day {day}").err, result)
        return {name for name, _ in before.items() ^ files(self).items()}


def test_a_renewal_keeps_the_authority_whatever_the_clock_says(lab):
    server, page = Server(lab), {"page.crt", "page.key"}
    trusted = lab.dir / "trusted.crt"
    trusted.write_bytes(files(server)["authority.crt"])
    refused(server.yoke("control", "--new-authority", "--keep-authority"), 64, "--renew-certificate")
    server.host.run(["ip", "address", "add", "10.99.0.5/24", "dev", "eth0"])
    equal(server.renew(730), set(), "too early")
    equal(server.renew(745), page, "shortly before the end")
    equal(server.renew(746), set(), "a day later")
    equal(server.renew(-18000, 75, "before this program was built"), set(), "with a clock that was lost")
    equal(server.renew(7000), page, "in the authority's twentieth year")
    equal(server.renew(11000), {*page, "authority.crt"}, "with a clock that is far ahead")
    equal(server.renew(0), page, "after its correction")
    command(["openssl", "verify", "-CAfile", trusted, "-verify_ip", server.host.address, server.folder / "page.crt"])

    server.clock.put(745 * DAY_S)
    control = Control(server.host).start(server.clock.env)
    case.decoder(lab, "tv")
    wait_for("the node disputes the clock", lambda: control.call("GET", "/state")["site"].get("clock_ahead_ms"))
    equal(server.renew(745, 75, "the nodes' clocks"), set(), "with a disputed clock")


def test_a_renewal_only_warns_if_it_needs_another_authority(lab):
    server = Server(lab)
    former = files(server)
    server.succeed("control", "--new-authority")
    for name in ("authority.crt", "authority.key"):
        (server.folder / name).unlink()
        equal(server.renew(745, 1, "every tablet"), set(), f"without {name}")
        (server.folder / name).write_bytes(former[name])
        equal(server.renew(745, 1, "every tablet"), set(), f"with another {name}")
    (server.folder / "authority.key").unlink()
    result = server.yoke("control", "--renew-certificate", env=server.clock.env)
    true("created a CA" in result.out, f"without --keep-authority: {result}")


def test_a_renewal_leaves_an_owners_files_but_completes_its_own(lab):
    server = Server(lab)
    key, certificate = server.folder / "page.key", server.folder / "page.crt"
    command(["openssl", "genpkey", "-algorithm", "ed25519", "-out", key])
    equal(server.renew(0, 78, "page.key"), set(), "with an owner's key that awaits its certificate")
    (server.folder / "page.crt.unfinished").touch()
    kept = {"page.crt.former", "page.key.former"}  # the key is still the owner's
    equal(server.renew(0), {"page.crt", "page.key", "page.crt.unfinished", *kept}, "after an interrupted renewal")
    command(["openssl", "req", "-x509", "-key", key, "-subj", "/CN=own", "-days", "9", "-out", certificate])
    equal(server.renew(5) | server.renew(745), set(), "with an owner's certificate")
    certificate.write_bytes(b"another format")
    equal(server.renew(745), set(), "with an unreadable certificate")
