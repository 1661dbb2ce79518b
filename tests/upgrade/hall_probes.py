"""Lists the routes, commands and requests to boxes that 0.6.0 and 0.7.0 added. Each probe returns a Surface."""

import json
import struct

import case
import history
import usb_sound
from box_host import CARD
from club_probes import add_box_calls, need_built
from compare import Surface, members
from fake_encoder import JPEG
from fake_systemd import CONTROL_UNIT
from hall import ADDED, PRESENTATION, Hall, restore_hall
from hotel import Hotel
from installation import Installation
from lab import BUILD, wait_for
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
# From 0.7.0.
LOW_DELAY_COMMANDS = (
    "add source pc --from desktop --display :0 --audio default --low-delay --stream 239.10.7.1:5004",
    "change pc --reset low-delay",
    "change pc --low-delay",
)
LOW_DELAY_CARD = {"device": CARD, "sound_input": "auto", "low_delay": True}
LOW_DELAY_CALLS = (
    ("POST", "/boxes/{box}/nodes", {"type": "capture", "name": "Card", **LOW_DELAY_CARD}),
    ("GET", "/boxes/{box}", None),
    ("PUT", "/boxes/{box}/nodes/{capture}", {"low_delay": False}),
    ("DELETE", "/boxes/{box}/nodes/{capture}", None),
    ("POST", "/boxes/{box}/nodes", {"type": "computer", "name": "PC", **LOW_DELAY_CARD}),
)
ENCODER_MESSAGE, SILENT = struct.Struct("=II"), 4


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


def hall_resume(lab):
    surface, path = Surface(), f"/api/v1{PRESENTATION}"
    hall, admin = restore_hall(lab, history.folder("0.6.0"))
    hall.start_nodes()
    wait_for("the kiosk plays", lambda: devices_of(admin)["kiosk"].get("playing"))
    encoder = hall.connect_encoder(admin)
    number = admin.call("POST", PRESENTATION, {})["presentation"]

    def add_resume(when):
        add_answer(surface, f"hall: a resume {when}", admin.request("POST", path, {"resume": number, "sound": True}))

    add_resume("while it runs")
    _, tag = ENCODER_MESSAGE.unpack(encoder.recv(ENCODER_MESSAGE.size))
    encoder.send(ENCODER_MESSAGE.pack(SILENT, tag))
    wait_for("its end", lambda: devices_of(admin)["laptop"]["laptop"]["presenter"] is None)
    add_resume("after a silence")
    add_resume("that is repeated")
    add_answer(
        surface, "hall: a stop with the earlier number", admin.request("DELETE", f"{path}?presentation={number}")
    )
    add_resume("after a stop")
    hall.stop()
    return surface


def low_delay_setup(lab):
    """The results of these commands have no type."""
    need_built("encoder")
    surface, host = Surface(), Installation(lab)
    host.run("keygen")
    for line in LOW_DELAY_COMMANDS:
        surface.add(f"yoke {line} --json", *members(host.run(f"{line} --no-service --json").json()[0]))
    surface.add("/etc/yoke/pc.json", *members(json.loads((host.etc / "pc.json").read_text())))
    return surface


def gateway_addresses(lab):
    need_built("gateway")
    surface, host = Surface(), lab.host("site")
    lines = host.run([BUILD / "yoke-gateway", "--addresses"]).splitlines()
    surface.add("yoke-gateway --addresses", *(f"line {number}: {line}" for number, line in enumerate(lines, 1)))
    return surface


@case.early
def low_delay_link(lab):
    hotel = Hotel(lab)
    return use_low_delay(hotel, hotel.box("bar"))


def use_low_delay(hotel, box):
    usb_sound.plug_in(box.host, 2, 1)
    return add_box_calls(hotel, box, LOW_DELAY_CALLS)


PROBES = (hall_api, hall_setup, hall_link, hall_resume, low_delay_setup, gateway_addresses, low_delay_link)
