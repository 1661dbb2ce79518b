"""Lists the routes and requests to boxes that 0.11.0 added."""

import json

import case
from backup_file import BackupFile
from box_host import BoxHost
from compare import Surface, members
from fake_encoder import JPEG
from hotel import CODE, Hotel
from hotel_fixtures import upload
from installation import PASSWORD
from lab import Lab, wait_for
from links import add_adoption, add_exchange, first_line, tap_box, without_varying_types
from probes import add_answer, add_route
from pub import ZONE
from webclient import WebClient


def add_archive(surface: Surface, admin: WebClient) -> None:
    prepared = admin.request("POST", "/api/v1/archive", {"password": PASSWORD})
    path = add_answer(surface, "inn: POST /api/v1/archive", prepared)["path"]
    add_answer(surface, "inn: GET the progress of an archive", admin.request("GET", f"/api/v1{path}/progress"))
    archive = BackupFile(admin.request("GET", f"/api/v1{path}").read())
    surface.add("inn: an archive", *archive.members, *members(archive.contents, "contents"))


@case.early
def inn_link(lab: Lab) -> Surface:
    hotel = Hotel(lab)
    return back_up_box(hotel, hotel.box("bar"))


def back_up_box(hotel: Hotel, box: BoxHost) -> Surface:
    """The server also returns a playlist that the box has lost."""
    surface, office, tap = Surface(), hotel.office, tap_box(hotel, box)
    box.settings_file.write_text(f"code = {CODE}\n")
    box.boot()
    office.run("keygen")
    office.start_control()
    root = office.client(token=office.run("account boss --role admin --token --json").json()[0]["token"])
    root.call("PUT", "/accounts/owner", {"role": "admin", "password": PASSWORD})
    admin = office.client()
    admin.sign_in(name="owner", password=PASSWORD)
    admin.call("PUT", "/site", {"time_zone": ZONE})
    add_adoption(Surface(), office, box)
    menu = admin.call("POST", f"/boxes/{box.id}/nodes", {"type": "files", "name": "Menu"})["node"]
    files = f"/sources/{menu}/files"
    file = upload(admin, f"/sources/{menu}", "a.jpg", JPEG)
    add_archive(surface, admin)
    add_route(surface, "inn", admin, "DELETE", "/api/v1/reminders/no-code")

    def answered(request: str) -> list[tuple[object, object]]:
        return [
            (first_line(one.sent), first_line(one.answered))
            for one in tap.conversations
            if b"\n" in one.answered and first_line(one.sent)["request"] == request
        ]

    wait_for("the playlist has its zone", lambda: admin.call("GET", files)["time_zone"])
    admin.call("PUT", f"{files}/{file}", {"paused": True})  # for an export that has the zone
    wait_for("that export", lambda: '"paused": true' in json.dumps(answered("export")))
    (box.media / menu / ".playlist.json").unlink()
    admin.call("GET", files)
    add_exchange(surface, "key", *wait_for("the playlist returns", lambda: answered("playlist"))[0])
    office.stop_control()
    box.cut_power()
    return without_varying_types(surface)
