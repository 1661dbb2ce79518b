"""A cause on this host is named before anything is said about other nodes."""

import signal
import time

import agent
import case
import peer
from case import equal, exits, true
from lab import need_nftables, wait_for

CAUSE = "this host's firewall drops incoming control traffic"


def close_firewall(host):
    """As ufw and firewalld do by default."""
    need_nftables()
    host.run(
        [
            "nft",
            "add table inet fw; add chain inet fw in { type filter hook input priority 0; policy drop; }; "
            "add rule inet fw in iif lo accept",
        ]
    )


def names_firewall_once(result):
    printed = result.err + result.out
    equal(printed.count(CAUSE), 1, f"the cause is named once: {result!r}")
    true(f"{agent.GROUP} port {agent.PORT}" in printed, f"group and port: {result!r}")
    true("check enc" not in printed and "ping" not in printed, f"the source is not blamed: {result!r}")
    return printed.splitlines()


def test_the_tools_name_the_firewall_first(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    case.pair(dec, "dec", "enc")
    close_firewall(dec.host)
    dec.process.wait_log(CAUSE)
    dec.wait_status("the source seems offline", lambda status: status["self"]["state"] == "pending")
    for arguments, status in (
        (["why", "dec"], 1),
        (["list"], 0),
        (["pair", "dec", "enc", "--timeout", "1"], 69),
        (["why", "A name"], 64),
    ):
        lines = names_firewall_once(exits(dec.yoke(*arguments), status, arguments[0]))
        true(CAUSE in lines[0], f"yoke {arguments[0]} begins with the cause: {lines}")
    names_firewall_once(exits(dec.yoke("why", "enc"), 1, "why of the source"))
    true(CAUSE not in enc.process.log(), "the source's own host is fine")

    dec.host.run(["nft", "delete table inet fw"])
    dec.process.wait_log("receiving works again")
    dec.wait_status("the picture is back", lambda status: status["self"]["state"] == "active")
    exits(dec.yoke("why", "dec"), 0, "why")


def test_the_cause_is_kept_if_the_agent_stalls_after_naming_it(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    close_firewall(dec.host)
    dec.process.wait_log(CAUSE)
    dec.wait_status(
        "the source seems offline",
        lambda status: not any(node["live"] for node in status["nodes"] if node["id"] == "enc"),
    )
    peer.wait_for_listeners(agent.REQUEST_S)
    why = dec.host.spawn_listener("why", [agent.YOKE, "why", "enc", "--config", dec.config_file], agent.GROUP)
    dec.process.signal(signal.SIGSTOP)
    status = why.wait()
    dec.process.signal(signal.SIGCONT)
    equal((status, why.log().count(CAUSE)), (1, 1), why.log())


def test_a_new_screen_and_a_host_without_an_agent(lab):
    enc, screen, laptop = case.encoder(lab), lab.host("dec"), lab.host("laptop")
    close_firewall(screen)
    close_firewall(laptop)
    dec = case.decoder(lab, host=screen)
    names_firewall_once(
        exits(
            agent.yoke(
                laptop, "pair", "dec", "enc", "--interface", "eth0", "--psk-file", enc.key_file, "--timeout", "8"
            ),
            69,
            "pair",
        )
    )
    dec.process.wait_log(CAUSE)
    true(CAUSE in names_firewall_once(exits(dec.yoke("why", "dec"), 1, "why"))[0], "why begins with the cause")


def test_a_deaf_screen_says_so_to_everybody(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)

    def wait_faults(faults):
        enc.wait_status(
            f"the faults {faults}",
            lambda status: [node["faults"] for node in status["nodes"] if node["id"] == "dec"] == [faults],
        )

    close_firewall(dec.host)
    wait_faults(["control-blocked"])
    for arguments, status in ((["list"], 0), (["why", "dec"], 1), (["pair", "dec", "enc", "--timeout", "1"], 69)):
        result = exits(enc.yoke(*arguments), status, arguments[0])
        true("the host's firewall drops" in result.out + result.err, f"yoke {arguments[0]}: {result!r}")
    dec.host.run(["nft", "delete table inet fw"])
    wait_faults([])


def test_the_log_of_a_screen_that_is_cut_off_blames_no_source(lab):
    enc = case.encoder(lab)
    walled, unplugged = case.decoder(lab, "walled"), case.decoder(lab, "unplugged")
    for screen in (walled, unplugged):
        case.wait_both(enc, screen)
        case.pair(screen, screen.id, "enc")
    close_firewall(walled.host)
    unplugged.host.unplug()
    walled.process.wait_log("[source-unreachable]")
    unplugged.process.wait_log("it does not hear enc")
    walled.host.run(["nft", "delete table inet fw"])
    unplugged.host.plug()
    for screen in (walled, unplugged):
        screen.process.wait_log("shows enc again")
        true("Source offline" not in screen.process.log(), screen.process.log())


def test_a_firewall_that_blocks_sending(lab):
    need_nftables()
    enc, laptop = case.encoder(lab), lab.host("laptop")
    laptop.run(["nft", "add table inet fw; add chain inet fw out { type filter hook output priority 0; policy drop; }"])
    result = agent.yoke(
        laptop, "pair", "dec", "enc", "--interface", "eth0", "--psk-file", enc.key_file, "--timeout", "4"
    )
    true("check this host's firewall" in exits(result, 69, "pair").err, result)


def test_an_agent_that_is_alone_or_paused_suspects_no_firewall(lab):
    observer = case.observe(lab)
    dec = case.decoder(lab)
    observer.wait("two announcements", "ann", "dec", count=2)
    dec.process.signal(signal.SIGSTOP)
    wait_for("it is paused", dec.process.is_stopped)
    time.sleep(2.5)  # longer than the agent waits for its own frames
    start = observer.mark()
    dec.process.signal(signal.SIGCONT)
    observer.wait("two more announcements", "ann", "dec", since=start, count=2)
    true(CAUSE not in dec.process.log(), dec.process.log())
