"""For procedures.py: the site key's rotation, its theft, and agents that have a copy of it."""

import json
import re

import manual
from case import equal
from lab import wait_for

PAGE = "docs/operate/key-rotation.md"
CREDENTIAL = "systemd/drop-ins/credential.conf"
NODES = ("cam", "sat", "screen-1", "tv", "far")
NODE_ROW = r"(?m)^(\S+) +(?:screen|source) "


def check_switching(server, screen):
    """The commands, both agents, the control server and the monitor all accept each other's key."""
    screen.run("yoke unpair screen-1 --timeout 30")
    wait_for("a switch", lambda: server.type("yoke switch screen-1 --to sat").exit == 0)
    screen.run("yoke pair screen-1 sat --wait active --timeout 30")
    wait_for("the monitor", lambda: 'yoke_node_up{id="screen-1"} 1' in server.type("curl 127.0.0.1:9754/metrics").out)


def wait_all_sign_with(server, fingerprint):
    def keys():
        nodes = map(json.loads, server.run("yoke list --json --for 5").splitlines())
        return {node["id"]: node["key"] for node in nodes if "id" in node}

    wait_for(f"all nodes sign with {fingerprint}", lambda: keys() == dict.fromkeys(NODES, fingerprint), explain=keys)


def distribute_new_key(server, *others):
    fingerprint = server.follow(manual.blocks(PAGE, "1. Accept the new key")[0]).strip()
    for box in others:
        box.upload("/etc/yoke/next.psk", server.download("/etc/yoke/next.psk"))
    return fingerprint


def check_first_round(server, hall, fingerprint):
    ask, read_logs = manual.blocks(PAGE, "Check round 1")
    wait_for("all nodes accept the key", lambda: " 0 missed, 0 unchecked" in server.type(ask).out)
    for box, units in ((server, {"yoke-control", "yoke-relay", "yoke-snoop"}), (hall, {"yoke-relay"})):
        wanted = {f"{unit}: second key {fingerprint}" for unit in units}
        wait_for(f"{wanted}", lambda box=box, wanted=wanted: set(box.follow(read_logs).splitlines()) == wanted)


def rotate(server, screen, hall):
    *_, prepare_control, accept = manual.blocks(PAGE, "1. Accept the new key")
    rounds = [
        accept,
        *manual.blocks(PAGE, "2. Sign with the new key"),
        *manual.blocks(PAGE, "3. Remove the old key"),
    ]
    site = screen.run("cat /etc/yoke/site.json")
    fingerprint = distribute_new_key(server, screen, hall)
    server.follow(prepare_control)
    for script in rounds:
        hall.follow(script)
        for box in (server, screen):
            box.follow(script)
            check_switching(server, screen)
        if script == accept:
            check_first_round(server, hall, fingerprint)
    wait_all_sign_with(server, fingerprint)
    equal(screen.run("cat /etc/yoke/site.json"), site, "site.json after the rotation")


def use_credential(box, node):
    """Follows the comment in the drop-in."""
    copy, member = re.findall(r"(?m)^#   (install .*|\"psk_file\".*)", manual.text(CREDENTIAL).replace("NAME", node))
    path = f"/etc/yoke/{node}.json"
    box.write(path, box.run(f"cat {path}").replace("{", f"{{{member},", 1))
    (add,) = manual.blocks("docs/install/systemd.md", "Drop-ins")
    box.follow(copy, add.replace("screen-1", node).replace("stream.conf", "credential.conf"))


def encrypt_credential(box, node):
    """As the manual of 0.6.0 advised."""
    box.follow(
        "install -d -m 0700 /etc/credstore.encrypted && cd /etc/yoke",
        "systemd-creds encrypt --name=site.psk site.psk /etc/credstore.encrypted/site.psk",
        "sed -i '/^Load/ { s/=/Encrypted=/; s/credstore/&.encrypted/ }' "
        f"/etc/systemd/system/yoke-agent@{node}.service.d/credential.conf",
        f"systemctl daemon-reload && systemctl restart yoke-agent@{node}",
    )


def replace_stolen(server, screen, hall):
    """The node in the hall has a credential: first a plain one, then an encrypted one."""
    replace, list_stolen = manual.blocks(PAGE, "If the key was stolen")
    find, _, *remedies = manual.blocks(PAGE, "Find copies of the old key")
    for prepare, remedy in zip((use_credential, encrypt_credential), remedies, strict=True):
        prepare(hall, "far")
        fingerprint = distribute_new_key(server, screen, hall)
        for box in (server, screen, hall):
            box.follow(replace)
        equal(re.findall(NODE_ROW, hall.follow(list_stolen)), ["far"], "nodes with the stolen key")
        equal(re.findall(r"(?m)^/[^:]*", hall.follow(find)), ["/etc/yoke/far.json"], "files that name a copy")
        hall.follow(remedy)
        wait_all_sign_with(server, fingerprint)
    for box in (screen, hall):
        equal(re.findall(NODE_ROW, box.follow(list_stolen)), [], "nodes with the stolen key at the end")
    check_switching(server, screen)
