"""Real pictures across a router, set up with the commands of the manual."""

import json
import os
import shlex
import shutil

import agent
import case
import manual
import smcroute
from box import Box
from campus import Campus
from case import equal, exits, true
from control import Control
from encoding import need_encoder
from lab import wait_for
from screen import Screen, make_displays_private, make_picture, need_everything

PAGE = "docs/install/media-across-routers.md"
TEST_PICTURE_COLOURS = 12


def open_campus(lab, *names):
    need_everything()
    need_encoder()
    make_displays_private()
    return Campus(lab, *names)


def joined_box(lab, network, name):
    box = Box(lab, name, network.host(name))
    shutil.copytree("/etc/alternatives", box.etc.parent / "alternatives", symlinks=True)  # FFmpeg's libraries need them
    box.write("site.psk", agent.KEY, 0o600)
    box.write("site.json", {"network": {"interface": "eth0"}, "psk_file": "/etc/yoke/site.psk"})
    return box


def start_node(box, node_id):
    """Stands in for systemd."""
    node = agent.Agent(box.host, node_id, "producer", psk=False)
    node.config_file, node.state_file = f"/etc/yoke/{node_id}.json", box.state / f"{node_id}.json"
    return node.start()


def run_add(box, line):
    _, *words = shlex.split(line)
    exits(box.yoke(*words, "--no-service"), 0, line)
    return start_node(box, words[2])


def start_film(lab, network, node_id, colour, media, **members):
    film = make_picture(lab.dir / f"{node_id}.ts", colour, "-an", seconds=2)
    driver = {"type": "igmp", "interface": "eth0", "source": f"file:{film}", "size": "320x180", **members}
    return case.encoder(lab, node_id, network.host(node_id), media=media, driver=driver)


def start_screen(lab, network):
    screen = Screen(lab, has_agent=True, host=network.host("screen"))
    return screen, case.decoder(
        lab, "screen-1", screen.host, driver={"type": "igmp", "interface": "eth0", "player": "screen"}
    )


def keep(screen, name):
    if "YOKE_PICTURES" in os.environ:
        screen.eye.save(f"{os.environ['YOKE_PICTURES']}/{name}.png")


def wait_test_picture(screen):
    wait_for("the test picture", lambda: screen.eye.colours() >= TEST_PICTURE_COLOURS, explain=screen.eye.colours)
    first = screen.eye.picture()
    wait_for("the picture moves", lambda: screen.eye.picture() != first)


def test_a_picture_crosses_a_router_only_with_a_ttl(lab):
    campus = open_campus(lab)
    read_routes = smcroute.start(campus, manual.blocks(PAGE, "Routed multicast", "ini")[0])
    campus.start_relays()
    stage = run_add(joined_box(lab, campus["centre"], "stage"), manual.blocks(PAGE, "Routed multicast")[0])
    far = start_film(lab, campus["centre"], "far", "blue", case.MEDIA)
    near = start_film(lab, campus["hall-1"], "near", "red", case.MEDIA)
    screen, tv = start_screen(lab, campus["hall-1"])
    control = Control(campus["hall-2"].host("control")).start()
    for source in (stage, far, near):
        source.wait_state("active")
    control.wait_heard("stage", "far", "near", "screen-1")

    equal(control.switch(["screen-1"], "stage"), {"screen-1": "saved"}, "the routed source")
    wait_test_picture(screen)
    tv.wait_state("active")
    keep(screen, "routed")
    true(
        smcroute.packets(read_routes(), stage.status()["self"]["media"]["group"]) > 0,
        f"smcroute's routes: {read_routes()}",
    )

    campus.broker.process.end()
    tv.wait_status(
        "the source has timed out",
        lambda status: not any(node["live"] for node in status["nodes"] if node["id"] == "stage"),
    )
    wait_test_picture(screen)
    campus.broker.start()
    control.wait_heard("stage", "far", "near", "screen-1")
    tv.wait_hears("far")

    control.switch(["screen-1"], "near")
    start = screen.eye.wait("red")
    screen.eye.wait_moving()
    equal(control.switch(["screen-1"], "far"), {"screen-1": "refused"}, "the source with TTL 1")
    equal(screen.eye.seen_since(start), ["red"], "the router forwards nothing with TTL 1")

    exits(far.yoke("pair", "screen-1", "far"), 0, "pair")
    equal(tv.wait_state("error")["self"]["faults"], ["other-network"], "faults")
    wait_for("the near source's picture goes", lambda: screen.eye.now() != "red")
    screen.eye.wait_ink(lambda ink: ink > 50)
    keep(screen, "other-network")
    true(case.MEDIA["group"] not in screen.host.memberships(), "the screen has left the group")

    near.stop()
    far.stop()
    far.config["media"] = {**case.MEDIA, "ttl": 2}
    far.write_config()
    far.start()
    screen.eye.wait("blue")
    screen.eye.wait_moving()


def test_an_srt_tie_line_carries_a_picture_and_is_switched_like_a_screen(lab):
    case.need_program("srt-live-transmit")
    campus = open_campus(lab, ("centre", "hall-1"))
    add, start = manual.blocks(PAGE, "An SRT tie line")
    receiver = run_add(joined_box(lab, campus["hall-1"], "receiver"), add)
    screen, tv = start_screen(lab, campus["hall-1"])
    start_film(lab, campus["centre"], "stage", "red", case.MEDIA, encrypt=False)
    start_film(lab, campus["centre"], "news", "blue", case.OTHER_MEDIA, encrypt=False)
    box = joined_box(lab, campus["centre"], "sender")
    box.write("to-hall.json", json.loads(manual.blocks(PAGE, "An SRT tie line", "json")[0]))
    commission, pair = (shlex.split(line)[1:] for line in start.splitlines() if line.startswith("yoke "))
    exits(box.yoke(*commission), 0, "commission")
    sender = start_node(box, "to-hall")
    sender.wait_hears("stage")
    tv.wait_hears("from-centre")
    case.pair(tv, "screen-1", "from-centre", wait="applied")

    exits(box.yoke(*pair), 0, "pair")
    screen.eye.wait("red")
    screen.eye.wait_moving()
    keep(screen, "srt")
    exits(box.yoke("pair", "to-hall", "news"), 0, "pair")
    screen.eye.wait("blue")
    screen.eye.wait_moving()
    for node in (sender, receiver, tv):
        node.wait_state("active")
    exits(box.yoke("unpair", "to-hall"), 0, "unpair")
    receiver.wait_state("error")
