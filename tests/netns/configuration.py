"""That an agent and its --check refuse a wrong configuration; tests/unit/config/test_config.c has what is wrong."""

import agent
import case
from case import true


def refused(lab, role, changes, *words):
    """The configuration with these members is refused, and the message names these words."""
    made = case.offline(lab, role).commission()
    made.config.update(changes)
    made.write_config()
    for result in (case.run_agent(made), case.run_agent(made, "--check")):
        case.refused(result, 78, made.config_file, *words)


def test_an_unknown_driver_member_is_refused_with_its_place(lab):
    refused(lab, "consumer", {"driver": {"type": "igmp", "comand": ["x"]}}, "driver.comand", "command")


def test_igmp_media_on_the_control_group_is_refused(lab):
    refused(lab, "producer", {"driver": {"type": "igmp"}, "media": {"group": agent.GROUP, "port": 5004}},
            "media.group", agent.GROUP)


def test_relative_paths_are_beside_the_configuration(lab):
    """Under a service manager a program starts in another folder than by hand."""
    made = case.offline(lab)
    made.config.update({"psk_file": "site.psk", "state_file": "own.json"})
    made.write_config()
    (made.dir / "site.psk").write_bytes(agent.KEY)
    (made.dir / "site.psk").chmod(0o600)
    made.host.run(["sh", "-c", f"cd {made.dir} && {agent.QUOTED_YOKE} agent --config agent.json --commission --blind"])
    true((made.dir / "own.json").exists(), "the state is beside the configuration")
    made.host.run(["sh", "-c", f"cd / && {agent.QUOTED_YOKE} agent --config {made.config_file} --check"])


def test_a_check_names_what_this_host_does_not_have(lab):
    made = case.offline(lab).commission()
    state = made.state_file
    for driver, words in (({"interface": "eth9"}, ['"eth9"', "does not exist"]),
                          ({"command": ["no-such-player", "{group}"]}, ["driver.command[0]", '"no-such-player"']),
                          ({"command": ["sleep 1000"]}, ["driver.command[0]", '"sleep 1000"', "spaces"]),
                          ({"command": ["sleep", "1000"]}, [])):
        made.config["driver"] = {"type": "igmp", **driver}
        made.write_config()
        done = case.exits(case.run_agent(made, "--check"), 0, "a check")
        true(all(word in done.err for word in words) and bool(done.err) == bool(words), f"{driver}: {done}")
        true(all(line.startswith("yoke agent: warning: ") for line in done.err.splitlines()), f"{driver}: {done}")
    made.host.run(["mount", "--bind", state, state])
    true("is a mount point" in case.run_agent(made, "--check").err, "a state that is mounted")
    for words in ("--help", f"agent --check --config {made.config_file}"):
        done = made.host.call(["sh", "-c", f"{agent.QUOTED_YOKE} {words} >/dev/full"])
        true(done.returncode == 70 and "standard output: cannot be written (No space left" in done.stderr, f"{words}: {done}")
    made.start(wait=False).process.wait_log("is a mount point; mount its directory")


def test_no_path_of_a_configuration_commands_the_terminal(lab):
    """Root commissions what another user may have written."""
    made = case.offline(lab)
    made.config["state_file"] = str(made.dir / "\x1b]0;evil\x07\x9b2J\u202e.json")
    made.write_config()
    for option, status in (("--commission --blind", 0), ("--commission --blind", 73), ("--check", 0)):
        done = case.exits(case.run_agent(made, *option.split()), status, option)
        true(not any(character in done.out + done.err for character in "\x1b\x07\x9b\u202e"), f"{option}: {done.out + done.err!r}")
        true(option == "--check" or "\\x1b]0;evil" in done.err, f"{option} names it: {done.err!r}")
