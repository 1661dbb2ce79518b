"""yoke snoop --history tells an evening with real agents, live and from its recording."""

import collections
import itertools
import os
import re
import signal

import agent
import case
from appliance_rack import Rack
from case import equal, exits, true
from control import Control
from display_site import screen, set_power
from fake_gateway import FakeGateway
from gateway import BrowserScreen
from lab import PATIENCE, wait_for
from projector import Model, Projector

LINE = re.compile(r'\d{4}-\d\d-\d\d \d\d:\d\d:\d\d  (\S+)(?: "[^"]*")? +(.*)')
DURATION = re.compile(r"\b[\d.]+ (ms|s|min)\b")
PLAYER = {"type": "igmp", "command": ["sleep", "infinity"]}
SILENT, PLAYING = {"datagrams": 0, "picture_ms": 0}, {"datagrams": 1, "picture_ms": 1}
CAM, LOGO = 'cam "Roof camera"', 'logo "Logo"'


def by_node(text):
    """Each node's lines, without times and durations."""
    found = collections.defaultdict(list)
    for line in text.splitlines():
        if match := LINE.fullmatch(line):
            found[match[1]].append(DURATION.sub("T", match[2]))
    return found


class Evening:
    def __init__(self, lab):
        self.lab, self.capture = lab, lab.dir / "evening.pcap"
        self.office = case.decoder(lab, "spare", lab.host("office"))
        self.options = ["--config", self.office.config_file]
        self.snooper = lab.host("monitor").spawn_listener(
            "history",
            [agent.YOKE, "snoop", "--history", "-q", "--http", "9754", "--record", self.capture, *self.options],
            agent.GROUP,
        )
        self.witness = case.join(lab, lab.host("witness"), "witness", None)
        self.wanted = collections.defaultdict(list)
        self.expect(spare=["online; has no source"], **{"--": ["the history begins"]})

    def yoke(self, *words, status=0):
        return exits(self.office.yoke(*words), status, " ".join(words))

    def expect(self, **lines):
        """Waits for these further lines, in which * stands for any text."""
        for node, texts in lines.items():
            self.wanted[node] += texts

        def found():
            return by_node(self.snooper.log())

        wait_for(
            f"the lines {lines}",
            lambda: all(len(found()[node]) >= len(self.wanted[node]) for node in lines),
            60 * PATIENCE,
            explain=self.snooper.log,
        )

    def check(self, text, what):
        found = by_node(text)
        equal(sorted(found), sorted(self.wanted), f"the nodes {what}")
        for node, wanted in self.wanted.items():
            patterns = [re.escape(line).replace(r"\*", ".*") for line in wanted]
            true(
                len(found[node]) == len(wanted) and all(map(re.fullmatch, patterns, found[node])),
                f"{node} {what}: found {found[node]}, wanted {wanted}\n{text}",
            )

    def pass_announcements(self, count):
        self.witness.wait("a quiet time", "ann", "spare", since=self.witness.mark(), count=count)

    def end(self):
        self.pass_announcements(4)
        self.snooper.signal(signal.SIGINT)
        equal(self.snooper.wait(), 0, "the exit status")
        live = self.snooper.log()
        if "YOKE_TEST_FIGURES" in os.environ:
            print(live)
        self.check(live, "live")
        recorded = self.yoke("snoop", "--history", "--read", str(self.capture)).out
        self.check(recorded, "in the recording")
        objects = self.yoke("snoop", "--history", "--json", "--read", str(self.capture)).json()
        equal(
            [(line.get("id", "--"), line["detail"]["text"]) for line in objects],
            [LINE.fullmatch(line).groups() for line in recorded.splitlines()],
            "the objects",
        )
        return [line for line in objects if line["type"] == "change"]


def hear_each_other(*agents):
    for one, other in itertools.combinations(agents, 2):
        case.wait_both(one, other)


def switches_and_a_dead_source(evening):
    lab = evening.lab
    cam = case.encoder(lab, "cam", name="Roof camera", driver={"type": "igmp"})
    logo = case.encoder(lab, "logo", name="Logo", driver={"type": "igmp"}, media=case.OTHER_MEDIA)
    stream = case.send_stream(cam)
    case.send_stream(logo)
    gateway = FakeGateway(lab.host("box"))
    gateway.viewer = {"viewer": "visible"}
    left = BrowserScreen(lab.hosts[-1], "left", name="Bar left").start()
    hear_each_other(cam, logo, left, case.decoder(lab, "right", name="Bar right", driver=PLAYER))
    evening.expect(cam=["online"], logo=["online"], left=["online; has no source"], right=["online; has no source"])
    evening.yoke("pair", "left", "right", "logo")
    by_tool = [f"shows {LOGO}; switched by a command on *"]
    evening.expect(left=by_tool, right=by_tool)
    control = Control(evening.office.host).start()
    control.wait_heard("cam", "left", "right")
    control.switch(["right"], "cam")
    by_server = "switched by the control server on *"
    evening.expect(right=[f"shows {CAM}; {by_server}"])

    stream.end()
    no_stream = "No signal: * [no-stream]"
    evening.expect(right=[no_stream])
    gateway.on_play = lambda group: gateway.facts.update(SILENT if group == case.MEDIA["group"] else PLAYING)
    control.switch(["left"], "cam")
    evening.expect(left=[f"is paired with {CAM}; {by_server}; {no_stream}"], cam=["No signal: * [source-silent]"])
    evening.yoke("set", "left", "fallback=logo")
    evening.expect(left=[f"shows the fallback {LOGO}"])
    cam.kill()
    dead = "Source offline: * [source-offline]"
    evening.expect(
        cam=["Offline: last seen T ago* [offline]"], left=[f"{dead}; shows the fallback {LOGO}"], right=[dead]
    )
    gateway.on_play = lambda group: None
    cam.start()
    case.send_stream(cam)  # any earlier, the fallback could end while the source is still offline
    back = {
        "cam": ["back after T; restarted without a clean stop *"],
        "left": [f"shows {CAM} again"],
        "right": [f"shows {CAM} again"],
    }
    evening.expect(**back)
    cam.kill()  # this time, its stream goes on
    evening.expect(cam=["Offline: last seen T ago* [offline]"], left=[dead], right=[dead])
    cam.start()
    evening.expect(**back)
    evening.yoke("unpair", "right")
    gateway.viewer = {"viewer": "absent"}
    evening.expect(right=["has no source; switched by a command on *"], left=["warning: * [browser-closed]"])
    evening.pass_announcements(2)  # the recording's next check of the warning may come a second after the live one
    gateway.viewer = {"viewer": "visible"}
    evening.expect(left=["cleared: Browser closed [browser-closed]"])


def a_wall_and_a_usb_port(evening):
    lab, by = evening.lab, "; switched by a command on *"
    host = lab.host("wall")
    first, second = (case.decoder(lab, node, host) for node in ("wall1", "wall2"))
    port = case.decoder(lab, "port", host, kind="usb")
    case.wait_both(port, case.encoder(lab, "stick", host, kind="usb", media={"of": "stick"}))
    for node in (first, second, port):
        node.wait_hears("logo")
    unpaired = ["online; has no source"]
    evening.expect(wall1=unpaired, wall2=unpaired, port=unpaired, stick=["online"])
    evening.yoke("pair", "wall1", "wall2", "logo", "--wall", "1x2")
    evening.yoke("pair", "port", "stick")
    evening.expect(
        wall1=[f"shows {LOGO} as row 1, column 1 of a 1x2 wall{by}"],
        wall2=[f"shows {LOGO} as row 1, column 2 of a 1x2 wall{by}"],
        port=[f"uses stick{by}"],
    )
    evening.yoke("pair", "port", "logo", "--blind", status=1)
    evening.expect(port=[f"refused the switch to {LOGO} [kind-mismatch]; sent by a command on *"])

    evening.yoke("unpair", "wall2")  # or its old source and the missed switch would race after its return
    evening.expect(wall2=[f"has no source{by}"])
    second.stop()
    evening.expect(wall2=["Offline: agent stopped* [offline]"])
    evening.yoke("pair", "wall2", "cam", "--blind", "--timeout", "1", status=69)
    evening.expect(wall2=[f"did not answer the switch to {CAM}; sent by a command on *"])
    second.start()
    evening.expect(wall2=["back after T; has no source", f"shows {CAM}{by}"])


def a_projector_and_a_receiver(evening):
    lab = evening.lab
    host = lab.host("hall")
    projector = Projector(host, Model())
    projector.is_on = True
    beamer = screen(lab, projector.config(), "beamer", host)
    rack = Rack(lab.host("rack"))
    receiver = rack.decoder(channel=1)
    transmitter = rack.encoder(channel=1)
    case.encoder(
        lab,
        "sky",
        host,
        driver={"type": "jap", "host": transmitter.address, "port": 80},
        media={"channel": 1, "group": "239.92.0.1"},
    )
    patio = case.decoder(lab, "patio", host, driver={"type": "jap", "host": receiver.address, "port": 80})
    patio.wait_hears("sky")
    evening.expect(beamer=["online; has no source"], sky=["online"], patio=["online; has no source"])
    evening.yoke("pair", "patio", "sky")
    evening.yoke("set", "beamer", "mute=on")
    set_power(beamer, "off")
    evening.expect(patio=["shows sky; switched by a command on *"], beamer=["muted", "the TV is off"])

    projector.model.is_broken = True
    beamer.yoke("set", "beamer", "power=on", "--timeout", "1")
    rack.unplug(receiver)
    evening.expect(beamer=["TV not switched: * [display-not-switched]"], patio=["Offline: * [device-offline]"])
    projector.model.is_broken = False
    rack.plug(receiver)
    set_power(beamer, "on")
    evening.expect(
        beamer=["cleared: TV not switched [display-not-switched]", "the TV is on"], patio=["shows sky again"]
    )


@case.early
def test_an_evening_is_told_live_and_from_its_recording(lab):
    evening = Evening(lab)
    switches_and_a_dead_source(evening)
    a_wall_and_a_usb_port(evening)
    a_projector_and_a_receiver(evening)
    objects = evening.end()
    dark = next(line["detail"] for line in objects if (line["id"], line["what"]) == ("right", "fault"))
    equal((dark["code"], dark["node"]["verdict"]["code"]), ("no-stream", "no-stream"), "the members of a fault")
    switches = [line["detail"] for line in objects if (line["id"], line["what"]) == ("right", "switched")]
    equal([switch["by"]["program"] for switch in switches], ["cli", "control", "cli"], "who switched")

    changes = evening.yoke("snoop", "-q", "--json", "--read", str(evening.capture)).json()
    equal(
        [line["detail"]["code"] for line in changes if (line["id"], line["what"]) == ("right", "condition")],
        ["no-stream", *["source-offline"] * 4],
        "the faults that -q --json adds",
    )
    quiet = evening.yoke("snoop", "-q", "--read", str(evening.capture)).out
    for text in ("[no-stream]", "shows the fallback", "the TV is off", "[display-not-switched]", "[browser-closed]"):
        true(text in quiet, f"{text} with -q: {quiet}")
