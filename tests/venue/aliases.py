"""After a rename, the name in a node's file still selects the node."""

import json

import agent
import case
from case import equal, exits, true
from control import Control
from crowd import Crowd
from lab import Lab, wait_for
from node_folder import Folder
from panel import Line, wait_surface


def rename(node: agent.Agent, name: str, *listeners: agent.Agent) -> None:
    exits(node.yoke("set", node.id, f"name={name}"), 0, f"renaming {node.id}")
    for listener in listeners:
        listener.wait_status(f"hears {name}", lambda status: any(peer["name"] == name for peer in status["nodes"]))


def shown(screen: agent.Agent) -> object:
    return screen.saved()["pairing"]["producer"]


def test_a_script_keeps_working_after_a_rename_in_setup(lab: Lab) -> None:
    source, screen = case.encoder(lab, "sat-1", name="Satellite"), case.decoder(lab, "tv-1", name="Bar")
    control = Control(source.host).start()
    control.wait_heard("sat-1", "tv-1")
    control.call("PUT", "/sources/sat-1", {"name": "Sports"})
    control.call("PUT", "/screens/tv-1", {"name": "Patio"})
    for node, name in ((source, "Sports"), (screen, "Patio")):
        node.wait_status("is renamed", lambda status, name=name: status["self"]["name"] == name)
        node.kill()
        node.start()
    case.wait_both(source, screen)
    equal([screen.status()["self"][member] for member in ("name", "alias")], ["Patio", "Bar"], "the status")

    exits(screen.yoke("pair", "Bar", "Satellite", "--wait", "active"), 0, "pair through the status socket")
    equal(shown(screen), "sat-1", "the pairing")
    equal(
        exits(source.yoke("set", "Bar", "volume=7", "--json"), 0, "set").json()[0]["id"],
        "tv-1",
        "the screen that was set",
    )
    crowd = Crowd(lab.host("players"))
    crowd.add("tv-2", "consumer", "Player")
    crowd.update("tv-2", can=["fallback"])
    exits(source.yoke("set", "tv-2", "fallback=Satellite"), 0, "set")
    equal(crowd.nodes["tv-2"]["settings"]["fallback"][1], "sat-1", "the fallback")
    equal(
        exits(source.yoke("identify", "Bar", "--json"), 0, "identify").json()[0]["id"], "tv-1", "the identified screen"
    )
    for word, node_id in (("bar", "tv-1"), ("Satellite", "sat-1")):
        true(node_id in exits(source.yoke("why", word), 0, "why").out, f"why {word}")
    case.refused(source.yoke("unpair", "Ba*"), 64, "no known screen")
    exits(source.yoke("unpair", "Bar"), 0, "unpair")
    equal(shown(screen), None, "the pairing")

    laptop, access = lab.host("laptop"), ("--psk-file", source.key_file, "--interface", "eth0")
    monitor = laptop.spawn("snoop", [agent.YOKE, "snoop", "--media", "Satellite", "--json", *access])
    monitor.wait_log('"id":"sat-1"')
    wait_for(
        "pair by listening",
        lambda: agent.yoke(laptop, "pair", "Bar", "Satellite", *access).exit == 0 and shown(screen) == "sat-1",
    )


def test_control_accepts_an_alias_also_after_a_restart_without_the_node(lab: Lab) -> None:
    source, screen = case.encoder(lab, "sat-1", name="Satellite"), case.decoder(lab, "tv-1", name="Bar")
    rename(source, "Sports")
    rename(screen, "Patio")
    desk = lab.host("desk")
    control = Control(
        source.host, line={"listen": f"{source.host.address}:{Line.PORT}", "account": "panels", "allow": [desk.address]}
    ).start()
    control.wait_heard("sat-1", "tv-1")
    control.call("PUT", "/accounts/panels", {"role": "operator"})
    equal(
        {key: device["alias"] for key, device in control.devices().items()},
        {"sat-1": "Satellite", "tv-1": "Bar"},
        "the API",
    )

    exits(control.yoke("switch", "Bar", "--to", "Satellite"), 0, "switch")
    equal(shown(screen), "sat-1", "after the switch")
    control.call("POST", "/switch", {"screens": ["Ba*"], "source": None}, 404)
    wait_surface(control, "line")
    answer = Line(desk, source.host.address).ask("ROUTE Bar 0")
    equal(shown(screen), None, f"after the panel's switch: {answer}")

    source.stop()
    equal(control.process.end(), 0, "exit status of control")
    control.start()
    preset = control.call("PUT", "/salvos/Match", {"lines": [{"screen": "bar", "source": "Satellite"}]})
    equal([(line["screen"], line["source"]) for line in preset["lines"]], [("tv-1", "sat-1")], "the preset")


def test_a_name_that_is_given_to_another_node_moves_with_a_warning(lab: Lab) -> None:
    first, second = case.encoder(lab, "sat-1", name="Satellite"), case.encoder(lab, "sat-2", media=case.OTHER_MEDIA)
    screen = case.decoder(lab, "tv-1")
    control = Control(screen.host).start()
    rename(first, "Sports", second, screen)
    warning = 'warning: "Satellite" means sat-2, but is also the name in the file of sat-1 "Sports"'
    true(warning in exits(second.yoke("set", "sat-2", "name=Satellite"), 0, "set").err, "the warning of set")
    screen.wait_status("hears the name", lambda status: any(peer["name"] == "Satellite" for peer in status["nodes"]))
    true(warning in exits(screen.yoke("pair", "tv-1", "Satellite"), 0, "pair").err, "the warning of pair")
    equal(shown(screen), "sat-2", "after pair")
    equal(exits(screen.yoke("pair", "tv-1", "sat-1"), 0, "pair by ID").err, "", "warnings")

    control.wait_heard("sat-1", "sat-2", "tv-1")
    wait_for("control hears the name", lambda: control.devices()["sat-2"]["name"] == "Satellite")
    equal(control.switch(["tv-1"], "Satellite"), {"tv-1": "saved"}, "the switch")
    equal(shown(screen), "sat-2", "after the switch")


def test_the_nodes_of_a_folder_keep_their_aliases(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    folder.add_screen("a-1")
    folder.add_source("sat-1", node={"id": "sat-1", "name": "Satellite", "role": "producer", "kind": "hdmi"})
    folder.add_screen("tv-1", node={"id": "tv-1", "name": "Bar", "role": "consumer", "kind": "hdmi"})
    process = folder.start()
    folder.wait("all run", lambda nodes: len(nodes) == 3)
    for node_id, name in (("sat-1", "Sports"), ("tv-1", "Patio")):
        exits(folder.yoke("set", node_id, f"name={name}"), 0, "set")
    process.kill()
    folder.start()
    folder.wait(
        "aliases", lambda nodes: [nodes.get(one, {}).get("alias") for one in ("sat-1", "tv-1")] == ["Satellite", "Bar"]
    )
    exits(folder.yoke("pair", "Bar", "Satellite", "--wait", "active"), 0, "pair")
    equal(json.loads((folder.states / "tv-1.json").read_text())["pairing"]["producer"], "sat-1", "the pairing")


def test_the_alias_of_a_replaced_source_does_not_move_a_screen_back(lab: Lab) -> None:
    old, spare = case.encoder(lab, "sat", name="Satellite"), case.encoder(lab, "spare", media=case.OTHER_MEDIA)
    screen = case.decoder(lab, "tv")
    control = Control(screen.host).start()
    control.wait_heard("sat", "spare", "tv")
    rename(old, "Sports", screen)
    exits(screen.yoke("pair", "tv", "Satellite", "--wait", "active"), 0, "pair")
    wait_for("control hears the name", lambda: control.devices()["sat"]["name"] == "Sports")
    old.stop()
    control.wait_heard("sat", heard=False)
    control.call("PUT", "/sources/spare", {"replaces": "sat"})
    wait_for("the screen follows", lambda: shown(screen) == "spare")
    screen.wait_status(
        "hears the name",
        lambda status: any((peer["id"], peer["name"]) == ("spare", "Sports") for peer in status["nodes"]),
    )
    case.refused(screen.yoke("pair", "tv", "Satellite"), 64, "file of sat,", "replaced by spare")
    equal(shown(screen), "spare", "after the refusal")

    spare.stop()
    spare.config["node"]["name"] = "Satellite"
    spare.write_config()
    spare.start()
    wait_for("the alias selects the replacement", lambda: screen.yoke("pair", "tv", "Satellite").exit == 0)
    equal(shown(screen), "spare", "after the remedy")


def test_set_tells_the_alias_of_a_screen_from_the_name_of_a_source(lab: Lab) -> None:
    source, screen = case.encoder(lab, "pc"), case.decoder(lab, "tv", name="Front")
    rename(screen, "Door", source)
    rename(source, "Front", screen)
    done = exits(screen.yoke("set", "Front", "volume=5", "--json"), 0, "a setting for screens")
    equal((done.json()[0]["id"], done.err), ("tv", ""), "the node and the warnings")
    done = exits(screen.yoke("set", "Front", "name=Laptop", "--json"), 0, "a rename")
    equal(done.json()[0]["id"], "pc", "the renamed node")
    true('warning: "Front" means pc, but is also the name in the file of tv "Door"' in done.err, done.err)


def test_why_finds_the_source_whose_name_was_taken_for_an_id(lab: Lab) -> None:
    screens = {"Satellite": case.decoder(lab, "tv-1"), "sports": case.decoder(lab, "tv-2")}
    for word, screen in screens.items():
        case.refused(screen.yoke("pair", screen.id, word, "--timeout", "1"), 69, "unknown source")
        true("offline" in exits(screen.yoke("pair", screen.id, word, "--blind"), 0, "pair").err, "the warning")
        equal(shown(screen), word, "the pairing")
    rename(case.encoder(lab, "sat", name="Satellite"), "Sports", *screens.values())
    for screen in screens.values():
        said = exits(screen.yoke("why", screen.id), 1, "why").out
        true('a name of sat "Sports"' in said and f"next: yoke pair {screen.id} sat" in said, said)


def test_a_source_whose_media_leave_no_room_for_a_name_is_told_so(lab: Lab) -> None:
    source = case.encoder(lab, "sat", media={"of": "x" * 700})
    true("shorten its media" in exits(source.yoke("set", "sat", "name=Sports"), 1, "set").err, "the remedy")
    true("shorten its media" in exits(source.yoke("set", "sat"), 0, "show").out, "the remedy beside the settings")
