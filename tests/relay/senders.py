"""How relays and nodes tell a relay's datagrams from those of other senders."""

import agent
import case
from campus import ROUTED_MEDIA, Campus
from case import equal, exits, true
from crowd import Crowd
from lab import Lab

TWO = ("centre", "hall-1")


def test_a_node_at_a_relay_port_is_relayed_and_a_second_unmarked_relay_is_not(lab: Lab) -> None:
    campus = Campus(lab, TWO)
    centre, _ = campus.start_relays()
    far = campus["hall-1"].peer("listener")
    local = Crowd(campus["centre"].host("encoder"), relay_port=22000)
    local.add("encoder-1", "producer", "Encoder")
    far.wait("the node's announcement", "ann", "encoder-1")
    true("second relay" not in centre.process.log(), centre.process.log())

    second = Crowd(campus["centre"].host("second"), relay_port=22000)
    second.state_network("annex", ["centre"])
    centre.wait_problem("a second relay sends to this network")
    far.wait("a later announcement", "ann", "encoder-1", since=far.mark(), count=2)
    equal(far.select(origin="relay-annex"), [], "frames that were relayed twice")


def test_the_mark_places_a_node_without_an_address_also_in_a_capture(lab: Lab) -> None:
    campus = Campus(lab, TWO)
    campus.start_relays()
    campus["hall-1"].peer("no-address", "consumer")
    screen = case.decoder(lab, "tv", campus["centre"].host("tv"))
    screen.wait_status(
        "places the node",
        lambda status: any(node["id"] == "no-address" and "network" in node for node in status["nodes"]),
    )

    capture = lab.agent_dir / "site.pcap"
    monitor = screen.host.spawn(
        "snoop", [agent.YOKE, "snoop", "--record", capture, "--json", "--config", screen.config_file]
    )
    monitor.wait_log('"origin":"no-address"')
    equal(monitor.end(), 0, "exit status of snoop")
    lines = exits(screen.yoke("snoop", "--read", capture, "--json"), 0, "reading").json()
    true(any(line.get("id") == "no-address" and "network" in line["detail"] for line in lines), lines)


def test_an_alias_crosses_a_relay(lab: Lab) -> None:
    campus = Campus(lab, TWO)
    campus.start_relays()
    source = case.encoder(lab, "sat-1", campus["centre"].host("sat-1"), name="Satellite", media=ROUTED_MEDIA)
    screen = case.decoder(lab, "tv", campus["hall-1"].host("tv"))
    exits(source.yoke("set", "sat-1", "name=Sports"), 0, "set")
    screen.wait_status("hears the name", lambda status: any(node["name"] == "Sports" for node in status["nodes"]))
    exits(screen.yoke("pair", "tv", "Satellite", "--wait", "active"), 0, "pair")
    equal(screen.saved()["pairing"]["producer"], "sat-1", "the pairing")
