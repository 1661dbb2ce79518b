"""The seventh example site: computers with and without a room, each value of `encrypt`, and a host without a key."""

import json
import pathlib
import shutil
import time

import case
import history
from club_probes import need_built
from compare import Surface, members
from installation import PATIENT, Installation
from lab import Lab, wait_for
from links import isolate_input
from probes import add_command, add_route
from readers import context_of, copy_files, node_values, pick, recorded_clock
from studio import node_file
from venue import devices_of, wait_look
from webclient import WebClient

ADDED = (
    "computer design --from desktop --display :77 --stream 239.10.9.1:5004",
    "computer payroll --from desktop --display :77 --stream 239.10.9.2:5004",
    "source lectern --from desktop --display :77 --stream 239.10.9.3:5004",
    "source menu --from test --size 160x90 --stream 239.10.9.4:5004",
    "source hotel --from test --size 160x90 --stream 239.10.9.5:5004",
)
SOURCES = ("design", "payroll", "lectern", "menu", "hotel")
NODES = (*SOURCES, "design-input", "payroll-input", "meeting")
RECORDS = {
    "/rooms/Meeting": {"screens": ["meeting"], "sources": ["design"]},
    "/salvos/welcome": {"lines": [{"screen": "meeting", "source": "menu"}]},
}
SCHEDULE = {"salvo": "welcome", "days": ["mon"], "times": ["08:00"]}
WITHDRAWAL = {"edits": [{"method": "PUT", "path": "/rooms/Meeting", "body": {"sources": []}}]}


def empty_agency(lab: Lab) -> Installation:
    need_built("encoder")
    agency = Installation(lab)
    isolate_input(agency)
    # Some of FFmpeg's libraries are found there.
    shutil.copytree("/etc/alternatives", agency.root / "etc/alternatives", symlinks=True)
    return agency


def add_account(admin: WebClient, name: str, **rights: object) -> str:
    return admin.call("PUT", f"/accounts/{name}", {**rights, "token": True})["token"]


def leave_schedule_behind(agency: Installation, admin: WebClient) -> None:
    """From 0.9.0, a new account does not inherit the schedules of a deleted one with its name."""
    agency.client(token=add_account(admin, "intern", role="admin")).call("PUT", "/schedules/monday", SCHEDULE)
    admin.call("DELETE", "/accounts/intern")
    add_account(admin, "intern", role="admin")


def write_agency(lab: Lab, release: pathlib.Path) -> None:
    target = release / "agency"
    if target.exists():
        return
    agency, shed = empty_agency(lab), Installation(lab, "shed")
    agency.run("keygen")
    for line in ADDED:
        agency.run(f"add {line} --no-service")
    hotel = json.loads((agency.etc / "hotel.json").read_text())
    hotel["driver"]["encrypt"] = False
    agency.write("hotel.json", hotel)
    agency.write("meeting.json", node_file("consumer"))
    agency.start_control()
    agency.start_agents(*NODES)
    admin = agency.client(token=agency.run("account boss --role admin --token --json").json()[0]["token"])
    wait_for("control knows all nodes", lambda: devices_of(admin).keys() == set(NODES))
    wait_look(admin, "ok", "meeting", "menu")
    for path, body in RECORDS.items():
        admin.call("PUT", path, body)
    admin.call("POST", "/salvos/welcome/run", PATIENT)
    guest = add_account(admin, "guest", role="operator", rooms=["Meeting"])
    leave_schedule_behind(agency, admin)
    agency.stop_control()

    no_key = {"psk_file": None} if release in history.recorded("0.10.0") else {}  # from then on, it is a choice
    shed.write("sign.json", node_file("consumer") | no_key)
    shed.run("agent --config /etc/yoke/sign.json --commission")
    case.leave_orderly(lab)
    for host, name in ((agency, "files"), (shed, "open")):
        shutil.copytree(
            host.root, target / name, ignore=shutil.ignore_patterns("*.lock", "control.db.*", "alternatives")
        )
    context = {"time": int(time.time()), "token": admin.token, "guest": guest}
    (target / "context.json").write_text(json.dumps(context, indent=1) + "\n")


def restore_agency(lab: Lab, release: pathlib.Path) -> tuple[Installation, WebClient, WebClient]:
    """Starts only the control server. Returns the agency, and the clients of its admin and its guest."""
    agency, context = empty_agency(lab), context_of(release / "agency")
    copy_files(release / "agency/files", agency.root)
    agency.env |= recorded_clock(lab, release / "agency").env
    agency.start_control()
    return agency, agency.client(token=context["token"]), agency.client(token=context["guest"])


def is_encrypted(agency: Installation, source: str) -> bool:
    status = agency.agents[source].wait_status("announces its stream", lambda status: status["self"]["media"])
    return "seal" in status["self"]["media"]


def agency_choices(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """Only what somebody chose. defaults.py checks what the files leave open."""
    agency, admin, guest = restore_agency(lab, release)
    state = admin.call("GET", "/state")
    values: dict[str, object] = {
        "rooms": [pick(room, "name", "screens", "sources") for room in state["rooms"]],
        "sources": sorted(source["id"] for source in state["sources"]),
        "the guest sees": {source: source in devices_of(guest) for source in ("design", "menu", "hotel")},
        "schedules": {
            schedule["name"]: {"owner": schedule["owner"], "has_problem": bool(schedule["problem"])}
            for schedule in state["schedules"]
        },
    }
    agency.start_agents("design", "hotel")
    values["encrypted"] = {source: is_encrypted(agency, source) for source in ("design", "hotel")}
    agency.stop_control()
    return values


def open_node(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """Its host has no key. Its file has no `psk_file` in 0.9.0, and a null one from 0.10.0."""
    shed = Installation(lab, "shed")
    copy_files(release / "agency/open", shed.root)
    shed.run("agent --config /etc/yoke/sign.json --check")
    shed.start_agents("sign")
    return node_values(shed.agents["sign"].status())


def agency_api(lab: Lab) -> Surface:
    """What 0.9.0 added, except for the options and members that the earlier probes find by themselves."""
    surface, host = Surface(), Installation(lab)
    host.run("keygen")
    host.write("design.json", node_file("producer", media=case.MEDIA))
    host.write("meeting.json", node_file("consumer", display={"type": "command", "on": ["false"], "off": ["false"]}))
    host.start_control()
    host.start_agents("design", "meeting")
    admin = host.client(token=host.run("account boss --role admin --token --json").json()[0]["token"])
    wait_look(admin, "ok", "design", "meeting")
    admin.call("PUT", "/rooms/Meeting", RECORDS["/rooms/Meeting"])
    admin.call("POST", "/switch", {"screens": ["meeting"], "source": "design", **PATIENT})
    wait_look(admin, "ok", "design", "meeting")
    for path in ("/screens/meeting", "/sources/design"):
        surface.add(f"agency: GET /api/v1{path}", *pick(admin.call("GET", path), "id", "name", "look"))
    add_route(surface, "agency", admin, "POST", "/api/v1/impact", WITHDRAWAL)
    host.stop_control()

    screen = host.agents["meeting"]
    host.attempt("set meeting power=on")
    screen.wait_status("has a fault", lambda status: status["self"]["faults"])
    add_command(surface, host, "pair meeting design --json")
    stranger = case.join(lab, lab.host("stranger"), "stranger", None, key=b"another key")

    def other_keys() -> object:
        stranger.send("bye", {})
        return screen.status()["other_keys"]

    surface.add("agent: status socket", *members(wait_for("the agent notices another key", other_keys), "other_keys"))
    return surface
