"""Every view without the control server names a fault, and none raises an alarm for a TV that is off."""

import dataclasses
import re

import agent
import appliance
import case
from appliance_rack import Rack
from case import exits, true
from directv_sim import DirecTV
from display_site import set_power
from fake_gateway import FakeGateway
from gateway import BrowserScreen
from lab import PATIENCE, wait_for
from projector import Model, Projector
from service_manager import Manager

ALARM = re.compile(r"\[[a-z-]+\]|\b(warning|error)\b")


@dataclasses.dataclass
class Scene:
    screen: agent.Agent
    source: str
    says: str  # a pattern that every view matches
    is_fault: bool = True


class Site:
    def __init__(self, lab):
        self.lab, self.managers = lab, {}
        self.office = case.decoder(lab, "office")
        self.top = lab.host("monitor").spawn_listener(
            "top", [agent.YOKE, "snoop", "--top", "--config", self.office.config_file], agent.GROUP
        )
        self.laptop = self.source("laptop")

    def source(self, node, host=None, **options):
        return case.encoder(self.lab, node, host, **{"media": {"of": node}, **options})

    def start(self, screen, source):
        screen.config["log_level"] = "info"
        screen.write_config()
        screen.state_file.write_bytes(agent.state_text(1, source, (1, "op-1")))
        screen.state_file.chmod(0o600)
        self.managers[screen] = Manager(self.lab, f"notify-{screen.id}")
        self.managers[screen].start(screen, watchdog=False).wait_hears(source)
        return screen

    def screen(self, node, source, host=None, **options):
        return self.start(case.decoder(self.lab, node, host, start=False, **options), source)

    def said(self, *words):
        done = self.office.yoke(*words)
        return done.out + done.err


def rows_of(text, node):
    """A node's last row, with the lines that continue it."""
    return ["", *re.findall(rf"^(?:-> )?{node} .*(?:\n  .*)*", text, re.MULTILINE)][-1]


def log_of(scene):
    """For a fault, the part after the first warning."""
    log = scene.screen.process.log()
    return log.partition(" warning ")[2] if scene.is_fault else log


VIEWS = {
    "yoke list": lambda site, scene: rows_of(site.said("list"), scene.screen.id),
    "yoke why": lambda site, scene: site.said("why", scene.screen.id),
    "yoke pair": lambda site, scene: site.said("pair", scene.screen.id, scene.source, "--timeout", "4"),
    "the status line": lambda site, scene: site.managers[scene.screen].status(),
    "the log": lambda _, scene: log_of(scene),
    "yoke snoop --top": lambda site, scene: rows_of(site.top.log(), scene.screen.id),
}


def a_transmitter_without_a_signal(site):
    host, rack = site.lab.host("server"), Rack(site.lab.host("rack"))
    transmitter, receiver = rack.encoder(channel=1), rack.decoder(channel=1)
    transmitter.status = appliance.NO_SIGNAL
    driver = {"type": "jap", "port": 80}
    site.source(
        "sky", host, driver={**driver, "host": transmitter.address}, media={"channel": 1, "group": "239.92.0.1"}
    )
    return Scene(
        site.screen("patio", "sky", host, driver={**driver, "host": receiver.address}), "sky", "no input signal"
    )


def projector_screen(site, node):
    host = site.lab.host(node)
    projector = Projector(host, Model())
    return projector, site.screen(node, "laptop", host, more={"display": projector.config()})


def a_failed_projector(site):
    projector, screen = projector_screen(site, "hall")
    projector.model.is_broken = True
    screen.yoke("set", "hall", "power=on", "--timeout", "1")
    return Scene(screen, "laptop", "not (be )?switched")


def a_tv_that_is_off(site):
    _, screen = projector_screen(site, "foyer")
    screen.wait_state("active")
    set_power(screen, "off")
    return Scene(screen, "laptop", r"(TV|TV is|it is) off", is_fault=False)


def a_fallback(site):
    igmp, host = {"type": "igmp"}, site.lab.host("box")
    cam = site.source("cam", driver=igmp, media=case.MEDIA)
    case.send_stream(site.source("logo", driver=igmp, media=case.OTHER_MEDIA))
    gateway = FakeGateway(host)
    gateway.viewer = {"viewer": "visible"}
    gateway.on_play = lambda group: gateway.facts.update(
        dict.fromkeys(("datagrams", "picture_ms"), int(group != case.MEDIA["group"]))
    )
    screen = site.start(BrowserScreen(host, "lobby"), "cam")
    screen.wait_hears("logo")
    exits(screen.yoke("set", "lobby", "fallback=logo"), 0, "setting the fallback")
    cam.stop()
    return Scene(screen, "cam", "(?s)(?=.*offline).*(fallback|stays pending)")


def a_tuner_in_standby(site):
    host = site.lab.host("tuner")
    box = DirecTV(host)
    box.is_standby = True
    site.source("sat", host, more={"tuner": box.config()})
    return Scene(site.screen("bar", "sat"), "sat", "standby")


def a_duplicate_id(site):
    screen, states = site.screen("twin", "laptop"), site.lab.dir / "copy"
    case.decoder(site.lab, "twin", site.lab.host("copy"), state_dir=states)
    return Scene(screen, "laptop", "two devices use|duplicate-id")


def another_key(site):
    screen = site.screen("gym", "laptop")
    site.office.wait_hears("gym")
    screen.stop()
    screen.config["psk_file"] = str(agent.key_file(screen.dir, b"the key of another site\n"))
    screen.write_config()
    site.managers[screen].start(screen, watchdog=False)
    return Scene(screen, "laptop", "another key|from gym at .* are dropped")  # --top cuts the line


STAGES = [
    a_failed_projector,
    a_transmitter_without_a_signal,
    a_tv_that_is_off,
    a_fallback,
    a_tuner_in_standby,
    a_duplicate_id,
    another_key,
]


def check(site, scene, name):
    seen = [""]

    def agrees():
        seen[0] = VIEWS[name](site, scene)
        return re.search(scene.says, seen[0])

    wait_for(f"{name} says {scene.says!r} of {scene.screen.id}", agrees, 60 * PATIENCE, explain=lambda: seen[0])
    true(scene.is_fault or not ALARM.search(seen[0]), f"{name} raises an alarm for {scene.screen.id}: {seen[0]}")
    true(f"showing {scene.source}," not in seen[0], f"{name} is healthy for {scene.screen.id}: {seen[0]}")


@case.early
def test_no_view_is_healthy_over_a_fault(lab):
    site = Site(lab)
    for stage in STAGES:
        scene = stage(site)
        for name in VIEWS:
            check(site, scene, name)

    failed = exits(site.office.yoke("pair", "hall", "laptop", "--wait", "active", "--json"), 0, "pair").json()[0]
    case.equal((failed["screen_verdict"]["code"], failed.get("verdict")), ("display-not-switched", None), "verdicts")
    away = exits(site.office.yoke("pair", "patio", "laptop", "--json"), 0, "a switch from a failed source")
    true("verdict" not in away.out and "signal" not in away.err, repr(away))

    warnings = [line for line in site.office.process.log().splitlines() if " warning " in line]
    for words in ("are dropped", "from gym at", "rx-drop"):  # the twins cause the last one
        case.equal(sum(words in line for line in warnings), 1, f"{words!r} in {warnings}")


def test_a_tuner_in_standby_is_a_metric(lab):
    shown = lab.agent_dir / "channel"
    shown.write_text("standby")
    tuner = {"type": "command", "tune": ["true", "{channel}"], "status": ["cat", str(shown)]}
    source = case.encoder(lab, "sat", more={"tuner": tuner, "telemetry": {"listen": "127.0.0.1:9754"}})
    source.wait_status("the standby", lambda status: status["self"].get("tuned", {}).get("standby"))
    metrics = source.host.run(
        ["curl", "-sS", "--noproxy", "*", "--retry", "9", "--retry-connrefused", "127.0.0.1:9754/metrics"]
    )
    true('yoke_node_fault{id="sat",code="tuner-standby"} 1' in metrics, metrics)
