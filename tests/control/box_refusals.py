"""What an admin reads when a command on a box refuses. box_refusals.txt has reason, field and text of each case."""

import pathlib
import re
from collections.abc import Iterator

from appliance_rack import Rack
from box_sources import CAMERA, Admin, Json, plug_in_hardware
from case import early, equal
from projector import Model, Projector

RECORDED = pathlib.Path(__file__).with_suffix(".txt").read_text().splitlines()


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
    for settings in ({"power_host": "1.2"}, {"power_host": "127.0.0.1:70000"}, {"power_host": "127.0.0.1:"}, {"power_input": "TV"},
                     {"power_host": "127.0.0.1:9"}, {}, {"power_password": "wrong"}):
        yield "PUT", screen, {**power, **settings}

    for text in ("rack", "10.78.0.0/33", "10.78.0.1/24", "10.0.0.0/8", "239.1.1.0/24"):
        yield "POST", "/scan", {"range": text}
    sky, patio, news = ({"host": device.address, "name": name} for name, device in (
        ("Sky", rack.encoder(channel=1)), ("Patio", rack.decoder(channel=1)), ("News", rack.encoder(channel=1))))
    for row in ({**patio, "name": "Sky"}, {**patio, "name": "Bar TV"}, {**patio, "name": "x" * 65}, {**patio, "role": "source"},
                {"host": "10.78.0"}, {"host": "10.78.0.9"}, news):
        yield "POST", "/import", {"appliances": [sky, row]}

    box.systemd.before_command = lambda line: "out of order; ask an engineer" if line.startswith("restart") else None
    yield "PUT", screen, {**power, "power_password": "right"}
    box.host.run(["sh", "-ec", "mount -t tmpfs -o size=1 tmpfs /var/lib/yoke; echo >/var/lib/yoke/filler"])
    yield "POST", "/nodes", {"name": "New", "type": "test"}


def collect(lab, admin: Admin) -> list[str]:
    errors = [admin.call(*request, None) for request in refused_requests(admin, Rack(lab.host("rack")))]
    return [re.sub(r"box-[\w-]+", "ID", f"{error.get('reason')} | {error.get('field', '')} | {error.get('text')}") for error in errors]


@early
def test_reason_field_and_text_are_as_recorded(lab):
    lines = collect(lab, Admin(lab, plug_in_hardware))
    equal(lines, RECORDED, "the refusals")
