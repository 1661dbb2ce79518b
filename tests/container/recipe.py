"""The page on containers, as printed."""

import json
import re
import ssl
import tarfile

import agent
import api
import backup_file
import case
import manual
from case import equal, refused, true
from engine import Engine
from installer import Installer
from lab import PATIENCE, Host, Lab, wait_for
from preview import Picture

PAGE = "docs/install/containers.md"
PASSWORD = "correct horse battery"  # noqa: S105


def follow(engine: Engine, heading: str, pasted: str = "") -> str:
    """Types each command by itself, so that only `join` and the restore get what is pasted."""
    (block,) = manual.blocks(PAGE, heading)
    commands = re.split(r"(?<![|\\])\n", block.replace("10.0.9.5", engine.host.address).strip())
    return [engine.run(line, pasted if line.endswith((" join", "/backup.tar")) else "") for line in commands][-1]


def sign_in(tablet: Host, engine: Engine, authority: str, link: str) -> api.Client:
    client = api.Client(tablet, address=engine.host.address, tls=ssl.create_default_context(cadata=authority))
    client.headers["Origin"] = link.partition("/#")[0]
    client.call("POST", "/session", {"token": link.partition("#token=")[2]})
    client.headers["Cookie"] = client.response.headers["Set-Cookie"].partition(";")[0]
    return client


def wait_preview(client: api.Client) -> None:
    def fetch():
        try:
            answer = client.call("GET", "/sources/pattern/preview", status=None)
        except OSError:  # the server is starting
            return None
        return isinstance(answer, bytes) and answer

    Picture(wait_for("a preview", fetch, 90 * PATIENCE))


def check_confinement(engine: Engine) -> None:
    for service in ("control", "preview"):
        status = engine.run(f"docker compose exec -T {service} cat /proc/1/status /proc/1/mounts")
        true(re.search(r"^CapBnd:\s+0+$", status, re.MULTILINE), f"{service} has no capabilities: {status}")
        true(re.search(r"^Uid:\s+[1-9]", status, re.MULTILINE), f"{service} is not root: {status}")
        true(re.search(r"^\S+ / \S+ ro,", status, re.MULTILINE), f"{service} has a read-only root: {status}")


def check_other_programs(engine: Engine) -> None:
    """The relay has no broker here, so it only has to ask for its file."""
    copies = {
        name: {"extends": {"file": "compose.yaml", "service": "control"}, "command": command, "restart": "no"}
        for name, command in (("snooper", "snoop --history"), ("relay", "relay"))
    }
    override = engine.file("compose.override.yaml")
    override.write_text(json.dumps({"services": copies}))
    engine.run("docker compose up -d snooper")
    wait_for("the snooper hears the screen", lambda: " tv " in engine.run("docker compose logs snooper"))
    relay = engine.type("docker compose run --rm -T relay")  # Compose 2 can lose its exit status under Podman
    true("/etc/yoke/relay.json: does not exist" in relay.err, relay)
    engine.run("docker compose rm --stop --force snooper")
    override.unlink()


def check_mistakes(engine: Engine) -> None:
    refused(
        engine.type("docker run --rm --network=host --read-only --read-only-tmpfs=false localhost/yoke"),
        75,
        "mount a tmpfs on /run/yoke-control",
    )
    volume = engine.file("of-root")
    volume.mkdir()
    for user in ("root", "yoke"):
        options = f"--network=host -u {user} --tmpfs /run/yoke-control:mode=1777 -v {volume}:/var/lib/yoke-control"
        engine.run(f"docker run -d --name wrong {options} -v yoke_site:/etc/yoke localhost/yoke")
        wait_for(
            f"the refusal for {user}",
            lambda: "belong to the server's user (yoke) " in engine.run("docker logs wrong 2>&1"),
            explain=lambda: engine.run("docker logs wrong 2>&1"),
        )
        engine.run("docker rm --force --time 0 wrong")


def test_the_server_switches_shows_previews_and_outlives_its_containers(lab: Lab) -> None:
    engine, tablet = Engine(lab.host("nas")), lab.host("tablet")
    tv = case.decoder(lab, "tv")
    case.encoder(lab, "pattern", driver={"type": "igmp", "source": "test", "size": "640x360"})
    token = Installer(lab).succeed("invite").out
    link = follow(engine, "Start the server", token).split()[0]
    authority = engine.run("docker compose exec -T control cat /etc/yoke-control/authority.crt")
    admin = sign_in(tablet, engine, authority, link)
    check_confinement(engine)

    results = admin.call("POST", "/switch", {"screens": ["tv"], "source": "pattern", "timeout_ms": 60000})["results"]
    equal([result["outcome"] for result in results], ["saved"], "the switch")
    tv.wait_shows("pattern")
    wait_preview(admin)
    admin.call("PUT", "/salvos/Open", {"record": ["tv"]})
    token = admin.call("PUT", "/accounts/anna", {"role": "admin", "password": PASSWORD, "token": True})["token"]
    true("anna" in engine.run("docker compose exec -T -u root:yoke control yoke account"), "the accounts")
    true("pattern" in engine.run("docker compose exec -T -u root:yoke control yoke log"), "the log")
    true("No built-in certificate is due" in follow(engine, "Renew the certificate"), "the renewal")
    follow(engine, "Back up")
    with tarfile.open(engine.file("keys.tar")) as backup:
        true({"yoke/site.psk", "yoke-control/authority.key"} <= set(backup.getnames()), backup.getnames())
        equal(backup.extractfile("yoke/site.psk").read().strip(), agent.KEY, "the saved key")
    check_other_programs(engine)

    before = engine.run("docker ps --quiet").split()
    engine.run("docker compose kill")
    follow(engine, "Upgrade")
    equal(set(before) & set(engine.run("docker ps --all --quiet").split()), set(), "the old containers")
    anna = api.Client(tablet, token, engine.host.address, admin.tls)  # which trusts only the first CA
    wait_preview(anna)
    equal(anna.call("GET", "/salvos/Open")["lines"], [{"screen": "tv", "source": "pattern"}], "the preset")

    engine.file("backup.tar").write_bytes(backup_file.download(anna, PASSWORD)[0].data)
    engine.file("backup.tar").chmod(0o644)
    engine.run("docker compose stop")
    equal(engine.run("docker inspect -f '{{.State.ExitCode}}' $(docker ps -aq)").split(), ["0", "0"], "the stop")
    engine.run("docker compose down --volumes")
    engine.file("zone.env").unlink()
    follow(engine, "Restore", PASSWORD)
    wait_preview(anna)
    equal(anna.call("GET", "/state")["site"]["schedule_time_zone"], "America/Chicago", "the time zone")
    engine.run("docker compose down")
    check_mistakes(engine)
    engine.service.end()


test_the_server_switches_shows_previews_and_outlives_its_containers.limit_s = 1800 * PATIENCE
