"""The key that signed a box's image is lost."""

import api
from box_host import adopted_box
from case import equal, exits, true
from image_host import NEW, Builder, ImageHost
from lab import Lab
from updates import Updater


def test_a_box_takes_the_update_key_of_its_yoke_txt(lab: Lab) -> None:
    control, box = adopted_box(lab)
    admin = Updater(api.Client(control.host, api.token(control)), box.id)
    lost, new = Builder(lab, "lost"), Builder(lab, "new")
    host = ImageHost(box, lost)
    true("update_key" in admin.update(new.build(), 400)["text"], "the refusal names the remedy")

    def start_with(key: str) -> str:
        box.settings_file.write_text(f"update_key = {key}\r\n")
        return exits(box.yoke("box", "--settings"), 0, "--settings").err

    private = new.key.read_text().splitlines()[1]
    warning = start_with(private)
    true("line 1: update_key: not a public key" in warning and private not in warning, warning)
    equal(admin.image()["key_fingerprint"], lost.fingerprint(), "the key after a bad line")

    equal(start_with(new.public_key()), "", "warnings")
    equal(admin.image()["key_fingerprint"], new.fingerprint(), "the key")
    true("not signed" in admin.update(lost.build(), 400)["text"], "the lost key is refused")
    admin.update(new.build())
    host.install()
    host.boot(NEW)
    equal([admin.image()[member] for member in ("version", "problem")], [NEW, None], "version and problem")
