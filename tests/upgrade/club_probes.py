"""Lists the routes, commands and requests to boxes that 0.5.0 added. Each probe returns a Surface."""

import json

import case
import history
from club import running_club
from compare import Surface, members
from hotel import CODE, Hotel
from installation import Installation
from lab import BUILD
from links import BoxClient, add_adoption, add_exchange, first_line, tap_box, without_varying_types
from probes import add_command, add_route
from pub import equip
from pub_fixtures import CARD_FORM, IPTV, TRUSTED_PAGE

CALLS = (
    ("GET", "/upcoming", None),
    ("GET", "/week", None),
    ("PUT", "/locks", {"screens": ["bar"], "minutes": 240, "reason": "test", "dry": True}),
    ("POST", "/schedules/Match/restore", {}),
    ("POST", "/schedules/Match/delay", {"minutes": 15, "screens": ["terrace"]}),
)
COMMANDS = ("schedule --next --json", "lock bar --minutes 240 --reason test --json")
SETUP_COMMANDS = {
    "patio": ("add screen patio --browser", "change patio --renew-link"),
    "pc": ("add source pc --from desktop --display :0 --size auto --stream 239.10.5.1:5004",),
    "iptv": ("add source iptv --stream rtp://239.10.5.2:5004",),
}
REQUESTS = ("try", "add", "change", "describe", "edit")
# A name in braces stands for a value from an earlier response.
BOX_CALLS = (
    ("POST", "/boxes/{box}/try", {"type": "page", **TRUSTED_PAGE}),
    ("POST", "/boxes/{box}/nodes", {"type": "stream", "name": "IPTV", **IPTV}),
    ("POST", "/boxes/{box}/nodes", {"type": "capture", "name": "Card", **CARD_FORM}),
    ("POST", "/boxes/{box}/nodes", {"type": "browser_screen", "name": "Patio"}),
    ("PUT", "/boxes/{box}/nodes/{browser_screen}", {"renew_link": True}),
    ("GET", "/boxes/{box}", None),
)


def club_api(lab):
    surface = Surface()
    club, admin = running_club(lab, history.folder("0.5.0"))
    for method, path, body in CALLS:
        add_route(surface, "club", admin, method, f"/api/v1{path}", body)
    for line in COMMANDS:
        add_command(surface, club, line)
    club.stop_control()
    return surface


def need_built(*names):
    for name in names:
        if not (BUILD / f"yoke-{name}").exists():
            raise case.Skip(f"yoke-{name} is not built; run make {name}")


def club_setup(lab):
    """The results of these commands have no type."""
    need_built("encoder", "gateway")
    surface, host = Surface(), Installation(lab)
    host.run("keygen")
    for node, lines in SETUP_COMMANDS.items():
        for line in lines:
            surface.add(f"yoke {line} --json", *members(host.run(f"{line} --no-service --json").json()[0]))
        surface.add(f"/etc/yoke/{node}.json", *members(json.loads((host.etc / f"{node}.json").read_text())))
    return surface


@case.early
def club_link(lab):
    hotel = Hotel(lab)
    return add_new_nodes(hotel, hotel.box("bar"))


def add_new_nodes(hotel, box):
    return add_box_calls(hotel, box, BOX_CALLS)


def add_box_calls(hotel, box, calls, after_adoption=lambda: None):
    surface, office, tap = Surface(), hotel.office, tap_box(hotel, box)
    box.settings_file.write_text(f"code = {CODE}\n")
    equip(box).boot()
    office.run("keygen")
    office.start_control()
    client = BoxClient(
        surface,
        office.client(token=office.run("account boss --role admin --token --json").json()[0]["token"]),
        box=box.id,
    )
    add_adoption(Surface(), office, box)
    after_adoption()
    for call in calls:
        client.add(*call)
    office.stop_control()
    for conversation in tap.conversations:
        if conversation.answered and (request := first_line(conversation.sent))["request"] in REQUESTS:
            add_exchange(surface, "key", request, first_line(conversation.answered))
    box.cut_power()
    return without_varying_types(surface)


PROBES = (club_api, club_setup, club_link)
