"""Nodes know their appliances by MAC address, whatever happens to the IP addresses."""

import csv
import json
import random

from appliance import Appliance
from appliance_rack import Rack
from case import equal, refused, true
from installer import Installer, assert_only_read
from lab import PATIENCE, Lab, wait_for

SEED = 48
NOTICED_S = 90 * PATIENCE


def import_scan(server: Installer) -> str:
    sheet = server.succeed("scan", "10.78.0.0/27").out
    server.add_sheet(sheet)
    return sheet


def bar(lab: Lab, sources: int, screens: int) -> tuple[Installer, Rack, dict[str, Appliance]]:
    """Transmitters sky-1... on channels 1..., and receivers tv-1... that show them in turn."""
    server, rack = Installer(lab), Rack(lab.host("rack"))
    for number in range(sources):
        rack.encoder(channel=number + 1, name=f"sky-{number + 1}")
    for number in range(screens):
        rack.decoder(channel=number % sources + 1, name=f"tv-{number + 1}")
    import_scan(server)
    server.wait_showing({f"tv-{number + 1}": f"sky-{number % sources + 1}" for number in range(screens)})
    return server, rack, {device.name: device for device in rack.devices}


def wait_wrong(server: Installer, owners: dict[str, str]) -> None:
    """Until each node has the fault, and its verdict names the owner of the device at its address."""

    def find_silent() -> list[str]:
        nodes = server.nodes()
        return [
            node
            for node, owner in owners.items()
            if "wrong-device" not in nodes[node]["faults"]
            or f"is the device of {owner}" not in server.yoke("why", node).out
        ]

    wait_for(
        "the faults",
        lambda: not find_silent(),
        NOTICED_S,
        explain=lambda: f"not {find_silent()}: {server.yoke('list')!r}",
    )


def test_swapped_receivers_keep_their_channels_until_a_scan_moves_their_nodes(lab: Lab) -> None:
    server, rack, devices = bar(lab, 2, 2)
    old_scan = server.succeed("scan", "10.78.0.0/27").out
    rack.swap(devices["tv-1"], devices["tv-2"])
    wait_wrong(server, {"tv-1": "tv-2", "tv-2": "tv-1"})
    refused(
        server.yoke("agent", "--config", "/etc/yoke/appliances/tv-1.json", "--check", "--device"),
        78,
        "is the device of tv-2",
    )
    refused(
        server.yoke("add", "--csv", server.write_sheet(old_scan)), 78, "belongs to tv-2", "belongs to tv-1", "yoke scan"
    )
    import_scan(server)
    server.wait_showing({"tv-1": "sky-1", "tv-2": "sky-2"})
    refused(server.yoke("add", "--csv", server.write_sheet(old_scan)), 78, "belongs to tv-2")
    one, two = devices["tv-1"], devices["tv-2"]
    old_addresses = f"id,host\ntv-1,{two.address}\ntv-2,{one.address}\n"
    refused(
        server.yoke("add", "--csv", server.write_sheet(old_addresses)),
        78,
        "belongs to tv-2",
        "address has changed",
        two.mac,
    )
    equal(
        {name: (node["device"], node["mac"]) for name, node in server.nodes().items()},
        {name: (device.address, device.mac) for name, device in devices.items()},
        "addresses",
    )
    assert_only_read(rack)
    server.add_sheet(f"id,host,mac\ntv-1,{two.address},{two.mac}\ntv-2,{one.address},{one.mac}\n")
    wait_for("an exchange on purpose", lambda: (one.channel, two.channel) == (2, 1))


def test_a_transmitter_at_a_receivers_address_is_not_retuned(lab: Lab) -> None:
    server, rack, devices = bar(lab, 2, 2)
    rack.swap(devices["sky-1"], devices["tv-2"])
    wait_wrong(server, {"sky-1": "tv-2", "tv-2": "sky-1"})
    assert_only_read(rack)


def test_power_text_and_walls_reach_no_other_receiver(lab: Lab) -> None:
    """All receivers are on the same channel, so only the check before a command can notice the change."""
    server, rack, devices = bar(lab, 1, 4)
    server.add_sheet(f"id,host,video_wall\ntv-3,{devices['tv-3'].address},yes\n")
    server.wait_showing({f"tv-{number}": "sky-1" for number in range(1, 5)})
    rack.swap(devices["tv-1"], devices["tv-2"])
    rack.swap(devices["tv-3"], devices["tv-4"])
    devices["tv-4"].layout = [2, 2, 1, 1]
    server.yoke("set", "tv-1", "power=off", "--timeout", "5")
    devices["tv-1"].rotation = 180
    server.yoke("set", "tv-2", "rotate=180", "--timeout", "5")
    server.yoke("identify", "tv-2", "--for", "1")
    server.yoke("pair", "tv-3", "sky-1")
    server.yoke("set", "tv-4", "rotate=90", "--timeout", "5")
    wait_wrong(server, {"tv-1": "tv-2", "tv-2": "tv-1", "tv-3": "tv-4", "tv-4": "tv-3"})
    assert_only_read(rack)
    rack.swap(devices["tv-1"], devices["tv-2"])
    wait_for("the waiting command reaches its own TV", lambda: devices["tv-1"].tv == "off", NOTICED_S)
    wait_for("a value that the other receiver had already", lambda: devices["tv-2"].rotation == 180, NOTICED_S)
    equal(devices["tv-2"].cec, [], "the other TV")


def test_a_node_on_another_host_is_named_also_by_an_idle_screen(lab: Lab) -> None:
    one, two = Installer(lab, "one"), Installer(lab, "two")
    rack = Rack(lab.host("rack"))
    left, right = rack.decoder(channel=9999), rack.decoder(channel=9999)
    one.succeed("add", "appliance", "left", "--host", left.address)
    two.succeed("add", "appliance", "right", "--host", right.address)
    wait_for("the hosts hear each other", lambda: len(one.nodes()) == len(two.nodes()) == 2)
    rack.swap(left, right)
    one.yoke("set", "left", "right", "rotate=90", "--timeout", "5")
    wait_wrong(one, {"left": "right", "right": "left"})
    assert_only_read(rack)
    one.succeed("replace", "left", "--host", left.address)
    wait_for("the rotation", lambda: left.rotation == 90)
    equal(right.rotation, 0, "the other receiver")


def test_a_host_that_starts_alone_leaves_other_hosts_devices_alone(lab: Lab) -> None:
    one, two = Installer(lab, "one"), Installer(lab, "two")
    rack = Rack(lab.host("rack"))
    sky, left, right, sold = rack.encoder(channel=1), *(rack.decoder(channel=number) for number in (1, 2, 3))
    remote = one.box.state / "remote-devices"
    one.add_sheet(f"id,host\nsky,{sky.address}\nleft,{left.address}\n")
    two.add_sheet(f"id,host\nright,{right.address}\nsold,{sold.address}\n")

    def wait_remembered(nodes: dict[str, str]) -> None:
        wait_for("the list", lambda: remote.exists() and json.loads(remote.read_text())["nodes"] == nodes)

    wait_remembered({"right": right.mac, "sold": sold.mac})
    two.succeed("remove", "sold")
    wait_remembered({"right": right.mac})
    for server in (two, one):
        server.systemd.unit().stop()
    rack.swap(left, right)
    one.systemd.unit().start()
    wait_wrong(one, {"left": "right"})
    refused(
        one.yoke("add", "--csv", one.write_sheet(f"id,host\nleft,{right.address}\n")),
        78,
        "belongs to right, whose host is down",
    )
    true(
        "whose host is down" in one.add_sheet(f"id,host\nleft,{left.address}\nnew,{right.address}\n", "--dry-run").err,
        "the warning",
    )
    assert_only_read(rack)
    one.succeed("replace", "left", "--host", right.address)
    wait_for("the assigned device is tuned", lambda: right.channel == 1)


def test_old_nodes_learn_their_devices_and_a_stopped_node_keeps_its_own(lab: Lab) -> None:
    server, rack, devices = bar(lab, 2, 2)
    unit = server.systemd.unit()
    unit.stop()
    records = list(server.box.state.glob("*.device"))
    for record in records:
        record.unlink()
    unit.start()
    wait_for("the records", lambda: len(records) == 4 and all(record.exists() for record in records))
    unit.stop()
    server.file("tv-2").rename(server.box.etc / "tv-2.json")
    rack.swap(devices["tv-1"], devices["tv-2"])
    unit.start()
    wait_wrong(server, {"tv-1": "tv-2"})
    assert_only_read(rack)


def test_an_unknown_spare_takes_over_and_that_is_logged(lab: Lab) -> None:
    server, rack, devices = bar(lab, 1, 1)
    dead, spare = devices["tv-1"], rack.decoder(channel=9999)
    server.succeed("set", "tv-1", "rotate=90", "--timeout", "60")
    wait_for("the rotation", lambda: dead.rotation == 90)
    dead.close()
    rack.move({spare: dead.address})
    wait_for("route and rotation", lambda: (spare.channel, spare.rotation) == (1, 90), NOTICED_S)
    process = server.systemd.unit().process
    assert process is not None
    process.wait_log(f"the device with MAC {spare.mac} has replaced {dead.mac}")
    wait_for("the record", lambda: f'"mac":"{spare.mac}"' in (server.box.state / "tv-1.json.device").read_text())


def test_a_scan_names_a_device_whose_place_a_stranger_has_taken(lab: Lab) -> None:
    server, rack, devices = bar(lab, 1, 1)
    own, stranger = devices["tv-1"], rack.decoder(channel=9999)
    rack.swap(own, stranger)
    wait_for(
        "the takeover",
        lambda: f'"mac":"{stranger.mac}"' in (server.box.state / "tv-1.json.device").read_text(),
        NOTICED_S,
    )
    true(f'"yoke replace tv-1 --host {own.address}"' in server.succeed("scan", "10.78.0.0/27").err, "the remedy")
    server.succeed("replace", "tv-1", "--host", own.address)
    true("0 with a problem" in server.succeed("scan", "10.78.0.0/27").err, "the second scan")
    equal(server.nodes()["tv-1"]["mac"], own.mac, "the node's device")


def test_each_host_imports_its_own_rows_after_a_swap(lab: Lab) -> None:
    one, two = Installer(lab, "one"), Installer(lab, "two")
    rack = Rack(lab.host("rack"))
    left, right = rack.decoder(channel=9999), rack.decoder(channel=9999)
    one.add_sheet(f"id,host\nleft,{left.address}\n")
    two.add_sheet(f"id,host\nright,{right.address}\n")
    wait_for("the hosts hear each other", lambda: len(one.nodes()) == len(two.nodes()) == 2)
    rack.swap(left, right)
    sheet = one.succeed("scan", "10.78.0.0/27").out
    refused(one.yoke("add", "--csv", one.write_sheet(sheet)), 78, "belongs to right on", "delete this row")
    true("on that host too" in one.add_sheet(f"id,host\nleft,{left.address}\n").err, "the warning")
    two.add_sheet(f"id,host\nright,{right.address}\n")
    wait_for(
        "the addresses",
        lambda: (
            {name: node["device"] for name, node in one.nodes().items()}
            == {"left": left.address, "right": right.address}
        ),
    )
    assert_only_read(rack)


def test_a_device_that_is_off_does_not_keep_another_from_moving_to_its_address(lab: Lab) -> None:
    server, rack, devices = bar(lab, 2, 2)
    devices["tv-2"].close()
    rack.move({devices["tv-1"]: devices["tv-2"].address})
    refused(
        server.yoke("add", "--csv", server.write_sheet(f"id,host\nnew,{devices['tv-1'].address}\n")),
        78,
        "belongs to tv-",
    )
    import_scan(server)
    server.wait_showing({"tv-1": "sky-1"})
    wait_wrong(server, {"tv-2": "tv-1"})
    assert_only_read(rack)


def test_devices_without_a_mode_get_their_role_from_model_or_sheet(lab: Lab) -> None:
    server, rack = Installer(lab), Rack(lab.host("rack"))
    rack.encoder(channel=1, model="MC-TX2", has_mode=False)
    rack.decoder(channel=1, model="MC-RX1", has_mode=False)
    silent, spare = (rack.decoder(channel=1, model="2G/3G SX", has_mode=False) for _ in range(2))

    def roles() -> list[str]:
        return [row["role"] for row in csv.DictReader(server.succeed("scan", "10.78.0.0/29").out.splitlines())]

    equal(roles(), ["source", "screen", "", ""], "the scan")
    sheet = "id,host,role\nsky,10.78.0.1\ntv-1,10.78.0.2\ntv-2,10.78.0.3"
    refused(server.yoke("add", "--csv", server.write_sheet(sheet)), 78, "row 4", 'column "role"', "1 error;")
    server.add_sheet(f"{sheet},screen")
    server.wait_showing({"tv-1": "sky", "tv-2": "sky"})
    equal(roles(), ["source", "screen", "screen", ""], "the second scan")
    true("3 unchanged" in server.add_sheet(sheet).out, "the role is remembered")

    rack.swap(silent, spare)
    server.succeed("unpair", "tv-2")
    wait_for("the fault", lambda: server.nodes()["tv-2"]["faults"] == ["wrong-device"])
    assert_only_read(rack)
    server.succeed("replace", "tv-2", "--host", spare.address)
    wait_for("the spare is parked", lambda: spare.channel == 9999)


def test_no_command_goes_astray_while_12_addresses_are_shuffled(lab: Lab) -> None:
    server, rack, devices = bar(lab, 4, 8)
    screens = {name: device for name, device in devices.items() if device.role == "decoder"}
    configured = {name: device.address for name, device in devices.items()}
    dice = random.Random(SEED)

    def check_commands() -> None:
        """Only its own node sends requests to the address in a node's file."""
        for name, device in devices.items():
            equal(
                [
                    (request.address, request.path)
                    for request in device.requests
                    if request.method != "GET" and (name not in screens or request.address != configured[name])
                ],
                [],
                f"commands of other nodes to {name}",
            )

    def command_all(step: int) -> None:
        channels = {name: (index + step) % 4 + 1 for index, name in enumerate(screens)}
        rotation = 90 * (step % 4)
        for channel in range(1, 5):
            server.succeed(
                "pair", *(name for name in screens if channels[name] == channel), f"sky-{channel}", "--timeout", "60"
            )
        server.succeed("set", *screens, f"rotate={rotation}", "--timeout", "60")

        def find_unsettled() -> list[str]:
            nodes = server.nodes()
            return [
                name
                for name, device in screens.items()
                if not (
                    (nodes[name]["state"], device.channel, device.rotation) == ("active", channels[name], rotation)
                    if device.address == configured[name]
                    else "wrong-device" in nodes[name]["faults"]
                )
            ]

        wait_for(f"step {step}", lambda: not find_unsettled(), NOTICED_S, explain=lambda: str(find_unsettled()))
        check_commands()

    for step, count in enumerate((4, 12, 3, 6, 12), 1):
        moving = dice.sample(rack.devices, count)
        rack.move(dict(zip(moving, dice.sample([device.address for device in moving], count), strict=True)))
        command_all(step)
        if count == len(devices):
            server.systemd.unit().stop()
            check_commands()
            for name, device in devices.items():
                device.requests.clear()
                configured[name] = device.address
            import_scan(server)
            command_all(step)
