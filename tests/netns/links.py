"""Links that change faster than they are looked at, and hosts with nothing but loopback."""

import signal

import agent
import case
from lab import preload, wait_for


def test_a_cable_out_and_in_before_anybody_looked_is_reported_anew(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    lab.stop_querying()
    lab.host("router").query_groups()
    lab.wait_reports_settled(dec.host, [agent.GROUP])
    dec.process.signal(signal.SIGSTOP)
    dec.host.unplug()
    wait_for("the kernel has noticed", lambda: not dec.host.has_carrier())
    wait_for("the switch has forgotten", lambda: not lab.forwards(agent.GROUP, dec.host))
    dec.host.plug()
    wait_for("carrier", dec.host.has_carrier)
    dec.process.signal(signal.SIGCONT)
    # Within the next look: a switch may pass nothing on at first.
    wait_for("the group is reported again", lambda: lab.forwards(agent.GROUP, dec.host), 20)
    case.pair(enc, "dec", "enc")


@case.early
def test_without_notices_from_the_kernel_an_agent_says_so_once_and_follows_its_link(lab):
    env = {"LD_PRELOAD": preload("no_notices"), "ASAN_OPTIONS": agent.SANITIZER_ENV["ASAN_OPTIONS"] + ":verify_asan_link_order=0"}
    enc, dec = case.encoder(lab), case.decoder(lab, start=False).start(env=env)
    case.wait_both(enc, dec)
    dec.host.change_address("10.77.0.99")
    dec.process.wait_log("on eth0 (10.77.0.99)")
    dec.host.unplug()
    dec.process.wait_log("has no carrier")
    dec.host.plug()
    case.pair(enc, "dec", "enc")
    for subject in ("clock", "network"):
        case.equal(dec.process.log().count(f"does not report changes of the {subject}"), 1, f"lines about the {subject}")
        case.true(f"changes of the {subject}" not in enc.process.log(), "an ordinary kernel reports them")


def test_more_changes_than_the_kernel_keeps_are_survived(lab):
    dec = case.decoder(lab)
    lines = ["addr add 10.9.9.9/32 dev lo", "addr del 10.9.9.9/32 dev lo"] * 3000

    def unread():
        """What waits in the agent's netlink socket (bytes), and what it lost."""
        rows = [row.split() for row in dec.host.call(["cat", "/proc/net/netlink"]).stdout.splitlines()[1:]]
        return next((int(row[4]), int(row[8])) for row in rows if int(row[2]) == dec.process.pid)
    dec.process.signal(signal.SIGSTOP)
    script = lab.dir / "changes"
    script.write_text("\n".join(lines))
    case.equal(dec.host.call(["ip", "-batch", script]).returncode, 0, "changes")
    case.true(unread()[1] > 0, "the kernel lost some of them")
    dec.process.signal(signal.SIGCONT)
    wait_for("all is read", lambda: unread()[0] == 0, explain=unread)


def test_an_interface_may_have_alternative_names(lab):
    host = lab.host("box")
    for name in ("enp3s0", "enp0s20f0u1u2u3c2"):
        host.run(["ip", "link", "property", "add", "dev", "eth0", "altname", name])
    dec = case.decoder(lab, host=host, interface="enp3s0")
    enc = case.encoder(lab, host=host, interface="enp0s20f0u1u2u3c2")
    case.wait_both(enc, dec)


def test_the_default_interface_may_be_loopback(lab):
    host = lab.host("alone", plugged=False)
    host.run(["ip", "route", "add", "224.0.0.0/4", "dev", "lo"])
    dec = case.decoder(lab, host=host, interface="0.0.0.0")
    enc = case.encoder(lab, host=host, interface="0.0.0.0")
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
