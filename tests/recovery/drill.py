"""The drill of tests/browser/owner.py, without players or a real camera. tests/image has the same on emulated PCs."""

from avahi import need_avahi, start_avahi
from box_host import FAKE_ENCODER, BoxHost
from lab import DEADLINE_S, Lab, wait_for
from owner import NewBox, Owner, run_drill

SCHEDULE_S = 75


class Hosts:
    camera_url = "rtsp://10.79.0.1/door"

    def __init__(self, lab: Lab) -> None:
        self.lab, self.desk = lab, lab.host("desk")
        self.office, self.lounge = self.start("office"), self.start("lounge")
        self.first, self.second = (NewBox(box.host.address, box.code) for box in (self.office, self.lounge))

    def start(self, name: str, address: str | None = None) -> BoxHost:
        box = BoxHost(self.lab, name, encoder=FAKE_ENCODER)
        if address:
            box.host.change_address(address)
        start_avahi(box.host)
        return box.boot()

    def lose_first_box_and_router(self) -> NewBox:
        self.office.cut_power()
        self.office.host.unplug()
        self.desk.change_address("10.78.0.1")
        self.lounge.host.change_address("10.78.0.102")
        new = self.start("new", "10.78.0.103")
        return NewBox(new.host.address, new.code)

    def source_name(self) -> str | None:
        nodes = {node["id"]: node for node in self.lounge.yoke("list", "--json").json()}
        return nodes.get((nodes[self.lounge.id]["pairing"] or {}).get("producer"), {}).get("name")

    def wait_tv(self, shows_camera: bool) -> None:
        wanted = "Door" if shows_camera else None
        wait_for(
            f"the lounge is paired with {wanted}",
            lambda: self.source_name() == wanted,
            DEADLINE_S + SCHEDULE_S,
            self.source_name,
        )


def test_a_recovery_code_continues_a_site_on_a_new_box_in_a_new_subnet(lab: Lab) -> None:
    need_avahi()
    hosts = Hosts(lab)
    with Owner(lab, hosts.desk) as owner:
        run_drill(owner, hosts)


test_a_recovery_code_continues_a_site_on_a_new_box_in_a_new_subnet.limit_s = 10 * DEADLINE_S + SCHEDULE_S
