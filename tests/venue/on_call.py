"""yoke snoop --history tells the truth about an evening of incidents, one of which is its own."""

import os
import re
import signal

import agent
import case
from case import equal, exits, true
from evening import by_node
from lab import PATIENCE, wait_for

UNCLEAN = "restarted without a clean stop"


class Site:
    """Each node has a host of its own, except that the snooper runs on that of `sign`."""

    def __init__(self, lab):
        self.lab = lab
        self.new_key = str(agent.key_file(lab.dir, b"the next site key, for tests only\n", "new.psk"))
        round_one = {"more": {"psk_file_next": self.new_key}}
        self.sign = case.decoder(lab, "sign", **round_one)
        self.snooper = self.sign.host.spawn(
            "history", [agent.YOKE, "snoop", "--history", "--config", self.sign.config_file]
        )
        self.wait("--", "the history begins")
        self.cam = case.encoder(lab, "cam", **round_one)
        self.logo = case.encoder(lab, "logo", media=case.OTHER_MEDIA, **round_one)
        self.bar, self.hall, self.patio = (case.decoder(lab, node, **round_one) for node in ("bar", "hall", "patio"))
        self.attic = case.decoder(lab, "attic")  # it has missed that round
        screens = (self.sign, self.bar, self.hall, self.patio, self.attic)
        for screen in screens:
            case.wait_both(screen, self.cam)
            self.wait(screen.id, "online")
        self.pair(*(screen.id for screen in screens), "cam")
        for screen in screens:
            self.wait(screen.id, "shows cam")

    def pair(self, *nodes):
        exits(self.cam.yoke("pair", *nodes, "--wait", "active", "--timeout", 60), 0, f"pair {nodes}")

    def lines(self, node):
        return by_node(self.snooper.log())[node]

    def wait(self, node, pattern):
        wait_for(
            f"{node}: {pattern}",
            lambda: any(re.search(pattern, line) for line in self.lines(node)),
            60 * PATIENCE,
            explain=self.snooper.log,
        )


def live_nodes(status):
    return {node["id"] for node in status["nodes"] if node["live"]}


def an_agent_crashes(site):
    site.bar.kill()
    site.bar.start()
    site.wait("bar", UNCLEAN)


def a_clone_runs_for_a_while(site):
    folder = site.lab.dir / "clone"
    clone = agent.Agent(site.lab.host("clone"), "hall", "consumer", state_dir=folder)
    clone.state_file.write_bytes(site.hall.state_file.read_bytes())
    clone.start()
    site.hall.write_config()  # the two share the file's name
    site.wait("hall", r"\[duplicate-id\]")
    clone.stop()
    site.sign.wait_status("the clone has left", lambda status: "hall" not in live_nodes(status))
    site.sign.wait_hears("hall")


def a_host_misses_a_key_round(site):
    for node in (site.sign, site.cam, site.logo, site.bar, site.hall, site.patio):
        node.config.update(psk_file=site.new_key, psk_file_next=str(node.key_file))
        node.write_config()
        node.process.signal(signal.SIGHUP)
    site.wait("attic", "key rotation")


def the_snooper_loses_its_cable(site):
    site.sign.host.unplug()
    site.wait("--", "^gap")
    site.patio.kill()
    site.pair("bar", "logo")
    site.wait("sign", "it does not hear cam")
    site.sign.wait_status("all others have timed out", lambda status: live_nodes(status) <= {"sign"})
    site.sign.host.plug()
    site.wait("patio", "Offline")
    site.wait("bar", "logo")
    site.wait("sign", "shows cam again")


@case.early
def test_no_healthy_node_is_called_offline(lab):
    site = Site(lab)
    an_agent_crashes(site)
    a_clone_runs_for_a_while(site)
    a_host_misses_a_key_round(site)
    the_snooper_loses_its_cable(site)
    equal(site.snooper.end(), 0, "the exit status")
    history = site.snooper.log()
    if "YOKE_TEST_FIGURES" in os.environ:
        print(history)

    def told(pattern):
        found = by_node(history).items()
        return sorted((node, line) for node, lines in found for line in lines if re.search(pattern, line))

    dead = ("patio", "meanwhile: Offline: not heard since the gap [offline]")
    equal(told(r"(?i)offline|\bback\b|old state file"), [dead], f"the outages in {history}")
    equal([node for node, _ in told(UNCLEAN)], ["bar"], f"the crashes in {history}")
    true(("bar", "meanwhile: shows logo") in told("logo"), f"the switch in the gap in {history}")
    equal(
        [line.split(":")[0] for line in site.lines("--")], ["the history begins", "gap", "the gap has ended"], "marks"
    )
