"""Lists the routes of boxes that 0.4.0 added, and the requests and replies behind them."""

import hmac
import json
import shutil
import time

import case
import history
import tls_tap
from box_host import PORT
from compare import Surface, members, stable
from fake_encoder import JPEG
from fixtures import DATABASE
from hotel import CODE, Hotel, ask_box
from installation import PASSWORD
from lab import wait_for
from links import ERRANDS, BoxClient, add_adoption, add_exchange, first_line, tap_box, without_varying_types
from pub import boxes_of, equip, wait_heirs, wait_replaceable
from pub_fixtures import ANTENNA, APPLIANCES, PAGE, POSTERS
from readers import context_of, pick

REQUESTS = {*ERRANDS, "add", "authority", "change", "describe", "download", "recreate", "rekey", "times", "try"}
CALLS = (
    ("POST", "/boxes/{box}/try", {"type": "page", **PAGE}),
    ("POST", "/boxes/{box}/try", {"type": "stream", **ANTENNA}),
    ("POST", "/boxes/{box}/nodes", {"type": "page", "name": "Scores", **PAGE}),
    *(("PUT", f"/boxes/{{box}}/nodes/{{{name}}}", form) for name, form in APPLIANCES.items()),
    ("POST", "/sources/{Menu}/uploads", {"name": "a.jpg", "bytes": len(JPEG), "stamp": "1"}),
    ("PUT", "/sources/{Menu}/uploads/{id}?offset=0", JPEG),
    ("PUT", "/sources/{Menu}/files/{id}", POSTERS["blue"]),
    ("GET", "/sources/{Menu}/files/{id}/download?offset=1", None),
    ("GET", "/boxes/{box}", None),
    ("POST", "/boxes/{box}/authority", {}),
    ("POST", "/boxes/{box}/return", {}),
    ("PUT", "/site", {"time_zone": "Europe/Paris"}),
    ("POST", "/recovery-code", {"password": PASSWORD}),
    ("PUT", "/recovery-code", {"code": "{code}"}),
)


def copy_psk(code):
    def hkdf(secret, purpose):
        return hmac.digest(hmac.digest(bytes(32), secret.encode(), "sha256"), purpose + b"\1", "sha256")

    return hkdf(hkdf(code.replace("-", ""), b"yoke recovery sealing key").hex(), b"yoke sealed copy psk")


def add_restore_requests(surface, host, box, code):
    """Only a box that continues the site sends these."""

    def fetch():
        try:
            return tls_tap.connect(host, (box.host.address, PORT), lambda _: copy_psk(code), "copy").ask(
                b'{"request":"fetch"}\n'
            )
        except ConnectionError:  # it still has the copy for the earlier code
            return None

    line, _, copy = wait_for("the copy for the new code", fetch).partition(b"\n")
    add_exchange(surface, "copy", {"request": "fetch"}, json.loads(line))
    surface.add("sealed copy", f"starts with {copy[:8].decode()}")
    add_exchange(
        surface, "key", {"request": "invite"}, ask_box(host, box, {"request": "invite"}, key=box.state()["key"])
    )


def without_login_ids(reply):
    """An export has its logins by the IDs of their nodes, which are random."""
    if logins := reply.get("result", {}).get("logins"):
        reply["result"]["logins"] = {"ID": next(iter(logins.values()))}
    return reply


@case.early
def pub_link(lab):
    hotel = Hotel(lab)
    return replace_first_box(hotel, hotel.box("bar"))


def replace_first_box(hotel, box):
    """The hotel's office runs the server, with the pub's database."""
    files = history.folder("0.4.0") / "pub"
    surface, office, context, tap = Surface(), hotel.office, context_of(files), tap_box(hotel, box)

    def exchanges():
        return [
            (first_line(one.sent), first_line(one.answered))
            for one in tap.conversations
            if one.identity == "key" and b"\n" in one.answered
        ]

    def wait_answered(*requests):
        wait_for(f"replies to {requests}", lambda: {request["request"] for request, _ in exchanges()} >= set(requests))

    office.run("keygen")
    shutil.copyfile(files / "backup.db", office.root / DATABASE)
    office.start_control()
    box.settings_file.write_text(f"code = {CODE}\n")
    equip(box).boot()
    admin = office.client()
    admin.sign_in(name="admin", password=PASSWORD)
    wait_replaceable(admin, context["office"])
    add_adoption(Surface(), office, box, f"--replaces {context['office']}")
    client = BoxClient(surface, admin, box=box.id)
    for heir in wait_heirs(admin, box):
        client.names |= {heir["name"]: heir["id"], f"old {heir['name']}": heir["former"]}
    client.add("GET", "/boxes/{box}/replacement")
    client.add("POST", "/boxes/{box}/replacement", {"node": "{old Antenna}", "settings": ANTENNA})
    wait_heirs(admin, box)
    for call in CALLS:
        client.add(*call)
    add_restore_requests(surface, hotel.rack.host, box, client.names["code"])
    export = ask_box(hotel.rack.host, box, {"request": "export"}, key=box.state()["key"])
    surface.add("export of a box", *members(without_login_ids(export)))
    wait_answered(*ERRANDS)
    client.names["now"] = int(time.time())
    client.add("POST", "/clock", {"time": "{now}"})
    surface.add(
        "boxes in the state",
        *members(stable(pick(boxes_of(admin), "recovery", "replacements", "returned"), {"problem", "notice"})),
    )
    client.add("DELETE", "/boxes/{box}/replacement")
    client.add("POST", "/key-rotation", {"lost": True})
    wait_answered("rekey")
    office.stop_control()
    for request, reply in sorted(
        exchanges(), key=lambda exchange: (exchange[0]["request"], sorted(members(exchange[0])))
    ):
        is_erasure = request["request"] == "keep" and not request.get(
            "arguments"
        )  # the server may stop before it sends this
        if request["request"] in REQUESTS and not is_erasure:
            add_exchange(surface, "key", request, without_login_ids(reply))
    box.cut_power()
    return without_varying_types(surface)
