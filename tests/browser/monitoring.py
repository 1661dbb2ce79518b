"""Monitoring as a tab of control. What it has in common with the snooper's page is in page.py."""

from case import equal
from monitor import all_in_view, card, cards, marked, wait_current
from venue import SIZES, Venue

WALL = (1920, 1080)


def test_it_shows_82_nodes_by_their_names_to_those_with_all_rooms(lab):
    rooms = {room: [f"TV {number}" for number in range(1, 21)] for room in ("Bar", "Restaurant", "Games room")}
    venue = Venue(lab, rooms, [f"Satellite {number}" for number in range(1, 23)], real=False)
    venue.put("sources", "satellite-3", name="Stage camera")
    with venue.page("Anna", "viewer", size=WALL) as anna:
        anna.tab("monitoring")
        venue.control.switch(["*"], "satellite-3")
        venue.crowd.fail("bar-tv-7", "error", "no display")
        venue.crowd.fail("bar-tv-15", "pending", "no datagram of the stream has come yet", ["no-stream"])
        anna.wait_text(card("restaurant-tv-10"), "Restaurant TV 10 Showing Stage camera")
        anna.wait_text("#monitor-attention", "Bar TV 7 Failed: no display")
        anna.wait_text("#monitor-switches", "\u2192 Stage camera Switched")
        anna.wait("all in view", lambda: len(cards(anna)) == 82 and all_in_view(anna))
        for size in SIZES:
            anna.size(*size)
            anna.audit(str(size), axe=False)
        anna.size(*WALL)

        anna.press(card("bar-tv-7"))
        anna.wait_text("#monitor-details", "Failed")
        equal(anna.text("#monitor-details a"), None, "a viewer's link to Devices")
        venue.put("accounts", "Anna", role="operator")
        anna.wait_text("#monitor-details a[href='#devices/bar-tv-7']", "Open in Devices")

        venue.control.host.unplug()
        anna.wait_text(".alert.grave", "The monitoring host is offline")
        equal(cards(anna, "look"), ["unknown"] * 82, "with the cable out")
        anna.wait("the cause, once", lambda: sum("has no carrier" in text for text in anna.texts(".alert")) == 1)
        venue.control.host.plug()
        anna.wait("ticks", lambda: "bar-tv-1" in marked(anna, "good"))

        venue.control.process.end()
        wait_current(anna, False)
        equal(marked(anna, "good"), [], "ticks without the server")
        venue.crowd.stop("bar-tv-2")
        venue.control.start()
        anna.wait_text("#monitor-attention", "Bar TV 2 Offline")

        venue.put("accounts", "Anna", rooms=["Bar"])
        anna.wait("no such tab", lambda: anna.text("#tab-monitoring") is None and not anna.texts("a[href='#monitoring']"))
