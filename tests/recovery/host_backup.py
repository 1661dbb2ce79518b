"""The manual's backup of a Debian host that is a box."""

import shutil

import api
import manual
from box_host import adopted_box
from case import equal
from fake_encoder import JPEG
from uploads import FileSource

PAGE = "docs/operate/backup-and-recovery.md"


def test_it_brings_back_the_box_key_and_the_uploads(lab):
    control, box = adopted_box(lab)
    menu = FileSource(api.Client(control.host, api.token(control)), box)
    file = menu.upload("lunch.jpg", JPEG)["id"]
    back_up, restore = (manual.blocks(PAGE, heading)[0] for heading in ("Back up a host", "Restore a host"))
    box.host.run(["bash", "-euo", "pipefail", "-c", back_up.replace("/root", str(lab.dir))])
    box.cut_power()
    for folder in (box.etc, box.box.state, box.state_file.parent, box.media):
        shutil.rmtree(folder)
    box.host.run(["sh", "-c", restore.splitlines()[-1].replace("/root", str(lab.dir))])
    box.boot()
    equal(menu.call("GET", f"/files/{file}/download"), JPEG, "the upload")
