"""A preview from end to end: yoke's encoder, yoke-preview and the control server."""

import json
import pathlib

import case
from control import Control
from lab import DEADLINE_S, wait_for
from preview import Picture, Service
from screen import PORT


@case.light
def test_a_picture_is_taken_only_while_somebody_asks(lab):
    office = lab.host("office")
    service = Service(office)
    control = Control(office).start({"YOKE_PREVIEW_SOCKET": str(service.path)})
    case.encoder(
        lab,
        "bars",
        media={"group": "239.10.0.5", "port": PORT},
        driver={"type": "igmp", "source": "test", "size": "640x360"},
    )

    def open_files():
        return len(list(pathlib.Path(f"/proc/{service.process.pid}/fd").iterdir()))

    def get():
        response = control.send("GET", "/sources/bars/preview").getresponse()
        get.last = response.read()
        return response.status == 200 and get.last

    idle = open_files()
    picture = Picture(wait_for("a preview", get, explain=lambda: json.loads(get.last)["text"]))
    y = min(40, 140, key=lambda y: sum(picture.colour(10, y)[1:]))  # the pattern's moving line may cross one of them
    picture.expect(10, y, (255, 0, 0), "the first bar", tolerance=40)
    case.true(open_files() > idle, "control is connected")
    wait_for("that control disconnects", lambda: open_files() == idle, 30 + DEADLINE_S)
    wait_for(
        "that the service leaves the group", lambda: not service.children() and "239.10.0.5" not in service.groups()
    )
