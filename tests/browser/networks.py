"""One page for several networks."""

import os
import pathlib

from case import equal
from crowd import Crowd
from lab import wait_for
from monitor import Monitor, page
from venue import Venue

OFFERED = """selectSource("hall-sat");
renderFrame();
return [...document.querySelectorAll(".tile:not(.unavailable)")].map((tile) => tile.title.split(":")[0])"""


def far_network(venue, port, subnet, screens, source):
    crowd = Crowd(venue.host, relay_port=port)
    for number, (node_id, role) in enumerate([(source, "producer"), *((screen, "consumer") for screen in screens)], 11):
        crowd.add(node_id, role, node_id.replace("-", " ").title())
        crowd.update(node_id, address=f"{subnet}.{number}/24")
    crowd.update(source, media={"channel": 7, "group": "239.92.0.7"})
    venue.control.wait_heard(source, *screens)
    return crowd


def wait_offered(person, *others):
    wanted = sorted(["Hall 1", "Hall 2", *others])
    wait_for(
        "the screens that are offered the hall's source",
        lambda: sorted(person.run(OFFERED)) == wanted,
        explain=lambda: person.run(OFFERED),
    )


def keep(person, name):
    if "YOKE_PICTURES" in os.environ:
        person.picture(pathlib.Path(os.environ["YOKE_PICTURES"], f"{name}.png"))


def test_a_distant_source_is_not_offered_and_a_cut_is_one_problem(lab):
    venue = Venue(lab, {"Centre": ["TV 1", "TV 2"]}, ["Stage"], real=False)
    hall = far_network(venue, 20500, "10.2.0", ["hall-1", "hall-2"], "hall-sat")
    annex = far_network(venue, 20501, "10.3.0", ["annex-1", "annex-2"], "annex-sat")
    venue.put("rooms", "Hall", screens=["hall-1", "hall-2"])
    venue.put("rooms", "Annex", screens=["annex-1", "annex-2"])
    monitor = Monitor(lab)
    with venue.page() as anna:
        anna.switch("hall-sat", "hall-1")
        equal(sorted(anna.run(OFFERED)), ["Hall 1", "Hall 2"], "the screens that are offered the hall's source")
        hall.update("hall-sat", media={"group": "239.10.0.7", "port": 5004, "ttl": 8})
        wait_offered(anna, "Annex 1", "Annex 2", "Centre TV 1", "Centre TV 2")
        hall.state_network("hall", ["centre"])
        annex.state_network("annex", ["centre"])
        wait_offered(anna, "Centre TV 1", "Centre TV 2")
        keep(anna, "unheard")
        hall.silence()
        anna.wait_text("[data-screen=hall-2]", "Network cut off")
        anna.press("1 problem")
        anna.wait_text(".popup", "Network 10.2.0.0/24 Network cut off")
        anna.wait_text(".popup", "Check the link to that network")
        keep(anna, "cut-off")
        anna.audit(axe=False)
        annex.silence()
        anna.wait_text(".popup", "All other networks Relay down")
    with page(monitor) as seen:
        seen.wait_text(".monitor-row", "All other networks Relay down")
        keep(seen, "monitor")
