"""State files as the agent uses them: refused, named, and left exactly as they were; tests/unit/config/test_state.c has
what is wrong with them."""

import os

import agent
import case
from case import equal, exits, true

GOOD = agent.state_text(1796018523000000000, "enc", [7, "op-0123456789abcdef"])


def snapshot(path):
    """All that tells whether a file was touched."""
    about = os.lstat(path)
    content = path.read_bytes() if os.path.isfile(path) else None
    return about.st_ino, about.st_mode, about.st_mtime_ns, about.st_size, content


def test_a_corrupt_state_is_refused_and_left_alone(lab):
    """By a start, a check and a commission."""
    made = case.offline(lab)
    made.state_file.write_bytes(GOOD)
    made.state_file.chmod(0o600)
    exits(case.run_agent(made, "--check"), 0, "the good one is good")
    made.state_file.write_bytes(GOOD[:-1])
    before = snapshot(made.state_file)
    case.refused(case.run_agent(made), 78, made.state_file)
    case.refused(case.run_agent(made, "--check"), 78, made.state_file)
    exits(case.run_agent(made, "--commission", "--blind"), 73, "commission over a state")
    equal(snapshot(made.state_file), before, "the file afterwards")
    equal(set(os.listdir(made.state_dir)) - {"state.json.lock"}, {"state.json"}, "files in the state directory")


def test_a_missing_state_needs_commissioning(lab):
    made = case.offline(lab)
    remedy = f"yoke agent --config {made.config_file} --commission"
    case.refused(case.run_agent(made), 78, made.state_file, remedy)
    case.refused(case.run_agent(made, "--check"), 78, made.state_file, remedy)
    true(not made.state_file.exists(), "nothing was made")
    exits(case.run_agent(made, "--commission", "--blind"), 0, "commission")
    equal(made.saved()["pairing"], {"producer": None, "version": [0, ""]}, "fresh state")
    equal(made.state_file.stat().st_mode & 0o777, 0o600, "its mode")
    before = snapshot(made.state_file)
    case.refused(case.run_agent(made, "--commission", "--blind"), 73, made.state_file)
    equal(snapshot(made.state_file), before, "the file after a second commission")
    exits(case.run_agent(made, "--check"), 0, "check")


def test_check_touches_nothing(lab):
    made = case.offline(lab).commission()
    before = {p: snapshot(p) for p in made.dir.rglob("*") if p.is_file()}
    done = exits(case.run_agent(made, "--check"), 0, "check")
    case.within(done.elapsed_s, 20, "check does not wait for anything")
    equal({p: snapshot(p) for p in made.dir.rglob("*") if p.is_file()}, before, "files")
    made.start()
    exits(case.run_agent(made, "--check"), 0, "check beside the running agent")
