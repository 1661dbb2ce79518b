"""Following the advice about certificates and addresses leaves the web UI working, and loses no file."""

import contextlib
import os
import re
import ssl
import time

import agent
import case
import manual
from api import PORT, Client
from case import equal, exits, refused, true
from control import Control
from fake_systemd import CONTROL_UNIT
from installer import Installer
from lab import command, wait_for
from start import files
from web_network import notes

MANUAL = "docs/control/tls-and-proxies.md"
NAME = "control.bar.example"
DAY_S = 86400
OWN = {"certificate": "/etc/yoke-control/own.crt", "key": "/etc/yoke-control/own.key"}
NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc")
# Like certbot, it passes the hook to a shell.
CERTBOT = 'certbot() { while [ "$1" != --deploy-hook ]; do shift; done; sh -c "$2"; }\n'


class Issuer:
    """A public CA, and certbot's folder `live` with links to the latest certificate."""

    def __init__(self, lab):
        self.folder, self.count = lab.dir / "issuer", 0
        self.live, self.root = self.folder / "live", self.folder / "root.crt"
        self.live.mkdir(parents=True)
        (self.folder / "index").touch()
        (self.folder / "settings").write_text(
            "[ca]\ndefault_ca = it\n[it]\ndatabase = index\nnew_certs_dir = .\nrand_serial = yes\npolicy = all\n"
            "default_md = sha256\ncopy_extensions = copy\nunique_subject = no\n[all]\ncommonName = supplied\n"
        )
        self.openssl("req -x509 -subj /CN=Issuer -keyout root.key -out root.crt", *NEW_KEY)

    def openssl(self, line, *more):
        command(["openssl", *line.split(), *more], cwd=self.folder)

    def latest(self, stem):
        return str(self.folder / f"{stem}{self.count}")

    def issue(self, days=90, days_left=89):
        self.count += 1
        ends = time.time() + days_left * DAY_S
        dates = [time.strftime("%Y%m%d%H%M%SZ", time.gmtime(at)) for at in (ends - days * DAY_S, ends)]
        self.openssl(
            f"req -subj /CN=a -addext subjectAltName=DNS:{NAME} -keyout privkey{self.count} -out csr", *NEW_KEY
        )
        self.openssl(
            f"ca -batch -notext -config settings -cert root.crt -keyfile root.key -in csr -out fullchain{self.count} "
            f"-startdate {dates[0]} -enddate {dates[1]}"
        )
        for stem in ("fullchain", "privkey"):
            (self.live / f"{stem}.pem").unlink(missing_ok=True)
            (self.live / f"{stem}.pem").symlink_to(f"../{stem}{self.count}")
        return (self.live / "fullchain.pem").read_text()


class Server(Installer):
    def __init__(self, lab):
        super().__init__(lab)
        self.folder = self.box.etc.parent / "yoke-control"
        (self.box.etc.parent / "group").write_text(f"yoke-control:x:{os.getgid()}:\n")
        self.unit = self.systemd.unit(CONTROL_UNIT)
        self.api = Control(self.host)  # only for its socket

    def configure(self, **http):
        http = {"listen": f"{self.host.address}:{PORT}", **http}
        self.box.write(
            "control.json", {"http": {name: value if name == "names" else str(value) for name, value in http.items()}}
        )

    def restart(self):
        self.unit.stop()
        self.unit.start()

    def deploy(self, issuer):
        script = CERTBOT + manual.blocks(MANUAL, "Certbot")[0]
        result = self.host.call(["sh", "-ec", script], {"RENEWED_LINEAGE": str(issuer.live)})
        equal(result.returncode, 0, f"the manual's hook: {result.stderr}")

    def follow(self, text):
        """Runs the yoke command that a message quotes."""
        return self.succeed(*re.search(r'run "yoke ([^"]+)"', text)[1].split())

    def restore(self, stem):
        for name in (f"{stem}.crt", f"{stem}.key"):
            command(["cp", f"{name}.former", name], cwd=self.folder)

    def note(self, what):
        return notes(self.api).get(what, "")

    def served(self, authority, address=None):
        """The certificate, if a tablet that trusts this CA accepts it."""
        tls = ssl.create_default_context(cadata=authority)
        tls.check_hostname = False
        with contextlib.suppress(OSError), Client(self.host, None, address or self.host.address, tls).connect() as link:
            return ssl.DER_cert_to_PEM_cert(link.getpeercert(True))
        return None

    def authority(self):
        return (self.folder / "authority.crt").read_text()


def snapshot(folder):
    return {path: (path.lstat().st_ino, path.read_bytes()) for path in folder.rglob("*") if path.is_file()}


def check_kept(result, folder, name, suffix, content):
    copy = folder / f"{name}.{suffix}"
    equal((copy.read_bytes(), copy.stat().st_mode & 0o777), (content, 0o600), f"{copy.name} and its mode")
    true(f"/{copy.name}." in result.out, f"{copy.name} is not named: {result.out}")


def test_an_ending_certificate_is_renewed_by_the_manuals_hook(lab):
    server, issuer = Server(lab), Issuer(lab)
    issuer.issue(90, 5)
    server.deploy(issuer)
    server.configure(names=[NAME], **OWN)
    server.restart()
    advice = wait_for("the warning", lambda: server.note("certificate"))
    true("its issuer" in advice and MANUAL in advice and "yoke control" not in advice, advice)

    renewed = issuer.issue()
    server.deploy(issuer)
    wait_for("the renewed certificate is served", lambda: server.served(issuer.root.read_text()) == renewed)
    equal((server.note("certificate"), server.unit.starts), ("", 1), "the warning, and the server's starts")
    equal((server.folder / "own.key").stat().st_mode & 0o777, 0o640, "the key's mode")


def test_only_a_late_renewal_raises_a_warning(lab):
    """certbot renews when a third is left, or half of under 10 days. Its timer can take another day."""
    issuer, servers = Issuer(lab), []
    for days, on_time, late in ((6, 1.9, 1.4), (45, 14, 11), (90, 29, 22), (398, 31, 29)):
        for days_left in (on_time, late):
            issuer.issue(days, days_left)
            http = {"certificate": issuer.latest("fullchain"), "key": issuer.latest("privkey")}
            control = Control(lab.host(f"server{issuer.count}"), http=http).start()
            servers.append((control, days_left == late, f"a warning with {days_left} of {days} days left"))
    for control, is_late, what in servers:
        control.process.wait_log("http: listening")
        equal("certificate" in notes(control), is_late, what)


def test_no_message_advises_a_built_in_certificate_for_an_owners(lab):
    server, issuer = Server(lab), Issuer(lab)
    issuer.issue()
    server.deploy(issuer)
    server.configure(**OWN)
    said = [server.succeed("control", "--start").err]
    true("not issued for" in said[0] and "http.names" in said[0], said)
    server.configure(names=[NAME], **OWN)
    for damage in (
        lambda: (server.folder / "own.key").write_bytes((issuer.folder / "root.key").read_bytes()),
        (server.folder / "own.key").unlink,
        (server.folder / "own.crt").unlink,
        lambda: (server.folder / "own.crt").write_text("another format"),
    ):
        damage()
        result = server.yoke("control", "--start")
        refused(result, 78, "/etc/yoke-control/own.", MANUAL)
        said.append(result.err)
        server.deploy(issuer)
    equal(server.succeed("control", "--start").err, "", "warnings after the repair")

    server.unit.stop()
    issuer.live.chmod(0)
    control = Control(
        server.host, http={"certificate": f"{issuer.live}/fullchain.pem", "key": f"{issuer.live}/privkey.pem"}
    )
    without_rights = ["setpriv", "--bounding-set=-dac_override,-dac_read_search", "--inh-caps=-all"]
    control.process = server.host.spawn(
        "control", [*without_rights, agent.YOKE, "control", "--config", control.config_file]
    )
    control.process.wait_log("Permission denied; the server needs it, or a copy, in /etc/yoke-control")
    issuer.live.chmod(0o755)
    equal([text for text in (*said, control.process.log()) if "-certificate" in text], [], "advice to replace it")


def test_files_outside_yokes_folder_are_refused(lab):
    server, issuer = Server(lab), Issuer(lab)
    (server.box.etc.parent / "group").unlink()  # here, every key would have that group
    issuer.issue()
    folder, live = issuer.folder, issuer.live
    (folder / "notes").write_text("notes")
    os.link(folder / "notes", folder / "linked")
    (folder / "shared").mkdir()
    (folder / "shared").chmod(0o777)
    (folder / "shared/door").symlink_to(live)
    server.configure(certificate=folder / "page.crt", key=folder / "page.key")
    server.succeed("control", "--make-certificate")
    (folder / "page.crt.unfinished").touch()
    before = snapshot(folder)
    for certificate, key, options in (
        ("page.crt", "notes", ("--make-certificate", "--renew-certificate", "--new-authority", "--start")),
        ("page.crt", "linked", ()),
        ("page.crt", "root.key", ()),
        ("notes", "page.key", ()),
        ("new.crt", "root.key", ()),
        ("authority.crt", "authority.key", ()),
        ("live/fullchain.pem", "live/privkey.pem", ()),
        ("shared/door/fullchain.pem", "shared/door/privkey.pem", ()),
    ):
        server.configure(certificate=folder / certificate, key=folder / key)
        for option in options or ("--make-certificate",):
            result = server.yoke("control", option)
            is_foreign = certificate == "authority.crt" or certificate.endswith("fullchain.pem")
            remedy = "remove any http.certificate and http.key" if is_foreign else "away if nothing else uses them"
            refused(result, 73, "not replaced", remedy)
    equal(snapshot(folder), before, "the files")

    server.configure()
    server.follow(result.err)
    server.restart()
    true(server.served(server.authority()), "the built-in certificate is served")


def test_a_forged_certificate_gives_no_right_to_a_key(lab):
    server, issuer = Server(lab), Issuer(lab)
    (server.box.etc.parent / "group").unlink()
    issuer.openssl(
        "req -x509 -key root.key -out forged -addext basicConstraints=CA:FALSE -subj", "/CN=yoke control authority 1"
    )
    try:
        os.chown(issuer.folder / "forged", 1234, 1234)
    except OSError:
        raise case.Skip("it needs a second user") from None
    before = snapshot(issuer.folder)
    server.configure(certificate=issuer.folder / "forged", key=issuer.folder / "root.key")
    refused(server.yoke("control", "--renew-certificate"), 73, "root.key: not replaced")
    equal(snapshot(issuer.folder), before, "the files")


def test_replaced_files_are_kept_and_can_be_restored(lab):
    server, issuer = Server(lab), Issuer(lab)
    server.configure(names=[NAME], **OWN)
    owned = []
    for suffix in ("former", "former-2"):
        owned.append(issuer.issue())
        server.deploy(issuer)
        before = files(server)
        refused(server.yoke("control", "--new-authority"), 78, "to change to the built-in certificate")
        result = server.succeed("control", "--make-certificate")
        for name in ("own.crt", "own.key"):
            check_kept(result, server.folder, name, suffix, before[name])
    first = files(server)
    for suffix in ("former", "former-2"):
        before = files(server)
        result = server.succeed("control", "--new-authority")
        for name in ("authority.crt", "authority.key"):
            check_kept(result, server.folder, name, suffix, before[name])

    server.restore("authority")
    server.succeed("control", "--renew-certificate")
    server.restart()
    true(server.served(first["authority.crt"].decode()), "tablets with the first CA work again")
    server.restore("own")
    server.restart()
    equal(server.served(issuer.root.read_text()), owned[0], "the owner's first certificate")


def test_a_failure_loses_nothing_and_piles_up_no_copies(lab):
    server, issuer = Server(lab), Issuer(lab)
    issuer.issue()
    server.deploy(issuer)
    (server.folder / "own.key").unlink()
    (server.folder / "own.key").symlink_to(issuer.live / "privkey.pem")
    server.configure(**OWN)
    before, theirs = files(server), snapshot(issuer.folder)
    full = ["sh", "-c", 'trap "" XFSZ; ulimit -f 0; exec "$@"', "sh", agent.YOKE, "control", "--make-certificate"]
    result = server.host.call(full)
    true(result.returncode == 73 and "own.crt.former: cannot write" in result.stderr, result)
    equal(files(server), before, "the files if no copy can be written")

    (server.folder / "authority.crt").mkdir()
    for _ in range(2):
        exits(server.yoke("control", "--make-certificate"), 73, "without room for a CA")
    (server.folder / "authority.crt").rmdir()
    result = server.succeed("control", "--make-certificate")
    equal(sorted(path.name for path in server.folder.glob("own.*.*")), ["own.crt.former", "own.key.former"], "copies")
    check_kept(result, server.folder, "own.key", "former", before["own.key"])
    equal(snapshot(issuer.folder), theirs, "the link's target")


def test_a_built_in_certificate_is_renewed_at_any_path_without_copies(lab):
    server, folder = Server(lab), lab.dir / "shared/tls"
    for path in (lab.dir / "disk", folder.parent):
        path.mkdir()
    folder.parent.chmod(0o777)
    folder.symlink_to(lab.dir / "disk")
    certificate, key = folder / "web.crt", folder / "web.key"
    server.configure(certificate=certificate, key=key)
    server.succeed("control", "--make-certificate")
    former = certificate.read_bytes(), key.read_bytes()
    server.succeed("control", "--new-authority")
    names, authority = sorted(folder.iterdir()), (folder / "authority.crt").read_text()

    def as_an_earlier_release():
        key.write_text(key.read_text().split("\n", 1)[1])

    def from_a_former_authority():
        certificate.write_bytes(former[0])
        key.write_bytes(former[1])
        as_an_earlier_release()

    def expire():
        request = "openssl req -new -subj /CN=page -key web.key"
        sign = "openssl x509 -req -CA authority.crt -CAkey authority.key -days 0 -out web.crt"
        command(["sh", "-c", f"{request} | {sign}"], cwd=folder)
        as_an_earlier_release()

    def interrupt():
        key.write_bytes(former[1])

    for damage in (from_a_former_authority, expire, key.unlink, interrupt):
        damage()
        true("issued for" in server.succeed("control", "--renew-certificate").out, f"renewed after {damage.__name__}")
        equal(sorted(folder.iterdir()), names, f"the files after {damage.__name__}")
    server.restart()
    true(server.served(authority), "tablets still accept it")

    interrupt()
    as_an_earlier_release()
    unknown = key.read_bytes()
    result = server.follow(server.yoke("control", "--start").err)
    check_kept(result, folder, "web.key", "former", unknown)

    for damaged in (certificate, key):
        damaged.write_text("")
        refusal = server.yoke("control", "--make-certificate")
        refused(refusal, 73, damaged.name, "move both files away")
        for path in (certificate, key):
            path.rename(lab.dir / path.name)
        server.follow(refusal.err)
        server.restart()
        true(server.served(authority), f"tablets accept it after an empty {damaged.name}")


def test_an_absent_address_costs_no_tablet_its_trust(lab):
    server, address = Server(lab), "10.99.0.5"

    def change(verb):
        server.host.run(["ip", "address", verb, f"{address}/24", "dev", "eth0"])

    change("add")
    server.succeed("control", "--start", "--listen", f"{address}:{PORT}")
    trusted = files(server)
    change("del")
    server.restart()
    advice = wait_for("the problem", lambda: server.note("http"))
    true("retries" in advice and '--start"' not in advice, advice)
    change("add")
    wait_for("the web UI returns", lambda: server.served(trusted["authority.crt"].decode(), address))
    equal(files(server), trusted, "the files")

    change("del")
    way_back, new_authority = server.succeed("control", "--start").err.splitlines()
    check_kept(server.follow(new_authority), server.folder, "authority.key", "former", trusted["authority.key"])
    change("add")
    server.follow(way_back)
    equal(files(server)["listen"], trusted["listen"], "the saved address")
    server.restore("authority")
    server.succeed("control", "--renew-certificate")
    wait_for("the tablets work again", lambda: server.served(trusted["authority.crt"].decode(), address))

    (server.folder / "listen").write_text("x" * 1000)
    result = server.yoke("control", "--start")
    true(result.exit == 78 and "/etc/yoke-control/listen" in result.err and "remove" not in result.err, result)
