"""The control server with real appliance agents and fake devices."""

import agent
import appliance
import case
from appliance_rack import Rack
from case import equal, exits, true
from control import Control
from lab import PATIENCE, Host, Lab, wait_for
from panel import Line, wait_surface

NOTICED_S = 90 * PATIENCE


class Bar:
    """Receivers tv-1 and tv-2 on channel 1, transmitters sky and news on 1 and 2, a spare of each, and a camera."""

    def __init__(self, lab: Lab) -> None:
        host, office = lab.host("agents"), lab.host("office")
        rack = Rack(lab.host("rack"))
        self.control = Control(
            office, line={"listen": f"{office.address}:{Line.PORT}", "account": "panels", "allow": [host.address]}
        ).start()
        self.boxes = {name: rack.decoder(channel=1) for name in ("tv-1", "tv-2", "tv-spare")}
        self.boxes.update(
            {name: rack.encoder(channel=channel) for channel, name in enumerate(("sky", "news", "tx-spare"), 1)}
        )
        for name, box in self.boxes.items():
            self.start_agent(host, name, box)
        case.encoder(lab, "camera", host, media={"group": "239.10.0.5", "port": 5004})
        self.control.call("PUT", "/accounts/panels", {"role": "operator"})
        self.control.call(
            "PUT",
            "/devices",
            {
                "devices": [
                    {"id": "tv-1", "role": "screen", "room": "Bar", "number": 1},
                    {"id": "tv-2", "role": "screen", "room": "Bar", "number": 2},
                    {"id": "sky", "role": "source", "number": 1},
                    {"id": "news", "role": "source", "number": 2},
                ]
            },
        )
        self.control.wait_heard("camera", *self.boxes)
        wait_surface(self.control, "line")
        self.line = Line(host, office.address)

    @staticmethod
    def start_agent(host: Host, name: str, box: appliance.Appliance) -> None:
        is_source = box.role == "encoder"
        agent.Agent(
            host,
            name,
            "producer" if is_source else "consumer",
            name=name.upper(),
            driver={"type": "jap", "host": box.address, "port": box.port},
            media={"channel": box.channel, "group": f"239.92.0.{box.channel}"} if is_source else None,
        ).start(wait=False)

    def wait_channel(self, name: str, channel: int) -> None:
        wait_for(f"{name} on channel {channel}", lambda: self.boxes[name].channel == channel, NOTICED_S)


def test_a_bar_refuses_what_cannot_work_and_replaces_what_died(lab: Lab) -> None:
    bar = Bar(lab)
    control = bar.control
    equal(bar.line.ask("ROUTE room:Bar 2"), "OK ROUTE room:Bar 2", "the first switch")
    bar.wait_channel("tv-1", 2)
    bar.wait_channel("tv-2", 2)
    true(
        bar.line.ask("ROUTE 1 camera").startswith('ERR cannot-decode "cannot show camera: '), "a stream for a receiver"
    )
    first = next(
        row for row in control.call("GET", "/log")["rows"] if any(line.get("before_unknown") for line in row["lines"])
    )
    equal(
        {line["reason"] for line in control.call("POST", "/undo", {"request": first["request"]})["results"]},
        {"no-previous"},
        "undo",
    )
    equal(bar.boxes["tv-1"].commands(), [2], "what the receiver was told")
    control.call("POST", "/switch", {"screens": ["tv-1"], "set": {"rotate": 180}, "timeout_ms": 60000})

    bar.boxes["tv-1"].close()
    bar.boxes["news"].close()
    wait_for(
        "both are replaceable",
        lambda: all(control.devices()[name]["replaceable"] for name in ("tv-1", "news")),
        NOTICED_S,
    )
    equal(
        [bar.line.ask("ROUTE 1 1"), bar.line.ask("STATUS 1")],
        ['ERR waiting "TV-1"', "STATUS 1 2"],
        "an unplugged receiver",
    )
    said = exits(control.yoke("switch", "tv-2", "--to", "news"), 0, "a dead transmitter").out
    true(f"but NEWS at {bar.boxes['news'].address}: the device does not respond" in said, said)
    devices = control.devices()
    equal((devices["tv-1"]["spares"], devices["news"]["spares"]), (["tv-spare"], ["tx-spare"]), "the spares")

    bar.boxes["tv-spare"].turn(7)
    control.call("PUT", "/screens/tv-spare", {"replaces": "tv-1"})
    control.call("PUT", "/sources/tx-spare", {"replaces": "news"})
    bar.wait_channel("tv-spare", 1)
    bar.wait_channel("tv-2", 3)
    wait_for("the rotation", lambda: bar.boxes["tv-spare"].rotation != 0, NOTICED_S)
    wait_for(
        "no problem is left",
        lambda: {device["look"] for device in control.devices().values()} == {"ok"},
        NOTICED_S,
        explain=control.devices,
    )
    equal(
        [control.devices()["tv-spare"][member] for member in ("name", "room", "number")],
        ["TV-1", "Bar", 1],
        "the spare",
    )
    equal(bar.line.ask("STATUS 2"), "STATUS 2 2", "the number of the transmitter")
