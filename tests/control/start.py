"""yoke control --start, with a stand-in for systemctl. tests/screen/services.py runs it under the packaged unit."""

import hashlib
import json
import os
import re
import socket
import ssl

import agent
from api import PORT, Client
from case import equal, exits, refused, true
from fake_systemd import CONTROL_UNIT
from installer import Installer
from lab import ROOT


def start(server, *options):
    return server.yoke("control", "--start", *options)


def files(server):
    return {path.name: path.read_bytes() for path in (server.box.etc.parent / "yoke-control").glob("*")}


def test_one_command_serves_the_site_with_tls_and_can_be_repeated(lab):
    server = Installer(lab)
    address = server.host.address
    configuration = server.box.write("control.json", b'{ "site":\n {"name": "Inn"} }\n', 0o600)
    said = server.succeed("control", "--start").out
    equal(
        server.systemd.commands,
        [f"restart --quiet {CONTROL_UNIT}", f"enable --quiet {CONTROL_UNIT}"],
        "what systemd was told",
    )
    made = files(server)
    authority = made["authority.crt"].decode()
    true(f"  http://{address}:{PORT}/authority.crt\n" in said, said)
    true(
        hashlib.sha256(ssl.PEM_cert_to_DER_cert(authority)).digest().hex(" ").upper() in said, f"no fingerprint: {said}"
    )

    said = server.succeed("control", "--start")
    equal((files(server), said.err), (made, ""), "the files and warnings after a second run")
    equal(configuration.read_bytes(), b'{ "site":\n {"name": "Inn"} }\n', "control.json")
    token = re.search(rf"https://{address}:{PORT}/#token=(\w+)", said.out)[1]
    laptop = Client(lab.host("laptop"), address=address, tls=ssl.create_default_context(cadata=authority))
    true(laptop.sign_in(token=token).call("GET", "/state")["me"]["first_visit"], "the link begins the first visit")
    example = re.search(r"^    API=.*?/state$", (ROOT / "docs/reference/control-api.md").read_text(), re.M | re.S)[
        0
    ].replace("10.0.9.5", address)
    token = re.search(r"once\): (\w+)", server.succeed("account", "bridge", "--role", "operator", "--token").out)[1]
    said = server.host.call(["sh", "-c", example], {"TOKEN": token, "no_proxy": "*"})
    true('"type":"state"' in said.stdout, f"the first example of the API reference: {said}")

    server.host.run(["ip", "address", "add", "10.99.0.5/24", "dev", "eth0"])
    for options in (("--listen", "10.99.0.5:9800"), ()):
        said = server.succeed("control", "--start", *options)
        true("https://10.99.0.5:9800/#token=" in said.out and "not issued for 10.99.0.5" in said.err, said)
    server.host.run(["ip", "address", "del", "10.99.0.5/24", "dev", "eth0"])
    server.systemd.unit(CONTROL_UNIT).stop()
    server.systemd.unit(CONTROL_UNIT).start()
    server.systemd.unit(CONTROL_UNIT).process.wait_log("/etc/yoke-control/listen: 10.99.0.5:9800: ")
    true(
        f"https://{address}:9800/#token=" in server.succeed("control", "--start").out,
        "the site's interface replaces a lost address",
    )
    equal(files(server), {**made, "listen": f"{address}:9800\n".encode()}, "certificates and keys")
    said = server.succeed("control", "--make-certificate").out
    true(f"http://{address}:9800/authority.crt" in said and "copy" not in said, said)

    server.box.write("control.json", {"http": {"listen": "9755"}})
    refused(start(server, "--listen", f"{address}:9800"), 78, "/etc/yoke/control.json: http.listen: 127.0.0.1:9755")
    said = server.succeed("control", "--start")
    true("ssh -L 9755" in said.out and "tablets cannot reach" in said.err, said)


def test_a_refusal_names_its_cause_and_changes_nothing(lab):
    server = Installer(lab, has_key=False)
    refused(start(server), 78, "/etc/yoke/site.json", "yoke join")
    server.box.write("site.psk", agent.KEY, 0o600)
    server.box.write("site.json", {"network": {"interface": "eth7"}})
    refused(start(server), 78, '/etc/yoke/site.json: interface "eth7"')
    server.box.write("site.json", {"network": {"interface": "eth0"}, "psk_file": "/etc/yoke/site.psk"})
    with server.host.entered(), socket.create_server((server.host.address, PORT)):
        refused(start(server), 78, f"{server.host.address}:{PORT}: another program", "--listen")
    refused(start(server, "--listen", "10.99.0.5:9755"), 78, "10.99.0.5:9755: not an address of this host")
    refused(start(server, "--listen", f"{server.host.address}:443"), 64, "port 443")
    exits(start(server, "--link"), 64, "two actions")
    refused_as_user = server.host.call(["unshare", "--map-user=1000", agent.YOKE, "control", "--start"])
    true(refused_as_user.returncode == 73 and "run this as root" in refused_as_user.stderr, refused_as_user)
    server.box.write("control.json", b'{"site": }')
    refused(start(server), 78, "/etc/yoke/control.json: line 1")
    equal((files(server), server.systemd.commands), ({}, []), "files and services")

    server.box.write("control.json", {})
    (server.box.etc.parent / "yoke-control").mkdir()
    (server.box.etc.parent / "yoke-control/page.key").write_text("precious")
    refused(start(server), 78, "/etc/yoke-control/page.crt")
    equal(files(server), {"page.key": b"precious"}, "a key without its certificate")
    (server.box.etc.parent / "yoke-control/page.key").unlink()
    server.systemd.before_command = lambda _: "Job failed"
    refused(start(server), 78, f"systemctl restart {CONTROL_UNIT}", "journalctl")
    os.rename(server.host.root / "run/systemd/system", server.host.root / "run/systemd/gone")
    refused(start(server), 78, "systemd does not manage this host")


def test_a_half_written_certificate_is_replaced_and_a_complete_one_is_kept(lab):
    server = Installer(lab)
    folder = server.box.etc.parent / "yoke-control"
    server.succeed("control", "--start")
    first = files(server)
    (folder / "page.crt").unlink()
    (folder / "page.crt").mkdir()  # stops a renewal after it has replaced the key
    refused_renewal = server.yoke("control", "--make-certificate")
    true(refused_renewal.exit == 73 and (folder / "page.key").read_bytes() != first["page.key"], refused_renewal)
    (folder / "page.crt").rmdir()
    (folder / "page.crt").write_bytes(first["page.crt"])

    server.succeed("control", "--start")
    second = files(server)
    equal({name for name in second if second[name] != first.get(name)}, {"page.crt", "page.key"}, "the replaced files")
    (folder / "page.crt.unfinished").touch()
    server.succeed("control", "--start")
    equal((folder / "page.key").read_bytes(), second["page.key"], "a key that fits its certificate")


def test_errors_name_the_originals_of_credentials(lab):
    host, folder = lab.host("office"), lab.agent_dir / "credentials"
    folder.mkdir()
    good = {
        "control.json": "{}",
        "site.json": json.dumps({"psk_file": "/etc/yoke/site.psk"}),
        "site.psk": "k" * 32,
        "next.psk": "n" * 32,
    }
    for name, content in (
        ("control.json", '{"alerts": }'),
        ("control.json", '{"colour": 1}'),
        ("site.json", "{,}"),
        ("site.psk", "\0\0"),
        ("next.psk", "\0\0"),
    ):
        for file, text in {**good, name: content}.items():
            (folder / file).write_text(text)
        result = agent.yoke(host, "control", env={"CREDENTIALS_DIRECTORY": str(folder)})
        refused(result, 78, f"/etc/yoke/{name}: ")
        true(str(folder) not in result.err, result.err)
