"""A source port from 20480 to 24575 means another network only with further evidence of a relay."""

import case
from case import equal, exits
from control import Control
from crowd import Crowd
from lab import Lab, wait_for
from node_folder import Folder

PORT = 22000


def source_at_relay_port(lab: Lab) -> Crowd:
    """Announces no address, like another implementation."""
    crowd = Crowd(lab.host("sender"), relay_port=PORT)
    crowd.add("encoder-1", "producer", "Encoder")
    crowd.update("encoder-1", media={"group": "239.10.1.1", "port": 5004})
    return crowd


def add_node_with_another_address(crowd: Crowd) -> None:
    crowd.add("far-tv", "consumer", "Far TV")
    crowd.update("far-tv", address="10.2.0.11/24")


def test_a_source_is_local_until_its_port_forwards_another_address(lab: Lab) -> None:
    screen = case.decoder(lab, "tv-1")
    control = Control(screen.host).start()
    crowd = source_at_relay_port(lab)

    def networks() -> list[object]:
        listed = {line.get("id"): line for line in screen.yoke("list", "--json").json()}
        return [nodes["encoder-1"].get("network") for nodes in (listed, control.devices())]

    screen.wait_hears("encoder-1")
    control.wait_heard("tv-1", "encoder-1")
    equal(exits(screen.yoke("pair", "tv-1", "encoder-1", "--wait", "active"), 0, "pair").err, "", "warnings")
    equal(control.switch(["tv-1"], "encoder-1"), {"tv-1": "saved"}, "the switch")
    equal(networks(), [None, None], "the source's network")

    add_node_with_another_address(crowd)
    equal(screen.wait_state("error")["self"]["faults"], ["other-network"], "the screen's faults")
    wait_for("the source's network", lambda: networks() == [PORT, PORT], explain=lambda: str(networks()))


def test_a_screen_in_a_folder_uses_evidence_that_only_the_first_node_receives(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    folder.add_screen("tv-1")
    folder.add_screen("tv-2", "encoder-1")
    folder.start()
    crowd = source_at_relay_port(lab)
    folder.wait_active("tv-2")
    add_node_with_another_address(crowd)
    folder.wait(
        "tv-2 lets the source go",
        lambda nodes: nodes["tv-2"]["state"] == "error" and "other-network" in nodes["tv-2"]["faults"],
    )
