"""The fifth example site: one host whose schedules have the results that 0.5.0 added, and are skipped and delayed."""

import datetime
import json
import shutil
import time
import zoneinfo

import case
from clock import Clock
from compare import stable
from directv_sim import DirecTV
from fixtures import record_types
from installation import PATIENT, Installation
from lab import wait_for
from readers import DERIVED, context_of, copy_files, pick
from studio import node_file
from venue import WEBHOOK_PORT, devices_of, wait_look
from webhook import DIRECT

ZONE = "Europe/Lisbon"
DAY = "2026-12-30"
SCREENS = ("bar", "lounge", "terrace")
NODES = {
    **dict.fromkeys(SCREENS, node_file("consumer")),
    "news": node_file("producer", media=case.OTHER_MEDIA),
    "sky": node_file("producer", media=case.MEDIA, tuner={"type": "directv", "host": "127.0.0.1"}),
}
RECORDS = {
    **{f"/rooms/{screen.title()}": {"screens": [screen]} for screen in SCREENS},
    **{f"/sources/{source}": {"everywhere": True} for source in ("news", "sky")},
    "/site": {"time_zone": ZONE},
    "/accounts/anna": {"role": "operator", "rooms": ["Bar", "Terrace"]},
}


def shows(**sources):
    return {"lines": [{"screen": screen, "source": source} for screen, source in sources.items()]}


# The time and the preset of each schedule.
EARLY = {
    "Bulletin": ("18:00", shows(lounge="news")),  # the lounge is locked
    "Dinner": (
        "18:00",
        {"lines": [{"screen": screen, "set": {"volume": 20}} for screen in ("bar", "terrace")], "by_room": True},
    ),
    "Quiz": ("18:00", shows(bar="sky") | {"channels": {"sky": "209"}}),  # the lock also holds the channel
}
LATE = {
    "Film": ("20:00", shows(lounge="sky") | {"channels": {"sky": "212"}}),
    "Match": ("20:00", shows(bar="sky", terrace="news") | {"channels": {"sky": "206"}}),
    "Shutdown": ("20:00", shows(**dict.fromkeys(SCREENS))),
}
DEFERRALS = {"/Film/delay": {"minutes": 30}, "/Match/skip": {"screens": ["room:Terrace"]}, "/Shutdown/skip": {}}
SENTENCES = {"text", "remedy", "problem", "conflicts", "cause", "caution"}


def ahead_s(local_time):
    return (
        datetime.datetime.fromisoformat(f"{DAY} {local_time}").replace(tzinfo=zoneinfo.ZoneInfo(ZONE)).timestamp()
        - time.time()
    )


class Club(Installation):
    """Without files. It has a DirecTV receiver, and a clock that shows this time on DAY."""

    def __init__(self, lab, local_time):
        super().__init__(lab)
        self.tuner = DirecTV(self.host)
        self.clock = Clock(lab, "site", ahead_s(local_time))
        self.watchers = self.clock.path.with_suffix(".clock.watchers")
        self.watchers.mkdir()
        self.env |= self.clock.env | DIRECT

    def start_nodes(self, admin):
        self.start_agents(*NODES)
        wait_look(admin, "ok", *NODES)
        wait_for("the server knows the channel", lambda: (devices_of(admin)["sky"].get("tuned") or {}).get("channel"))

    def set_clock(self, local_time):
        self.clock.put(ahead_s(local_time))
        for process in (self.control, *(one.process for one in self.agents.values())):
            (self.watchers / str(process.pid)).write_bytes(bytes(8))

    def pairings(self):
        return {screen: self.agents[screen].saved()["pairing"]["producer"] for screen in SCREENS}


def wait_runs(admin, *schedules):
    def results():
        return {
            name: (admin.call("GET", f"/schedules/{name}")["last"] or {}).get("result", "running") for name in schedules
        }

    wait_for(f"the runs of {schedules}", lambda: "running" not in results().values(), explain=results)


def add_schedules(admin, anna):
    for name, (due, preset) in (EARLY | LATE).items():
        admin.call("PUT", f"/salvos/{name}", preset)
        (anna if preset.get("by_room") else admin).call(
            "PUT", f"/schedules/{name}", {"salvo": name, "days": ["wed", "sat"], "times": [due]}
        )


def switch(admin, **sources):
    admin.call("POST", "/switch", shows(**sources) | PATIENT)


def write_club(lab, release):
    target = release / "club"
    if target.exists():
        return
    club = Club(lab, "17:30")
    club.run("keygen")
    for node, config in NODES.items():
        club.write(f"{node}.json", config)
    club.write(
        "control.json", {"alerts": {"webhook": f"http://127.0.0.1:{WEBHOOK_PORT}/", "after_s": 5}}
    )  # nothing listens there
    club.start_control()
    admin = club.client(token=club.run("account boss --role admin --token --json").json()[0]["token"])
    club.start_nodes(admin)
    for path, body in RECORDS.items():
        admin.call("PUT", path, body)
    add_schedules(admin, club.client(token=admin.call("PUT", "/accounts/anna", {"token": True})["token"]))
    switch(admin, bar="news", lounge="sky", terrace="sky")
    admin.call("PUT", "/locks", {"screens": ["lounge"], "minutes": 60, "reason": "a private party"})
    admin.call("PUT", "/accounts/anna", {"rooms": ["Bar"]})
    club.set_clock("18:00")
    wait_runs(admin, *EARLY)
    wait_for("the missed channel", lambda: admin.call("GET", "/upcoming")["missed_channels"])
    wait_for(
        "the alerts of two runs",
        lambda: len(admin.call("GET", "/alerts")["alerts"]) >= 2,
        explain=lambda: admin.call("GET", "/alerts"),
    )
    admin.call("DELETE", "/locks/lounge")
    switch(admin, lounge="news")
    for path, body in DEFERRALS.items():
        admin.call("POST", f"/schedules{path}", body)
    club.stop_control()
    case.leave_orderly(lab)
    case.equal({"schedule_runs", "schedule_deferrals"} - record_types(club), set(), "missing record types")
    shutil.copytree(club.root, target / "files", ignore=shutil.ignore_patterns("*.lock", "*.backup-*"))
    (target / "context.json").write_text(json.dumps({"token": admin.token}, indent=1) + "\n")


def running_club(lab, release):
    """Returns the club and its admin's client, between the early and the late runs."""
    club = Club(lab, "18:10")
    copy_files(release / "club/files", club.root)
    admin = club.client(token=context_of(release / "club")["token"])
    club.start_control()
    club.start_nodes(admin)
    return club, admin


def club_schedules(lab, release):
    """What the server shows of past and deferred runs, and what the screens and the tuner then get."""
    club, admin = running_club(lab, release)
    state = admin.call("GET", "/state")
    values = stable(
        pick(state, "upcoming") | {"schedules": {one["name"]: one for one in state["schedules"]}}, DERIVED | SENTENCES
    )
    # From 0.11.0, this run ends just before the recording, and the new server clears the flag when it hears the lounge.
    if (bulletin := values["schedules"]["Bulletin"]["last"])["result"] == "partial":
        del bulletin["incomplete"]
    values["have a problem"] = [one["name"] for one in state["schedules"] if one["problem"]]
    values["alerts"] = {
        str(one["id"]): stable(one, DERIVED | SENTENCES) for one in admin.call("GET", "/alerts")["alerts"]
    }
    # A run is stamped a quarter of a second before its time. At 20:00, that could precede the server's start.
    club.set_clock("19:59:59")
    wait_runs(admin, *LATE)
    values["on time"] = club.pairings() | {"tunes": list(club.tuner.tunes)}
    club.set_clock("20:30")
    club.agents["lounge"].wait_shows("sky")
    wait_runs(admin, "Film")
    values["after the delay"] = club.pairings() | {"tunes": wait_for("a channel", lambda: club.tuner.tunes)}
    club.stop_control()
    return values
