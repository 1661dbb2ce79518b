"""The fourth example site. It consists of boxes, and uses what 0.4.0 added to recover from the loss of the
first one."""

from appliance_rack import Rack
from box_host import FAKE_ENCODER, BoxHost
from directv_sim import DirecTV
from hotel_fixtures import SETUP_PORT, start_site
from installation import PASSWORD
from lab import wait_for, wait_for_count
from signage import Samsung
from webclient import TlsClient

HOSTS = ("office", "bar", "spare")
ZONE = "America/New_York"
RESCUE_CODE = "4TFB-7KQ2-M9XD"
CERTIFICATES = "etc/yoke-control"


def equip(box):
    """Gives it a browser and a gateway, and a display and a DirecTV receiver on its loopback interface."""
    (box.programs / "yoke-web").touch()  # the box and `yoke add` only look for it
    box.pretend_gateway()
    Samsung(box.host)
    DirecTV(box.host)
    return box


class Pub:
    """The named boxes without files, at their recorded addresses. The rack is also the owner's laptop."""

    def __init__(self, lab, *names):
        self.boxes = {}
        for name in HOSTS:
            if name in names:
                self.boxes[name] = equip(BoxHost(lab, name, encoder=FAKE_ENCODER))
            else:
                lab.host(name)
        self.laptop = lab.host("rack")
        rack = Rack(self.laptop)
        rack.encoder(channel=1, name="Sky")
        rack.decoder(channel=1, name="Pool")

    def client(self, box, **secret):
        return TlsClient(self.laptop, box.host.address, **secret)

    def sign_in(self, box, **credentials):
        client = self.client(box)
        client.sign_in(**credentials or {"name": "admin", "password": PASSWORD})
        return client

    def restore_backup(self, box, backup):
        TlsClient(self.laptop, box.host.address, SETUP_PORT, token=box.code).request(
            "PUT", "/backup?offset=0", backup
        ).read()
        return start_site(self.laptop, box, restore=True)

    def cut_power(self):
        for box in self.boxes.values():
            box.cut_power()


def boxes_of(admin):
    return admin.call("GET", "/state")["boxes"]


def wait_replaceable(admin, screen):
    wait_for(
        f"{screen} can be replaced",
        lambda: any(one["id"] == screen and one["replaceable"] for one in admin.call("GET", "/state")["screens"]),
    )


def wait_heirs(admin, box):
    """Returns the nodes of the replaced box, once each has been restored or has failed."""

    def heirs():
        return admin.call("GET", f"/boxes/{box.id}/replacement")["nodes"]

    wait_for_count(
        "restored nodes", lambda: sum(one["state"] in ("restored", "failed") for one in heirs()), len(heirs())
    )
    return heirs()


def replace_box(admin, old_id, box):
    wait_replaceable(admin, old_id)
    admin.call("POST", "/boxes", {"code": box.code, "address": box.host.address, "replaces": old_id})
    return wait_heirs(admin, box)
