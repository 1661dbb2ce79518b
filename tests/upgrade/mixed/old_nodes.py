"""Nodes and tools of release 9424c83 in a site that uses settings."""

import functools
import json

import agent
import case
import history
from case import equal, exits, true
from lab import wait_for


def released_yoke(lab, version="0.1.0"):
    return history.unpack(history.COMMITS[version], lab.dir / version)


def repeat_for_later_releases(module):
    """Each test of the module has a parameter `version`. This adds a test for each release after its default."""
    versions = list(history.COMMITS)
    for name, test in [(name, test) for name, test in module.items() if name.startswith("test_")]:
        for version in versions[versions.index(test.__defaults__[0]) + 1 :]:
            module[f"{name}_with_{history.COMMITS[version]}"] = functools.update_wrapper(
                functools.partial(test, version=version), test
            )


def start_with(program, node):
    current, agent.YOKE = agent.YOKE, program
    try:
        return node.start()
    finally:
        agent.YOKE = current


def test_old_nodes_and_tools_keep_working(lab):
    old_yoke = released_yoke(lab)
    old_source = start_with(old_yoke, case.encoder(lab, "old-source", start=False))
    old_screen = start_with(old_yoke, case.decoder(lab, "old-screen", start=False))
    source, screen = case.encoder(lab, "source", media=case.OTHER_MEDIA), case.decoder(lab, "screen")
    for node in (old_source, old_screen, source):
        case.wait_both(node, screen)
    case.wait_both(old_screen, source)
    true("can" not in old_screen.status()["self"], "the release's agent is running")

    name = "\N{TELEVISION}" * 64
    done = exits(
        screen.yoke("set", "screen", "old-screen", "power=on", "volume=40", "mute=on", "rotate=90", "--json"), 1, "set"
    )
    equal([line["outcome"] for line in done.json()], ["saved", "upgrade"], "outcomes")
    exits(screen.yoke("set", "screen", f"name={name}"), 0, "the longest name")

    def old_tool(*words):
        done = old_screen.host.call([old_yoke, *words, "--config", old_screen.config_file, "--json"])
        equal(done.returncode, 0, f"the release's {words[0]}: {done.stderr}")
        return [json.loads(line) for line in done.stdout.splitlines()]

    old_tool("pair", "screen", "old-source", "--wait", "active")
    case.pair(screen, "old-screen", "source")
    true(name in [line.get("name") for line in old_tool("list")], "the release lists the new name")
    equal(screen.status()["self"]["settings"]["volume"][1], 40, "a switch by the release keeps the settings")
    for node in (old_source, old_screen):
        equal({reason: count for reason, count in case.drops(node).items() if reason != "dup" and count}, {}, "drops")

    screen.stop()
    start_with(old_yoke, screen).wait_shows("old-source")  # a downgrade ignores the settings file


def test_old_nodes_accept_the_reports_of_a_failing_card(lab):
    old_yoke, observer = released_yoke(lab, "0.2.0"), case.observe(lab)
    old, screen = start_with(old_yoke, case.encoder(lab, start=False)), case.decoder(lab)
    case.wait_both(old, screen)

    def wait_listed(is_live):
        def listed():
            done = old.host.call([old_yoke, "list", "--config", old.config_file, "--json"])
            return [line["live"] for line in map(json.loads, done.stdout.splitlines()) if line.get("id") == "dec"]

        wait_for(f"the release lists the screen as live: {is_live}", lambda: listed() == [is_live])

    screen.host.run(["mount", "--bind", "-o", "ro", screen.state_dir, screen.state_dir])
    exits(screen.yoke("pair", "dec", "enc", "--timeout", "1"), 69, "pair")
    observer.wait("the fault", "ann", "dec", lambda body: "state-not-saved" in body.get("faults", []), count=2)
    wait_listed(True)
    screen.stop()
    screen.start(wait=False)
    observer.wait("the report", "evt", None, lambda body: body["event"] == "cannot-save", count=2)
    wait_listed(False)
    screen.host.run(["mount", "-o", "remount,bind,rw", screen.state_dir])
    screen.wait_shows("enc")
    wait_listed(True)
    equal({reason: count for reason, count in case.drops(old).items() if reason != "dup" and count}, {}, "drops")


def test_the_released_tool_ends_a_wall_and_an_old_screen_cannot_join_one(lab):
    old_yoke = released_yoke(lab)
    old = start_with(old_yoke, case.decoder(lab, "old", start=False))
    source, left, right = case.encoder(lab, "source"), case.decoder(lab, "left"), case.decoder(lab, "right")
    for node in (old, left, right):
        case.wait_both(source, node)
    case.refused(source.yoke("pair", "left", "old", "source", "--wall", "1x2"), 1, "old: is too old for video walls")
    equal(left.saved()["pairing"]["producer"], None, "the other screen's pairing")

    exits(
        source.yoke("pair", "left", "right", "source", "--wall", "1x2", "--wait", "active", "--timeout", "60"),
        0,
        "pair",
    )
    done = old.host.call(
        [old_yoke, "pair", "left", "source", "--wait", "active", "--timeout", "60", "--config", old.config_file]
    )
    equal(done.returncode, 0, f"the release's pair with the same source: {done.stderr}")
    left.process.wait_log("picture: whole")
    equal([node.status()["self"].get("tile") for node in (left, right)], [None, [1, 2, 1, 2]], "the tiles")
    equal({reason: count for reason, count in case.drops(old).items() if reason != "dup" and count}, {}, "drops")
