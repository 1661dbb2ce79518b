"""The eighth example site: the choices that 0.10.0 began to store, and the time zone of a server in a container."""

import json
import os
import pathlib
import re
import shutil
import time

import case
from agency import SCHEDULE, add_account, empty_agency
from fixtures import plug_in_keyboard
from installation import Installation
from lab import BUILD, ROOT, Lab, wait_for
from readers import context_of, copy_files, node_values, pick, recorded_clock
from studio import node_file
from venue import devices_of

ADDED = (
    "computer reception --from desktop --display :77 --stream 239.10.10.1:5004",
    "source records --from desktop --display :77 --stream 239.10.10.2:5004",
    "source laptop --from share --stream 239.10.10.3:5004",
)
SOURCES = ("reception", "records", "laptop")
NODES = (*SOURCES, "reception-input", "clicker", "waiting")
RECORDS = {
    "/rooms/Waiting": {"screens": ["waiting"]},
    "/sources/reception": {"everywhere": True},
    "/screens/clicker": {"belongs": "laptop"},  # which would make any other source a computer
    "/salvos/welcome": {"lines": [{"screen": "waiting", "source": "reception"}]},
    "/schedules/monday": SCHEDULE,
}
USB_SOURCE = "add usb-device scanner --device 046d:c31c:A1 --no-service"
USB_CHECK = "agent --config /etc/yoke/scanner.json --check"


def variables_in(path: pathlib.Path) -> dict[str, str]:
    return dict(line.split("=", 1) for line in path.read_text().splitlines())


def follow_manual(host: Installation, folder: pathlib.Path) -> None:
    """Runs the release's command that writes zone.env."""
    manual = (BUILD / "tree" / "docs/install/containers.md").read_text()
    host.host.run(["env", "-C", folder, "sh", "-c", re.findall(r"^echo .*>zone\.env$", manual, re.MULTILINE)[0]])


def add_scanner(host: Installation, options: str = "") -> None:
    plug_in_keyboard(host.host)
    (host.host.root / "run/usbip").touch(0o755)
    host.env["PATH"] = f"/run:{os.environ['PATH']}"
    host.run(f"{USB_SOURCE} {options}")


def choose_open_mode(host: Installation) -> None:
    host.write("site.json", json.loads((host.etc / "site.json").read_text()) | {"psk_file": None})


def write_annex(lab: Lab) -> Installation:
    annex = Installation(lab, "annex")
    annex.run("keygen")
    add_scanner(annex, "--plain")
    choose_open_mode(annex)
    annex.write("sign.json", node_file("consumer"))
    annex.run("agent --config /etc/yoke/sign.json --commission")
    return annex


def write_clinic(lab: Lab, release: pathlib.Path) -> None:
    if (release / "clinic").exists():
        return
    clinic, target = empty_agency(lab), lab.dir / "clinic"
    target.mkdir()
    follow_manual(clinic, target)
    clinic.env |= variables_in(target / "zone.env")
    clinic.run("keygen")
    for line in ADDED:
        clinic.run(f"add {line} --no-service")
    add_scanner(clinic)
    clinic.write("waiting.json", node_file("consumer"))
    clinic.write("clicker.json", node_file("consumer", "usb"))
    clinic.start_control()
    clinic.start_agents(*NODES)
    admin = clinic.client(token=clinic.run("account boss --role admin --token --json").json()[0]["token"])
    wait_for("control knows all nodes", lambda: devices_of(admin).keys() == set(NODES))
    wait_for("the Laptop source is ready", lambda: devices_of(admin)["laptop"].get("laptop", {}).get("ready"))
    for path, body in RECORDS.items():
        admin.call("PUT", path, body)
    guest = add_account(admin, "guest", role="operator", rooms=["Waiting"])
    clinic.stop_control()

    hosts = {"files": clinic, "annex": write_annex(lab)}
    case.leave_orderly(lab)
    for name, host in hosts.items():
        shutil.copytree(
            host.root, target / name, ignore=shutil.ignore_patterns("*.lock", "control.db.*", "alternatives")
        )
    context = {"time": int(time.time()), "token": admin.token, "guest": guest}
    (target / "context.json").write_text(json.dumps(context, indent=1) + "\n")
    shutil.copytree(target, release / "clinic")


def restore_host(lab: Lab, release: pathlib.Path, name: str) -> Installation:
    host = Installation(lab, name)
    copy_files(release / "clinic" / name, host.root)
    return host


def clinic_control(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """The server gets the variables in the file that today's compose.yaml names. All nodes are offline."""
    clinic, context = restore_host(lab, release, "files"), context_of(release / "clinic")
    (name,) = re.findall(r"env_file: (\S+)", (ROOT / "examples/container/compose.yaml").read_text())
    clinic.env |= variables_in(release / "clinic" / name) | recorded_clock(lab, release / "clinic").env
    clinic.start_control()
    admin, guest = clinic.client(token=context["token"]), clinic.client(token=context["guest"])
    values: dict[str, object] = {
        "schedule": pick(admin.call("GET", "/schedules/monday"), "time_zone", "next", "next_local"),
        "the guest sees": {source: source in devices_of(guest) for source in SOURCES},
    }
    clinic.stop_control()
    return values


def needs_key(host: Installation) -> bool:
    """Without a USB/IP kernel, an encrypted source differs only in that it refuses open mode."""
    host.run(USB_CHECK)
    choose_open_mode(host)
    return bool(host.attempt(USB_CHECK).exit == 78)


def clinic_nodes(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """The annex has the site key, but its site.json chooses open mode."""
    clinic, annex = (restore_host(lab, release, name) for name in ("files", "annex"))
    annex.start_agents("sign")
    return {
        "open node": node_values(annex.agents["sign"].status()),
        "USB is encrypted": {"by default": needs_key(clinic), "with --plain": needs_key(annex)},
    }
