"""An admin manages the sources, settings and appliances of a real box, whose encoder is a stand-in."""

from appliance import Flexible
from appliance_rack import Rack
from box_host import FAKE_ENCODER, BoxHost
from case import equal, exits, true
from engineer import choose, write
from lab import wait_for
from networks import keep
from projector import Projector
from signage import Lg
from venue import SIZES, Venue

PROBLEM = "dialog form > .form-problem"
SUBMIT = ".form-dialog[open] form > .toolbar > :last-child"  # a closed dialog stays until the next frame
CAMERA = "<b>Door</b>"


def field(member):
    return f"[data-member='{member}']"


def wait_focus(admin, member):
    admin.wait(f"the focus on {member}", lambda: admin.run("return document.activeElement.dataset.member") == member)


def add(admin, kind):
    admin.press("Add a device")
    admin.press(kind)


def node_files(box):
    return "".join(file.read_text(errors="replace") for file in box.etc.rglob("*") if file.is_file())


def add_a_camera_and_correct_its_password(admin, box):
    add(admin, "Camera or stream")
    size = admin.run("return [innerWidth, innerHeight]")
    admin.resize((390, 844))
    admin.audit("the empty dialog on a phone", axe=False)
    admin.resize(size)
    admin.keys(CAMERA, "Tab", "Tab", "file:/etc/passwd", "Tab", "viewer", "Tab", "wrong-secret", "Enter")
    admin.wait_text(PROBLEM, "Address: ")
    wait_focus(admin, "url")
    admin.chord("Control", "a")
    admin.keys("rtsps://127.0.0.1/stream1")
    choose(admin, "This site's screens, except browsers", field("encrypt"))
    admin.press(SUBMIT)
    admin.press("Trust this certificate")
    admin.wait_text(".box-trial", "No picture Wrong or missing user name or password")
    true("rtsps:" not in node_files(box), "trying saves nothing")
    admin.audit("a camera that refuses the login")
    admin.does("Add anyway", answer=f"Done Added {CAMERA}")

    admin.wait_text(".device-panel", "Correct the login. Change the login")
    keep(admin, "box-fault-panel")
    admin.press("1 problem")
    admin.wait_text(".problem", "(status 401); correct the login.")
    keep(admin, "box-fault-problem")
    admin.keys("Escape")

    admin.activate("Change the login")
    wait_focus(admin, "password")
    admin.keys("newsecre", "Enter")
    admin.wait_text(SUBMIT, "Save")
    admin.keys("t")
    equal(admin.text(SUBMIT), "Try", "the action after the input has changed")
    admin.keys("Enter")
    admin.wait("the picture", lambda: admin.run("return document.querySelector('.box-trial img')?.naturalWidth"))
    admin.keys("Enter")
    admin.wait_answer(f"Changed {CAMERA}")
    true("rtsps://viewer:newsecret@127.0.0.1/stream1" in node_files(box), "only the password has changed")
    true('"encrypt": true' in node_files(box), "the source is encrypted")


def enter_another_host(admin):
    admin.activate("Change")
    for address, placeholder in (("rtsps://127.0.0.1/stream2", "Unchanged"), ("rtsps://127.0.0.2/stream1", "Optional")):
        write(admin, field("url"), address)
        for member in ("user", "password"):
            shown = admin.run("return document.querySelector(arguments[0]).placeholder", field(member))
            equal(shown, placeholder, f"the field {member} for {address}")
        equal("Saving deletes the stored login" in admin.text("dialog[open]"), placeholder == "Optional", "the warning")
    keep(admin, "camera-other-host")
    admin.keys("Escape")


def maintain_the_box(venue, admin, box):
    projector = Projector(box.host)
    admin.activate("Runs on Bar TV")
    admin.wait_text(".box-panel", f"On this box {CAMERA} Camera or stream")
    admin.activate("Change")
    choose(admin, "PJLink projector", field("power"))
    admin.keys("Tab", projector.address, "Enter")
    admin.wait_text(".box-panel", "Display control PJLink projector")
    admin.audit("a box's panel")
    admin.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(venue.lab.dir))
    admin.activate("Download report")
    admin.does(SUBMIT, answer="Done Report ready")
    report = venue.lab.dir / f"yoke-report-{box.id}.txt"
    wait_for("the report", lambda: report.exists() and box.id in report.read_text())


def remove_the_camera(admin, box):
    admin.activate(".box-panel .wall-members a")
    admin.wait_text(".box-panel", "Stored on the box")
    admin.press("More actions for this device")
    admin.press("Remove")
    admin.wait_text("dialog[open]", "deletes its settings, including any login or link")
    admin.does(SUBMIT, answer=f"Done Removed {CAMERA}")
    admin.wait("no source", lambda: admin.run("return model.sources.size") == 0)
    true("newsecret" not in node_files(box), "the login is deleted")


def import_a_rack_on_a_phone(venue, admin, rack):
    rack.encoder(channel=1, name="Sky 1")
    rack.decoder(channel=1, name="Right", volume=7)
    receiver = rack.decoder(channel=1, name="Left")
    odd = rack.encoder(name="Odd", flexible=True)
    admin.resize(SIZES[2])
    admin.set_theme("dark")
    add(admin, "Appliances")
    admin.keys("10.78.0.0/29", "Enter")
    admin.wait_text("dialog tbody", "Flexible")
    equal(admin.text(SUBMIT), "Import 3", "what is selected")
    admin.audit("the review on a phone")
    keep(admin, "review")
    admin.press(odd.address)
    admin.press(SUBMIT)
    wait_focus(admin, f"{odd.address}/channel")
    admin.keys("7")
    write(admin, field(receiver.address), "Sky 1", "Tab", "Terrace")
    admin.press(SUBMIT)
    wait_focus(admin, receiver.address)
    admin.chord("Control", "a")
    admin.keys("Terrace TV")
    admin.does(SUBMIT, answer="Done Imported 4 appliances")
    wait_for(
        "the appliances",
        lambda: (
            {device["name"]: device.get("room") for device in venue.control.devices().values()}
            == {"Bar TV": "Bar", "Sky 1": None, "Right": None, "Odd": None, "Terrace TV": "Terrace"}
        ),
    )


def import_a_transmitter_with_an_old_reading(venue, admin, box, rack):
    sender = rack.encoder(channel=8, name="News", flexible=Flexible(reading="stale"))
    sender.stale = 0
    add(admin, "Appliances")
    admin.press(SUBMIT)
    admin.wait_text("dialog tbody", "channel 0")
    choose(admin, "Flexible")
    admin.wait_text("dialog", "may be old numbers")
    keep(admin, "review-flexible")
    admin.press(SUBMIT)
    wait_focus(admin, f"{sender.address}/channel")
    admin.keys("8")
    admin.does(SUBMIT, answer="Done Imported 1 appliance")
    nodes = venue.control.call("GET", f"/boxes/{box.id}")["nodes"]
    equal(
        [(node["mode"], node["channel"]) for node in nodes if node["name"] == "News"],
        [("flexible", 8)],
        "the transmitter",
    )


def scan_again(venue, admin, other):
    """A receiver has moved since the last scan, and another box does not know the rack."""
    moved = next(key for key, device in venue.control.devices().items() if device["name"] == "Terrace TV")
    venue.put("rooms", "Garden", screens=[moved])
    admin.wait("the move", lambda: admin.run("return model.screens.get(arguments[0]).room", moved) == "Garden")
    add(admin, "Appliances")
    admin.press(SUBMIT)
    admin.wait_text("dialog tbody", "already added")
    rooms = admin.run("return [...document.querySelectorAll('[list=appliance-rooms]')].map((e) => e.value).join('')")
    equal(rooms, "Garden", "the rooms that are offered")
    admin.keys("Escape")

    venue.put("rooms", "Terrace", screens=[moved])
    other.boot()
    venue.control.call("POST", "/boxes", {"code": other.code, "name": "Attic", "address": other.host.address})
    add(admin, "Appliances")
    choose(admin, f"Attic ({other.host.address})")
    admin.press(SUBMIT)
    admin.wait_text("dialog tbody", "already added as Terrace TV")
    equal(admin.text(SUBMIT), "Import 0", "what is selected")
    keep(admin, "scan-from-another-box")
    admin.keys("Escape")


def make_a_wall_and_change_a_receiver(venue, admin, box):
    ids = {device["name"]: device["id"] for device in venue.control.devices().values()}
    receivers = [ids["Right"], ids["Terrace TV"]]
    admin.tab("screens")
    admin.select(*receivers)
    admin.act("Make wall")
    admin.wait_text("dialog", "video walls are not enabled yet")
    keep(admin, "enable-walls")
    admin.press(SUBMIT)
    admin.wait_text("dialog[open]", "Front view")
    admin.does(SUBMIT, answer="Done")
    admin.tab("devices/" + receivers[0])
    admin.press("Change")
    admin.wait_text("dialog", "Split its wall before you turn this off")
    equal(
        admin.run(
            "return [...document.querySelectorAll('dialog[open] [data-member]')]"
            ".filter((e) => e.offsetParent).map((e) => e.dataset.member)"
        ),
        ["mode", "video_wall", "analog_volume", "power"],
        "a receiver's fields",
    )
    choose(admin, "LG signage", field("power"))
    admin.keys("Tab", Lg(box.host).address)
    choose(admin, "HDMI 2", "select" + field("power_input"))
    admin.audit("a receiver's form", axe=False, long_names=["Main wall"])
    keep(admin, "receiver-form")
    admin.press(field("analog_volume"))
    admin.does(SUBMIT, answer="Done Changed")
    admin.wait_text(".box-panel", "Video walls Allowed Analog volume Controlled Display control LG signage")
    admin.tab("screens")
    admin.wait_text(".tile.wall .tile-volume", "64")


def check_uncontrolled_receivers(admin):
    admin.tab("screens")
    admin.wait_text(".tile.wall[data-tone=amber]", "Sky 1 64 Cannot be controlled")
    admin.wait_text(".totals", "2 cannot be controlled 1 without picture")  # the box's own screen
    keep(admin, "uncontrolled")
    admin.tab("monitoring")
    admin.wait_text(".monitor-node[data-severity=waiting]", "Terrace TV Cannot be controlled Set to Sky 1")


def test_an_admin_manages_a_box_without_a_shell(lab):
    venue, box = Venue(lab, {}, []), BoxHost(lab, encoder=FAKE_ENCODER)
    other = BoxHost(lab, "other", encoder=FAKE_ENCODER)
    rack = Rack(lab.host("rack"))
    box.boot()
    with venue.page("admin") as admin:
        admin.tab("devices")
        equal(admin.text(".add-menu"), None, "the menu of a site without boxes")
        venue.control.call(
            "POST", "/boxes", {"code": box.code, "name": "Bar TV", "room": "Bar", "address": box.host.address}
        )
        add_a_camera_and_correct_its_password(admin, box)
        enter_another_host(admin)
        maintain_the_box(venue, admin, box)
        remove_the_camera(admin, box)
        import_a_rack_on_a_phone(venue, admin, rack)
        import_a_transmitter_with_an_old_reading(venue, admin, box, rack)
        make_a_wall_and_change_a_receiver(venue, admin, box)
        admin.tab("log")
        admin.wait_text("#tab-log", f"Added {CAMERA} on Bar TV")
        true("secret" not in admin.text("#tab-log"), "the log has no password")
        admin.tab("devices")
        scan_again(venue, admin, other)
        box.systemd.unit(f"yoke-agent@{box.id}.service").stop()
        box.systemd.unit("yoke-appliances.service").stop()
        box.cut_power()
        check_uncontrolled_receivers(admin)
        admin.tab("devices/" + box.id)
        admin.wait_text(".detail .notice", "Check the box's power and network cable")
        admin.wait_text(".box-panel", "Check again")


def test_a_desktop_that_was_added_in_a_shell_can_be_encrypted(lab):
    venue, box = Venue(lab, {}, []), BoxHost(lab, encoder=FAKE_ENCODER).boot()
    venue.control.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "address": box.host.address})
    exits(box.yoke("add", "source", "lectern", "--from", "desktop", "--display", ":7"), 0, "add")
    venue.control.wait_heard("lectern")
    with venue.page("admin") as admin:
        admin.tab("devices/lectern")
        admin.wait_text(".box-panel", "Configured manually")
        admin.activate("Change")
        choose(admin, "This site's screens, except browsers", field("encrypt"))
        admin.audit("a desktop's form")
        admin.does(SUBMIT, answer="Changed lectern")
        true('"encrypt": true' in node_files(box), "the source is encrypted")
