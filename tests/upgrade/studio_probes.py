"""Lists the commands, routes and announcements that 0.4.0 added, on the studio of that release. Each probe
returns a Surface."""

import json

import case
import history
from compare import Surface, members
from installation import PATIENT
from lab import wait_for
from probes import add_command, add_route
from pub_fixtures import FAVOURITES
from studio import ADDED, Studio, restore_studio
from venue import devices_of, wait_look

CALLS = (
    ("POST", "/switch", {"screens": ["sky"], "set": {"tv_channel": "209"}, **PATIENT}),
    ("POST", "/switch", {"screens": ["sky"], "set": {"tv_channel": "7"}, **PATIENT}),
    ("POST", "/switch", {"screens": ["desk"], "set": {"mode": "1920x1080@60"}, **PATIENT}),
    ("PUT", "/salvos/match", {"record": ["pool"], "record_channels": True}),
    ("PUT", "/schedules/noon", {"salvo": "match", "days": ["sun"], "times": ["12:00"], "enabled": False}),
    ("POST", "/impact", {"edits": [{"method": "DELETE", "path": "/salvos/match"}]}),
    ("PUT", "/site", {"wait_for_screen": True, "expect": {"name": None}}),
    ("PUT", "/site", {"name": "Studio", "expect": {"name": "Other"}}),
    ("GET", "/log?after=1", None),
)
COMMANDS = (
    "set sky tv_channel=212 --timeout 60 --json",
    "set sky tv_channel=7 --timeout 60 --json",
    "set sky --json",
    "set desk --json",
    "preset --record late pool --channels --json",
)
CHANGES = (*ADDED[1:], "change pool --power lg:127.0.0.1 --display-id 5 --input hdmi2", "change pool --audio-channel 3")


def studio_api(lab):
    surface, studio = Surface(), restore_studio(lab, history.folder("0.4.0"))
    studio.start_control()
    studio.start_agents("cable", "desk", "sky", "pool")
    studio.connect_player()
    admin = studio.client(token=studio.run("account boss --role admin --token --json").json()[0]["token"])
    wait_look(admin, "ok", "cable", "sky", "pool")
    wait_for("the server knows the channel", lambda: (devices_of(admin)["sky"].get("tuned") or {}).get("channel"))
    wait_for("the server knows the TV", lambda: devices_of(admin).get("desk", {}).get("tv"))
    admin.call("PUT", "/sources/sky", {"favourites": FAVOURITES})
    for node, member in (("desk", "tv"), ("sky", "tuned"), ("sky", "favourites")):
        surface.add("studio: devices in the state", *members(devices_of(admin)[node][member], member))
    for method, path, body in CALLS:
        add_route(surface, "studio", admin, method, f"/api/v1{path}", body)
    surface.add("studio: GET /api/v1/metrics", f"status {admin.request('GET', '/api/v1/metrics').status}")
    for line in COMMANDS:
        add_command(surface, studio, line)
    add_announcements(surface, studio)
    studio.stop_control()
    return surface


def add_announcements(surface, studio):
    """As they are on the wire, so that a change to both sender and receiver is noticed."""

    def add(node, trait):
        body = observer.wait(f"{trait} of {node}", "ann", node, lambda body: body.get(trait)).frame["body"]
        surface.add("announcements", *members(body[trait], trait))

    observer = case.observe(studio.host.lab)
    studio.start_agents("cable-input")
    for node, trait in (("desk", "tv"), ("sky", "tuned"), ("sky", "media"), ("cable-input", "wake")):
        add(node, trait)
    studio.player.tell(tv="absent")
    add("desk", "warnings")


def studio_setup(lab):
    """The results of these commands have no type."""
    surface, studio = Surface(), Studio(lab)

    def add(line):
        result = studio.attempt(f"{line} --json")
        (value,) = result.json()
        surface.add(
            f"yoke {line} --json",
            f"exit {result.exit}",
            *members(value),
            *(f"{name}={value[name]}" for name in ("saved", "reason", "option") if name in value),
        )

    studio.run("keygen")
    for line in CHANGES:
        add(f"{line} --no-service")
    for node in ("sky", "pool"):
        surface.add(f"/etc/yoke/{node}.json", *members(json.loads((studio.etc / f"{node}.json").read_text())))
    add("remove pool")
    studio.write("control.json", {"http": {"listen": "0.0.0.0:9755"}})
    for option in ("--make-certificate", "--renew-certificate", "--new-authority"):
        add_command(surface, studio, f"control {option}")
    return surface


PROBES = (studio_api, studio_setup)
