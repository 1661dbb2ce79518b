"""Set-top boxes: the agent against tests/lib/directv_sim.py and a command, and that fake against python3-directv.

tests/unit/tv_tuner/test_tuning.c has the cases that take long, and tests/screen/tv_channels.py those with video.
"""

import json
import time

import agent
import case
from appliance_rack import Rack
from case import equal, exits, refused, true
from directv_sim import DirecTV
from installer import Installer
from lab import Lab
from node_folder import Folder

CLIENT = """
import asyncio, json, sys, directv
async def main():
    async with directv.DIRECTV("127.0.0.1") as box:
        device = await box.update()
        asleep = await box.state()
        await box.remote("poweron")
        seen = [device.info.receiver_id, asleep.standby, await box.status()]
        for channel in "206", "5-1", "999":
            try:
                await box.tune(channel)
            except directv.exceptions.DIRECTVAccessRestricted:
                seen.append("refused")
            program = (await box.state()).program
            seen.append([program.channel, program.channel_name, program.title])
        print(json.dumps(seen))
asyncio.run(main())
"""
TUNE = 'case "$1" in v9) exit 65;; v8) exit 75;; v7) echo no blaster; exit 1;; esac; echo "${1#v}|Sky|A|B" >"$0"'


def test_a_third_party_client_agrees_with_the_fake(lab: Lab) -> None:
    host = lab.host("client")
    if host.call(["/usr/bin/python3", "-c", "import directv"]).returncode != 0:
        raise case.Skip("python3-directv is not installed; Debian 13 has it")
    box = DirecTV(host)
    box.is_standby = True
    local = ["5-1", "KTLA", "Morning News"]
    equal(
        json.loads(host.run(["/usr/bin/python3", "-c", CLIENT])),
        ["028877455858", True, "active", ["206", "ESPN", "SportsCenter"], local, "refused", local],
        "what it reads",
    )


def tune(folder: Folder, node: str, channel: str, result: str = "done") -> dict[str, object]:
    """Returns the trait without stamp and result."""
    done = exits(
        folder.yoke("set", node, f"tv_channel={channel}", "--json"), int(result != "done"), f"{node} to {channel}"
    )
    equal(done.json()[0]["tuned"], result, f"{node} to {channel}")
    true(result == "done" or "; " in done.err, f"cause and remedy: {done}")
    return {name: value for name, value in folder.nodes()[node]["tuned"].items() if name not in ("stamp", "result")}


def test_boxes_are_tuned_once_and_say_why_not(lab: Lab) -> None:
    desk, folder = case.observe(lab), Folder(lab.host("server"))
    box, shown = DirecTV(folder.host), lab.agent_dir / "channel"
    shown.write_text("standby")
    command = {"type": "command", "tune": ["sh", "-c", TUNE, str(shown), "v{channel}"]}
    folder.add_source("sat", tuner=box.config(receiver_id=box.receiver_id))
    folder.add_source("gone", tuner=box.config(port=1))
    folder.add_source("cable", tuner={**command, "status": ["cat", str(shown)]})
    folder.add_source("blind", tuner=command)
    process = folder.start()
    folder.wait(
        "the first readings",
        lambda nodes: (
            [nodes.get(node, {}).get("tuned") for node in ("sat", "cable")]
            == [{"channel": "202", "name": "CNN", "title": "Newsroom"}, {"standby": True}]
        ),
    )

    box.is_standby, box.refusals = True, {"/remote/processKey": [500], "/tv/tune": [403, 500]}
    espn = {"channel": "206", "name": "ESPN", "title": "SportsCenter"}
    equal((tune(folder, "sat", "206"), box.keys), (espn, ["poweron"]), "from standby")
    equal(tune(folder, "sat", "999", "unknown-channel"), espn, "after an unknown channel")
    equal(folder.yoke("set", "sat", "--json").json()[0]["settings"], {"tv_channel": "206"}, "what yoke set shows")
    box.allows_access = False
    tune(folder, "sat", "209", "refused")
    box.allows_access, box.receiver_id, own = True, "1", box.receiver_id
    tune(folder, "sat", "209", "wrong-device")
    box.receiver_id, box.encoding = own, "latin-1"
    box.channels["5.1"] = ("KTLA", "<b>Caf\xe9\x1b" + "x" * 70)
    equal(tune(folder, "sat", "5-1"), {"channel": "5.1", "name": "KTLA", "title": "<b>Caf?" + "x" * 57}, "a bad title")
    tune(folder, "gone", "206", "unreachable")
    folder.wait(
        "only a warning",
        lambda nodes: (nodes["gone"]["state"], nodes["gone"]["faults"]) == ("active", ["tuner-unreachable"]),
    )
    listed = folder.yoke("list").out
    true("TV channel 5.1 KTLA: <b>Caf?" in listed and "the TV tuner does not respond" in listed, listed)
    process.wait_log("raw answer to tv/tune?clientAddr=0, for channel 999: 403 {")  # yoke report has these
    true("0021-1495" not in process.log(), "the access card stays secret")

    equal(tune(folder, "cable", "5-1"), {"channel": "5.1", "name": "Sky", "title": "A|B"}, "a command")
    equal(tune(folder, "cable", "8", "busy")["channel"], "5.1", "after a refusal")
    equal(
        [
            tune(folder, "blind", "6"),
            tune(folder, "blind", "9", "unknown-channel"),
            tune(folder, "blind", "7", "failed"),
        ],
        [{"assumed": True, "channel": "6"}] * 2 + [{}],
        "without a status",
    )
    process.wait_log("failed with exit status 1: >> no blaster; run it as the agent's user")
    for answer in ("65 (unknown-channel)", "75 (busy)"):
        true(f'"tune" command failed with exit status {answer}\n' in process.log(), f"{answer} has no advice")

    box.channel = "212"  # the remote control
    process.end()
    folder.start()
    folder.wait("a reading", lambda nodes: nodes.get("sat", {}).get("tuned", {}).get("channel") == "212")
    stamp = desk.select("evt", where=lambda body: body["event"] == "set" and body["detail"]["screen"] == "sat")[
        -1
    ].frame["body"]["detail"]["settings"]["tv_channel"][0]
    desk.send(
        "evt",
        {"event": "set", "detail": {"screen": "sat", "settings": {"tv_channel": [stamp + 1, "209"]}}},
        ts=round(time.time() + 60),
    )
    folder.wait("a resent entry", lambda nodes: nodes["sat"]["tuned"].get("result") == "late")
    equal((box.tunes, box.channel), (["206", "5.1"], "212"), "the tunes")


def test_only_the_identity_check_prevents_a_tune(lab: Lab) -> None:
    folder = Folder(lab.host("server"))
    box, always = DirecTV(folder.host), 1000
    folder.add_source("sat", tuner=box.config(receiver_id=box.receiver_id))
    folder.start()
    folder.wait("the first reading", lambda nodes: nodes.get("sat", {}).get("tuned"))
    box.delays = {"/info/getVersion": 4.2}
    box.refusals = {"/tv/getTuned": [501] * always, "/tv/tune": [500]}
    tune(folder, "sat", "206")
    box.is_standby, box.refusals = True, {"/info/mode": [500] * always}
    tune(folder, "sat", "209")
    box.refusals = {"/tv/getTuned": [403] * always, "/tv/tune": [403]}
    tune(folder, "sat", "212", "refused")
    box.is_standby, box.refusals = True, {"/info/getVersion": [500] * always}
    tune(folder, "sat", "212", "busy")
    equal((box.tunes, box.keys), (["206", "209"], ["poweron"]), "the commands")


def test_a_tuner_is_added_to_a_transmitter_and_removed(lab: Lab) -> None:
    server = Installer(lab)
    sender, box = Rack(lab.host("rack")).encoder(channel=1, name="sky"), DirecTV(server.host)
    server.box.write(
        "sky.json",
        {
            "node": {"role": "producer", "kind": "hdmi"},
            "driver": {"type": "jap", "host": sender.address},
            "media": {"channel": 1, "group": "239.92.0.1"},
        },
    )
    server.succeed("agent", "--config", "/etc/yoke/sky.json", "--commission", "--blind")

    def change(*words: str) -> agent.Result:
        return server.yoke("change", "sky", "--no-service", *words)

    refused(change("--tuner", "directv:127.0.0.1:1"), 78, "--tuner: 127.0.0.1:1 does not respond")
    refused(change("--tuner", "command:sh"), 64, "the full path of a program")
    exits(change("--tuner", "directv:127.0.0.1"), 0, "change")
    equal(server.config("sky")["tuner"], box.config(receiver_id=box.receiver_id), "the member")
    said = server.succeed("agent", "--config", "/etc/yoke/sky.json", "--check", "--device").out
    true('tuner: raw answer to tv/getTuned?clientAddr=0: 200 {"callsign":"CNN"' in said, said)
    exits(change("--reset", "tuner"), 0, "reset")
    equal(("tuner" in server.config("sky"), box.tunes), (False, []), "afterwards")
