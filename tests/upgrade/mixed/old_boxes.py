"""A box and a control server of different releases, and likewise a desk and a computer, do all that the older one has recorded."""

import unittest.mock

import agent
import catalog
import history
import links
from case import equal
from compare import Surface
from hotel import Hotel
from lab import BUILD
from old_nodes import released_yoke, repeat_for_later_releases


def expect_recorded(version, probe, surface):
    recorded = Surface(catalog.surface_file(history.folder("0.3.0"), probe).read_text(encoding="utf-8"))
    equal(recorded.missing_from(surface), [], f"lost beside {version}")


def test_the_new_server_manages_an_old_box(lab, version="0.3.0"):
    programs = history.unpack(history.COMMITS[version], lab.agent_dir / "box-programs").parent  # where a BoxHost looks first
    (programs / "yoke-encoder").unlink(missing_ok=True)
    (programs / "yoke-player.so").touch()
    hotel = Hotel(lab)
    box = hotel.box("bar")
    equal(box.yoke("version", "--json").json()[0]["yoke"], version, "the box's version")
    expect_recorded(version, links.box_link, links.manage_box(hotel, box))


def test_an_old_server_manages_a_new_box(lab, version="0.3.0"):
    hotel = Hotel(lab)
    hotel.office.host.run(["mount", "--bind", released_yoke(lab, version).parent, BUILD])
    equal(hotel.office.run("version --json").json()[0]["yoke"], version, "the server's version")
    expect_recorded(version, links.box_link, links.manage_box(hotel, hotel.box("bar")))


def connect_desk(lab, version, old_node):
    old_yoke = released_yoke(lab, version)

    def start(office, *nodes):
        with unittest.mock.patch.object(agent, "YOKE", old_yoke if old_node in nodes else agent.YOKE):
            office.start_agents(*nodes)
        equal(office.agents[nodes[0]].status()["version"] == version, old_node in nodes, f"{nodes} are of {version}")
    expect_recorded(version, links.input_link, links.input_link(lab, start))


def test_an_old_desk_types_on_a_new_computer(lab, version="0.3.0"):
    connect_desk(lab, version, "desk")


def test_a_new_desk_types_on_an_old_computer(lab, version="0.3.0"):
    connect_desk(lab, version, "pc")


repeat_for_later_releases(globals())
