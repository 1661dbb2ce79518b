"""yoke set, between real agents and without a control server."""

import json
import pathlib

import case
from appliance_rack import Rack
from case import equal, exits, true
from installer import Installer
from lab import wait_for

ALL = ("power=off", "volume=40", "mute=on", "rotate=90")


def settings_file(node):
    return pathlib.Path(f"{node.state_file}.settings")


def values(entries):
    return {key: value for key, (_, value) in (entries or {}).items()}


def wait_settings(node, wanted):
    node.wait_status(f"has {wanted}", lambda status: values(status["self"]["settings"]) == wanted)


def site(lab, *names):
    desk = case.encoder(lab, "signage", name="Signage")
    screens = [case.decoder(lab, name) for name in names]
    for screen in screens:
        case.wait_both(desk, screen)
    return desk, *screens


def test_settings_are_on_disk_when_confirmed_and_survive_a_power_cut(lab):
    desk, first, second, other = site(lab, "bar-1", "bar-2", "lobby")
    paired = case.pair(desk, "bar-1", "signage")
    done = exits(desk.yoke("set", "bar-*", *ALL, "--json"), 0, "set")
    wanted = {"power": "off", "volume": 40, "mute": True, "rotate": 90}
    equal(
        done.json(),
        [
            {
                "v": 1,
                "type": "set",
                "id": node.id,
                "name": node.id,
                "outcome": "saved",
                "settings": wanted,
                "unsupported": [],
            }
            for node in (first, second)
        ],
        "results",
    )
    equal(values(json.loads(settings_file(second).read_text())), wanted, "the file")
    true(not settings_file(other).exists(), "the pattern selects only the bar")
    for node in (desk, first, second, other):
        node.kill()
    first.start()
    wait_settings(first, wanted)
    equal(first.saved()["pairing"]["version"], paired["version"], "the pairing")
    exits(first.yoke("set", "bar-1", "mute=", "power=", "rotate="), 0, "reset")
    true("bar-1: volume=40 (supports " in exits(first.yoke("set", "bar-1"), 0, "show").out, "what is shown")


def test_an_offline_screen_gets_its_settings_when_it_returns(lab):
    desk, screen = site(lab, "bar-1")
    screen.stop()
    done = exits(desk.yoke("set", "bar-1", "bar-2", "volume=7", "--json"), 69, "set")
    equal([line["outcome"] for line in done.json()], ["waiting", "waiting"], "outcomes")
    true("bar-1 is offline" in done.err and "message" not in done.err, done.err)
    wait_settings(screen.start(), {"volume": 7})
    wait_settings(case.decoder(lab, "bar-2"), {"volume": 7})


def test_a_damaged_file_is_reported_and_restored_by_another_node(lab):
    desk, screen = site(lab, "bar-1")
    case.pair(desk, "bar-1", "signage")
    exits(desk.yoke("set", "bar-1", "volume=7"), 0, "set")
    for damage in (b"", b"\0" * 64, b'{"volume":[5,', b'{"volume":[5,400]}'):
        screen.kill()
        settings_file(screen).write_bytes(damage)
        screen.start().process.wait_log(f"{settings_file(screen)}: the file is damaged")
        screen.wait_shows("signage")
        wait_settings(screen, {"volume": 7})


def test_a_full_disk_confirms_nothing_until_it_has_room(lab):
    desk = case.encoder(lab)
    screen = case.decoder(lab, start=False)
    screen.host.run(["mount", "-t", "tmpfs", "-o", "size=64k,mode=700", "tmpfs", screen.state_dir])
    case.wait_both(desk, screen.start())
    case.pair(desk, "dec", "enc")
    filler = screen.state_dir / "filler"
    screen.host.call(["dd", "if=/dev/zero", f"of={filler}", "bs=4096", "count=64"])
    desk.yoke("set", "dec", "volume=7", "--timeout", "0.5")
    screen.process.wait_log("No space left on device; new settings are not applied")
    desk.wait_status("hears of it", lambda status: "settings-not-saved" in json.dumps(status))
    done = exits(desk.yoke("set", "dec", "volume=8", "--timeout", "1"), 69, "set")
    true("not saved:" in done.out and "cannot save its settings" in done.err, repr(done))
    own = screen.status()["self"]
    equal((own["state"], values(own["settings"])), ("active", {}), "the screen")
    screen.host.run(["rm", filler])
    wait_settings(screen, {"volume": 8})


def test_one_name_for_the_screen_and_every_tool(lab):
    desk, screen, _ = site(lab, "bar-1", "bar-2")
    exits(desk.yoke("set", "bar-1", "name=Front door TV"), 0, "name a screen")
    exits(screen.yoke("set", "Signage", "name=Adverts"), 0, "name a source")
    desk.wait_status("hears the name", lambda status: "Front door TV" in json.dumps(status))
    screen.wait_status("hears the name", lambda status: "Adverts" in json.dumps(status))
    case.pair(screen, "Front door TV", "Adverts")
    true("Front door TV" in exits(desk.yoke("list"), 0, "list").out, "the list")
    exits(screen.yoke("why", "Front door TV"), 0, "why")
    exits(desk.yoke("identify", "bar-1"), 0, "identify")
    screen.process.wait_log(r'on the screen: "Front door TV\nbar-1"')
    case.refused(desk.yoke("set", "bar-2", "name=front  door tv"), 64, "already used by bar-1")
    case.refused(desk.yoke("set", "bar-*", "name=TV"), 64, "name one at a time")


def test_a_screen_says_what_it_cannot_do(lab):
    desk, able = site(lab, "bar-1")
    plain = case.decoder(lab, "bar-2", driver={"type": "igmp"})
    case.join(lab, lab.host("old"), "bar-3", "consumer")
    case.wait_both(desk, plain)
    desk.wait_hears("bar-3")
    done = exits(desk.yoke("set", "bar-*", "volume=7", "--json"), 1, "set")
    equal(
        [(line["outcome"], line["unsupported"]) for line in done.json()],
        [("saved", []), ("unsupported", ["volume"]), ("upgrade", ["volume"])],
        "results",
    )
    true("bar-2 does not support volume" in done.err, done.err)
    true("does not support settings" in exits(desk.yoke("set", "bar-3", "mute=on"), 1, "a bare node").err, "the cause")
    case.refused(desk.yoke("set", "bar-1", "mute=on", "fallback=signag"), 64, "did you mean signage")
    case.refused(desk.yoke("set", "bar-1", "mute=on", "fallback=bar-2"), 64, "not a video source")
    wait_settings(able, {"volume": 7})


def test_a_removed_node_leaves_no_settings_to_the_next_with_its_id(lab):
    server, rack, witness = Installer(lab), Rack(lab.host("rack")), case.encoder(lab)
    control = server.start_control()
    old, new = rack.decoder(), rack.decoder()
    server.succeed("add", "appliance", "tv", "--host", old.address)
    server.succeed("set", "tv", "name=Kitchen", "rotate=180", "power=off", "--timeout", "60")
    witness.wait_status("hears the settings", lambda status: "Kitchen" in json.dumps(status))
    wait_for("control hears them", lambda: control.devices().get("tv", {}).get("name") == "Kitchen")
    server.succeed("remove", "tv")
    server.succeed("add", "appliance", "tv", "--host", new.address, "--name", "Garden")
    wait_for(
        "the resets arrive",
        lambda: values(server.nodes()["tv"]["settings"]) == dict.fromkeys(("name", "power", "rotate")),
    )
    wait_for("control has the new name", lambda: control.devices()["tv"]["name"] == "Garden")
    equal(
        (server.nodes()["tv"]["name"], [request.path for request in new.requests if request.method != "GET"]),
        ("Garden", []),
        "the new node's name, and commands to its device",
    )


def test_an_offline_screen_gets_a_message_as_text(lab):
    source, screen = case.encoder(lab), case.decoder(lab)
    case.wait_both(source, screen)
    screen.stop()
    done = exits(
        source.yoke("set", "dec", "message=%s \u202e<b>", "--timeout", "1"), 69, "set while the screen is offline"
    )
    true("a message only until its end" in done.err, done.err)
    screen.start().process.wait_log('message: banner "%s \\u202e<b>"')
    true("\u202e" not in screen.process.log(), "the log is escaped")
    exits(source.yoke("set", "dec", "message="), 0, "remove it")
    screen.process.wait_log("message: none")
