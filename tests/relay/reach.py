"""What all programs say about sources in other networks, and about networks that are cut off."""

import agent
import case
from box import Box
from campus import Campus
from case import equal, exits, true
from control import Control
from lab import wait_for

ROUTED = {**case.OTHER_MEDIA, "ttl": 8}


def verdicts(node):
    """By ID, as `yoke list` reports them on this node's host."""
    return {line["id"]: line["verdict"] and line["verdict"]["code"] for line in node.yoke("list", "--json").json() if line["type"] == "node"}


def wait_verdicts(node, control, wanted):
    def found():
        return verdicts(node), {name: device["verdict"] and device["verdict"]["code"] for name, device in control.devices().items()}
    wait_for("the verdicts", lambda: found() == (wanted, wanted), explain=lambda: f"{found()}, wanted {wanted}")


def expect_text(result, *parts):
    for part in parts:
        true(part in result.out + result.err, f"no {part!r} in {result!r}")


def test_the_same_group_in_another_network_is_never_healthy(lab):
    campus = Campus(lab)
    campus.start_relays()
    stage = case.encoder(lab, "stage", campus["centre"].host("stage"), media=ROUTED)
    near, far = (case.encoder(lab, f"sat-{n}", campus[f"hall-{n}"].host(f"sat-{n}")) for n in (1, 2))
    screen = case.decoder(lab, "tv", campus["hall-1"].host("tv"))
    control = Control(stage.host).start()
    healthy = dict.fromkeys(("stage", "sat-1", "sat-2", "tv"))
    for node in (stage, near, far, screen):
        wait_verdicts(node, control, healthy)
        equal([finding["cause"] for finding in node.status()["findings"]], [], f"findings of {node.id}")

    equal([control.switch(["tv"], source)["tv"] for source in ("stage", "sat-1")], ["saved", "saved"], "sources that reach it")
    equal(control.call("POST", "/switch", {"screens": ["tv"], "source": "sat-2"}, 409)["error"], "other-network", "the error")
    screen.wait_shows("sat-1")

    expect_text(exits(stage.yoke("pair", "tv", "sat-2"), 0, "pair"), "warning: tv cannot show sat-2: it is in another network")
    equal(screen.wait_state("error")["self"]["faults"], ["other-network"], "the screen's own faults")
    for node in (stage, near, far, screen):
        wait_verdicts(node, control, {**healthy, "tv": "other-network"})
        expect_text(exits(node.yoke("why", "tv"), 1, "why"), "sat-2 cannot reach this screen", "media.ttl", "[other-network]")
    expect_text(stage.yoke("why", "sat-2"), f"at {far.host.address}")
    expect_text(exits(screen.yoke("set", "tv", "fallback=sat-2"), 64, "set"), "tv cannot show it: it is in another network")
    case.send_stream(near)
    measured = screen.yoke("snoop", "--media", "sat-2", "--for", "4", "-q")
    true("sat-2 is in another network" in measured.err and "first packet" not in measured.out, repr(measured))

    far.stop()
    far.config["media"] = {"group": "239.10.0.7", "port": 5004, "ttl": 2}
    far.write_config()
    far.start()
    screen.wait_state("active")
    wait_verdicts(stage, control, healthy)


def test_two_subnets_in_one_vlan_are_one_network_and_a_new_address_is_announced(lab):
    source, screen = case.encoder(lab, "source"), case.decoder(lab, "tv")
    for node in (source, screen):
        node.host.run(["sysctl", "-qw", "net.ipv4.conf.all.rp_filter=0", "net.ipv4.conf.eth0.rp_filter=0"])
    case.wait_both(source, screen)
    source.host.run(["sh", "-ec", "ip addr add 192.168.7.130/25 dev eth0; "
                                  "ip addr del $(ip -4 -o addr show eth0 | awk 'NR == 1 {print $4}') dev eth0"])
    screen.wait_status("the new address", lambda status: [node.get("announced_address") for node in status["nodes"]] == ["192.168.7.130/25"])
    control = Control(screen.host).start()
    control.wait_heard("source", "tv")
    equal(control.switch(["tv"], "source"), {"tv": "saved"}, "the switch")
    screen.wait_state("active")


def test_a_cut_off_network_and_a_dead_broker_are_one_problem_each(lab):
    campus = Campus(lab)
    campus.start_relays()
    stage = case.encoder(lab, "stage", campus["centre"].host("stage"), media=ROUTED)
    lobby = case.decoder(lab, "lobby", stage.host)
    sat = case.encoder(lab, "sat", campus["hall-1"].host("sat"), media={"group": "239.10.0.7", "port": 5004, "ttl": 8})
    screens = [case.decoder(lab, f"tv-{n}", campus[f"hall-{hall}"].host(f"tv-{n}")) for n, hall in ((1, 1), (2, 1), (3, 2))]
    control = Control(stage.host).start()
    healthy = dict.fromkeys(("stage", "lobby", "sat", "tv-1", "tv-2", "tv-3"))
    wait_verdicts(lobby, control, healthy)
    control.switch(["lobby", "tv-1"], "sat")

    campus["hall-1"].cut()
    wait_verdicts(lobby, control, {**healthy, "lobby": "source-offline", **dict.fromkeys(("sat", "tv-1", "tv-2"), "network-cut-off")})
    problem = "check the network 10.2.0.0/24: Network cut off; affects 3 screens: lobby, tv-1, tv-2"
    expect_text(lobby.yoke("list"), "1 problem, 3 screens affected", problem)
    for name in ("lobby", "tv-2", "sat"):
        expect_text(lobby.yoke("why", name), problem, f"on {campus['centre'].relay.host.address}, then on the relay of that network")
    case.pair(sat, "tv-2", "sat")
    screens[0].wait_state("active")

    campus["hall-1"].mend()
    wait_verdicts(lobby, control, healthy)
    campus.broker.process.end()
    wait_verdicts(lobby, control, {**healthy, "lobby": "source-offline", **dict.fromkeys(("sat", "tv-1", "tv-2", "tv-3"), "relay-down")})
    expect_text(lobby.yoke("list"), "1 problem, 4 screens affected", f"check the relay {campus['centre'].relay.host.address} and the broker")


def test_add_checks_the_ttl_and_the_groups_of_other_networks(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    campus.start_relays()
    case.encoder(lab, "far", campus["hall-1"].host("far"))
    box = Box(lab, "near", campus["centre"].host("near"))
    box.write("site.psk", agent.KEY, 0o600)
    box.write("site.json", {"network": {"interface": "eth0"}, "psk_file": "/etc/yoke/site.psk"})
    add = ("add", "source", "near", "--stream", "239.10.0.5:5004", "--no-service", "--dry-run")
    for value in ("0", "256", "-1", "8x", "", "99999999999"):
        case.refused(box.yoke(*add, f"--ttl={value}"), 64, "--ttl")
    case.refused(box.yoke(*add, "--ttl", "8"), 73, "far: already uses the same stream")
    exits(box.yoke(*add), 0, "the same group, not routed")
    expect_text(exits(box.yoke(*add[:4], "239.10.0.6:5004", *add[5:], "--ttl", "8"), 0, "a routed external stream"), '"ttl": 8')
