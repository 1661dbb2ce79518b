"""What an admin reads when a command on a box refuses. box_refusals.txt has reason, field and text of each case."""

import pathlib
import re
from collections.abc import Iterator

from appliance_rack import Rack
from box_host import BoxHost
from box_sources import CAMERA, Admin, Json, plug_in_hardware
from case import early, equal
from projector import Model, Projector

RECORDED = pathlib.Path(__file__).with_suffix(".txt").read_text().splitlines()
# Runs the real program. While /run/reword exists, it replaces every sentence with a misleading one.
REWORDING = """#!/usr/bin/python3 -IS
import json, os, subprocess, sys
argv = [sys.argv[0] + ".real", *sys.argv[1:]]
if not os.path.exists("/run/reword"):
    os.execv(argv[0], argv)
done = subprocess.run(argv, capture_output=True)
words = "--from: standard input: row 2: No space left on device; use --name"
print(json.dumps({key: words if key in ("cause", "remedy") else value
    for key, value in json.loads(done.stdout).items()}))
print(words, file=sys.stderr)
sys.exit(done.returncode)
"""


def refused_requests(admin: Admin, rack: Rack) -> Iterator[tuple[str, str, Json]]:
    box = admin.box
    stream, screen = {"name": "New", "type": "stream"}, f"/nodes/{box.id}"
    yield "POST", "/nodes", {**stream, "url": "rtmp://0.0.0.0/live"}
    yield "POST", "/nodes", {**stream, "url": CAMERA, "certificate": "ab" * 32}
    yield "POST", "/nodes", {"name": "bar tv", "type": "test"}
    (box.host.root / "sys/bus/usb/devices/1-1/driver").symlink_to("../usbip-host")
    yield "POST", "/nodes", {"name": "Keys", "type": "usb", "devices": ["1-1"]}

    Projector(box.host, Model(password="right"))
    power = {"power": "pjlink", "power_host": "127.0.0.1"}
    for settings in (
        {"power_host": "1.2"},
        {"power_host": "127.0.0.1:70000"},
        {"power_host": "127.0.0.1:"},
        {"power_input": "TV"},
        {"power_host": "127.0.0.1:9"},
        {},
        {"power_password": "wrong"},
    ):
        yield "PUT", screen, {**power, **settings}

    for text in ("rack", "10.78.0.0/33", "10.78.0.1/24", "10.0.0.0/8", "239.1.1.0/24"):
        yield "POST", "/scan", {"range": text}
    sky, patio, news = (
        {"host": device.address, "name": name}
        for name, device in (
            ("Sky", rack.encoder(channel=1)),
            ("Patio", rack.decoder(channel=1)),
            ("News", rack.encoder(channel=1)),
        )
    )
    for row in (
        {**patio, "name": "Sky"},
        {**patio, "name": "Bar TV"},
        {**patio, "name": "x" * 65},
        {**patio, "role": "source"},
        {"host": "10.78.0"},
        {"host": "10.78.0.9"},
        news,
    ):
        yield "POST", "/import", {"appliances": [sky, row]}

    box.systemd.before_command = lambda line: "out of order; ask an engineer" if line.startswith("restart") else None
    yield "PUT", screen, {**power, "power_password": "right"}
    box.host.run(["sh", "-ec", "mount -t tmpfs -o size=1 tmpfs /var/lib/yoke; echo >/var/lib/yoke/filler"])
    yield "POST", "/nodes", {"name": "New", "type": "test"}


def install_rewording(box: BoxHost) -> None:
    plug_in_hardware(box)
    for program in (box.programs / "yoke-add", box.programs / "yoke-change"):
        program.rename(f"{program}.real")
        program.write_text(REWORDING)
        program.chmod(0o755)


@early
def test_refusals_are_as_recorded_and_do_not_depend_on_wording(lab):
    admin = Admin(lab, install_rewording)
    reword, lines = admin.box.host.root / "run/reword", []
    reword.touch()
    door = admin.add("Door", "stream", url=CAMERA, user="me", password="wrong")  # saved, with the exit status 75
    equal(admin.change(door, size="640x360")["size"], "640x360", "a source that does not work yet")
    for request in refused_requests(admin, Rack(lab.host("rack"))):
        reword.touch()
        reworded = admin.call(*request, None)
        reword.unlink()
        error = admin.call(*request, None)
        equal(
            (reworded["reason"], reworded.get("field")), (error["reason"], error.get("field")), f"{request}, reworded"
        )
        lines.append(re.sub(r"box-[\w-]+", "ID", f"{error['reason']} | {error.get('field', '')} | {error['text']}"))
    equal(lines, RECORDED, "the refusals")
