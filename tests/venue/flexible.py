"""A rack that mixes Unified and Flexible mode, from the scan to the report, and a receiver's analog volume.

Each answer of a Flexible device is a guess (appliance.Flexible). tests/unit/drivers/jap/test_jap_method.c has all their
combinations, and the cases that take long.
"""

import itertools
import json
import re

from appliance import Flexible
from appliance_rack import Rack
from case import equal, refused, true
from control import Control, outcomes
from installer import Installer, assert_only_read
from lab import Lab, wait_for
from node_folder import Folder

UNIFIED_REQUESTS = 4  # of a switch in 0.3.0
CONFIRMED, UNCONFIRMED, FAILED = ("active", []), ("active", ["channel-unconfirmed"]), ("error", ["wrong-channel"])
RECEIVERS = {
    "unified": (False, CONFIRMED),
    "readable": (Flexible(answer="OK"), CONFIRMED),
    "stale": (Flexible("error", "stale", "plain", lmparam="prompt"), CONFIRMED),
    "empty": (Flexible(404, "null"), CONFIRMED),
    "unread": (Flexible(400, "false", lmparam="empty"), UNCONFIRMED),
    "blind": (True, UNCONFIRMED),
    "deaf": (Flexible(channel="no audio"), FAILED),
    "no-shell": (Flexible(channel="not found"), FAILED),
}


def test_a_mixed_rack_is_imported_and_switches(lab: Lab) -> None:
    server = Installer(lab)
    rack = Rack(lab.host("rack"))
    senders = [rack.encoder(channel=1, name="sky"), rack.encoder(channel=1002, audio=2002, name="news", flexible=True)]
    tvs = {name: rack.decoder(channel=1, name=name, flexible=mode) for name, (mode, _) in RECEIVERS.items()}
    sheet = server.succeed("scan", "10.78.0.0/28").out
    refused(server.yoke("add", "appliance", "news", "--host", senders[1].address), 78, "does not report its channel")
    server.add_sheet(
        sheet.replace(f"{senders[1].address},source,,", f"{senders[1].address},source,1002,"), "--no-service"
    )
    news = server.config("news")
    news["media"]["audio_channel"] = 2002
    server.file("news").write_text(json.dumps(news))
    true("0 added, 0 updated" in server.add_sheet(sheet).out, "a second import needs no channel")
    server.wait_showing(dict.fromkeys(("unified", "readable", "stale"), "sky"))
    assert_only_read(rack)

    def switch(source: str, names: list[str]) -> None:
        def results() -> dict[str, object]:
            return {
                name: (node["state"], node["faults"])
                for name, node in server.nodes().items()
                if name in names and node["pairing"]["producer"] == source
            }

        for name in names:
            server.succeed("pair", name, source)
        wait_for(
            f"the results of a switch to {source}",
            lambda: results() == {name: RECEIVERS[name][1] for name in names},
            explain=results,
        )

    switch("news", list(tvs))
    working = [name for name, (_, result) in RECEIVERS.items() if result != FAILED]
    equal({(tvs[name].channel, tvs[name].audio) for name in working[1:]}, {(1002, 2002)}, "video and audio")
    equal(server.nodes()["news"]["faults"], ["channel-unconfirmed"], "the transmitter")
    true("channel unconfirmed" in server.succeed("why", "blind").out, "why")

    seen = {name: len(tvs[name].requests) for name in working}
    switch("sky", working)
    for name in working:
        requests = tvs[name].requests[seen[name] :]
        commands = [at for at, one in enumerate(requests) if re.fullmatch(rb"(channel -[va] )?1", one.body)]
        tries = (
            RECEIVERS[name][1] == UNCONFIRMED
        )  # without a reading, command/channel and its identity check come first
        equal(len(commands), 1 if name == "unified" else 2 + tries, f"commands to {name}")
        # A poll may come before or after. The identity check is first, and one reading is last.
        last = next(at for at, one in enumerate(requests) if at > commands[-1] and one.path != "/details/device")
        true(
            last - commands[0] + 2 <= UNIFIED_REQUESTS + (-1 if name == "unified" else 2 + 2 * tries),
            f"{name}: {requests}",
        )
    for tv in tvs.values():
        for before, request in itertools.pairwise(tv.requests):
            if request.path == "/command/cli":
                equal(
                    (before.path, request.headers["content-type"]), ("/details/device", "text/plain"), "a shell command"
                )
                true(re.fullmatch(rb"channel -[va] \d+|lmparam g CH_SELECT_V", request.body), request)
    equal([device.cli() for device in (tvs["unified"], *senders)], [[], [], []], "shell text for other devices")
    equal(sum(tvs[name].interruptions for name in (*working, "deaf")), 0, "repeated video commands")

    said = server.succeed("agent", "--config", "/etc/yoke/appliances/empty.json", "--check", "--device").out
    true('details/channel: 200 {"data":null}' in said and 'CH_SELECT_V: 200 {"data":"0001"}' in said, said)
    server.systemd.unit().process.wait_log(
        'raw answer to command/channel, for channel 1002: 404 {"error":'
    )  # yoke report has these


def test_old_readings_change_no_tv_and_no_channel(lab: Lab) -> None:
    server, other = Installer(lab), Installer(lab, "other")
    rack = Rack(lab.host("rack"))
    old = Flexible(reading="stale")
    devices = {f"sky-{number}": rack.encoder(channel=number, flexible=old) for number in (1, 3)}
    tvs = {name: rack.decoder(channel=3, flexible=old) for name in ("typed", "scanned", "empty")}
    devices |= tvs
    for device in devices.values():
        device.stale = 1
    cells = {"sky-1": 1, "sky-3": 3, "typed": 3, "scanned": 1, "empty": ""}
    sheet = "id,host,channel,switching\n" + "".join(
        f"{name},{device.address},{cells[name]},flexible\n" for name, device in devices.items()
    )
    true("scanned reports channel 1, which may be an old number" in server.add_sheet(sheet).err, "the warning")
    server.wait_showing({"typed": "sky-3"})
    true(
        "0 added, 0 updated" in server.add_sheet(server.succeed("scan", "10.78.0.0/29").out).out,
        "a new scan changes nothing",
    )
    server.succeed("agent", "--config", "/etc/yoke/appliances/sky-3.json", "--check", "--device")
    early = f"id,host,channel,switching\nearly,{rack.decoder(channel=5, flexible=old).address},6,flexible\n"
    true("without a source until you switch it" in server.add_sheet(early).err, "no adoption is promised")
    other.add_sheet(f"id,host\nnews,{rack.encoder(channel=7).address}\n")  # it looks for receivers to adopt
    nodes = server.nodes()
    equal((nodes["sky-3"]["state"], nodes["sky-3"]["faults"]), UNCONFIRMED, "the transmitter")
    equal([nodes[name]["pairing"]["producer"] for name in tvs], ["sky-3", None, None], "the routes")
    equal([tv.channel for tv in tvs.values()], [3, 3, 3], "the channels")

    spare = rack.encoder(channel=3, flexible=old)
    spare.stale = 0
    server.succeed("replace", "sky-3", "--host", spare.address)
    equal(server.config("sky-3")["media"]["channel"], 3, "the channel of a replaced transmitter")
    server.succeed("pair", "scanned", "sky-1")
    server.succeed("unpair", "empty")
    wait_for("the first switches", lambda: [tv.channel for tv in tvs.values()] == [3, 1, 9999])


def test_the_analog_volume_is_left_alone_until_it_is_enabled_and_set(lab: Lab) -> None:
    folder, control = Folder(lab.host("server")), Control(lab.host("office"))
    rack = Rack(lab.host("rack"))
    tvs = {"amp": rack.decoder(volume=3), "off": rack.decoder(volume=3), "lacks": rack.decoder()}
    for name, tv in tvs.items():
        folder.add_screen(name, driver={"type": "jap", "host": tv.address, "analog_volume": name != "off"})
    folder.start()
    control.start().wait_heard(*tvs)
    wait_for("the reading", lambda: control.devices()["amp"]["settings"].get("volume") == 27, explain=control.devices)
    folder.wait("the warning", lambda nodes: nodes["lacks"]["faults"] == ["volume-failed"])
    assert_only_read(rack)

    control.call("PUT", "/salvos/quiet", {"record": ["*"], "settings": True})
    lines = control.call("GET", "/salvos/quiet")["lines"]
    equal(
        {line["screen"]: line["set"]["volume"] for line in lines if "volume" in line.get("set", {})},
        {"amp": 27},
        "what is recorded",
    )
    control.call("PUT", "/salvos/loud", {"lines": [{"screen": "*", "set": {"volume": 80}}]})
    answer = control.call("POST", "/salvos/loud/run", {"timeout_ms": 60000})
    equal(outcomes(answer), {"amp": "saved", "off": "skipped", "lacks": "skipped"}, "a preset")
    wait_for("the level", lambda: tvs["amp"].volume == 9)
    control.call("POST", "/undo", {"request": answer["request"]})
    wait_for("the earlier level", lambda: tvs["amp"].volume == 3)
    equal(
        [request.path for request in tvs["off"].requests if "audio" in request.path], [], "requests without the setting"
    )
