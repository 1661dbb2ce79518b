"""Relative paths whose files are where version 0.1.0 looked for them: in the working directory."""

import os

import agent
import case
import fence
import reload
from case import equal, exits, refused, true
from lab import wait_for

OTHER_USER = 1234


def legacy_node(lab, state="state.json", **members):
    """A paired consumer, not started, and the working directory that holds its key and state."""
    node = case.offline(lab)
    old = lab.dir / "old"
    old.mkdir()
    agent.key_file(old)
    node.state_file = old / state
    node.state_file.write_bytes(agent.state_text(producer="enc", version=(3, "op-1")))
    reload.change(node, state_file=state, psk_file="site.psk", **members)
    return node, old


def run_in(directory, node, *args):
    argv = ["env", "-C", directory, agent.YOKE, *args, "--config", node.config_file]
    return agent.Result(node.host.call(argv, env=agent.SANITIZER_ENV), 0)


def warned(text, member, path):
    equal(text.count(f" {member}: using the old location {path};"), 1, f"warnings about {member} in {text}")


def test_agent_reload_and_tools_use_the_old_files(lab):
    node, old = legacy_node(lab, psk_file_next="next.psk", status_socket="s.sock", on_change=["./hook"])
    agent.key_file(old, reload.NEW_KEY, "next.psk")
    (old / "hook").write_text(f"#!/bin/sh\ntouch {old}/hook-ran\n")
    (old / "hook").chmod(0o755)
    node.host.run(["ln", "-s", old / "s.sock", "/run/s.sock"])  # the full path may be too long to connect to
    node.status_socket = "/run/s.sock"
    node.start(through=["env", "-C", old]).wait_shows("enc")
    for log in (node.process.log(), reload.reload(node)):
        for member in ("state_file", "psk_file", "psk_file_next", "status_socket"):
            warned(log, member, old / node.config[member])
        true("requires a restart" not in log, log)
    done = exits(run_in(old, node, "unpair", "dec", "--timeout", "40"), 0, "unpair")
    warned(done.err, "psk_file", old / "site.psk")
    true("state_file" not in done.err, done.err)
    equal(node.saved()["pairing"]["producer"], None, "the pairing in the old state")
    wait_for("the hook runs", (old / "hook-ran").exists)
    refused(run_in(old, node, "agent"), 75, old / "state.json.lock")
    equal(sorted(os.listdir(node.dir)), ["agent.json", "state"], "files next to the configuration")

    reload.change(node, state_file=str(node.state_file))
    true("state_file" not in reload.reload(node), "an absolute path removes the warning")


def test_commission_is_not_advised_and_does_not_shadow_the_state(lab):
    node, old = legacy_node(lab)
    before = node.state_file.read_bytes()
    refused(run_in(old, node, "agent", "--commission", "--blind"), 73, node.state_file)
    equal((node.state_file.read_bytes(), (node.dir / "state.json").exists()), (before, False), "states")
    agent.key_file(node.dir)
    for options in ([], ["--check"]):
        done = run_in(lab.dir, node, "agent", *options)
        refused(done, 78, node.dir / "state.json", "absolute path")
        true("--commission" not in done.err, done.err)


def test_the_state_of_a_service_is_found_from_any_directory(lab):
    node, old = legacy_node(lab)
    reload.change(node, state_file=str(node.state_file).lstrip("/"))
    warned(exits(run_in(old, node, "agent", "--check"), 0, "check").err, "state_file", node.state_file)
    refused(run_in(old, node, "agent", "--commission", "--blind"), 73, node.state_file)


def test_a_state_may_have_the_name_of_the_configuration(lab):
    node, old = legacy_node(lab, "agent.json")
    warned(exits(run_in(old, node, "agent", "--check"), 0, "check").err, "state_file", node.state_file)


def test_the_new_location_takes_precedence(lab):
    node, old = legacy_node(lab, "\u00e9tat.json")
    agent.key_file(node.dir)
    new = node.state_file.rename(node.dir / node.state_file.name)
    node.state_file.write_text("corrupt")
    done = exits(run_in(old, node, "agent", "--check"), 0, "check")
    true(f"using {new}, but {node.state_file} also exists" in done.err, done.err)
    equal(exits(run_in(node.dir, node, "agent", "--check"), 0, "check").err, "", "warnings when both are one file")


def test_a_usb_journal_is_found_or_follows_the_state(lab):
    node, old = legacy_node(
        lab, driver={"type": "usbip", "journal_file": "./ports"}, node={"id": "dec", "role": "consumer", "kind": "usb"}
    )
    warned(run_in(old, node, "agent", "--check").err, "driver.journal_file", f"{old}/./ports")
    reload.change(node, state_file=str(node.state_file))
    true("journal_file" not in run_in(old, node, "agent", "--check").err, "a new journal uses the new location")
    (old / "ports").touch()
    warned(run_in(old, node, "agent", "--check").err, "driver.journal_file", f"{old}/./ports")


def test_a_new_state_goes_where_its_directory_exists(lab):
    node, old = legacy_node(lab)
    (old / "data").mkdir()
    reload.change(node, state_file="data/new.json")
    exits(run_in(old, node, "agent", "--commission", "--blind"), 0, "commission")
    true((old / "data/new.json").exists(), "the state is in the working directory")


def test_permissions_are_checked_at_the_old_location(lab):
    case.need_root()
    node, old = legacy_node(lab, on_change=["./hook"])
    (old / "hook").touch(0o755)
    os.chown(old / "hook", OTHER_USER, OTHER_USER)
    true("cannot be started" in run_in(old, node, "agent", "--check").err, "another user's program is ignored")
    (old / "site.psk").chmod(0o644)
    refused(run_in(old, node, "agent", "--check"), 77, old / "site.psk")
    old.chmod(0o700)
    os.chown(node.dir, OTHER_USER, OTHER_USER)
    refused(run_in(old, node, "agent", "--commission", "--blind"), 73, "Permission denied")
    true(not (node.dir / "state.json").exists(), "an inaccessible state is not shadowed")


def test_the_fence_covers_the_old_location(lab):
    old = lab.dir / "old"
    old.mkdir()
    commands = {"key": f"cat {old}/site.psk", "state": f"cat {old}/state.json", "other": "cat /etc/passwd"}
    enc, report = fence.attacked(lab, lambda _: commands)
    agent.key_file(old)
    enc.state_file = enc.state_file.rename(old / "state.json")
    reload.change(enc, state_file="state.json", psk_file="site.psk")
    enc.start(through=["env", "-C", old])
    equal(fence.outcomes(enc, report), {"key": "refused", "state": "refused", "other": "worked"}, "reads")
