"""One host with the nodes that 0.4.0 added: tuners, network displays, a video mode, Flexible mode and Wake-on-LAN."""

import shutil
import socket
import struct
import types

import agent
import case
from appliance import Flexible
from appliance_rack import Rack
from directv_sim import DirecTV
from fake_player import Player
from http_tuner_sim import HttpTuner
from installation import Installation
from lab import DEADLINE_S, wait_for
from links import EV_KEY, isolate_input, preload_keyboard
from readers import advance_to_recording, copy_files, pick
from signage import Lg, Quirks, Samsung, Sony

RIGHT_CTRL, KEY_1 = 97, 2
WAKE_PORT = 9
DISPLAYS = {"samsung": Samsung, "lg": Lg, "sony": Sony}
TV = {
    "tv": "connected",
    "port": "HDMI-A-1",
    "name": "Bravia",
    "mode": "1920x1080@50",
    "modes": "1920x1080@60 1920x1080@50",
}
ADDED = (
    "add source antenna --from http://127.0.0.1:5004/auto/v{channel} --first-channel 2.1 --stream 239.10.4.1:5004",
    "add appliance sky --host 10.78.0.1",
    "change sky --audio-channel 7 --tuner directv:127.0.0.1:8081",
    "add appliance pool --host 10.78.0.2",
    "change pool --switching flexible --analog-volume --video-wall",
)


def node_file(role, kind="hdmi", **more):
    return {"node": {"role": role, "kind": kind}, "driver": {"type": "null"}, **more}


HANDWRITTEN = {
    "samsung": node_file("consumer", display={"type": "samsung", "host": "127.0.0.1", "input": "0x23", "id": 5}),
    "lg": node_file("consumer", display={"type": "lg", "host": "127.0.0.1", "input": "hdmi3", "id": 5}),
    "sony": node_file("consumer", display={"type": "sony", "host": "127.0.0.1", "input": "hdmi1", "port": Sony.PORT}),
    "cable": node_file(
        "producer",
        media=case.MEDIA,
        tuner={"type": "command", "tune": ["/bin/true", "{channel}"], "status": ["/bin/echo", "12|Arte|Journal"]},
    ),
    "film": node_file(
        "producer", media=case.OTHER_MEDIA, driver={"type": "igmp", "source": "file:/var/lib", "cache_mb": 100}
    ),
    "desk": node_file("consumer", driver={"type": "igmp", "player": "screen"}),
    "desk-input": node_file(
        "producer", "usb", driver={"type": "input", "computers": ["cable"], "devices": ["/dev/keyboard"]}
    ),
    "cable-input": node_file("consumer", "usb", driver={"type": "input"}),
}


class Studio(Installation):
    """Without files, and with the devices around it in their factory state."""

    def __init__(self, lab):
        super().__init__(lab)
        isolate_input(self)
        clock_library = self.env.get("LD_PRELOAD", "")
        preload_keyboard(self)
        self.env["LD_PRELOAD"] += f" {clock_library}"
        rack = Rack(lab.host("rack"))
        rack.encoder(channel=1, name="Sky")
        self.receiver = rack.decoder(channel=9999, name="Pool", flexible=Flexible(answer="OK"), volume=0)
        self.displays = {name: model(self.host, Quirks(id=5)) for name, model in DISPLAYS.items()}
        self.tuner = DirecTV(self.host, port=8081)
        self.player = Player(types.SimpleNamespace(host=self.host, id="desk"))

    def connect_player(self):
        """Returns the video mode that the desk's agent orders."""
        self.player.wait_play()
        self.player.say(revision=5, picture_ms=1)
        mode = self.player.wait_order("mode")["mode"]
        self.player.tell(**TV)
        self.agents["desk"].wait_status("announces its TV", lambda status: status["self"].get("tv"))
        return mode

    def wait_tuned(self, node):
        return self.agents[node].wait_status(
            "knows its channel", lambda status: "channel" in status["self"].get("tuned", {})
        )["self"]["tuned"]


def write_studio(lab, release):
    if (release / "studio").exists():
        return
    studio = Studio(lab)
    HttpTuner(studio.host)
    shutil.copytree(
        "/etc/alternatives", studio.root / "etc/alternatives", symlinks=True
    )  # some of FFmpeg's libraries are found there
    studio.write("site.psk", agent.KEY, 0o600)
    studio.write("site.json", {"psk_file": "site.psk"})
    for line in ADDED:
        studio.run(f"{line} --no-service")
    for node, config in HANDWRITTEN.items():
        studio.write(f"{node}.json", config)
        studio.run(f"agent --config /etc/yoke/{node}.json --commission")
    studio.start_agents("antenna", "sky", "pool", *(set(HANDWRITTEN) - {"film"}))
    studio.run("pair desk cable")
    studio.connect_player()
    studio.run("pair pool sky --wait active")
    studio.agents["antenna"].wait_state("active")
    for setting in ("desk mode=1920x1080@50", "antenna tv_channel=4.1", "sky tv_channel=206", "pool volume=35"):
        studio.run(f"set {setting} --timeout 60")
    for name in ("antenna.json.channel", "desk-input.json.wake"):
        wait_for(name, (studio.state / name).exists)
    case.leave_orderly(lab)
    shutil.copytree(studio.root, release / "studio", ignore=shutil.ignore_patterns("*.lock", "alternatives"))


def restore_studio(lab, release):
    advance_to_recording(lab, release / "pub")  # both are recorded within minutes
    studio = Studio(lab)
    copy_files(release / "studio", studio.root)
    return studio


def woken_address(studio):
    """Presses the hotkey of the computer, whose port is offline."""
    desk = studio.agents["desk-input"]
    desk.wait_state("active")
    desk.wait_hears("desk")
    keys = ((RIGHT_CTRL, 1), (KEY_1, 1), (KEY_1, 0), (RIGHT_CTRL, 0))
    with studio.host.entered(), socket.socket(type=socket.SOCK_DGRAM) as card:
        card.bind(("", WAKE_PORT))
        card.settimeout(DEADLINE_S)
        (studio.host.root / "dev/keyboard").write_bytes(
            b"".join(struct.pack("llHHi", 2**31 - 1, 0, EV_KEY, *key) for key in keys)
        )
        return card.recv(200)[-6:].hex(":")


def studio_nodes(lab, release):
    """What the devices get from the stored files. A start must not tune the DirecTV receiver again."""
    studio = restore_studio(lab, release)
    studio.run("agent --config /etc/yoke/film.json --check")
    studio.start_agents("antenna", "cable", "sky", "pool", "desk", "desk-input", *DISPLAYS)
    values = {"mode": studio.connect_player(), "woken": woken_address(studio)}
    values |= {node: studio.wait_tuned(node) for node in ("antenna", "cable", "sky")}
    studio.run(f"set {' '.join(DISPLAYS)} power=on --timeout 60")

    def selected_inputs():
        for display in studio.displays.values():
            display.settle()
        inputs = {name: display.input for name, display in studio.displays.items()}
        return all(inputs.values()) and inputs

    values["inputs"] = wait_for("each display has an input", selected_inputs)
    studio.agents["pool"].wait_state("active")
    wait_for("the receiver's volume", lambda: studio.receiver.volume)
    values["receiver"] = pick(vars(studio.receiver), "channel", "audio", "volume")
    values["sky"] |= pick(studio.agents["sky"].status()["self"], "settings") | {"tunes": studio.tuner.tunes}
    return values
