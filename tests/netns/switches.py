"""Switches that snoop IGMP, in a network where nobody asks which groups are wanted."""

import time

import agent
import case
from clock import Clock
from lab import DEADLINE_S, wait_for

PERIOD_S = 120  # from one renewal of the membership to the next
LEAVING_S = 30  # after the even minute
LOOK_S = 5  # a program looks at its clock that often
MEMBERSHIP_S = 20  # real switches have 260
ASKED_S = 255  # after that time without a query, none comes any more
# The first lets the kernel remember queriers for 61 hours (IGMPv3: robustness 7, 31744 s between queries), the second
# makes it use version 2 for so long.
FORGED_QUERIES = [bytes.fromhex("1101e6ff0000000007ff0000"), bytes.fromhex("1101eefe00000000")]


class Renewals:
    """Sets a clock back to shortly before the moment of the renewal, again and again."""

    def __init__(self, clock):
        self.clock = clock
        self.next = 0

    def go_on(self):
        if time.monotonic() >= self.next:
            self.clock.put((LEAVING_S - LOOK_S - 1 - time.time()) % PERIOD_S)
            self.next = time.monotonic() + LOOK_S + 2

    def wait_for(self, what, check):
        wait_for(what, lambda: self.go_on() or check(), timeout=2 * DEADLINE_S)


def listeners(host, config, env):
    """A snooper and a tool that listens for long."""
    for verb in (["snoop", "--check"], ["list", "--for", "600"]):
        host.spawn(verb[0], [agent.YOKE, *verb, "--config", config], {**agent.SANITIZER_ENV, **env})


@case.early
def test_a_host_keeps_its_place_in_a_switch_without_a_querier(lab):
    clock = Clock(lab, "site")
    renewals = Renewals(clock)
    enc = case.encoder(lab, start=False).start(env=clock.env)
    dec = case.decoder(lab, host=enc.host, start=False).start(env=clock.env)
    far = case.decoder(lab, "far", start=False).start(env=clock.env)
    listeners(enc.host, enc.config_file, clock.env)
    wait_for("all four have joined", lambda: enc.host.memberships().get(agent.GROUP) == 4)
    empty = lab.host("empty")  # a cable that is plugged in later would make the switch ask
    silent = case.observe(lab)
    lab.snoop_without_querier(MEMBERSHIP_S)
    wait_for("the switch knows it", lambda: lab.forwards(agent.GROUP, silent.host))
    renewals.wait_for("the switch has forgotten who did not join again",
                      lambda: not lab.forwards(agent.GROUP, silent.host))
    late = case.encoder(lab, "late", host=empty, start=False).start(env=clock.env)
    for one in (enc, dec, far):
        renewals.wait_for(f"{one.id} hears a new node", lambda one=one: any(
            node["id"] == "late" and node["live"] for node in one.status()["nodes"]))
    late.wait_hears("dec")


def test_a_screen_keeps_its_stream_in_a_switch_without_a_querier(lab):
    clock = Clock(lab, "dec")
    enc = case.encoder(lab)
    dec = case.decoder(lab, start=False, driver={"type": "igmp", "player": "screen"})
    dec.start(env=clock.env)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc", wait="applied")
    group = case.MEDIA["group"]
    for cause in (lab.snoop_without_querier, lambda: clock.leap(PERIOD_S)):  # the first asks once
        lab.wait_reports_settled(dec.host, [group])
        ago = lab.reported_ago(group, dec.host)
        last = time.monotonic() - ago
        cause()
        wait_for("it is reported again",
                 lambda last=last: time.monotonic() - lab.reported_ago(group, dec.host) > last + 0.1)


def test_two_forged_queries_do_not_take_the_stream_from_a_screen(lab):
    clock = Clock(lab, "dec")
    enc = case.encoder(lab)
    dec = case.decoder(lab, start=False, driver={"type": "igmp", "player": "screen"})
    dec.start(env=clock.env)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc", wait="applied")
    lab.snoop_without_querier()
    for query in FORGED_QUERIES:
        enc.host.query_groups(query)
    wait_for("the kernel uses version 2", lambda: "V2" in dec.host.run(["cat", "/proc/net/igmp"]))
    group = case.MEDIA["group"]
    wait_for("it has answered", lambda: (lab.reported_ago(group, dec.host) or 0) > 1.5)
    last = time.monotonic() - lab.reported_ago(group, dec.host)
    clock.leap(ASKED_S)
    wait_for("it is reported again",
             lambda: time.monotonic() - (lab.reported_ago(group, dec.host) or 1000) > last + 0.1)
