"""Small computers as they are really run: bridges, link-local addresses, overlay roots, bad cards."""

import os
import time

import agent
import case
from case import equal, exits, true
from clock import Clock
from lab import wait_for

DAY_S = 86400
LINK_LOCAL = "169.254.7.7"
UNSAVED = "state-not-saved"


def shell(host, script):
    host.run(["sh", "-ec", script])


def listed(at, node_id):
    return next((node for node in at.yoke("list", "--json").json() if node.get("id") == node_id), {})


def wait_verdict(at, node_id, code, live=True):
    def is_so():
        node = listed(at, node_id)
        return ((node.get("verdict") or {}).get("code"), node.get("live")) == (code, live)

    wait_for(f"{node_id} has the verdict {code}", is_so, explain=lambda: listed(at, node_id))


def wait_sender(observer, node_id, address):
    mark = observer.mark()
    wait_for(
        f"{node_id} sends from {address}",
        lambda: any(heard.source[0] == address for heard in observer.select("ann", node_id, since=mark)),
    )


def test_a_node_follows_its_interface_into_a_bridge_and_out(lab):
    enc, dec = case.encoder(lab), case.decoder(lab, driver={"type": "igmp"})
    case.wait_both(enc, dec)
    case.pair(enc, "dec", "enc")
    host = dec.host
    shell(host, "ip link add vm0 type bridge; ip link set eth0 master vm0; ip link set vm0 up")
    dec.process.wait_log('interface "eth0": is a port of vm0; interface "vm0": has no IPv4 address')
    # The port keeps its address, as it does under dhcpcd.
    shell(host, f"ip address add {host.address}/24 dev vm0")
    wait_for(
        "both groups are joined on the bridge",
        lambda: {agent.GROUP, case.MEDIA["group"]} <= set(host.memberships("vm0")),
    )
    shell(host, "ip address flush dev eth0")
    exits(dec.yoke("unpair", "dec", "--wait", "idle"), 0, "a tool on that host")
    case.pair(enc, "dec", "enc")
    shell(host, f"ip link delete vm0; ip address add {host.address}/24 dev eth0")
    exits(enc.yoke("unpair", "dec", "--wait", "idle"), 0, "without the bridge")


def test_a_link_local_address_is_used_only_while_there_is_no_other(lab):
    observer, host = case.observe(lab), lab.host("box")
    shell(observer.host, "ip address add 169.254.0.1/16 scope link dev eth0")
    shell(
        host,
        f"ip address add {LINK_LOCAL}/16 scope link dev eth0 label eth0:avahi; "
        f"ip address del {host.address}/24 dev eth0",
    )
    enc = case.encoder(
        lab, host=host, driver={"type": "igmp", "command": ["sh", "-c", "echo from {address} >&2; exec sleep 1000"]}
    )
    case.decoder(lab, "routed", host, interface="0.0.0.0")
    case.decoder(lab, "pinned", host, interface=LINK_LOCAL)
    wait_sender(observer, "enc", LINK_LOCAL)
    enc.process.wait_log(f"from {LINK_LOCAL}\n")
    shell(host, f"ip address add {host.address}/24 dev eth0")
    for node_id, address in (("enc", host.address), ("routed", host.address), ("pinned", LINK_LOCAL)):
        wait_sender(observer, node_id, address)
    enc.process.wait_log(f"from {host.address}\n")


@case.early
def test_an_overlay_root_comes_back_once_its_clock_is_set(lab):
    enc, dec = case.encoder(lab), case.decoder(lab, start=False)
    image = agent.state_text(time.time_ns() - 31 * DAY_S * 10**9)

    def boot(number, behind_s):
        clock = Clock(lab, f"boot-{number}", wall_s=-behind_s)
        dec.state_file.write_bytes(image)
        dec.state_file.chmod(0o600)
        dec.start(env=clock.env)
        fifo = clock.set(0)
        lab.on_close(lambda: os.close(fifo))

    boot(1, 30 * DAY_S)
    dec.wait_hears("enc")
    case.pair(enc, "dec", "enc")
    dec.kill()
    enc.process.wait_log("node-lost")
    boot(2, 30 * DAY_S + 3600)
    enc.wait_hears("dec")
    dec.wait_shows("enc")


def test_a_clock_that_is_set_wrongly_does_not_take_the_numbers_along(lab):
    clock, observer = Clock(lab, "box"), case.observe(lab)
    enc, host = case.encoder(lab), lab.host("box")
    nodes = [case.decoder(lab, name, host, start=False).start(env=clock.env) for name in ("one", "two", "three")]
    for node in nodes:
        node.wait_hears("enc")
    fifo = clock.set(200 * DAY_S)
    lab.on_close(lambda: os.close(fifo))
    stepped = wait_for("a node notices the step", lambda: next(filter(case.was_clock_set, nodes), None))
    observer.wait("more than the time for a decision", "ann", stepped.id, since=observer.mark(), count=6)
    true(stepped.saved()["seq"] < time.time_ns() + 3600 * 10**9, "the numbers follow the wrong date")
    case.pair(enc, stepped.id, "enc")


def test_other_hosts_see_a_card_that_turned_read_only(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    dec.host.run(["mount", "--bind", "-o", "ro", dec.state_dir, dec.state_dir])
    exits(enc.yoke("pair", "dec", "enc", "--timeout", "1"), 69, "pair")
    wait_verdict(enc, "dec", UNSAVED)
    case.refused(enc.yoke("pair", "dec", "enc", "--timeout", "1"), 69, "not switched", "read-only")
    true(
        "dec cannot be switched: the host's disk is read-only" in exits(enc.yoke("why", "dec"), 1, "why").out,
        "the cause",
    )
    dec.host.run(["umount", dec.state_dir])
    dec.wait_shows("enc")
    wait_verdict(enc, "dec", None)


@case.early
def test_other_hosts_see_why_a_node_that_started_on_a_read_only_card_is_silent(lab):
    observer, enc, dec = case.observe(lab), case.encoder(lab), case.decoder(lab, name="Lobby")
    case.wait_both(enc, dec)
    paired = case.pair(enc, "dec", "enc")
    dec.stop()
    observer.wait("the end of its first run", "bye", "dec")
    mark = observer.mark()
    dec.host.run(["mount", "--bind", "-o", "ro", dec.state_dir, dec.state_dir])
    dec.start(wait=False)
    wait_verdict(enc, "dec", UNSAVED, live=False)
    why = exits(enc.yoke("why", "dec"), 1, "why").out
    true("is offline: the host's disk is read-only" in why, why)
    newcomer = case.decoder(lab, "newcomer")
    wait_verdict(newcomer, "dec", UNSAVED, live=False)
    node = listed(newcomer, "dec")
    equal(
        (node["name"], node["pairing"]["version"], node["address"]),
        ("Lobby", paired["version"], listed(enc, "dec")["address"]),
        "what a host knows that never heard the node",
    )
    equal(observer.select(origin="dec", since=mark), [], "frames without reserved numbers")
    dec.host.run(["mount", "-o", "remount,bind,rw", dec.state_dir])
    wait_verdict(newcomer, "dec", None)


def test_other_hosts_see_a_full_card_and_its_source_keeps_playing(lab):
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    clock = Clock(lab, "enc")
    enc.stop()
    enc.start(env=clock.env)
    case.pair(dec, "dec", "enc")
    shell(
        enc.host,
        f"mount -t tmpfs -o size=64k,mode=0700 tmpfs {enc.state_dir}; head -c 65536 /dev/zero >{enc.state_dir}/filler",
    )
    fifo = clock.set(1)  # a step of the clock causes a save
    lab.on_close(lambda: os.close(fifo))
    wait_verdict(dec, "enc", UNSAVED)
    equal(listed(dec, "dec")["verdict"], None, "the verdict of its screen")
    enc.host.run(["rm", enc.state_dir / "filler"])
    wait_verdict(dec, "enc", None)
    errors = [line for line in enc.process.log().splitlines() if line.split()[1] == "error"]
    equal(["No space left" in line for line in errors], [True], f"one error, with the cause: {errors}")
