"""How the control server's CPU time grows when much happens at once, and how long a call waits meanwhile."""

import argparse
import concurrent.futures
import datetime
import json
import threading
import time
from collections.abc import Callable
from typing import Any

import case
from clock import Clock
from control import Control
from crowd import Crowd
from figures import say
from lab import Lab, wait_for
from panel import Hub, wait_surface
from scaling import cpu_ms

RELAY_PORT = 20501
ANNOUNCE_S = 2
NODES_PER_HOST = 20
SCREENS = 120
SOURCES = 8
RUNS = 4  # that each schedule has missed
PROBE_PAUSE_S = 0.05
LIMIT_S = 120

Meter = Callable[[Control, Callable[[], object]], float]


class Page:
    """The devices and schedules as an open page knows them."""

    def __init__(self, control: Control) -> None:
        self.control = control
        self.stream = control.send("GET", "/events").getresponse()
        self.load()
        threading.Thread(target=self.follow, daemon=True).start()

    def load(self) -> None:
        state = self.control.call("GET", "/state")
        self.known: dict[str, dict[str, Any]] = {
            what: {item["id"]: item for item in state[what + "s"]} for what in ("screen", "schedule")
        }

    def follow(self) -> None:
        for line in self.stream:
            event = json.loads(line[5:]) if line.startswith(b"data:") and line.endswith(b"\n") else {}
            if event.get("type") == "missed":
                self.load()
            elif (what := event.get("what")) in self.known:
                self.known[what][event[what]["id"]] = event[what]

    def wait(self, what: str, count: int, is_done: Callable[[dict[str, Any]], object]) -> None:
        wait_for(
            f"{count} of {what}",
            lambda: sum(bool(is_done(item)) for item in list(self.known[what].values())) == count,
            LIMIT_S,
        )


def slowest_call_ms(control: Control, work: Callable[[], object]) -> float:
    """Makes a small call twenty times a second while `work` runs."""
    slowest_s = 0.0
    with concurrent.futures.ThreadPoolExecutor() as pool:
        job = pool.submit(work)
        while not concurrent.futures.wait([job], PROBE_PAUSE_S).done:
            start = time.monotonic()
            control.call("GET", "/accounts")
            slowest_s = max(slowest_s, time.monotonic() - start)
        job.result()
    return 1000 * slowest_s


def start_with_panel(lab: Lab) -> Control:
    office, desk = lab.host("office"), lab.host("desk")
    control = Control(
        office, videohub={"listen": f"{office.address}:{Hub.PORT}", "account": "panels", "allow": [desk.address]}
    ).start()
    control.call("PUT", "/accounts/panels", {"role": "operator"})
    wait_surface(control, "videohub")
    threading.Thread(target=Hub(desk, office.address, timeout=None).rest, daemon=True).start()
    return control


def change_nodes(count: int, meter: Meter) -> dict[str, float]:
    """Each phase lasts until the page shows its result for every screen, and one interval more for saving it."""
    with Lab() as lab:
        control, hall = start_with_panel(lab), Crowd(lab.host("relay"), RELAY_PORT)
        Crowd(lab.host("rack")).add("sky", "producer", "Sky")
        page = Page(control)
        figures = {}

        def announce(per_host: int) -> None:
            """Evenly over one interval, so that they also time out one by one."""
            start = time.monotonic()
            for number in range(count):
                members = hall.nodes.get(f"tv-{number}", {"role": "consumer", "name": f"TV {number}"})
                hall.add(f"tv-{number}", **members | {"address": f"10.1.0.{1 + number // per_host}/24"})
                time.sleep(max(0.0, start + ANNOUNCE_S * number / count - time.monotonic()))

        def lose_host() -> None:
            hall.silence()
            hall.add("camera", "producer", "Camera", address="10.1.0.200/24")  # the network is still heard

        def phase(name: str, change: Callable[[], object], is_done: Callable[[dict[str, Any]], object]) -> None:
            def work() -> None:
                change()
                page.wait("screen", count, is_done)
                time.sleep(ANNOUNCE_S)

            figures[name] = meter(control, work)

        def has_fault(code: str | None) -> Callable[[dict[str, Any]], bool]:
            return lambda screen: (screen["verdict"] or {}).get("code") == code

        phase(
            "control-nodes-new",
            lambda: announce(NODES_PER_HOST),
            lambda screen: screen["number"] and screen.get("network"),
        )
        phase("control-switch-all", lambda: control.switch(["*"], "sky"), lambda screen: screen["shows"] == "sky")
        phase("control-nodes-lost", hall.silence, has_fault("network-cut-off"))
        phase("control-nodes-back", lambda: announce(count), has_fault(None))
        phase("control-host-lost", lose_host, has_fault("host-down"))
        return figures


def catch_up(count: int, meter: Meter) -> dict[str, float]:
    """From a restart until the page has the last missed run of every schedule."""
    with Lab() as lab:
        clock = Clock(lab, "office", -(RUNS + 2) * 3600)
        control, crowd = Control(lab.host("office"), site={"time_zone": "UTC"}).start(), Crowd(lab.host("crowd"))
        for number in range(SOURCES):
            crowd.add(f"sky-{number}", "producer", f"Sky {number}")
        for number in range(SCREENS):
            crowd.add(f"tv-{number}", "consumer", f"TV {number}")
        control.wait_heard(*crowd.nodes)
        control.process.end()
        control.start(clock.env)
        now = datetime.datetime.now(datetime.UTC)
        for number in range(count):
            times = [
                now - datetime.timedelta(hours=hours + 1, minutes=-(number * 60 // count))
                for hours in range(1, RUNS + 1)
            ]
            control.call("PUT", f"/salvos/p{number}", {"lines": [{"screen": "*", "source": f"sky-{number % SOURCES}"}]})
            control.call(
                "PUT",
                f"/schedules/s{number}",
                {
                    "salvo": f"p{number}",
                    "times": [f"{at:%H:%M}" for at in times],
                    "days": ["mon", "tue", "wed", "thu", "fri", "sat", "sun"],
                },
            )
        control.process.end()
        control.start()
        page = Page(control)
        case.equal(
            sum(bool(schedule["last"]) for schedule in page.known["schedule"].values()),
            0,
            "runs before the measurement",
        )
        return {
            "control-catch-up": meter(
                control,
                lambda: page.wait(
                    "schedule",
                    count,
                    lambda schedule: schedule["next"] > time.time() and schedule["last"]["result"] != "running",
                ),
            )
        }


def surges(_args: argparse.Namespace) -> None:
    """The calls have a run of their own: their CPU time is the same at both sizes, and would lower the ratio."""
    for run, few, many in ((change_nodes, 200, 2000), (catch_up, 26, 256)):
        small, large, slowest = run(few, cpu_ms), run(many, cpu_ms), run(many, slowest_call_ms)
        for name in small:
            say(
                name,
                few=few,
                many=many,
                few_cpu_ms=small[name],
                many_cpu_ms=large[name],
                times=large[name] / small[name],
                wanted=15,
                slowest_call_ms=slowest[name],
                wanted_ms=500,
            )
