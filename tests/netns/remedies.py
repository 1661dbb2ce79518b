"""Each test causes a refusal, follows its advice, and finds that the site works and nothing is lost."""

import json
import os
import re
import shutil
import time

import agent
import case
import manual
from box import Box
from case import equal, exits, refused, true
from installer import Installer
from lab import BUILD, Lab, wait_for

YOKE_USER, OTHER_USER = 12345, 12346
AS_YOKE = ["setpriv", f"--reuid={YOKE_USER}", f"--regid={YOKE_USER}", "--clear-groups"]
HOUR_NS = 3600 * 10**9


def installed_screen(lab: Lab) -> tuple[Box, agent.Agent]:
    """A screen that is not started yet. As after an installation, its files belong to the user yoke."""
    case.need_root()
    box = Box(lab, "bar")
    (box.etc.parent / "passwd").write_text(f"root:x:0:0::/:/bin/sh\nyoke:x:{YOKE_USER}:{YOKE_USER}::/:/bin/sh\n")
    (box.etc.parent / "group").write_text(f"root:x:0:\nyoke:x:{YOKE_USER}:\n")
    exits(box.yoke("keygen"), 0, "keygen")
    screen: agent.Agent = box.node("tv", "consumer").commission()
    box.host.run(["sh", "-ec", "mkdir -p /run/yoke; chown -R yoke:yoke /etc/yoke /var/lib/yoke /run/yoke"])
    return box, screen


def start_as_service(screen: agent.Agent) -> None:
    screen.start(through=AS_YOKE, program=agent.public_yoke(screen.host))


def test_a_host_moves_to_another_site_and_no_node_runs_without_a_key(lab: Lab) -> None:
    office, bar = Box(lab, "office"), Installer(lab, "bar", has_key=False)
    office.write("site.psk", agent.KEY, 0o600)
    office.write("site.json", {"network": {"interface": "eth0", "port": 9753}, "psk_file": "/etc/yoke/site.psk"})
    office.node("camera", "producer", media=case.MEDIA).start()
    token = exits(office.yoke("invite"), 0, "invite").out.strip()
    bar.succeed("keygen")
    bar.box.node("tv", "consumer").commission()
    service = bar.systemd.unit("yoke-agent@tv.service")
    true(service.start(), "the screen starts in its own site")
    old_key, node_file = ((bar.box.etc / name).read_bytes() for name in ("site.psk", "tv.json"))
    home = bar.host.root / "run/root"
    home.mkdir()

    def run(block: str, pasted: str = "") -> int:
        script = f"echo {pasted} | {{ {block.replace('/root/', '/run/root/')} }}"
        status: int = bar.host.call(["sh", "-c", script], {"PATH": f"{BUILD}:{bar.systemd.env['PATH']}"}).returncode
        return status

    def expect_no_open_start() -> None:
        refused(bar.yoke("agent", "--config", "/etc/yoke/tv.json"), 78, "has had a site key")

    refused(bar.yoke("join", token), 73, "move site.json and site.psk out of /etc/yoke")
    move, join, restart = manual.blocks("docs/install/site-key.md", "Move a host to another site")
    equal(run(move), 0, "moving the files")
    expect_no_open_start()
    equal(run(join, "mistyped"), 64, "a wrong token")
    expect_no_open_start()
    equal(run(join, token), 0, "joining")
    equal(run(restart), 0, "restarting")

    exits(office.yoke("pair", "tv", "camera"), 0, "pairing from the new site")
    equal((bar.box.etc / "tv.json").read_bytes(), node_file, "the node's file")
    equal(sorted(path.name for path in (home / "old-site").iterdir()), ["site.json", "site.psk"], "what is left")
    equal((home / "old-site/site.psk").read_bytes(), old_key, "the old key")


def test_checking_a_copy_of_a_node_file_leaves_the_services_their_files(lab: Lab) -> None:
    box, screen = installed_screen(lab)
    home = box.host.root / "run/home"
    home.mkdir()
    shutil.copy(box.etc / "tv.json", home)
    (home / "tv.json").chmod(0o600)
    for path in (home, home / "tv.json"):
        os.chown(path, OTHER_USER, OTHER_USER)

    check = ("agent", "--config", "/run/home/tv.json", "--check")
    refused(box.yoke(*check), 78, "psk_file: missing", "another user's node", "use this file in that folder")
    (home / "tv.json").write_text(json.dumps({**screen.config, "psk_file": None}))
    refused(box.yoke(*check), 78, "/var/lib/yoke/tv.json", "check a copy in /root", "only if no service needs")
    box.host.run(["install", "-D", "-m", "600", "/run/home/tv.json", "/run/root/tv.json"])
    exits(box.yoke("agent", "--config", "/run/root/tv.json", "--check"), 0, "the check in root's directory")
    refused(box.yoke("keygen"), 73, "this host has a site", "applies to the node files in /etc/yoke")

    box.host.run(["mv", "/run/home/tv.json", "/etc/yoke"])  # as for a new node
    refused(case.run_agent(screen, "--check"), 78, "/etc/yoke/tv.json", "owner of /etc/yoke", "chown -h")
    box.host.run(["chown", "-h", "yoke", "/etc/yoke/tv.json"])
    exits(case.run_agent(screen, "--check"), 0, "the check")
    start_as_service(screen)


def test_a_key_in_roots_directory_is_cured_for_commands_and_services(lab: Lab) -> None:
    box, screen = installed_screen(lab)
    os.chown(box.etc, 0, 0)
    refusal = box.yoke("list")
    refused(refusal, 77, "its directory", "give it to root with chown -h")
    box.host.run(re.findall(r'run "(.*?)"', refusal.err)[0].split())
    start_as_service(screen)
    true("tv" in exits(box.yoke("list"), 0, "list").out, "root's commands see the screen")


def test_a_state_file_that_names_something_else_is_to_be_corrected(lab: Lab) -> None:
    box = Box(lab, "bar")
    exits(box.yoke("keygen"), 0, "keygen")
    screen = box.node("tv", "consumer").commission()
    state = screen.state_file.read_bytes()
    (box.state / "link").symlink_to("tv.json")
    for wrong in ("/var/lib/yoke", "/var/lib/yoke/link"):
        box.write("new.json", {**screen.config, "state_file": wrong})
        for options, status in ((("--check",), 78), (("--commission", "--blind"), 73)):
            refusal = box.yoke("agent", "--config", "/etc/yoke/new.json", *options)
            refused(refusal, status, wrong, "correct state_file")
            true("away" not in refusal.err, refusal.err)
    box.write("new.json", {**screen.config, "state_file": "/etc/yoke/site.psk"})
    refused(box.yoke("agent", "--config", "/etc/yoke/new.json", "--check"), 78, "correct state_file; otherwise")

    corrected = box.node("new", "consumer", state_file="/var/lib/yoke/new.json")
    equal(screen.state_file.read_bytes(), state, "the other node's state")
    case.wait_both(corrected.start(), screen.start())


def test_a_node_whose_numbers_are_ahead_is_commissioned_as_advised(lab: Lab) -> None:
    source, screen = case.encoder(lab), case.decoder(lab, start=False)
    screen.state_file.write_bytes(agent.state_text(time.time_ns() + 2 * HOUR_NS))
    screen.state_file.chmod(0o600)
    screen.start()
    advice = re.compile(r"move its state_file away, run yoke (agent .*?), then start")
    command = wait_for("the advice", lambda: advice.search(screen.yoke("why", "dec").out))[1]
    screen.stop()
    screen.state_file.rename(screen.dir / "old-state.json")
    exits(agent.yoke(screen.host, *command.replace("FILE", str(screen.config_file)).split(), "--blind"), 0, command)
    case.wait_both(source, screen.start())
    case.pair(source, "dec", "enc")
