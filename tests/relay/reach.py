"""What all programs say about sources in other networks, and about networks that are cut off."""

import functools
import os

import agent
import case
from appliance_rack import Rack
from box import Box
from campus import Campus
from case import equal, exits, true
from clock import Clock
from control import Control
from installer import Installer
from lab import DEADLINE_S, wait_for
from panel import ROUTING, Hub, Line, wait_surface

ROUTED = {**case.OTHER_MEDIA, "ttl": 8}


def verdicts(node):
    """By ID, as `yoke list` reports them on this node's host."""
    return {
        line["id"]: line["verdict"] and line["verdict"]["code"]
        for line in node.yoke("list", "--json").json()
        if line["type"] == "node"
    }


def wait_verdicts(node, control, wanted):
    def found():
        return verdicts(node), {
            name: device["verdict"] and device["verdict"]["code"] for name, device in control.devices().items()
        }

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

    equal(
        [control.switch(["tv"], source)["tv"] for source in ("stage", "sat-1")],
        ["saved", "saved"],
        "sources that reach it",
    )
    equal(
        control.call("POST", "/switch", {"screens": ["tv"], "source": "sat-2"}, 409)["error"],
        "other-network",
        "the error",
    )
    screen.wait_shows("sat-1")

    expect_text(
        exits(stage.yoke("pair", "tv", "sat-2"), 0, "pair"), "warning: tv cannot show sat-2: it is in another network"
    )
    equal(screen.wait_state("error")["self"]["faults"], ["other-network"], "the screen's own faults")
    for node in (stage, near, far, screen):
        wait_verdicts(node, control, {**healthy, "tv": "other-network"})
        expect_text(
            exits(node.yoke("why", "tv"), 1, "why"), "sat-2 cannot reach this screen", "media.ttl", "[other-network]"
        )
    expect_text(stage.yoke("why", "sat-2"), f"at {far.host.address}")
    expect_text(
        exits(screen.yoke("set", "tv", "fallback=sat-2"), 64, "set"), "tv cannot show it: it is in another network"
    )
    case.send_stream(near)

    def refuses_to_measure():
        measured = screen.yoke("snoop", "--media", "sat-2", "--for", "4", "-q")
        true("first packet" not in measured.out, repr(measured))
        return "sat-2 is in another network" in measured.err

    wait_for("the snooper hears sat-2", refuses_to_measure)

    far.stop()
    far.config["media"] = {"group": "239.10.0.7", "port": 5004, "ttl": 2}
    far.write_config()
    far.start()
    screen.wait_state("active")
    wait_verdicts(stage, control, healthy)


def test_a_stream_that_no_router_forwards_is_blamed_on_the_routes(lab):
    def wait_advice(wanted):
        def found():
            devices = control.devices()
            return {
                name: (device["verdict"]["code"], routes in device["verdict"]["remedy"], routes in device["why"])
                for name, device in devices.items()
                if device["verdict"]
            }

        wait_for("the advice", lambda: found() == wanted, explain=control.devices)

    routes = "check its TTL and the multicast routes"
    campus = Campus(lab, ("centre", "hall-1"))
    campus.start_relays()
    stage = case.encoder(lab, "stage", campus["centre"].host("stage"), media=ROUTED)
    near, far, _ = (
        case.decoder(lab, name, campus[network].host(name), driver={"type": "igmp"})
        for name, network in (("near", "centre"), ("far-1", "hall-1"), ("far-2", "hall-1"))
    )
    control = Control(stage.host).start()
    control.wait_heard("stage", "near", "far-1", "far-2")
    far.wait_hears("stage")
    control.switch(["near"], "stage")
    wait_advice({"near": ("no-stream", False, False)})

    case.send_stream(stage)
    control.switch(["far-1", "far-2"], "stage")
    wait_advice(dict.fromkeys(("far-1", "far-2"), ("no-stream", True, True)))
    for node in (near, far):
        expect_text(node.yoke("list"), f"the stream has to cross a router, so {routes}")
    why = exits(near.yoke("why", "far-1"), 1, "why")
    true(routes in why.out and "journalctl" not in why.out, repr(why))
    expect_text(near.yoke("pair", "far-1", "stage", "--wait", "active", "--timeout", "5"), routes)

    near.stop()  # now no screen shows that the source is sending
    wait_advice(
        {
            "near": ("offline", False, False),
            "stage": ("source-silent", True, True),
            **dict.fromkeys(("far-1", "far-2"), ("no-stream", True, True)),
        }
    )


def test_two_subnets_in_one_vlan_are_one_network_and_a_new_address_is_announced(lab):
    source, screen = case.encoder(lab, "source"), case.decoder(lab, "tv")
    for node in (source, screen):
        node.host.run(["sysctl", "-qw", "net.ipv4.conf.all.rp_filter=0", "net.ipv4.conf.eth0.rp_filter=0"])
    case.wait_both(source, screen)
    source.host.run(
        [
            "sh",
            "-ec",
            "ip addr add 192.168.7.130/25 dev eth0; "
            "ip addr del $(ip -4 -o addr show eth0 | awk 'NR == 1 {print $4}') dev eth0",
        ]
    )
    screen.wait_status(
        "the new address",
        lambda status: [node.get("announced_address") for node in status["nodes"]] == ["192.168.7.130/25"],
    )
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
    screens = [
        case.decoder(lab, f"tv-{n}", campus[f"hall-{hall}"].host(f"tv-{n}")) for n, hall in ((1, 1), (2, 1), (3, 2))
    ]
    control = Control(stage.host).start()
    healthy = dict.fromkeys(("stage", "lobby", "sat", "tv-1", "tv-2", "tv-3"))
    wait_verdicts(lobby, control, healthy)
    control.switch(["lobby", "tv-1"], "sat")

    campus["hall-1"].cut()
    wait_verdicts(
        lobby,
        control,
        {**healthy, "lobby": "source-offline", **dict.fromkeys(("sat", "tv-1", "tv-2"), "network-cut-off")},
    )
    problem = "check the network 10.2.0.0/24: Network cut off; affects 3 screens: lobby, tv-1, tv-2"
    expect_text(lobby.yoke("list"), "1 problem, 3 screens affected", problem)
    for name in ("lobby", "tv-2", "sat"):
        expect_text(
            lobby.yoke("why", name),
            problem,
            f"on {campus['centre'].relay.host.address}, then on the relay of that network",
        )
    case.pair(sat, "tv-2", "sat")
    screens[0].wait_state("active")

    campus["hall-1"].mend()
    wait_verdicts(lobby, control, healthy)
    campus.broker.process.end()
    wait_verdicts(
        lobby,
        control,
        {**healthy, "lobby": "source-offline", **dict.fromkeys(("sat", "tv-1", "tv-2", "tv-3"), "relay-down")},
    )
    expect_text(
        lobby.yoke("list"),
        "1 problem, 4 screens affected",
        f"check the relay {campus['centre'].relay.host.address} and the broker",
    )


def test_a_screen_whose_clock_is_behind_is_explained_in_both_networks(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    near, far = campus.start_relays()
    stage = case.encoder(lab, "stage", campus["centre"].host("stage"), media=ROUTED)
    good, pi = (case.decoder(lab, name, campus["hall-1"].host(name)) for name in ("good", "pi"))
    control = Control(stage.host).start()
    control.wait_heard("good", "pi")
    pi.stop()
    clock = Clock(lab, "pi", -1200)
    pi.start(env=clock.env)

    far.wait_problem("the clock of pi is 20 min behind this host's")
    near.wait_problem("dropping frames of pi from hall-1")
    expect_text(exits(far.check(), 1, "check"), "the clock of pi")
    cause = "its clock is over 5 min behind"
    for node, options in ((good, {}), (pi, {"env": clock.env})):
        expect_text(exits(node.yoke("why", "pi", **options), 1, "why"), f"BROKEN  clock     {cause}", "timedatectl")
    equal(good.yoke("list").out.count(cause), 1, "such nodes in the list")

    def blames_own_clock():  # only after the restarted agent has heard both other nodes
        listed = pi.yoke("list", env=clock.env)
        return "this host's clock is" in listed.out + listed.err

    wait_for("the list on pi names its own clock", blames_own_clock)
    expect_text(exits(stage.yoke("why", "pi"), 1, "why"), cause, f"on {near.host.address}: yoke relay --check")
    expect_text(exits(stage.yoke("why", "never-seen"), 1, "why"), cause)
    true(cause in control.devices()["pi"]["verdict"]["remedy"], repr(control.devices()["pi"]))

    lab.on_close(functools.partial(os.close, clock.set(0)))
    control.wait_heard("pi")


def start_twins(lab, *networks):
    campus = Campus(lab)
    campus.start_relays(star=True)
    lobby = case.decoder(lab, "lobby", campus["centre"].host("lobby"))
    control = Control(lobby.host).start()
    screens = []
    for number, name in enumerate(networks):
        screens.append(case.decoder(lab, "tv", campus[name].host(f"tv-{number}"), state_dir=lab.dir / f"tv-{number}"))
        lobby.wait_hears("tv")
    wait_verdicts(lobby, control, {"lobby": None, "tv": "duplicate-id"})
    addresses = [screen.host.address for screen in screens]
    wait_for(
        "both addresses",
        lambda: all(address in control.devices()["tv"]["why"] for address in addresses),
        explain=control.devices,
    )
    wait_for(
        "both addresses in the list",
        lambda: all(address in lobby.yoke("list").out for address in addresses),
        explain=lambda: lobby.yoke("list"),
    )
    expect_text(lobby.yoke("list"), "two devices use this ID", "[duplicate-id]")
    expect_text(exits(lobby.yoke("why", "tv"), 1, "why"), "two nodes use the ID tv")
    return lobby, control, screens


def test_an_id_that_exists_twice_in_one_hall_is_not_healthy_in_the_centre(lab):
    start_twins(lab, "hall-1", "hall-1")


def test_an_id_that_exists_in_two_halls_is_a_fault_until_the_remedy_is_applied(lab):
    lobby, control, (first, second) = start_twins(lab, "hall-1", "hall-2")
    true("then restart the other" in control.devices()["tv"]["verdict"]["remedy"], repr(control.devices()["tv"]))
    second.stop()
    first.stop()
    first.start()
    wait_for(
        "the fault has ended",
        lambda: control.devices()["tv"]["verdict"] is None,
        timeout=2 * DEADLINE_S,
        explain=control.devices,
    )
    wait_verdicts(lobby, control, {"lobby": None, "tv": None})
    equal(control.devices()["tv"]["subnet"], "10.2.0.0/24", "the remaining screen's network")


def test_panels_refuse_a_source_in_another_network(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    campus.start_relays()
    office, desk = (campus["centre"].host(name) for name in ("office", "desk"))
    surfaces = {
        name: {"listen": f"{office.address}:{kind.PORT}", "account": "panels", "allow": [desk.address]}
        for name, kind in (("videohub", Hub), ("line", Line))
    }
    control = Control(office, **surfaces).start()
    case.encoder(lab, "routed", office, media=ROUTED)
    case.encoder(lab, "confined", office)
    screen = case.decoder(lab, "tv", campus["hall-1"].host("tv"))
    control.wait_heard("routed", "confined", "tv")
    for path, number in (("screens/tv", 1), ("sources/routed", 1), ("sources/confined", 2)):
        control.call("PUT", f"/{path}", {"number": number})
    control.call("PUT", "/accounts/panels", {"role": "operator"})
    for name in surfaces:
        wait_surface(control, name)
    control.switch(["tv"], "routed")

    answer = Line(desk, office.address).ask("ROUTE 1 2")
    true(answer.startswith('ERR other-network "') and "TTL 1" in answer, answer)
    hub = Hub(desk, office.address)
    hub.until("END PRELUDE:")
    equal(hub.ask(ROUTING, "0 2"), ["0 1"], "the route that a Videohub panel is told")
    newest = control.call("GET", "/log?problems=false")["rows"][:2]
    equal([row["lines"][0]["reason"] for row in newest], ["other-network"] * 2, "the log")
    equal(screen.saved()["pairing"]["producer"], "routed", "the screen's source")


def test_a_receiver_adopts_only_a_transmitter_of_its_own_network(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    campus.start_relays()
    far = case.encoder(lab, "far", campus["centre"].host("far"), media={"channel": 7, "group": "239.92.0.7"})
    server = Installer(lab, host=campus["hall-1"].host("server"))
    rack = Rack(campus["hall-1"].host("rack"), clients=[server.host])
    receiver, transmitter = rack.decoder(channel=7), rack.encoder(channel=7)
    wait_for("the hall hears the centre", lambda: "far" in server.nodes())

    expect_text(
        server.succeed("add", "appliance", "tv", "--host", receiver.address), "channel 7, which no known source uses"
    )
    equal(server.nodes()["tv"]["pairing"]["producer"], None, "the receiver's source")
    expect_text(
        server.succeed("add", "appliance", "near", "--host", transmitter.address), "adopted: tv is showing near"
    )
    server.wait_showing({"tv": "near"})
    far.wait_hears("near")
    equal(verdicts(far), dict.fromkeys(("far", "near", "tv")), "verdicts in the centre")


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
    expect_text(
        exits(box.yoke(*add[:4], "239.10.0.6:5004", *add[5:], "--ttl", "8"), 0, "a routed external stream"), '"ttl": 8'
    )
