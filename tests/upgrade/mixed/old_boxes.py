"""A box and a control server of different releases, and likewise a desk and a computer, do all that the older
one has recorded."""

import unittest.mock

import agent
import catalog
import club_probes
import hall_probes
import history
import links
import pub_probes
from case import equal
from compare import Surface
from hotel import Hotel
from lab import BUILD, ROOT, command
from old_nodes import released_yoke, repeat_for_later_releases


def recorded_surface(version, probe):
    """The tree has only that of the last release. The source of 0.9.0 has what each earlier release added."""
    if version == history.LAST:
        return catalog.surface_file(catalog.SURFACE, probe).read_text(encoding="utf-8")
    releases = history.recorded()
    files = [catalog.surface_file(one, probe) for one in releases[: releases.index(history.folder(version)) + 1]]
    return command(["git", "-C", ROOT, "grep", "-h", "--no-line-number", "", history.COMMITS["0.9.0"], "--", *files])


def expect_recorded(version, probe, surface):
    equal(Surface(recorded_surface(version, probe)).missing_from(surface), [], f"lost beside {version}")


def with_old_box(lab, version):
    programs = history.unpack(
        history.COMMITS[version], lab.agent_dir / "box-programs"
    ).parent  # where a BoxHost looks first
    (programs / "yoke-encoder").unlink(missing_ok=True)
    (programs / "yoke-player.so").touch()
    hotel = Hotel(lab)
    box = hotel.box("bar")
    equal(box.yoke("version", "--json").json()[0]["yoke"], version, "the box's version")
    return hotel, box


def with_old_server(lab, version):
    hotel = Hotel(lab)
    hotel.office.host.run(["mount", "--bind", released_yoke(lab, version).parent, BUILD])
    equal(hotel.office.run("version --json").json()[0]["yoke"], version, "the server's version")
    return hotel, hotel.box("bar")


def test_the_new_server_manages_an_old_box(lab, version="0.3.0"):
    expect_recorded(version, links.box_link, links.manage_box(*with_old_box(lab, version)))


def test_an_old_server_manages_a_new_box(lab, version="0.3.0"):
    expect_recorded(version, links.box_link, links.manage_box(*with_old_server(lab, version)))


def test_the_new_server_recreates_nodes_on_an_old_box(lab, version="0.4.0"):
    expect_recorded(version, pub_probes.pub_link, pub_probes.replace_first_box(*with_old_box(lab, version)))


def test_an_old_server_recreates_nodes_on_a_new_box(lab, version="0.4.0"):
    expect_recorded(version, pub_probes.pub_link, pub_probes.replace_first_box(*with_old_server(lab, version)))


def test_the_new_server_adds_a_browser_screen_to_an_old_box(lab, version="0.5.0"):
    expect_recorded(version, club_probes.club_link, club_probes.add_new_nodes(*with_old_box(lab, version)))


def test_an_old_server_adds_a_browser_screen_to_a_new_box(lab, version="0.5.0"):
    expect_recorded(version, club_probes.club_link, club_probes.add_new_nodes(*with_old_server(lab, version)))


def test_the_new_server_pauses_a_file_on_an_old_box(lab, version="0.6.0"):
    expect_recorded(version, hall_probes.hall_link, hall_probes.use_new_settings(*with_old_box(lab, version)))


def test_an_old_server_pauses_a_file_on_a_new_box(lab, version="0.6.0"):
    expect_recorded(version, hall_probes.hall_link, hall_probes.use_new_settings(*with_old_server(lab, version)))


def test_the_new_server_sets_low_delay_on_an_old_box(lab, version="0.7.0"):
    expect_recorded(version, hall_probes.low_delay_link, hall_probes.use_low_delay(*with_old_box(lab, version)))


def test_an_old_server_sets_low_delay_on_a_new_box(lab, version="0.7.0"):
    expect_recorded(version, hall_probes.low_delay_link, hall_probes.use_low_delay(*with_old_server(lab, version)))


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
