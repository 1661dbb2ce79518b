"""Following a box's advice keeps its uploads."""

import json

import api
from api import Client
from box_host import BoxHost, adopted_box
from box_keys import outcome
from case import equal, exits, true
from fake_encoder import JPEG
from lab import Lab
from uploads import FileSource


def start(lab: Lab) -> tuple[BoxHost, FileSource, str]:
    """Returns a box, its source, and the ID of one upload."""
    control, box = adopted_box(lab)
    menu = FileSource(Client(control.host, api.token(control)), box)
    return box, menu, menu.upload("lunch", JPEG)["id"]


def says_in_order(text: str, *steps: str) -> None:
    places = [text.find(step) for step in steps]
    true(-1 not in places and places == sorted(places), f"{steps} in {text!r}")


def check_download(menu: FileSource, file: str) -> None:
    equal(menu.call("GET", f"/files/{file}/download"), JPEG, "the upload")


def test_a_user_who_cannot_read_the_state_is_not_told_to_erase_the_box(lab: Lab) -> None:
    box, menu, file = start(lab)
    box.state_file.chmod(0)
    refusal = box.yoke("box", through=["setpriv", "--bounding-set=-dac_override,-dac_read_search"])
    text = exits(refusal, 78, "yoke box without access").err
    true("Permission denied" in text and "as root" in text, text)
    true("image" not in text and "remove" not in text, text)
    true(box.id in exits(box.yoke("box"), 0, "yoke box as root").out, "the box is still adopted")
    box.state_file.chmod(0o600)
    check_download(menu, file)


def test_files_of_a_newer_release_are_kept_for_it(lab: Lab) -> None:
    """Putting each file back stands for the update, which can read it."""
    box, menu, file = start(lab)
    for path, ask, steps in (
        (box.state_file, lambda: box.yoke("box").err, ("undo any downgrade", "write the image", "erases")),
        (
            menu.folder / ".playlist.json",
            lambda: menu.begin("new", 1, status=409)["text"],
            ("update it", "remove this one", "deletes them"),
        ),
    ):
        readable = path.read_text()
        path.write_text(json.dumps({**json.loads(readable), "v": 2}))
        says_in_order(ask(), *steps)
        path.write_text(readable)
        check_download(menu, file)


def test_uploads_can_be_saved_before_an_advised_reset(lab: Lab) -> None:
    box, menu, file = start(lab)
    (box.etc / "site.psk").write_text("c3" * 32)
    menu.client.call("POST", "/key-rotation")
    says_in_order(outcome(menu.client), "site key is different", "restart", "download its uploads", "reset it")
    check_download(menu, file)
