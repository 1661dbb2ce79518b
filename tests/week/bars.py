"""A bar with three TVs, a satellite receiver and an input for guests. Its server is in the office, on its own circuit."""

import abc
import datetime
import pathlib
import time

import agent
import appliance
import case
import fake_encoder
from appliance_rack import Rack
from clock import Clock
from control import Control
from lab import PATIENCE, Lab, wait_for
from node_folder import Folder
from projector import Projector
from webhook import DIRECT, Webhook

TVS = {"tv-1": "TV 1", "tv-2": "TV 2", "tv-3": "TV 3"}
DAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
MONDAY = datetime.datetime(2031, 1, 6, tzinfo=datetime.UTC)
OFFLINE = ("offline", "host-down", "device-offline")
NOTICED_S = 90 * PATIENCE


def moment(text: str) -> float:
    """For "wed 16:00" in the week from Tuesday to Monday, and "next tue 16:00"."""
    *week, day, clock = text.split()
    hours, minutes = map(int, clock.split(":"))
    days = (DAYS.index(day) or 7) + 7 * len(week)
    return (MONDAY + datetime.timedelta(days=days, hours=hours, minutes=minutes)).timestamp()


class Bar(abc.ABC):
    """It opens at 16:00 except on Mondays, and closes at 01:00. Alerts have their default delay."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.clock = Clock(lab, "site", moment("tue 12:00") - time.time())
        self.office = lab.host("office")
        self.webhook = Webhook(self.office)
        self.control = Control(
            self.office, site={"name": "Bar", "time_zone": "UTC"}, alerts={"webhook": self.webhook.url}
        )
        self.has_power = True
        self.messages: list[str] = []
        self.install()
        self.start_server()
        self.control.wait_heard("sat", "guest", *TVS)
        self.control.call("PUT", "/site", {"wait_for_screen": True})
        for name, line, days, at in (
            ("Open", {"source": "sat", "set": {"power": "on"}}, DAYS[1:], "16:00"),
            ("Close", {"set": {"power": "off"}}, DAYS, "01:00"),
        ):
            self.control.call("PUT", f"/salvos/{name}", {"lines": [{"screen": "*", **line}]})
            self.control.call("PUT", f"/schedules/{name}", {"salvo": name, "days": days, "times": [at]})

    @abc.abstractmethod
    def install(self) -> None:
        """Sets the devices up, with power, and without a laptop."""

    @abc.abstractmethod
    def switch_power(self, is_on: bool) -> None:
        """The breaker of the TVs and sources."""

    @abc.abstractmethod
    def plug_laptop(self, is_plugged: bool) -> None: ...

    @abc.abstractmethod
    def tvs_on(self) -> list[bool]: ...

    def start_server(self) -> None:
        self.control.start({**DIRECT, **self.clock.env})

    def cut_server(self) -> None:
        self.control.process.kill()

    def set_power(self, is_on: bool) -> None:
        self.has_power = is_on
        self.switch_power(is_on)

    def press(self, preset: str) -> None:
        self.control.call("POST", f"/salvos/{preset}/run", {"partial": True})

    def settle(self) -> None:
        """Waits until the server knows which devices have power, and has surveyed that."""

        def is_known() -> bool:
            codes = {node: (view["verdict"] or {}).get("code") for node, view in self.control.devices().items()}
            return bool(codes["sat"]) != self.has_power and all((codes[tv] in OFFLINE) != self.has_power for tv in TVS)

        if self.control.process.running():
            time.sleep(3)  # after a leap, each node seems lost until its next announcement
            wait_for("the server knows of the power", is_known, NOTICED_S, self.control.devices)
            time.sleep(2)

    def leap(self, seconds: float) -> None:
        self.clock.leap(seconds)
        self.settle()

    def at(self, text: str) -> None:
        """Lets the minutes pass in which the last event can raise or end an alert, and then skips to this time."""
        self.settle()
        for seconds in (100, 100):
            self.leap(seconds)
        while not self.webhook.messages.empty():
            message = self.webhook.next()
            day = datetime.datetime.fromtimestamp(message["time"], datetime.UTC)
            self.messages.append(f"{day:%a %H} h  {message['text']}")
        self.leap(moment(text) - time.time() - self.clock.wall_s)


class Boxes(Bar):
    """Each device is a host of its own, so the server hears nothing at night. The TVs report their power."""

    def install(self) -> None:
        self.tvs = [Projector(self.lab.host(tv)) for tv in TVS]
        self.agents = [
            case.decoder(self.lab, tv, host, name=name, start=False, more={"display": display.config()})
            for (tv, name), host, display in zip(TVS.items(), self.lab.hosts[-len(TVS) :], self.tvs, strict=True)
        ]
        self.agents.append(case.encoder(self.lab, "sat", name="Satellite", start=False))
        capture = {"type": "igmp", "source": "capture:/dev/video0"}
        self.guest = case.encoder(self.lab, "guest", name="Guest", media=case.OTHER_MEDIA, driver=capture, start=False)
        self.program = pathlib.Path(agent.public_yoke(self.guest.host))
        self.programs = self.guest.host.root / self.program.parent.relative_to("/")
        fake_encoder.install(self.programs)
        self.agents.append(self.guest)
        self.plug_laptop(False)
        self.switch_power(True)

    def switch_power(self, is_on: bool) -> None:
        for tv in self.tvs:
            tv.is_on = False
        for one in self.agents:
            if is_on:
                one.start(wait=False, env=self.clock.env, program=self.program if one is self.guest else None)
            else:
                one.kill()
                one.host.run(["sh", "-c", "rm -r /run/yoke/*"])

    def plug_laptop(self, is_plugged: bool) -> None:
        (self.programs / "fault").write_text("" if is_plugged else "no-signal")

    def tvs_on(self) -> list[bool]:
        return [tv.is_on for tv in self.tvs]


class Appliances(Bar):
    """The agent runs beside the server. The transmitters stay on in their rack, and only lose their signal."""

    def install(self) -> None:
        self.rack, self.folder = Rack(self.lab.host("rack")), Folder(self.office)
        self.tvs = [self.rack.decoder(channel=1) for _ in TVS]
        self.sat, self.guest = self.rack.encoder(channel=1), self.rack.encoder(channel=2)
        names = {**TVS, "sat": "Satellite", "guest": "Guest"}
        for (node, name), device in zip(names.items(), self.rack.devices, strict=True):
            self.folder.add_device(node, device)
            role = "consumer" if node in TVS else "producer"
            self.folder.change(node, node={"id": node, "name": name, "role": role, "kind": "hdmi"})
        self.plug_laptop(False)

    def start_server(self) -> None:
        self.folder.start(self.clock.env)
        super().start_server()

    def cut_server(self) -> None:
        super().cut_server()
        self.folder.process.kill()
        self.office.run(["sh", "-c", "rm -r /run/yoke/*"])

    def switch_power(self, is_on: bool) -> None:
        self.sat.status = "Streaming Video" if is_on else appliance.NO_SIGNAL
        for tv in self.tvs:
            tv.tv = None
            (self.rack.plug if is_on else self.rack.unplug)(tv)

    def plug_laptop(self, is_plugged: bool) -> None:
        self.guest.status = "Streaming Video" if is_plugged else appliance.NO_SIGNAL

    def tvs_on(self) -> list[bool]:
        return [tv.tv == "on" for tv in self.tvs]
