"""Lists the commands, routes and image files that 0.3.0 added. Each probe returns a Surface."""

import json
import re
import shlex

import case
import history
import panel
import web
from compare import Surface, members
from hotel import AGENTS, restore_hotel
from hotel_fixtures import ADDED, MAIL, pack_update
from hotel_readers import digest
from installation import PASSWORD, PATIENT
from lab import BUILD, ROOT, wait_for
from probes import add_command, add_events, add_route
from updates import MANIFEST_BYTES
from venue import wait_look
from webclient import CONTROL_PORT

CALLS = (
    ("GET", "/state", None),
    ("GET", "/alerts", None),
    ("GET", "/log?limit=200", None),
    ("GET", "/log?problems=true&source=news", None),
    ("GET", "/log?problems=true&screen=gone", None),
    ("GET", "/walls/Main", None),
    ("PUT", "/walls/Tall", {"layout": "2x1", "screens": ["left", "right"], "create": True}),
    ("POST", "/switch", {"screens": ["Main"], "split": True, **PATIENT}),
    ("PUT", "/walls/Main", {"name": "Wide"}),
    (
        "POST",
        "/switch",
        {
            "screens": ["left"],
            "set": {"captions": False, "message": {"text": "Hello", "style": "full", "for": "10m"}},
            **PATIENT,
        },
    ),
    ("POST", "/switch", {"screens": ["left"], "source": "news", "dry": True}),
    ("PUT", "/screens/seat", {"belongs": None}),
    ("GET", "/upcoming", None),
    ("GET", "/week?room=Hall", None),
    ("GET", "/exceptions", None),
    ("PUT", "/exceptions/2027-12-24", {"name": "Eve", "changes": [{"schedule": "daily", "times": []}], "merge": True}),
    ("GET", "/exceptions/2027-12-24", None),
    ("DELETE", "/exceptions/2027-12-24", None),
    ("POST", "/schedules/daily/restore", {}),
    ("POST", "/schedules/daily/skip", {"screens": ["room:Hall"]}),
    ("POST", "/schedules/daily/delay", {"minutes": 10}),
    ("DELETE", "/walls/Wide", None),
    ("DELETE", "/silences/news", None),
    ("PUT", "/silences/sat", {"minutes": 5, "reason": "test"}),
    ("PUT", "/alerts/webhook", {"url": "http://hooks.example/a", "format": "ntfy"}),
    ("DELETE", "/alerts/webhook", None),
    ("PUT", "/alerts/mail", MAIL | {"host": "mail.example", "password": PASSWORD}),
    ("DELETE", "/alerts/mail", None),
    ("POST", "/box-file", {}),
    ("PUT", "/site", {"time_zone": "Europe/Paris"}),
    ("POST", "/boxes", {"code": "0000-0000-0000", "name": "New"}),
    ("POST", "/key-rotation", {}),
)
COMMANDS = (
    "list --json",
    "why left --json",
    "log --problems --source news --json",
    "log --no-problems --search Main --json",
    "switch Main --split --json",
    "switch Main --to sat --json",
    "set left captions=on message=Hello for=10m --timeout 60 --json",
    "unlink seat --json",
    "link seat sat --json",
    "schedule --next --json",
    "schedule daily --restore --json",
    "schedule daily --delay 30 --screen room:Hall --json",
    "schedule daily --skip --json",
    "schedule night --night-until 05:30 --except 2027-05-01,2027-12-25..2027-12-26 --json",
    "schedule daily --exception 2027-12-24 --name Eve --at 17:00 --json",
    "schedule --exception 2027-12-24 --json",
    "schedule --exception 2027-12-24 --remove --json",
    "alert --json",
    "alert --silence news --end --json",
    "alert --silence sat --for 2h --reason test --json",
    "adopt 0000-0000-0000 --name New --json",
    "box",
)
CHANGES = (
    "change film --seconds 3 --encrypt",
    "change film --reset size,frame-rate",
    "change film --name Film",
    "change hub --socket 1-3",
    "change nothing --name New",
    "change film --size huge",
    "add desk left --computers pc --hotkey menu",
    "change left --computers pc,film",
    "add source cam --from rtmps://127.0.0.1/live --certificate " + "5e" * 32 + " --stream 239.10.3.3:5004",
)
LINES = ('SET left message "Last orders"', "SET left captions on", "ROUTE Main sat")


def running_hotel(lab):
    hotel, admin = restore_hotel(lab, history.folder("0.3.0"))
    office = hotel.office
    office.write(
        "control.json",
        {"alerts": {"after_s": 3600}, "line": {"listen": "127.0.0.1:9756", "account": "boss", "allow": ["127.0.0.1"]}},
    )
    office.start_control()
    office.start_agents(*AGENTS)
    wait_look(admin, "ok", *AGENTS)
    wait_for("control has finished discovery", lambda: "discovering" not in json.dumps(admin.call("GET", "/state")))
    return office, admin


def hotel_api(lab):
    surface = Surface()
    office, admin = running_hotel(lab)
    stream = web.Stream(office.host, CONTROL_PORT, headers=["Host: localhost", f"Authorization: Bearer {admin.token}"])
    add_route(surface, "hotel", admin, "GET", "/metrics")
    for method, path, body in CALLS:
        add_route(surface, "hotel", admin, method, f"/api/v1{path}", body)
    add_events(surface, "hotel", stream, ("wall", "upcoming", "boxes"))
    office.stop_control()
    return surface


def hotel_tools(lab):
    surface = Surface()
    office, admin = running_hotel(lab)
    for line in COMMANDS:
        add_command(surface, office, line)
    wait_for(
        "the panel port opens",
        lambda: any(one["open"] for one in admin.call("GET", "/state")["surfaces"] if one["id"] == "line"),
    )
    client = panel.Line(office.host, "127.0.0.1")
    for line in LINES:
        surface.add(f"line: {line}", client.send(f"{line}\r\n").next())
    office.stop_control()
    return surface


def hotel_setup(lab):
    if not (BUILD / "yoke-encoder").exists():
        raise case.Skip("yoke-encoder is not built; run make encoder")
    hotel, _ = restore_hotel(lab, history.folder("0.3.0"))
    surface, office = Surface(), hotel.office
    hotel.use_real_clock()
    (office.etc / "full-desk-input.json").unlink()  # a host has one desk
    for line in (*CHANGES, f"add {ADDED[-1]}"):
        add_command(surface, office, f"{line} --no-service")
    add_command(surface, office, "remove pc")
    for node in ("film", "hub", "left-input", "cam"):
        config = json.loads((office.etc / f"{node}.json").read_text())
        surface.add(
            f"/etc/yoke/{node}.json", *members(config), *(f"{name}={value}" for name, value in config["driver"].items())
        )
    return surface


def image_layout(lab):
    """What the images on both root partitions must agree on. It is read from image/, because a build takes minutes."""

    def lines(name):
        text = (ROOT / "image" / name).read_text()
        return [line.strip() for line in text.splitlines() if line.strip() and not line.lstrip().startswith("#")]

    surface, update = Surface(), pack_update(lab)
    surface.add(
        "partitions of the image file",
        *(re.sub(r"size=\$\S+ ", "", line) for line in lines("build") if line.startswith("start=")),
        *re.findall(r"label=yoke_\S+|root=PARTLABEL=\S+", " ".join(lines("build"))),
    )
    for number, path in enumerate(sorted(ROOT.glob("image/root/etc/repart.d/*")), 2):
        surface.add(f"partition {number}", *lines(path)[1:])
    surface.add("mounts", *(" ".join(line.split()[:3]) for line in lines("root/etc/fstab")))
    surface.add(
        "owners on the data partition",
        *(" ".join(line.split()[:3]) for line in lines("root/etc/sysusers.d/00-image.conf")),
    )
    attach = " ".join(lines("root/usr/libexec/yoke-image/attach-data"))
    surface.add(
        "folders on the data partition",
        *re.search(r"for folder in (.*?);", attach)[1].split(),
        *re.findall(r"/var/[\w/$-]+", attach),
    )
    for _, _, part, *target in (shlex.split(line) for line in lines("configure") if line.startswith("transfer ")):
        surface.add(f"where an update puts its {part}", *target)
    surface.add("update file", f"sha256 {digest(update)}", *update[:MANIFEST_BYTES].rstrip(b"\0").decode().splitlines())
    return surface


PROBES = (hotel_api, hotel_tools, hotel_setup, image_layout)
