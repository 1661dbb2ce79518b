"""What list, why, pair and identify say about appliances, and what a receiver does for its TV."""

import re
from collections.abc import Mapping
from typing import Any

import agent
import appliance
import case
import peer
from appliance_rack import Rack
from case import equal, exits, true
from lab import Host, Lab, wait_for
from node_folder import Folder

Node = dict[str, Any]


def start(host: Host, devices: dict[str, appliance.Appliance], routes: Mapping[str, str | None]) -> Folder:
    """Runs the devices' nodes in one agent, until they all work."""
    folder = Folder(host)
    for node_id, device in devices.items():
        folder.add_device(node_id, device, routes.get(node_id))
        folder.change(
            node_id,
            node={
                "id": node_id,
                "name": node_id.replace("-", " ").title(),
                "kind": "hdmi",
                "role": "producer" if device.role == "encoder" else "consumer",
            },
        )
    folder.start()
    wait_faults(folder, len(devices), {})
    return folder


def listed(at: Folder) -> dict[str, Node]:
    return {node["id"]: node for node in exits(at.yoke("list", "--json"), 0, "list").json()}


def wait_faults(at: Folder, count: int, faults: dict[str, list[str]]) -> None:
    """Until `count` nodes are known, and exactly these have faults."""
    at.wait(
        f"the faults {faults}",
        lambda nodes: (
            len(nodes) == count
            and {node_id: node["faults"] for node_id, node in nodes.items() if node["faults"]} == faults
        ),
    )


def has(result: agent.Result, *texts: str) -> None:
    for text in texts:
        true(text in result.out + result.err, f"{text!r} in {result!r}")


# The source of each TV.
BAR = {
    "tv-1": "sky-1",
    "tv-2": "sky-1",
    "tv-3": "sky-2",
    "tv-4": "sky-2",
    "tv-5": "sky-2",
    "tv-6": "sky-3",
    "tv-7": "sky-3",
    "tv-8": None,
    "tv-9": None,
}
BROKEN = {"sky-2": ["device-offline"], "sky-3": ["no-signal"], "tv-2": ["device-offline"], "tv-8": ["device-offline"]}


def check_broken_bar(at: Folder, laptop: Host, addresses: dict[str, str]) -> None:
    nodes = listed(at)
    equal({node_id: node["device"] for node_id, node in nodes.items()}, addresses, "devices")
    equal(
        {
            node_id: (node["verdict"]["label"], node["problem"]["id"], node["problem"]["screens"])
            for node_id, node in nodes.items()
            if node["verdict"]
        },
        {
            "sky-2": ("Offline", "sky-2", 3),
            "sky-3": ("No signal", "sky-3", 2),
            "tv-2": ("Offline", "tv-2", 1),
            "tv-8": ("Offline", "tv-8", 1),
            **dict.fromkeys(("tv-3", "tv-4", "tv-5"), ("Source offline", "sky-2", 3)),
            **dict.fromkeys(("tv-6", "tv-7"), ("No signal", "sky-3", 2)),
        },
        "verdicts",
    )
    lines = {
        "tv-4": f'check sky-2 "Sky 2" at {addresses["sky-2"]}: Offline; affects 3 screens: tv-3, tv-4, tv-5',
        "tv-7": f'check sky-3 "Sky 3" at {addresses["sky-3"]}: No signal; affects 2 screens: tv-6, tv-7',
        "tv-2": f'check tv-2 "Tv 2" at {addresses["tv-2"]}: Offline; affects 1 screen: tv-2',
        "tv-8": f'check tv-8 "Tv 8" at {addresses["tv-8"]}: Offline; affects 1 screen: tv-8',
    }
    has(at.yoke("list"), "4 problems, 7 screens affected", "9 of 12 nodes online", addresses["tv-9"], *lines.values())
    for screen in "tv-7", "tv-2", "tv-8":
        has(exits(at.yoke("why", screen), 1, f"why {screen}"), lines[screen])
    # Without an agent on its host, it has to listen until it can count them.
    has(
        exits(agent.yoke(laptop, "why", "tv-4", "--psk-file", at.key_file, "--interface", "eth0"), 1, "why elsewhere"),
        lines["tv-4"],
    )
    exits(at.yoke("why", "tv-1"), 0, "why for a TV that works")
    has(exits(at.yoke("why", "sky-3"), 1, "why for a failed source"), "has no input signal", lines["tv-7"])
    has(
        exits(at.yoke("why", "sky-1"), 0, "why for a source that works"),
        "2 paired with it, 1 with a problem",
        "yoke why tv-2",
    )


def test_every_dark_tv_is_counted_and_the_box_to_check_is_named(lab: Lab) -> None:
    host, laptop = lab.host("server"), lab.host("laptop")
    rack = Rack(lab.host("rack"))
    devices = {f"sky-{n}": rack.encoder(channel=n) for n in (1, 2, 3)} | {tv: rack.decoder(channel=42) for tv in BAR}
    at = start(host, devices, BAR)
    devices["sky-3"].status = appliance.NO_SIGNAL
    for node_id in "sky-2", "tv-2", "tv-8":
        rack.unplug(devices[node_id])
    wait_faults(at, len(devices), BROKEN)
    check_broken_bar(at, laptop, {node_id: device.address for node_id, device in devices.items()})
    has(at.yoke("pair", "tv-2", "sky-1"), "saved, but not switched")
    has(exits(at.yoke("pair", "tv-7", "sky-3"), 0, "pair"), "has no input signal")

    devices["sky-3"].status = "Streaming Video"
    for node_id in "sky-2", "tv-2", "tv-8":
        rack.plug(devices[node_id])
    wait_faults(at, len(devices), {})
    for node_id in "tv-8", "tv-9":
        equal({request.method for request in devices[node_id].requests}, {"GET"}, f"requests to {node_id}")
    equal(max(device.busiest for device in devices.values()), 1, "requests at a time")


def test_why_quotes_the_error_in_a_sources_file(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    folder.add_source("sky-1", driver={"type": "jap", "host": "nowhere"})
    folder.add_screen("tv-1", "sky-1")
    folder.start()
    folder.wait("tv-1 waits", lambda nodes: nodes.get("tv-1", {}).get("state") == "pending")
    has(exits(folder.yoke("why", "tv-1"), 1, "why"), "check sky-1: Offline; affects 1 screen", 'driver.host: "nowhere"')


def start_room(lab: Lab) -> tuple[Folder, appliance.Appliance, appliance.Appliance]:
    """A transmitter and two of its receivers, of which tv-2 is a basic model. Returns the first two devices."""
    host = lab.host("server")
    rack = Rack(lab.host("rack"))
    sky, full, basic = rack.encoder(channel=1), rack.decoder(), rack.decoder(lacks=appliance.FEATURES)
    at = start(host, {"sky-1": sky, "tv-1": full, "tv-2": basic}, {"tv-1": "sky-1", "tv-2": "sky-1"})
    return at, sky, full


def test_a_receiver_keeps_its_route_and_shows_its_name(lab: Lab) -> None:
    at, _, full = start_room(lab)
    case.encoder(lab, "cam", at.host)
    case.decoder(lab, "tv-3", at.host)
    done = exits(at.yoke("pair", "tv-1", "tv-3", "cam", "--json"), 1, "pair with a stream")
    equal(
        {line["consumer"]: (line["outcome"], line["reason"]) for line in done.json()},
        {"tv-1": ("refused", "cannot-decode"), "tv-3": ("applied", "applied")},
        "results",
    )
    has(done, "can show only Just Add Power transmitters")
    equal((listed(at)["tv-1"]["pairing"]["producer"], full.commands()), ("sky-1", [1]), "the old route")

    exits(at.yoke("set", "tv-1", "name=Front door"), 0, "set")
    has(at.yoke("list"), "Front door")
    exits(at.yoke("why", "Front door"), 0, "why by the new name")
    has(
        exits(at.yoke("identify", "tv-1", "tv-2", "--for", "5"), 69, "identify"),
        'shows it:     tv-1 "Front door"',
        'cannot show:  tv-2 "Tv 2"',
        "cannot show text",
    )
    shown = next(request.body for request in full.requests if request.path == "/command/osd")
    true(b'"Front door - tv-1"' in shown, shown)
    wait_for("the name is removed", lambda: full.osd == "")


def test_a_receiver_switches_and_rotates_its_tv(lab: Lab) -> None:
    at, sky, full = start_room(lab)
    equal(listed(at)["tv-1"]["can"], ["name", "power", "rotate"], "what a receiver can do")
    equal(
        [request.path for request in full.requests if "rotate" in request.path or "cec" in request.path],
        [],
        "requests without settings",
    )
    exits(at.yoke("set", "tv-1", "volume=40"), 1, "set the volume")
    exits(at.yoke("set", "tv-1", "tv-2", "power=on", "rotate=90", "--timeout", "40"), 1, "set, which tv-2 refuses")
    wait_for("on, its input, and rotated", lambda: full.cec[:2] == ["on", "EF 82 10 00"] and full.rotation == 90)
    at.wait("tv-2 has refused both", lambda nodes: nodes["tv-2"]["can"] == ["name"])
    has(at.yoke("why", "tv-2"), "cannot switch the TV", "cannot rotate")
    exits(at.yoke("set", "tv-2", "power=off"), 1, "set on a model without CEC")

    exits(at.yoke("set", "tv-1", "power=off", "rotate="), 0, "set")
    wait_for("off and upright", lambda: (full.tv, full.rotation) == ("off", 0))
    has(exits(at.yoke("why", "tv-1"), 0, "why"), "(power=off)", "the TV is off; no problems")
    has(
        exits(at.yoke("pair", "tv-1", "sky-1"), 0, "pair"),
        'the TV is off; to switch it on, run "yoke set tv-1 power=on"',
    )
    sky.status = appliance.NO_SIGNAL
    wait_faults(at, 3, {"sky-1": ["no-signal"], "tv-2": ["power-unsupported", "rotate-unsupported"]})
    node = listed(at)["tv-1"]
    equal((node["off"], node["verdict"]["code"], node["problem"]), ("setting", "no-signal", None), "a TV that is off")
    has(at.yoke("list"), "1 problem, 1 screen affected", "(power=off)")


def test_a_receiver_without_video_is_not_active(lab: Lab) -> None:
    host = lab.host("server")
    rack = Rack(lab.host("rack"))
    sky, full, searching, starting = rack.encoder(channel=1), *(rack.decoder() for _ in range(3))
    tvs = {"tv-1": full, "tv-2": searching, "tv-3": starting}
    at = start(host, {"sky-1": sky, **tvs}, dict.fromkeys(tvs, "sky-1"))
    full.status, searching.status, starting.status = appliance.NO_SIGNAL, appliance.SEARCHING, "Starting Services"
    wait_for("the faults", lambda: all(at.nodes()[tv]["faults"] == ["no-stream"] for tv in tvs), 90)
    has(exits(at.yoke("why", "tv-2"), 1, "why"), "no-stream", appliance.SEARCHING)
    has(exits(at.yoke("why", "tv-1"), 1, "why"), "has no video", f"{full.address}: No signal; affects 1 screen")
    for tv in tvs.values():
        tv.status = "Decoding Video"
    wait_faults(at, 4, {})
    equal(full.commands(), [1], "switches")


def test_a_refused_switch_names_flexible_mode(lab: Lab) -> None:
    host = lab.host("server")
    rack = Rack(lab.host("rack"))
    sources = {f"sky-{channel}": rack.encoder(channel=channel) for channel in (1, 2)}
    tvs = {tv: rack.decoder(channel=1, flexible=appliance.Flexible(channel="refused")) for tv in ("tv-1", "tv-2")}
    at = start(host, {**sources, **tvs}, dict.fromkeys(tvs, "sky-1"))
    at.yoke("pair", "tv-1", "sky-2")
    at.yoke("unpair", "tv-2")
    wait_faults(at, 4, {tv: ["wrong-channel"] for tv in tvs})
    for tv in tvs:
        wait_for(
            f"why {tv} names the mode", lambda one=tv: re.search("status 400.*Flexible mode", at.yoke("why", one).out)
        )


def test_a_hanging_cec_command_gives_way_to_a_switch(lab: Lab) -> None:
    at, _, full = start_room(lab)
    at.wait_active("tv-1")  # or its first switch would hang instead
    peer.wait_for_listeners(8 + agent.REQUEST_S)  # unpair must not be held back during the command's 8 s
    full.trouble("silent", on="set", count=1)
    exits(at.yoke("set", "tv-1", "power=off"), 0, "set")
    wait_for("the command", lambda: full.cec)
    exits(at.yoke("unpair", "tv-1", "--wait", "idle"), 0, "unpair")
    wait_for("the command again", lambda: len(full.cec) >= 2)
    equal(
        [request.path for request in full.requests if request.method == "POST"][1:4],
        ["/command/cec/tv", "/command/channel", "/command/cec/tv"],
        "commands",
    )
    true(at.process and "did not respond" not in at.process.log(), "the switch waited for the command's timeout")
