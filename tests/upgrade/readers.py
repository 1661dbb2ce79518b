"""Opens a release's fixtures with the programs under test. Each reader returns the values that they report."""

import json
import shutil
import time
import unittest.mock

import agent
import case
import panel
from clock import Clock
from compare import differences, stable
from fixtures import JOURNALS
from installation import NODES, PATIENT, Installation, wait_online
from lab import BUILD, wait_for

# The control server derives these members when it is asked. The probes cover their names.
DERIVED = {"verdict", "diagnosis", "problem_group", "preview_status", "summary", "replaceable", "spares", "discovering"}


def context_of(release):
    return json.loads((release / "context.json").read_text())


def recorded_clock(lab, folder):
    """A clock that is just after the recording."""
    return Clock(lab, "site", context_of(folder)["time"] + 10 - time.time())


def keep_patch(lab, patch):
    """Until the lab ends."""
    patch.start()
    lab.on_close(patch.stop)


def advance_to_recording(lab, folder):
    """If today is before the recording, the test and the hosts that it creates from now on get the recording's clock.

    This is for programs that refuse a clock before their build, which may be long after the recording."""
    if time.time() > context_of(folder)["time"]:
        return
    clock, real_time = recorded_clock(lab, folder), time.time
    lab.dir.chmod(0o711)  # a box tries a source as another user, who also reads the clock
    library = shutil.copy(clock.env["LD_PRELOAD"], lab.agent_dir)  # a box hides the build folder
    keep_patch(lab, unittest.mock.patch.dict(agent.SANITIZER_ENV, clock.env | {"LD_PRELOAD": str(library)}))
    keep_patch(lab, unittest.mock.patch("time.time", lambda: real_time() + clock.wall_s))


def copy_files(source, target):
    shutil.copytree(source, target, dirs_exist_ok=True)
    for path in target.rglob("*"):  # git does not keep permissions
        if not path.is_symlink():  # it may lead to a file of the host, as in etc/alternatives
            path.chmod(0o755 if path.is_dir() else 0o600)


def restore(lab, release):
    box = Installation(lab)
    copy_files(release / "files", box.root)
    return box


def pick(value, *names):
    return {name: value[name] for name in names}


def lasting_media(node):
    """A seal has the key's fingerprint, and then a number that each start chooses."""
    media = node["media"]
    return {"media": media | {"seal": media["seal"].partition("-")[0]} if media and "seal" in media else media}


def node_values(status):
    values = pick(status, "group", "port", "interface", "key") | pick(
        status["self"], "id", "name", "role", "kind", "pairing"
    )
    return values | (lasting_media(status["self"]) if values["kind"] == "hdmi" else {})  # USB media needs the device


def nodes(lab, release):
    """Starts one agent at a time, so that none can learn its pairing from another."""
    box, values = restore(lab, release), {}
    # Sequence numbers also follow the clock. Set it back, so that only the state file can raise them.
    box.env |= Clock(lab, "site", context_of(release)["time"] - 3600 - time.time()).env
    for path in sorted(box.state.glob("*.json")):
        node, stored_seq = path.stem, json.loads(path.read_text())["seq"]
        box.run(f"agent --config /etc/yoke/{node}.json --check")
        box.start_agents(node)
        running = box.agents[node]
        status = running.wait_status(
            "reserves sequence numbers above the stored ones", lambda s, seq=stored_seq: s["seq_bound"] > seq
        )
        values[node] = node_values(status)
        case.equal(running.process.end(), 0, f"exit status of {node}")
    return values


def journals(lab, release):
    box = restore(lab, release)
    return {
        role: box.host.run([BUILD / "tests/journals", role, node, f"/var/lib/yoke/{node}.json.usbip"]).splitlines()
        for role, node in JOURNALS.items()
    }


def invitation(lab, release):
    box = Installation(lab)
    box.run(f"join {context_of(release)['invitation']}")
    case.equal((box.etc / "site.psk").read_bytes(), (release / "files/etc/yoke/site.psk").read_bytes(), "the key")
    return json.loads((box.etc / "site.json").read_text())


def recording(lab, release):
    lines = restore(lab, release).run("snoop --read /var/lib/recording.pcap --json").json()
    return {"frames": [stable(line, {"text"}) for line in lines if line["type"] == "frame"]}


def without_problems(rows):
    """On a slow machine, the server has time to log a node that is offline or failing."""
    return [row for row in rows if row["what"] != "problem"]


def control_records(box, context):
    admin = box.client(token=context["token"])
    wait_for(
        "the panel ports open",
        lambda: [one["open"] for one in admin.call("GET", "/state")["surfaces"]].count(True) >= 2,
    )
    values = pick(admin.call("GET", "/state"), "me", "site", "rooms", "screens", "sources", "salvos", "locks")
    del values["site"]["time"]
    values["hours left"] = {lock["id"]: round(lock["left_ms"] / 3600000) for lock in values["locks"]}
    for name, cookie in context["cookies"].items():
        state = box.client(cookie=cookie).call("GET", "/state")
        values[f"{name} session"] = state["me"]
        values[f"{name} notices"] = [note for note in state["notes"] if "overtime" in note["text"]]
    hub = panel.Hub(box.host, "127.0.0.1")
    hub.until("END PRELUDE:")
    return stable(
        values
        | {
            "videohub": pick(hub.device, "Model name", "Friendly name", "Unique ID"),
            "accounts": admin.call("GET", "/accounts")["accounts"],
            "log": without_problems(admin.call("GET", "/log?limit=100")["rows"]),
            "log of tv-2": {
                "requests": [row["request"] for row in without_problems(admin.call("GET", "/log?screen=tv-2")["rows"])]
            },
        },
        DERIVED,
    )


def control(lab, release):
    """Locks, sessions and log rows expire, so the programs' clock is set to just after the recording."""
    box, context = restore(lab, release), context_of(release)
    box.env |= recorded_clock(lab, release).env
    box.start_control()
    values = control_records(box, context)
    box.stop_control()
    box.start_control()
    case.equal(differences(values, control_records(box, context)), [], "changed by a second start")
    values["password"] = box.client().sign_in(name="anna", password=context["password"])

    admin, online = box.client(token=context["token"]), set(NODES) - {"tv-3"}
    box.start_agents(*online)
    wait_online(admin, online)
    values["undo"] = [
        pick(line, "screen", "source", "before") for line in admin.call("POST", "/undo", PATIENT)["results"]
    ]
    values["after undo"] = {node: box.agents[node].saved()["pairing"]["producer"] for node in ("tv-1", "tv-2", "seat")}
    box.stop_control()
    return values


READERS = (nodes, journals, invitation, recording, control)
