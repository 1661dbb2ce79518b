"""yoke keygen, invite and join: a host gets the site's key and network from another one."""

import os
import subprocess

import agent
import case
from box import Box
from case import equal, exits, refused, true
from disks import FULL
from lab import command

PROMPT = b"input is hidden): "


def inviting(lab):
    """A host that has begun a site, and its invitation."""
    box = Box(lab, "one")
    exits(box.yoke("keygen"), 0, "keygen")
    return box, exits(box.yoke("invite"), 0, "invite").out.strip()


def files(box):
    return {path.name: oct(path.stat().st_mode & 0o777) for path in box.etc.iterdir()}


def test_a_host_joins_with_one_line_and_needs_no_option(lab):
    one, token = inviting(lab)
    two = Box(lab, "two")
    done = exits(two.yoke("join", token), 0, "join")
    true("on eth0" in done.out and token not in done.out + done.err and "site.psk" in done.err, repr(done))
    equal(files(two), {"site.json": "0o644", "site.psk": "0o600"}, "its files")
    equal((two.etc / "site.psk").read_bytes(), (one.etc / "site.psk").read_bytes(), "the key")
    true("joined already" in exits(two.yoke("join", token), 0, "again").out, "it says so")
    player = one.node("player-1", "producer", media=case.MEDIA).start()
    screen = two.node("screen-1", "consumer").start()
    case.wait_both(player, screen)
    exits(two.yoke("pair", "screen-1", "player-1"), 0, "pair")


def test_a_terminal_does_not_show_the_line(lab):
    token = inviting(lab)[1]
    two = Box(lab, "two")
    ours, theirs = os.openpty()
    with subprocess.Popen(two.host.inside([agent.YOKE, "join"]), stdin=theirs, stdout=theirs, stderr=theirs,
                          start_new_session=True) as process:
        said = b""
        while PROMPT not in said:
            said += os.read(ours, 4096)
        os.write(ours, f"\n> {token[:30]}\r\n> {token[30:72]}\n".encode())
        while b"Paste the rest" not in said:
            said += os.read(ours, 4096)
        os.write(ours, f"{token[72:]}\n".encode())
        equal(process.wait(), 0, "join")
        while b"switch every screen" not in said:
            said += os.read(ours, 4096)
    true(token.encode()[8:30] not in said, f"shown: {said}")
    true("-echo " not in command(["stty", "-a"], stdin=theirs), "what is typed is shown again")
    os.close(ours)
    os.close(theirs)


def test_a_host_in_no_common_network_is_asked_for_the_interface(lab):
    token = inviting(lab)[1]
    two = Box(lab, "two")
    two.host.change_address("10.99.0.2")
    refused(two.yoke("join", token), 78, "10.77.0.1/24", "--interface")
    refused(two.yoke("join", token, "--interface", "eth7"), 78, '"eth7"', "does not exist")
    equal(files(two), {}, "nothing was made")
    exits(two.yoke("join", token, "--interface", "eth0"), 0, "join")
    refused(two.yoke("join", token, "--interface", "lo"), 73, "site.json", "network.interface")


def test_a_node_without_a_key_keeps_its_host_from_joining(lab):
    token = inviting(lab)[1]
    two = Box(lab, "two")
    made = two.former_open_node("screen-1").start()
    refused(two.yoke("join", token), 78, "/etc/yoke/screen-1.json", "psk_file")
    refused(two.yoke("keygen"), 78, "/etc/yoke/screen-1.json", "psk_file")
    equal(files(two), {"screen-1.json": "0o644"}, "nothing was made")
    two.write("screen-1.json", {**made.config, "psk_file": None})
    exits(two.yoke("join", token), 0, "join")


def test_a_disk_that_fills_half_way_leaves_nothing(lab):
    """There is room for the key, and none for the file that names it."""
    token = inviting(lab)[1]
    host = Box(lab, "two").host
    host.run(["mount", "-t", "tmpfs", "-o", "size=8k", "tmpfs", "/etc/yoke"])
    host.run(["dd", "if=/dev/zero", "of=/etc/yoke/filler", "bs=4096", "count=1"])
    refused(agent.yoke(host, "join", token), 73, "/etc/yoke/site.json", FULL)
    equal(host.run(["ls", "-A", "/etc/yoke"]).split(), ["filler"], "what is left")
    host.run(["rm", "/etc/yoke/filler"])
    exits(agent.yoke(host, "join", token), 0, "with room")


def test_who_may_not_write_is_sent_to_root_before_the_key_is_asked_for(lab):
    case.need_root()
    host = Box(lab, "two").host
    done = host.call(["setpriv", "--reuid=1000", "--regid=1000", "--clear-groups", agent.YOKE, "join"])
    equal(done.returncode, 73, done.stderr)
    true("run this as root" in done.stderr and PROMPT.decode() not in done.stderr, done.stderr)


def test_a_host_without_a_key_or_in_the_middle_of_a_change_invites_nobody(lab):
    one, _ = inviting(lab)
    one.write("new.psk", b"another key", 0o600)
    one.write("site.json", {"psk_file": "site.psk", "psk_file_next": "new.psk"})
    refused(one.yoke("invite"), 75, "psk_file_next")
    refused(Box(lab, "two").yoke("invite"), 78, "yoke join", "yoke add")
