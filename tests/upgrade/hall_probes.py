"""Lists the routes, commands and requests to boxes that 0.6.0 added. Each probe returns a Surface."""

import json

import case
import history
import usb_sound
from box_host import CARD
from club_probes import add_box_calls
from compare import Surface, members
from fake_encoder import JPEG
from fake_systemd import CONTROL_UNIT
from hall import ADDED, PRESENTATION, Hall, restore_hall
from hotel import Hotel
from lab import wait_for
from probes import add_answer, add_command, add_route
from pub_fixtures import PAGE_AS_IS
from venue import devices_of

CHANGES = (*ADDED.values(), "change stage --command /bin/true", "change foyer --park-input 7")
# A name in braces stands for a value from an earlier response.
BOX_CALLS = (
    ("POST", "/boxes/{box}/try", {"type": "page", **PAGE_AS_IS}),
    ("POST", "/boxes/{box}/nodes", {"type": "page", "name": "Visitors", **PAGE_AS_IS}),
    ("POST", "/boxes/{box}/nodes", {"type": "capture", "name": "Card", "device": CARD, "sound_input": "auto"}),
    ("POST", "/boxes/{box}/nodes", {"type": "laptop", "name": "Laptop"}),
    ("POST", "/boxes/{box}/nodes", {"type": "files", "name": "Menu"}),
    ("POST", "/sources/{files}/uploads", {"name": "a.jpg", "bytes": len(JPEG), "stamp": "1"}),
    ("PUT", "/sources/{files}/uploads/{id}?offset=0", JPEG),
    ("PUT", "/sources/{files}/files/{id}", {"paused": True}),
    ("PUT", "/boxes/{box}/nodes/{box}", {"no_tv": True}),
    ("GET", "/boxes/{box}", None),
)


def add_presentation(surface, admin):
    def add_batch(when):
        add_answer(surface, f"hall: a batch {when}", admin.request("PUT", f"{path}/{number}?offset=0", b"x"))

    path = f"/api/v1{PRESENTATION}"
    for screen in ("kiosk", "stage"):
        add_route(surface, "hall", admin, "POST", path, {"screens": [screen], "dry": True})
    number = add_answer(surface, "hall: a presentation starts", admin.request("POST", path, {"sound": True}))[
        "presentation"
    ]
    add_batch("of a presentation")
    surface.add("hall: devices in the state", *members(devices_of(admin)["laptop"]["laptop"], "laptop"))
    add_route(surface, "hall", admin, "POST", path, {})
    add_answer(surface, "hall: a presentation stops", admin.request("DELETE", f"{path}?presentation={number}"))
    add_batch("after its end")


def hall_api(lab):
    surface = Surface()
    hall, admin = restore_hall(lab, history.folder("0.6.0"))
    hall.start_nodes()
    wait_for(
        "both screens play", lambda: all(devices_of(admin)[screen].get("playing") for screen in ("stage", "kiosk"))
    )
    add_route(surface, "hall", admin, "POST", "/api/v1/switch", {"screens": ["stage"], "source": "laptop"})
    for line in ("list --json", "pair stage laptop", "help pair"):
        add_command(surface, hall, line)
    hall.connect_encoder(admin)
    add_presentation(surface, admin)
    hall.stop()
    return surface


def hall_setup(lab):
    """The results of these commands have no type."""
    surface, hall = Surface(), Hall(lab)
    hall.run("keygen")
    for line in CHANGES:
        surface.add(f"yoke {line} --json", *members(hall.run(f"{line} --no-service --json").json()[0]))
    for node in ADDED:
        surface.add(
            f"/etc/yoke/appliances/{node}.json",
            *members(json.loads((hall.etc / f"appliances/{node}.json").read_text())),
        )
    return surface


@case.early
def hall_link(lab):
    hotel = Hotel(lab)
    return use_new_settings(hotel, hotel.box("bar"))


def use_new_settings(hotel, box):
    def pretend_control():  # a Laptop source needs it on the same box
        (box.etc.parent / "systemd/system/multi-user.target.wants" / CONTROL_UNIT).touch()

    usb_sound.plug_in(box.host, 2, 1)
    return add_box_calls(hotel, box, BOX_CALLS, pretend_control)


PROBES = (hall_api, hall_setup, hall_link)
