"""A box and a control server of different releases do all that the last release has recorded. So do a desk and
a computer."""

import unittest.mock

import agent
import catalog
import club_probes
import hall_probes
import history
import inn_probes
import links
import pub_probes
from case import equal
from hotel import Hotel, add_image
from hotel_fixtures import pack_update, upload
from image_host import NEW, OLD
from lab import BUILD, wait_for
from old_nodes import RELEASE, released_yoke
from promises import promised_surface


def expect_recorded(probe, surface):
    equal(promised_surface(catalog.SURFACE, probe).missing_from(surface), [], f"lost beside {RELEASE}")


def with_old_box(lab):
    programs = lab.agent_dir / "box-programs"  # where a BoxHost looks first
    history.unpack(history.COMMITS[RELEASE], programs)
    (programs / "yoke-encoder").unlink(missing_ok=True)
    (programs / "yoke-player.so").touch()
    hotel = Hotel(lab)
    box = hotel.box("bar")
    equal(box.yoke("version", "--json").json()[0]["yoke"], RELEASE, "the box's version")
    return hotel, box


def with_old_server(lab):
    hotel = Hotel(lab)
    hotel.office.host.run(["mount", "--bind", released_yoke(lab).parent, BUILD])
    equal(hotel.office.run("version --json").json()[0]["yoke"], RELEASE, "the server's version")
    return hotel, hotel.box("bar")


def adopt_and_update(hotel, box):
    """Uses only what every release with boxes has."""
    office, image, path = hotel.office, add_image(box), f"/boxes/{box.boot().id}"
    office.run("keygen")
    office.start_control()
    admin = office.client(token=office.run("account boss --role admin --token --json").json()[0]["token"])
    office.run(f"adopt {box.code} --name 'Bar TV' --address {box.host.address}")

    def image_version():
        return admin.call("GET", f"{path}/update")["image"]["version"]

    equal(image_version(), OLD, "the image's version before the update")
    admin.call("POST", f"{path}/update", {"file": upload(admin, path, "yoke.update", pack_update(hotel.lab))})
    image.install()
    equal((image.root / "boot/root").read_text(), "This is the part root.\n", "the installed root")
    image.boot(NEW)
    wait_for("the box reports the new image", lambda: image_version() == NEW)
    office.stop_control()
    box.cut_power()


def test_the_new_server_adopts_and_updates_an_old_box(lab):
    adopt_and_update(*with_old_box(lab))


def test_an_old_server_adopts_and_updates_a_new_box(lab):
    adopt_and_update(*with_old_server(lab))


def test_the_new_server_manages_an_old_box(lab):
    expect_recorded(links.box_link, links.manage_box(*with_old_box(lab)))


def test_an_old_server_manages_a_new_box(lab):
    expect_recorded(links.box_link, links.manage_box(*with_old_server(lab)))


def test_the_new_server_recreates_nodes_on_an_old_box(lab):
    expect_recorded(pub_probes.pub_link, pub_probes.replace_first_box(*with_old_box(lab)))


def test_an_old_server_recreates_nodes_on_a_new_box(lab):
    expect_recorded(pub_probes.pub_link, pub_probes.replace_first_box(*with_old_server(lab)))


def test_the_new_server_adds_a_browser_screen_to_an_old_box(lab):
    expect_recorded(club_probes.club_link, club_probes.add_new_nodes(*with_old_box(lab)))


def test_an_old_server_adds_a_browser_screen_to_a_new_box(lab):
    expect_recorded(club_probes.club_link, club_probes.add_new_nodes(*with_old_server(lab)))


def test_the_new_server_pauses_a_file_on_an_old_box(lab):
    expect_recorded(hall_probes.hall_link, hall_probes.use_new_settings(*with_old_box(lab)))


def test_an_old_server_pauses_a_file_on_a_new_box(lab):
    expect_recorded(hall_probes.hall_link, hall_probes.use_new_settings(*with_old_server(lab)))


def test_the_new_server_sets_low_delay_on_an_old_box(lab):
    expect_recorded(hall_probes.low_delay_link, hall_probes.use_low_delay(*with_old_box(lab)))


def test_an_old_server_sets_low_delay_on_a_new_box(lab):
    expect_recorded(hall_probes.low_delay_link, hall_probes.use_low_delay(*with_old_server(lab)))


def test_the_new_server_backs_up_an_old_box(lab):
    expect_recorded(inn_probes.inn_link, inn_probes.back_up_box(*with_old_box(lab)))


def test_an_old_server_backs_up_a_new_box(lab):
    expect_recorded(inn_probes.inn_link, inn_probes.back_up_box(*with_old_server(lab)))


def connect_desk(lab, old_node):
    old_yoke = released_yoke(lab)

    def start(office, *nodes):
        with unittest.mock.patch.object(agent, "YOKE", old_yoke if old_node in nodes else agent.YOKE):
            office.start_agents(*nodes)
        equal(office.agents[nodes[0]].status()["version"] == RELEASE, old_node in nodes, f"{nodes} are of {RELEASE}")

    expect_recorded(links.input_link, links.input_link(lab, start))


def test_an_old_desk_types_on_a_new_computer(lab):
    connect_desk(lab, "desk")


def test_a_new_desk_types_on_an_old_computer(lab):
    connect_desk(lab, "pc")
