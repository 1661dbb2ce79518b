"""Sites of 1, 6, 60 and 400 screens on an evening with some trouble, for tests, pictures and measurements."""

from venue import id_of


def numbered(stem, last, first=1):
    return [f"{stem} {number}" for number in range(first, last + 1)]


def show(venue, **screens_by_source):
    for source, screens in screens_by_source.items():
        venue.control.switch(screens.split(), source.replace("_", "-"))


def salvo(venue, name, source, screen="*"):
    venue.put("salvos", name, lines=[{"screen": screen, "source": source}], ask=source is None)


def tv_states(venue, screens, fallback):
    """Six screens: off, off without feedback, turning off, muted, on the fallback, and off with a fault."""
    off, no_stream = {"power": [1, "off"]}, {"state": "pending", "faults": ["no-stream"]}
    for screen, members in zip(screens, (
            {"settings": off, "display": "off"}, {"settings": off, "display": "unknown"}, {"settings": off, "display": "changing"},
            {"settings": {"mute": [1, True], "volume": [1, 35]}},
            {"settings": {"fallback": [1, fallback], "mute": [1, True]}, "showing": fallback, **no_stream},
            {"settings": off, "display": "off", **no_stream}), strict=True):
        venue.crowd.nodes[screen]["can"] = ["fallback", "mute", "name", "power", "rotate", "volume"]
        venue.crowd.faults[screen] = members


def one(venue):
    venue.grow({"Terrace": ["Grill"]}, ["Satellite 1"], real=False)
    venue.put("sources", "satellite-1", note="Rovers v United")
    show(venue, satellite_1="*")


def six(venue):
    venue.grow({"Terrace": ["Grill", "Left of the door", "Right of the door", "Smokers", *numbered("Garden", 2)]},
               ["Satellite 2", "Satellite 3", "Music", "Menu board"], real=False)
    for source, note in (("satellite-2", "City v Albion"), ("satellite-3", "Tennis final"), ("music", "Friday list")):
        venue.put("sources", source, note=note)
    show(venue, satellite_1="*", satellite_3="*garden*", menu_board="terrace-grill", music="terrace-smokers")
    for name, source in (("Open", "music"), ("Match day", "satellite-1"), ("Close", None)):
        salvo(venue, name, source)


def sixty(venue):
    venue.grow({"Bar": numbered("TV", 24), "Restaurant": numbered("TV", 14), "Games room": numbered("Darts", 8) + numbered("Pool", 8)},
               [*numbered("Satellite", 8, 4), *numbered("Racing", 2), "News", "Signage", "Stage camera", "Guest laptop", "Quiz", "Films",
                "Karaoke", "Weather"], real=False)
    venue.put("rooms", "Terrace", place=99)
    show(venue, satellite_1="bar-*", satellite_2="bar-tv-[5-8] bar-tv-1[3-6]", satellite_6="bar-tv-7", menu_board="restaurant-*",
         satellite_3="restaurant-tv-[78] *pool-[1-4]", satellite_5="*darts-[1-5]", music="*darts-[6-8] *pool-[5-8]")
    venue.control.switch(["restaurant-tv-14"], None)
    for name in ("Quiz", "News"):
        salvo(venue, f"{name} night", id_of(name), "room:Bar")
    venue.call_as("Marc", "PUT", "/locks", {"screens": ["bar-tv-1", "bar-tv-2"], "minutes": 120})
    venue.crowd.stop("satellite-6")
    venue.crowd.stop("restaurant-tv-4")
    venue.crowd.fail("bar-tv-7", "pending", "source satellite-6 is offline")
    venue.crowd.fail("bar-tv-20", "active", "up to 20 % of the stream is lost", ["packet-loss"])
    venue.crowd.fail("games-room-pool-3", "pending", "no display", ["player-failed"])
    tv_states(venue, [f"restaurant-tv-{number}" for number in range(8, 14)], "signage")
    venue.control.wait_heard("satellite-6", "restaurant-tv-4", heard=False)


def four_hundred(venue):
    sizes = {**{f"{side} stand": 44 for side in ("North", "East", "South", "West")}, "Concourse 1": 36, "Concourse 2": 36, "Boxes": 40,
             "Press": 16, "Shops": 18, "Gates": 18}
    venue.grow({room: numbered("TV", size) for room, size in sizes.items()}, [], real=False)
    show(venue, satellite_1="*stand* boxes-*", signage="concourse-* shops-* gates-*", menu_board="concourse-*[05]", news="press-*")


def lengthen_names(venue):
    """Gives the satellite boxes and the restaurant's TVs names such as a real bar has."""
    names = {f"satellite-{number}": f"Gull Sports {end}" for number, end in enumerate(("Football", "Racing", "Tennis", "News", "1", "2"), 1)}
    for node in venue.crowd.nodes:
        if node in names:
            venue.put("sources", node, name=names[node])
        elif node.startswith("restaurant-tv-"):
            venue.put("screens", node, name=node.replace("restaurant-tv-", "Window booth TV "))


# Each adds to the one before.
GROWTH = {1: one, 6: six, 60: sixty, 400: four_hundred}
