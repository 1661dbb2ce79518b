"""A preview from end to end: yoke's encoder, yoke-preview and the control server, all with their defaults."""

import json
import pathlib

import case
from control import Control
from lab import DEADLINE_S, wait_for
from preview import Picture, Service
from screen import PORT, make_picture


def test_a_picture_is_taken_only_while_somebody_asks(lab):
    office = lab.host("office")
    service = Service(office)
    control = Control(office).start({"YOKE_PREVIEW_SOCKET": str(service.path)})
    film = lab.dir / "films/blue.ts"
    film.parent.mkdir()
    make_picture(film, "blue")
    case.encoder(lab, "film", media={"group": "239.10.0.5", "port": PORT}, driver={"type": "igmp", "source": f"file:{film}"})

    def sockets():
        return len(list(pathlib.Path(f"/proc/{service.process.pid}/fd").iterdir()))

    def get():
        response = control.send("GET", "/sources/film/preview").getresponse()
        get.last = response.read()
        return response.status == 200 and get.last

    idle = sockets()
    picture = wait_for("a preview", get, explain=lambda: json.loads(get.last)["text"])
    Picture(picture).expect(160, 20, (0, 0, 255), "the film", tolerance=40)
    case.true(sockets() > idle, "control is connected")
    wait_for("that control disconnects", lambda: sockets() == idle, 30 + DEADLINE_S)
    service.wait_idle()
