"""Agents and tools of release 9424c83, which know nothing of relays."""

import agent
import case
from campus import ROUTED_MEDIA, Campus
from case import equal, true
from old_nodes import released_yoke, start_with


def test_released_agents_take_part_unchanged(lab):
    campus = Campus(lab)
    old_yoke = released_yoke(lab)
    campus.start_relays()
    source = start_with(
        old_yoke, case.encoder(lab, "old-source", campus["centre"].host("old-source"), media=ROUTED_MEDIA, start=False)
    )
    screen = start_with(old_yoke, case.decoder(lab, "old-screen", campus["hall-1"].host("old-screen"), start=False))
    new = case.decoder(lab, "new-screen", campus["hall-2"].host("new-screen"))
    for first, second in ((source, screen), (source, new), (screen, new)):
        case.wait_both(first, second)
    true("can" not in screen.status()["self"], "the release's agent is running")
    monitor = screen.host.spawn_listener(
        "snoop", [old_yoke, "snoop", "--check", "--for", "8", "--config", screen.config_file], agent.GROUP
    )

    done = screen.host.call(
        [
            old_yoke,
            "pair",
            "new-screen",
            "old-source",
            "--wait",
            "active",
            "--timeout",
            "40",
            "--config",
            screen.config_file,
        ]
    )
    equal(done.returncode, 0, f"the release's pair: {done.stderr}")
    case.pair(new, "old-screen", "old-source")
    equal(monitor.wait(), 0, f"the release's conformance check: {monitor.log()}")
    for node in (source, screen):
        equal({reason: count for reason, count in case.drops(node).items() if count}, {}, f"drops of {node.id}")

    new.stop()  # only the release's agent can re-issue
    campus["hall-1"].cut()
    equal(source.yoke("unpair", "old-screen", "--timeout", "1").exit, 69, "a switch across the cut")
    campus["hall-1"].mend()
    screen.wait_shows(None)


def test_released_agents_ignore_the_relays_event(lab):
    campus = Campus(lab, ("centre", "hall-1"))
    old_yoke = released_yoke(lab)
    campus.start_relays(star=True)
    source = start_with(
        old_yoke, case.encoder(lab, "old-source", campus["centre"].host("old-source"), media=ROUTED_MEDIA, start=False)
    )
    screen = start_with(old_yoke, case.decoder(lab, "old-screen", campus["hall-1"].host("old-screen"), start=False))
    case.wait_both(source, screen)
    campus["centre"].peer("listener").wait("two events", "evt", where=lambda body: body["event"] == "network", count=2)
    case.pair(source, "old-screen", "old-source")
    for node, other in ((source, screen), (screen, source)):
        equal(
            {known["id"] for known in node.status()["nodes"]} - {node.id}, {other.id}, f"the nodes that {node.id} knows"
        )
        equal({reason: count for reason, count in case.drops(node).items() if count}, {}, f"drops of {node.id}")
