"""The ninth example site: one host with what 0.11.0 began to store about offers, presentations, locks and names."""

import json
import pathlib
import shutil

import case
from agency import add_account
from club import ZONE, Club, shows, switch, wait_runs
from fake_laptop import connect_encoder
from hall import PRESENTATION
from lab import Lab, wait_for
from links import isolate_input
from readers import context_of, copy_files, pick
from studio import node_file
from venue import WEBHOOK_PORT, devices_of, wait_look
from webclient import WebClient

SCREENS = ("gym", "library", "stage")
SOURCES = ("camera", "card", "laptop", "news", "pc")
NODES = {
    **dict.fromkeys(SCREENS, node_file("consumer")),
    **{
        source: node_file("producer", media={"group": f"239.10.11.{number}", "port": 5004})
        for number, source in enumerate(SOURCES, 1)
    },
}
INPUT_PORT = node_file("consumer", "usb") | {"driver": {"type": "input"}}
SCHEDULES = {"Assembly": ("05:00", "gym"), "Reading": ("17:00", "library")}
# The recording is made at the first time. The gym's lock has outlasted the wait of its run, and the library's holds.
RECORDED, READ = "17:20", "17:40"


def add_computer(school: Club, admin: WebClient, source: str) -> None:
    port = f"{source}-input"
    school.write(f"{port}.json", INPUT_PORT)
    school.start_agents(port)
    wait_for(f"the server knows {port}", lambda: port in devices_of(admin))


def make_offers(school: Club, admin: WebClient) -> None:
    """Nobody offers the camera. The card's offer lapses, because it becomes a computer afterwards."""
    add_computer(school, admin, "pc")
    for source in ("card", "news", "pc"):
        admin.call("PUT", f"/sources/{source}", {"everywhere": True})
    add_computer(school, admin, "card")


def lock(admin: WebClient, screen: str, minutes: int) -> None:
    admin.call("PUT", "/locks", {"screens": [screen], "minutes": minutes, "reason": "an exam"})


def meet_locks(school: Club, admin: WebClient) -> None:
    """Reading is delayed by ten minutes, and then waits for a lock."""
    for name, (due, screen) in SCHEDULES.items():
        admin.call("PUT", f"/salvos/{name}", shows(**{screen: "news"}))
        admin.call("PUT", f"/schedules/{name}", {"salvo": name, "days": ["wed"], "times": [due]})
    lock(admin, "gym", 15 * 60)
    school.set_clock("05:00")
    wait_runs(admin, "Assembly")
    school.set_clock("16:50")
    admin.call("POST", "/schedules/Reading/delay", {"minutes": 10})
    lock(admin, "library", 120)
    school.set_clock("17:00")
    wait_runs(admin, "Reading")
    school.set_clock("17:10")
    wait_for("Reading waits", lambda: any(run["schedule"] == "Reading" for run in waiting_runs(admin)))
    wait_for("Assembly is missed", lambda: admin.call("GET", "/schedules/Assembly")["last"]["result"] == "missed")
    school.set_clock(RECORDED)


def waiting_runs(admin: WebClient) -> list[dict[str, object]]:
    runs = admin.call("GET", "/upcoming")["runs"]
    return [pick(run, "schedule", "time_local", "status", "by", "locked") for run in runs if run["waits"]]


def begin_talk(school: Club, admin: WebClient) -> None:
    switch(admin, stage="news")
    school.host.lab.on_close(connect_encoder(school, b"laptop").close)
    wait_for("the Laptop source is ready", lambda: devices_of(admin)["laptop"].get("laptop", {}).get("ready"))
    admin.call("POST", PRESENTATION, {})
    switch(admin, stage="laptop")


def write_school(lab: Lab, release: pathlib.Path) -> None:
    """The site chooses no time zone, so it has its host's."""
    target = release / "school"
    if target.exists():
        return
    school = Club(lab, "04:30")
    isolate_input(school)
    school.env["TZ"] = ZONE
    school.run("keygen")
    for node, config in NODES.items():
        school.write(f"{node}.json", config)
    school.start_control()
    school.start_agents(*NODES)
    admin = school.client(token=school.run("account boss --role admin --token --json").json()[0]["token"])
    wait_look(admin, "ok", *NODES)
    admin.call("PUT", "/rooms/Stage", {"screens": ["stage"]})
    guest = add_account(admin, "guest", role="operator", rooms=["Stage"])
    make_offers(school, admin)
    admin.call("PUT", "/sources/pc", {"name": "Teacher"})
    wait_for("the keyboard's name", lambda: devices_of(admin)["pc-input"]["name"].startswith("Teacher"))
    meet_locks(school, admin)
    begin_talk(school, admin)
    school.stop_control()
    case.leave_orderly(lab)
    shutil.copytree(school.root, target / "files", ignore=shutil.ignore_patterns("*.lock", "control.db.*"))
    (target / "context.json").write_text(json.dumps({"token": admin.token, "guest": guest}, indent=1) + "\n")


def restore_school(lab: Lab, release: pathlib.Path) -> Club:
    school = Club(lab, READ)
    copy_files(release / "school/files", school.root)
    return school


def school_control(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """The host is now in UTC, and the site has begun to send alerts. All nodes are offline."""
    school, context = restore_school(lab, release), context_of(release / "school")
    school.env["TZ"] = "UTC"
    school.write("control.json", {"alerts": {"webhook": f"http://127.0.0.1:{WEBHOOK_PORT}/", "after_s": 5}})
    school.start_control()
    admin, guest = school.client(token=context["token"]), school.client(token=context["guest"])

    def missed_alerts() -> list[dict[str, object]]:
        return [alert for alert in admin.call("GET", "/alerts")["alerts"] if "Assembly" in alert["summary"]]

    values: dict[str, object] = {
        "time zone": admin.call("GET", "/schedules/Reading")["time_zone"],
        "the guest sees": {source: source in devices_of(guest) for source in SOURCES},
        "waiting runs": waiting_runs(admin),
        "missed screens": wait_for("the alert of the missed run", missed_alerts)[0]["screens"],
    }
    admin.call("PUT", "/sources/pc", {"name": "Head"})
    values["renamed keyboard"] = devices_of(admin)["pc-input"]["name"]
    school.stop_control()
    return values


def school_screens(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """The stage goes back from the talk, and the library gets its run when the lock ends."""
    school = restore_school(lab, release)
    admin = school.client(token=context_of(release / "school")["token"])
    isolate_input(school)
    school.start_control()
    school.start_agents(*NODES, "card-input", "pc-input")  # a late run waits until all screens and ports are online
    wait_look(admin, "ok", *NODES)
    admin.call("DELETE", "/locks/library")
    for screen in ("library", "stage"):
        school.agents[screen].wait_shows("news")

    def switches_back() -> list[object]:
        rows = admin.call("GET", "/log?limit=200")["rows"]
        return [row["presentation"] for row in rows if row["what"] == "switch" and "presentation" in row]

    values: dict[str, object] = {"switched back after": wait_for("the log entry", switches_back)}
    school.stop_control()
    return values | {screen: school.agents[screen].saved()["pairing"]["producer"] for screen in SCREENS}


def key_marks(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """A node that has had the site key does not become open when the host loses the site's files."""
    school = restore_school(lab, release)
    for name in ("site.json", "site.psk"):
        (school.etc / name).unlink()
    return {"exit status": school.attempt("agent --config /etc/yoke/gym.json --check").exit}


READERS = (school_control, school_screens, key_marks)
