"""yoke pair --wall between real agents, with simulated screens and with Just Add Power receivers."""

import json
import re
import signal

import agent
import case
from appliance_rack import Rack
from case import equal, exits, true
from control import Control
from installer import Installer
from lab import wait_for

WALL = {"tv-1": [2, 2, 1, 1], "tv-2": [2, 2, 1, 2], "tv-3": [2, 2, 2, 1], "tv-10": [2, 2, 2, 2]}
WAIT = ("--wait", "active", "--timeout", "60")


def site(lab, *names):
    desk = case.encoder(lab, "sat")
    screens = [case.decoder(lab, name) for name in names]
    for screen in screens:
        case.wait_both(desk, screen)
    return desk, *screens


def wait_pictures(screen, *wanted):
    """Until the driver of this process has been given exactly these tiles, in order."""
    wait_for(
        f"{screen.id} has shown {wanted}",
        lambda: tuple(re.findall(r"picture: (?:tile )?(.*)", screen.process.log())) == wanted,
    )


def tiles(at):
    return {node["id"]: node["tile"] for node in exits(at.yoke("list", "--json"), 0, "list").json() if "tile" in node}


def has(result, *texts):
    for text in texts:
        true(text in result.out + result.err, f"{text!r} in {result!r}")


def test_a_wall_changes_without_a_whole_picture_and_any_switch_ends_it(lab):
    desk, first, second, third, last = site(lab, *WALL)
    case.wait_both(desk, case.encoder(lab, "news", media=case.OTHER_MEDIA))
    snoop = desk.host.spawn_listener(
        "snoop",
        [agent.YOKE, "snoop", "--check", "--record", lab.dir / "wall.pcap", "--config", desk.config_file],
        agent.GROUP,
    )
    exits(desk.yoke("set", "tv-*", "bezel=12,20"), 0, "set")
    done = exits(desk.yoke("pair", "tv-*", "sat", "--wall", "2x2", "--json", *WAIT), 0, "pair")
    equal({line["consumer"]: line["tile"] for line in done.json()}, WALL, "the results")
    has(
        exits(first.yoke("set", "tv-1"), 0, "show"),
        "tv-1: bezel=12,20 (supports bezel, captions, message, mute, name, power, rotate, volume)",
    )
    has(
        exits(desk.yoke("pair", "tv-*", "news", "--wall", "2x2", *WAIT), 0, "another source"),
        "as row 2, column 2 of a 2x2 wall",
    )
    exits(desk.yoke("pair", "tv-*", "news", "--wall", "1x4", *WAIT), 0, "another layout")
    wait_pictures(last, "2x2:2,2, bezel 12,20", "1x4:1,4, bezel 12,20")
    wait_for("the list has the wall", lambda: [tile[:2] for tile in tiles(desk).values()] == [[1, 4]] * 4)
    has(exits(desk.yoke("why", "tv-1"), 0, "why"), "ok      wall      row 1, column 1 of a 1x4 wall")

    exits(desk.yoke("set", "tv-3", "power=off"), 0, "off")
    wait_for("why names it", lambda: "row 1, column 3 (tv-3) is off\n" in desk.yoke("why", "tv-1").out)
    listed = desk.yoke("list").out
    equal((listed.count("the wall is incomplete"), "problem" in listed), (3, False), listed)

    case.pair(desk, "tv-2", "news")
    exits(desk.yoke("unpair", "tv-3"), 0, "unpair")
    wait_pictures(second, "2x2:1,2, bezel 12,20", "1x4:1,2, bezel 12,20", "whole")
    wait_pictures(third, "2x2:2,1, bezel 12,20", "1x4:1,3, bezel 12,20", "whole")
    wait_for("the list has the rest", lambda: set(tiles(desk)) == {"tv-1", "tv-10"})
    has(
        desk.yoke("why", "tv-1"),
        "row 1, column 2 is missing; row 1, column 3 is missing",
        "tv-1: warning: the video wall is incomplete",
    )
    has(desk.yoke("list"), "1 problem, 2 screens affected", "check the 1x4 video wall with tv-1: 2 tiles are missing")
    equal(
        [node["id"] for node in desk.yoke("list", "--json").json() if node.get("wall_incomplete")],
        ["tv-1", "tv-10"],
        "in JSON",
    )
    snoop.signal(signal.SIGINT)
    equal(snoop.wait(), 0, f"snoop --check: {snoop.log()[-2000:]}")
    frames = exits(desk.yoke("snoop", "--read", lab.dir / "wall.pcap"), 0, "snoop").out.splitlines()
    last_of = {name: [line for line in frames if f'"{name}": simulated' in line][-1] for name in ("tv-2", "tv-10")}
    true(
        "tile=1x4:1,4@" in last_of["tv-10"] and "tile=" not in last_of["tv-2"],
        f"snoop shows only tiles in force: {last_of}",
    )


def test_a_wall_survives_a_power_cut_and_an_offline_screen_can_join_later(lab):
    desk, left, right = site(lab, "left", "right")
    right.stop()
    desk.wait_status("hears the goodbye", lambda status: '"gone": true' in json.dumps(status))
    done = desk.yoke("pair", "left", "right", "sat", "--wall", "1x2", "--json")
    case.refused(done, 69, "right: offline", "--blind")
    equal(
        [(line["consumer"], line["outcome"], line["reason"]) for line in done.json()],
        [("right", "refused", "offline")],
        "results",
    )
    equal((left.saved()["pairing"]["producer"], left.status()["self"]["settings"]), (None, {}), "the other screen")

    exits(desk.yoke("pair", "left", "right", "sat", "--wall", "1x2", "--blind", "--timeout", "0.5"), 69, "pair --blind")
    wait_pictures(left, "1x2:1,1, bezel 0,0")
    wait_pictures(right.start(), "1x2:1,2, bezel 0,0")
    wait_for("the tile is saved", lambda: "right" in tiles(desk))
    right.stop()
    wait_for("why names it", lambda: "row 1, column 2 (right) is offline" in desk.yoke("why", "left").out)
    listed = desk.yoke("list").out
    equal((listed.count("the wall is incomplete"), "1 problem, 1 screen affected" in listed), (1, True), listed)
    for node in (desk, left):
        node.kill()
    wait_pictures(left.start(), "1x2:1,1, bezel 0,0")
    wait_pictures(right.start(), "1x2:1,2, bezel 0,0")


def test_a_wall_that_cannot_be_made_changes_nothing(lab):
    desk, first, second = site(lab, "tv-1", "tv-2")
    case.wait_both(desk, case.decoder(lab, "external", driver={"type": "igmp"}))
    case.wait_both(desk, case.decoder(lab, "named", name="Left"))
    case.join(lab, lab.host("old"), "old", "consumer")
    desk.wait_hears("old")
    for words, status, text in (
        (("tv-*", "sat", "--wall", "2x2"), 64, "needs 4 screens, but 2 are selected (tv-1, tv-2)"),
        (("tv-1", "tv-2", "--wall", "1x2"), 64, "needs 2 screens, but 1 is selected"),
        (("named", "Left", "sat", "--wall", "1x2"), 64, "named is listed twice"),
        (("tv-1", "sat", "--wall", "1x1"), 64, "ROWSxCOLUMNS"),
        (("tv-*", "sat", "--wall", "17x1"), 64, "ROWSxCOLUMNS"),
        (("tv-1", "tv-22", "sat", "--wall", "1x2"), 69, "did you mean tv-2"),
        (("tv-1", "old", "sat", "--wall", "1x2"), 1, "old: does not support video walls"),
        (("tv-1", "external", "sat", "--wall", "1x2"), 1, "external player"),
    ):
        case.refused(desk.yoke("pair", *words), status, text)
    case.refused(desk.yoke("set", "tv-1", "tile=2x2:1,1@1.00000000"), 64, "--wall")
    case.refused(desk.yoke("set", "tv-1", "bezel=251,0"), 64, "250")
    for screen in (first, second):
        equal((screen.saved()["pairing"]["version"][0], screen.status()["self"]["settings"]), (0, {}), screen.id)


def wall_commands(box):
    return [
        request.path.rsplit("/", 1)[1] for request in box.requests if request.path.startswith("/command/videowall/")
    ]


def test_receivers_form_a_wall_only_if_enabled(lab):
    server, rack = Installer(lab), Rack(lab.host("rack"))
    sky, left, right, spare = rack.encoder(channel=1), rack.decoder(channel=1), rack.decoder(channel=1), rack.decoder()
    right.layout = [3, 3, 2, 2]  # made by hand

    def sheet(cell):
        return f"id,host,Video wall\nsky,{sky.address},\nleft,{left.address},yes\nright,{right.address},{cell}\n"

    case.refused(server.yoke("add", "--csv", server.write_sheet(sheet("left"))), 78, "row 4, column C (video_wall)")
    server.add_sheet(sheet(""))
    server.wait_showing({"left": "sky", "right": "sky"})
    case.refused(server.yoke("pair", "left", "right", "sky", "--wall", "1x2"), 1, "right: ", "video_wall")
    equal((wall_commands(left), wall_commands(right)), ([], []), "commands before there is a wall")

    right.layout = [1, 1, 1, 1]
    has(server.add_sheet(sheet("x")), "updated: right, video walls enabled")
    wait_for("it can", lambda: "tile" in server.nodes()["right"]["can"])
    server.succeed("set", "left", "right", "bezel=12,20", "rotate=180", "--timeout", "60")
    server.succeed("pair", "left", "right", "sky", "--wall", "1x2", *WAIT)
    equal((left.layout, right.layout), ([1, 2, 1, 1], [1, 2, 1, 2]), "the layouts of active receivers")
    wanted = ({"ow": 1012, "oh": 1020, "vw": 1000, "vh": 1000}, 180)
    wait_for(
        "the wall",
        lambda: (
            [(box.layout, box.bezel, box.rotation) for box in (left, right)]
            == [([1, 2, 1, 1], *wanted), ([1, 2, 1, 2], *wanted)]
        ),
    )
    left.layout, left.bezel, left.rotation = [1, 1, 1, 1], None, 0  # as after a factory reset
    server.succeed("pair", "left", "right", "sky", "--wall", "1x2", *WAIT)
    wait_for("the repair", lambda: (left.layout, left.bezel, left.rotation) == ([1, 2, 1, 1], *wanted))
    server.succeed("pair", "left", "sky", *WAIT)
    equal(left.layout, [1, 1, 1, 1], "the whole picture")
    equal(sorted(wall_commands(right)), ["bezel", "clockwise", "layout"], "what was written")

    server.succeed("replace", "right", "--host", spare.address)
    wait_for(
        "the new receiver has the tile", lambda: (spare.layout, spare.bezel, spare.rotation) == ([1, 2, 1, 2], *wanted)
    )


def test_a_receiver_that_ignores_or_lacks_the_layout_says_so(lab):
    server, rack = Installer(lab), Rack(lab.host("rack"))
    sky, good, stuck = rack.encoder(channel=1), rack.decoder(channel=1), rack.decoder(channel=1)
    plain = rack.decoder(channel=1, lacks=["layout"])
    case.refused(server.yoke("add", "appliance", "sky", "--host", sky.address, "--video-wall"), 64, "is a transmitter")
    server.add_sheet(
        f"id,host,video_wall\nsky,{sky.address},no\nstuck,{stuck.address},yes\nplain,{plain.address},yes\n"
    )
    server.succeed("add", "appliance", "good", "--host", good.address, "--video-wall")
    for words, text in (
        ("sky --video-wall", "does not apply"),
        ("sky --audio hdmi", "does not apply"),
        ("sky --audio-channel 10000", "use 0 to 9999"),
        ("plain --switching basic", "use unified or flexible"),
        ("plain --power cec", "does not apply"),
    ):
        case.refused(server.yoke("change", *words.split()), 64, text)
    wait_for("the model has refused", lambda: "tile" not in server.nodes()["plain"]["can"])
    case.refused(server.yoke("pair", "good", "plain", "sky", "--wall", "1x2"), 1, "its model has none")
    stuck.trouble("stuck", on="set")
    server.succeed("pair", "good", "stuck", "sky", "--wall", "1x2", "--timeout", "60")
    wait_for("the fault", lambda: server.nodes()["stuck"]["faults"] == ["wall-failed"])
    has(exits(server.yoke("why", "stuck"), 1, "why"), "[wall-failed]")
    has(server.yoke("why", "good"), "row 1, column 2 (stuck) has a fault")


def test_a_replaced_tile_returns_with_the_whole_picture_and_without_its_name(lab):
    desk, _, old, _ = site(lab, "left", "right", "spare")
    control = Control(desk.host).start()
    control.wait_heard("sat", "left", "right", "spare")
    control.call("PUT", "/screens/right", {"name": "Patio"})
    control.call("POST", "/switch", {"screens": ["left", "right"], "source": "sat", "wall": "1x2"})
    old.wait_status("has its name", lambda status: status["self"]["name"] == "Patio")
    wait_for("the wall", lambda: sorted(tiles(desk)) == ["left", "right"])
    old.stop()
    control.wait_heard("right", heard=False)
    control.call("PUT", "/screens/spare", {"replaces": "right"})
    old.start()
    old.wait_status("has lost its name", lambda status: status["self"]["name"] == "right")
    wait_for("only the wall has tiles", lambda: sorted(tiles(desk)) == ["left", "spare"], explain=lambda: tiles(desk))
    equal([wall["screens"] for wall in control.call("GET", "/state")["walls"]], [["left", "spare"]], "the walls")
