"""A host renews its membership of the control group, and goes on hearing it. Most tests stop the wall clock in the
200 ms of a renewal, and so can take their time."""

import pathlib
import re
import signal
import time

import agent
import case
import peer
from case import equal, true
from clock import Clock
from lab import wait_for

LOOK_S = 5  # a program looks at its clock that often
SPARED_S = 130
# IGMPv2 queries, to be answered within 0.1 s and 25.5 s.
HASTY_QUERY, PATIENT_QUERY = bytes.fromhex("1101eefe00000000"), bytes.fromhex("11ffee0000000000")
WITHOUT_KERNEL_LIST = ["sh", "-c", 'mount -t tmpfs tmpfs /proc/$$/net && exec "$@"', "-"]


class RenewalClock(Clock):
    """Stands at a chosen time after the beginning of a renewal."""

    def __init__(self, lab):
        super().__init__(lab, "site")
        self.renewal = time.time() // peer.REFRESH_PERIOD_S * peer.REFRESH_PERIOD_S + peer.REFRESH_OFFSET_S
        self.stand_after(2)

    def stand_after(self, seconds):
        self.stand(self.renewal + seconds)


def members(host):
    return host.memberships().get(agent.GROUP, 0)


def wait_members(host, count):
    wait_for(f"{count} members on {host.name}", lambda: members(host) == count, explain=host.memberships)


def two_agents(lab, clock, **how):
    dec = case.decoder(lab, start=False).start(env=clock.env, **how)
    return dec, case.decoder(lab, "dec-2", host=dec.host, start=False).start(env=clock.env, **how)


def end_queries(lab, host):
    """Afterwards, only the host's programs cause a report."""
    lab.stop_querying()
    lab.host("router").query_groups()
    time.sleep(0.2)  # the kernel answers this query within 0.1 s, and with it all earlier ones
    lab.wait_reports_settled(host, [agent.GROUP])


def last_report(lab, host):
    """Waits until the switch gets no more reports. Returns a function that waits for a new one."""
    end_queries(lab, host)
    last = time.monotonic() - lab.reported_ago(agent.GROUP, host)
    return lambda: wait_for(
        "a new report", lambda: time.monotonic() - (lab.reported_ago(agent.GROUP, host) or 1000) > last + 0.5
    )


def guest(lab, clock):
    """An agent beside a program that stays a member. The agent thus stays a guest while the renewal lasts."""
    dec = case.decoder(lab, start=False).start(env=clock.env)
    return dec, case.join(lab, dec.host, "member", None)


def answer_due_in(host):
    """The seconds until the kernel answers a query for the group; 0 if no answer is pending."""
    number = int.from_bytes(bytes(map(int, agent.GROUP.split("."))), "little")
    entries = pathlib.Path(f"/proc/{host.keeper.pid}/net/igmp").read_text()
    found = re.search(rf"{number:08X} +\d+ 1:(\w+)", entries)
    return int(found[1], 16) / 100 if found else 0


def let_pass(clock, node, seconds):
    """Returns when the agent's timers have run."""
    clock.leap(seconds)
    for _ in range(2):
        node.status()


def test_all_programs_of_a_host_hear_and_answer_during_a_renewal(lab):
    clock, enc = RenewalClock(lab), case.encoder(lab)
    screens = two_agents(lab, clock)
    host = screens[0].host
    argv = [agent.YOKE, "snoop", "--json", "--config", screens[0].config_file]
    snooper = host.spawn("snoop", argv, {**agent.SANITIZER_ENV, **clock.env})
    wait_members(host, 3)
    wait_reported = last_report(lab, host)

    clock.stand_after(0)
    wait_reported()
    true(members(host) in (1, 2), f"some are guests: {host.memberships()}")  # two may both find the group gone
    for screen in screens:
        case.pair(enc, screen.id, "enc")
    enc.stop()
    snooper.wait_log('"type":"bye"')
    clock.stand_after(0.2)
    wait_members(host, 3)


def test_a_guest_joins_when_the_member_ends(lab):
    clock = RenewalClock(lab)
    dec, member = guest(lab, clock)
    clock.stand_after(0)
    wait_members(dec.host, 1)
    member.close()
    case.wait_both(case.encoder(lab), dec)


def test_a_guest_does_not_hear_the_site_on_another_interface(lab):
    clock = RenewalClock(lab)
    dec, _ = guest(lab, clock)
    stranger = peer.Peer("stranger", agent.KEY, "127.0.0.1", role="producer", media=case.MEDIA, host=dec.host).start()
    lab.on_close(stranger.close)
    clock.stand_after(0)
    wait_members(dec.host, 1)
    stranger.wait("its own announcements", "ann", "stranger", since=stranger.mark(), count=2)
    case.encoder(lab)
    equal([node["id"] for node in dec.wait_hears("enc")["nodes"] if node["id"] != "dec"], ["enc"], "the nodes heard")


@case.early
def test_a_host_that_answers_an_igmpv2_querier_does_not_leave(lab):
    clock, router = RenewalClock(lab), lab.host("router")
    dec, _ = guest(lab, clock)
    lab.stop_querying()

    def get_answer():
        router.query_groups(HASTY_QUERY)
        wait_for("the kernel has answered", lambda: answer_due_in(dec.host) == 0)

    def is_answer_pending():
        get_answer()
        router.query_groups(PATIENT_QUERY)
        let_pass(clock, dec, LOOK_S)
        return answer_due_in(dec.host) > 1

    wait_for("the agent has seen that an answer is pending", is_answer_pending)
    get_answer()
    clock.stand_after(0)
    let_pass(clock, dec, LOOK_S)
    equal(members(dec.host), 2, "the members while a querier is answered")

    let_pass(clock, dec, SPARED_S)
    wait_members(dec.host, 1)
    true("V2" in dec.host.run(["cat", "/proc/net/igmp"]), "the kernel's version has outlived its querier")


@case.early
def test_without_the_kernels_list_all_stay_away_until_the_renewal_ends(lab):
    clock, observer = RenewalClock(lab), case.observe(lab)
    screens = two_agents(lab, clock, through=WITHOUT_KERNEL_LIST)
    host = screens[0].host
    wait_reported = last_report(lab, host)
    clock.stand_after(0)
    wait_members(host, 0)
    observer.wait("announcements without an echo", "ann", "dec", since=observer.mark(), count=4)
    equal(members(host), 0, "the members")
    true("firewall" not in screens[0].process.log(), screens[0].process.log())
    clock.stand_after(0.2)
    wait_members(host, 2)
    wait_reported()


def without_cable(lab, clock):
    """Two agents that have lost their cable, and a switch that has forgotten them and does not ask."""
    screens = two_agents(lab, clock)
    host = screens[0].host
    end_queries(lab, host)
    host.unplug()
    for screen in screens:
        screen.process.wait_log("has no carrier")
    wait_for("the switch has forgotten", lambda: not lab.forwards(agent.GROUP, host))
    return host, screens


def test_a_host_with_two_programs_is_reported_when_its_cable_returns(lab):
    """No renewal becomes due on this clock. A busy machine can keep one program waiting for over 200 ms."""
    host, _ = without_cable(lab, RenewalClock(lab))

    def is_reported():
        host.unplug()
        wait_for("no carrier", lambda: not host.has_carrier())
        host.plug()
        wait_for("carrier", host.has_carrier)
        time.sleep(0.5)
        return lab.forwards(agent.GROUP, host)

    wait_for("the group is reported", is_reported)


def test_programs_that_learn_of_the_cable_at_different_times_repeat_the_report_together(lab):
    clock = RenewalClock(lab)
    host, (first, late) = without_cable(lab, clock)
    late.process.signal(signal.SIGSTOP)
    host.plug()
    wait_for("the first has noticed", lambda: first.process.log().count("joined ") == 2)
    wait_members(host, 2)
    late.process.signal(signal.SIGCONT)
    wait_for("the second has noticed", lambda: late.process.log().count("joined ") == 2)
    wait_members(host, 2)
    true(not lab.forwards(agent.GROUP, host), "the host has stayed a member, so the switch does not know it")
    clock.stand_after(25)
    wait_for("the group is reported", lambda: lab.forwards(agent.GROUP, host))
