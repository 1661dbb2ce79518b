"""A reader and a probe for sites with relays. Both need mosquitto."""

import shutil

import agent
import case
import peer
from campus import BROKER_PORT, ROUTED_MEDIA, TOPIC, Campus, Relay
from compare import Surface
from installation import Installation
from lab import wait_for
from probes import add_command, add_route
from readers import copy_files
from venue import devices_of, wait_look
from venue_fixtures import RELAY


def venue_relay(lab, release):
    """The broker accepts only the stored port, account and topic, and the hall's nodes use only the stored group."""
    campus = Campus(lab, ("centre", "hall-1"))
    broker, port, user = campus.broker, RELAY["broker"]["port"], RELAY["broker"]["user"]
    broker.config_file.write_text(broker.config_file.read_text().replace(f"listener {BROKER_PORT}", f"listener {port}"))
    broker.acl_file.write_text(f"user {user}\ntopic readwrite {TOPIC}/+\n{broker.acl_file.read_text()}")
    broker.add_account(user)
    broker.restart()
    box = Installation(lab, "relay", campus["hall-1"].host("relay"))
    copy_files(release / "venue/files/etc", box.etc.parent)
    shutil.copy(campus.hosts_file, box.etc.parent / "hosts")
    box.write("broker.crt", broker.ca_file.read_bytes())
    keys = {name: (box.etc / f"{name}.psk").read_bytes().removesuffix(b"\n") for name in ("relay", "site")}
    Relay(campus["centre"], key=keys["relay"], broker={"port": port}, psk_file_next=str(box.etc / "site.psk")).start()
    listeners = {name: campus["centre"].peer(f"listener-{name}", key=key) for name, key in keys.items()}
    relay = box.spawn("relay", "connected to broker")
    for name, key in keys.items():
        host = campus["hall-1"].host(name)
        node = peer.Peer(
            name,
            key,
            host.address,
            role="consumer",
            host=host,
            group=RELAY["network"]["group"],
            port=RELAY["network"]["port"],
        )
        lab.on_close(node.start().close)
        listeners[name].wait(f"a node that signs with {name}.psk", "ann", name)
    event = listeners["relay"].wait("the relay's event", "evt", where=lambda body: body["event"] == "network")
    case.equal(relay.end(), 0, "exit status of the relay")
    return event.frame["body"]


def networks(lab):
    surface, campus = Surface(), Campus(lab, ("centre", "hall-1"))
    _, far_relay = campus.start_relays(star=True)
    check = far_relay.host.spawn("check", [agent.YOKE, "relay", "--check", "--config", far_relay.config_file])
    box = Installation(lab, "office", campus["centre"].host("office"))
    box.write("site.psk", agent.KEY, 0o600)
    box.write("site.json", {"psk_file": "site.psk"})
    box.start_control()
    admin = box.client(token=box.run("account boss --role admin --token --json").json()[0]["token"])
    near, far = (
        case.encoder(lab, "near", box.host, media={"group": "239.10.0.7", "port": 5004}),
        campus["hall-1"].host("far"),
    )
    for node in (
        case.encoder(lab, "far", far, media=case.OTHER_MEDIA),
        case.encoder(lab, "routed", far, media=ROUTED_MEDIA),
        case.decoder(lab, "tv", far),
    ):
        near.wait_status(
            f"{node.id} is ready",
            lambda status, name=node.id: any(
                one["id"] == name and one["state"] in ("active", "idle") for one in status["nodes"]
            ),
        )
    wait_look(admin, "ok", "near", "far", "routed", "tv")
    wait_for(
        "control knows the hall's name",
        lambda: [one.get("network_name") for one in devices_of(admin).values()].count("hall-1") == 3,
    )
    add_route(surface, "control with relays", admin, "GET", "/api/v1/state")
    add_route(surface, "control with relays", admin, "POST", "/api/v1/switch", {"screens": ["tv"], "source": "near"})
    add_command(surface, box, "list --json")
    surface.add("yoke relay --check", f"exit {check.wait()}")
    box.stop_control()
    return surface
