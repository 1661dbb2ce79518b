"""An admin makes new sources available to the tablets of rooms."""

import api
from appliance_rack import Rack
from box_desks import adopt_box_with_card, rooms_of
from box_sources import SUBMIT, add, field
from case import equal, true
from engineer import choose, dialog, write
from lab import wait_for
from networks import keep
from venue import SIZES, Venue

WHY = "limited to rooms do not get it until you choose rooms here"


def open_bar(lab):
    venue = Venue(lab, {"Bar": ["TV 1"], "Terrace": ["TV 1"]}, ["Satellite 1", "Satellite 2"], real=False)
    return venue, adopt_box_with_card(venue)


def add_tablet(venue):
    """Returns a function that lists the sources of the terrace's tablet."""
    tablet = api.Client(venue.control.host, api.token(venue.control, "Tablet", "staff", ["Terrace"]))
    return lambda: sorted(source["name"] for source in tablet.call("GET", "/state")["sources"])


def names_of(venue):
    return {device["name"] for device in venue.control.devices().values()}


def id_named(venue, name):
    return next(key for key, device in venue.control.devices().items() if device["name"] == name)


def add_pattern(admin, name, where, answer):
    add(admin, "Test pattern")
    admin.wait_text("dialog[open]", "Available in")
    write(admin, field("name"), name)
    choose(admin, where, field("room"))
    admin.does(SUBMIT, answer=answer)


def add_a_third_satellite_box(admin):
    add(admin, "Capture card")
    admin.wait_text("dialog[open]", "A room's tablet gets only the sources that are available in that room.")
    admin.wait_text(field("device"), "video0")
    write(admin, field("name"), "Satellite 3")
    admin.press(SUBMIT)
    equal(admin.run("return document.activeElement.dataset.member"), "room", "the field that needs an answer")
    keep(admin, "offer-form-unanswered")
    choose(admin, "All rooms", field("room"))
    admin.press(SUBMIT)
    admin.wait_text(SUBMIT, "Add")
    for size, name in ((SIZES[2], "phone"), (SIZES[0], "desktop")):
        admin.resize(size)
        admin.audit(f"the form on a {name}")
        keep(admin, f"offer-form-{name}")
    admin.does(SUBMIT, answer="Added Satellite 3 to all rooms.")


def restore_kept_uploads(admin, box):
    (box.media / f"{box.id}-kept0000").mkdir()  # as a moved disk leaves them
    admin.tab("devices/" + box.id)
    admin.wait_text(".box-panel", "Restore")
    admin.press("Restore")
    write(admin, field("name"), "Menu")
    choose(admin, "Terrace", field("room"))
    admin.does(SUBMIT, answer="Added Menu to Terrace.")


def test_a_form_asks_where_a_source_is_available_once_a_tablet_exists(lab):
    venue, box = open_bar(lab)
    with venue.page("admin") as admin:
        admin.tab("devices")
        add(admin, "Test pattern")
        write(admin, field("name"), "Early")
        true("Available in" not in admin.text("dialog[open]"), "a question without a limited account")
        admin.does(SUBMIT, answer="Added Early")

        sources = add_tablet(venue)
        admin.wait("the news of the tablet", lambda: admin.run("return model.site.limited_accounts"))
        add_a_third_satellite_box(admin)
        add_pattern(admin, "Outside", "Terrace", "Added Outside to Terrace.")
        add_pattern(admin, "Inside", "Bar", "Added Inside to Bar.")
        admin.wait_text("#tab-devices", "Screens and tablets of other rooms do not get it.")
        add_pattern(admin, "Private", "No room", "Added Private")
        admin.wait_text("#tab-devices", WHY)
        keep(admin, "offer-missing")
        equal(sources(), ["Outside", "Satellite 1", "Satellite 2", "Satellite 3"], "the tablet's sources")

        for kind in ("Camera or stream", "Web page", "Images and videos", "Laptop", "USB device", "Computer"):
            add(admin, kind)
            admin.wait_text("dialog[open]", "Available in")
            admin.keys("Escape")

        restore_kept_uploads(admin, box)
        true("Menu" in sources(), sources())


def test_a_new_computer_can_be_offered_to_all_rooms(lab):
    venue, _ = open_bar(lab)
    sources = add_tablet(venue)
    with venue.page("admin") as admin:
        admin.tab("devices")
        add(admin, "Computer")
        admin.wait_text(field("device"), "video0")
        write(admin, field("name"), "Quiz PC")
        choose(admin, "All rooms", field("room"))
        admin.does(SUBMIT, answer="Added Quiz PC to all rooms.")
    venue.control.wait_heard(id_named(venue, "Quiz PC") + "-input")
    true("Quiz PC" in sources(), sources())


def test_an_import_asks_where_its_transmitters_are_available(lab):
    venue, _ = open_bar(lab)
    sources = add_tablet(venue)
    rack = Rack(lab.host("rack"))
    rack.encoder(channel=1, name="Sky 1")
    rack.encoder(channel=2, name="Sky 2")
    rack.decoder(channel=1, name="Left")
    with venue.page("admin") as admin:
        admin.tab("devices")
        add(admin, "Appliances")
        admin.keys("10.78.0.0/29", "Enter")
        admin.wait_text("dialog[open]", "New transmitters are available in")
        choose(admin, "All rooms", field("room"))
        admin.audit("the review")
        keep(admin, "offer-import")
        admin.does(SUBMIT, answer="Done Imported 3 appliances")
    wanted = ["Satellite 1", "Satellite 2", "Sky 1", "Sky 2"]
    wait_for("the transmitters on the tablet", lambda: sources() == wanted, explain=sources)


def test_an_import_also_offers_a_transmitter_where_it_is_shown(lab):
    venue, _ = open_bar(lab)
    add_tablet(venue)
    rack = Rack(lab.host("rack"))
    rack.encoder(channel=1, name="Sky 1")
    rack.encoder(channel=2, name="Sky 2")
    receiver = rack.decoder(channel=2, name="Left")
    with venue.page("admin") as admin:
        admin.tab("devices")
        add(admin, "Appliances")
        admin.keys("10.78.0.0/29", "Enter")
        admin.wait_text("dialog[open]", "New transmitters are available in")
        choose(admin, "Bar", field("room"))
        write(admin, f"[aria-label='Room of {receiver.address}']", "Patio")
        admin.does(SUBMIT, answer="Done Imported 3 appliances Sky 2 is also available in Patio, where a TV shows it.")
        keep(admin, "offer-import-shown")
        wait_for("the appliances", lambda: {"Sky 1", "Sky 2", "Left"} <= names_of(venue))
        left, first, second = (id_named(venue, name) for name in ("Left", "Sky 1", "Sky 2"))
        equal([rooms_of(venue, source)[0] for source in (first, second)], [["Bar"], ["Bar", "Patio"]], "the rooms")

        venue.put("rooms", "Patio", sources=[first, second])
        admin.tab("screens")
        admin.wait_text(f"[data-screen={left}]", "Sky 2")
        admin.switch(first, left, answer="Done Sky 1 on 1 screen")
        admin.does("Undo", answer="Done Undone")
        admin.switch(first, left, answer="Done Sky 1 on 1 screen")
        venue.put("rooms", "Patio", sources=[first])
        admin.does("Undo", answer="Sky 2 is not available in this room (see Devices > Available in)")
        keep(admin, "offer-refusal")


def test_a_first_tablet_gets_the_earlier_sources_in_one_step(lab):
    venue = Venue(lab, {"Bar": ["TV 1"]}, [], real=False)
    added = [venue.add(name.lower(), "producer", name, real=False) for name in ("Music", "Payroll", "Sport")]
    added.append(venue.add("till", "producer", "Till", real=False))
    venue.control.wait_heard(*added, venue.add("till-input", "consumer", "Till's port", "usb", real=False))
    with venue.page("admin") as admin:
        admin.tab("setup/accounts")
        admin.press("New tablet or panel")
        admin.press("Bar")
        admin.wait_text("dialog[open]", "No source is available in these rooms yet.")
        keep(admin, "offer-account")
        admin.keys("Escape")
        admin.tab("setup/rooms")
        with dialog(admin, "Offer sources"):
            admin.wait_text("dialog[open]", "Till (computer)")
            admin.press("All except computers")
            admin.press("Payroll")
            admin.audit("the list")
            keep(admin, "offer-list")
        admin.wait_text("#setup-rooms", "Music, Sport")
    equal([rooms_of(venue, source) for source in added], [([], True), ([], False)] * 2, "what is offered")
