"""Previews of appliances and desktops, from the source's agent to the control server's API."""

import json
import struct

import case
from appliance import Appliance, bitmap
from appliance_rack import Rack
from control import Control
from installer import Installer
from lab import wait_for
from preview import PULL, Client, Picture, Service
from previews import LEFT, RIGHT, expect_halves


def fetch(control, source):
    response = control.send("GET", f"/sources/{source}/preview").getresponse()
    body = response.read()
    return body if response.status == 200 else json.loads(body)


def pull_commands(box):
    return [json.loads(request.body) for request in box.requests if request.path == "/command/imagepull"]


@case.light
def test_a_transmitter_is_previewed_without_its_stream(lab):
    service = Service(lab.host("control"))
    server, rack = Installer(lab), Rack(lab.host("rack"))
    sky, news, tuned, tv = (
        rack.encoder(channel=1),
        rack.encoder(channel=2),
        rack.encoder(channel=3),
        rack.decoder(channel=1),
    )
    sky.image = bitmap(320, 240, LEFT, RIGHT)
    tuned.image_pull = {"width": "640", "priority": "high", "frequency": "1"}
    sheet = f"id,host\nsky,{sky.address}\ntv,{tv.address}\n"
    case.refused(server.yoke("add", "appliance", "tv", "--host", tv.address, "--preview"), 64, "is a receiver")
    case.exits(server.add_sheet(f"{sheet}news,{news.address}\n"), 0, "import")
    case.true(
        "updated: sky, preview enabled"
        in case.exits(server.add_sheet(sheet, "--preview"), 0, "import with previews").out,
        "it says so",
    )
    case.true("2 unchanged" in server.add_sheet(sheet).out, "an import without the option keeps it")
    server.succeed("add", "appliance", "tuned", "--host", tuned.address, "--preview")
    control = Control(service.host).start({"YOKE_PREVIEW_SOCKET": str(service.path)})
    wait_for("image pull", lambda: sky.image_pull)
    jpeg = wait_for("the preview", lambda: isinstance(found := fetch(control, "sky"), bytes) and found)
    expect_halves(Picture(jpeg), "a 4:3 input", 240)
    case.true("appliance-off" in str(fetch(control, "news")), "a transmitter without the option")
    case.equal([group for group in service.groups() if group.startswith("239.92.")], [], "joined channels")
    wait_for(
        "the other agent has asked", lambda: any(request.path == "/details/imagepull" for request in tuned.requests)
    )
    case.equal(
        [pull_commands(box) for box in (sky, news, tuned, tv)],
        [[{"width": 320, "priority": "low", "frequency": 3}], [], [], []],
        "commands",
    )
    sky.restart(7, 1)
    wait_for("image pull after a restart", lambda: len(pull_commands(sky)) == 2)


@case.light
def test_bad_images_and_responses(lab):
    rack = lab.host("rack")
    client = Client(Service(lab.host("control")).path)
    good = bitmap(320, 180, LEFT, RIGHT)

    def ask(image=good, trouble=None):
        box = Appliance(rack, role="encoder")
        box.image, box.image_pull = image, image is not None
        if trouble:
            box.trouble(trouble)
        return box, client.ask(box.address, box.port, PULL)

    redirecting, redirected = ask(trouble="redirect")
    cases = [
        (redirected, "no-picture", "HTTP status 302"),
        (ask(trouble="silent")[1], "no-signal", "no image within 8 s"),
        (ask(trouble="dropped")[1], "no-signal", "restart the appliance"),
        (ask(None)[1], "no-picture", "HTTP status 404"),
        (ask(b"")[1], "no-picture", "not a valid BMP"),
        (ask(b"<html>Sign in</html>")[1], "no-picture", "not a valid BMP"),
        (ask(good[:5000])[1], "no-picture", "not a valid BMP"),
        (ask(good[:18] + struct.pack("<ii", 60000, -60000) + good[26:])[1], "too-large", "60000x60000"),
        (ask(good + bytes(9 << 20))[1], "too-large", "8 MiB"),
        (client.ask(rack.address, 9, PULL), "no-signal", "Connection refused"),
        (client.ask("239.92.0.1", 80, PULL), "bad-request", "not the address of an appliance"),
    ]
    expect_halves(client.picture(ask(bitmap(1920, 1080, LEFT, RIGHT))[1], "1080p"), "1080p")
    for number, result, words in cases:
        client.refusal(number, result, words)
    case.equal(
        [request.path for request in redirecting.requests], ["/pull.bmp"], "requests to the device that redirects"
    )


@case.light
def test_a_desktop_has_no_preview_until_enabled(lab):
    host = lab.host("server")
    service = Service(host)
    control = Control(host).start({"YOKE_PREVIEW_SOCKET": str(service.path)})
    case.encoder(lab, "desk", driver={"type": "igmp", "source": "desktop"})
    control.wait_heard("desk")
    case.true("private" in str(fetch(control, "desk")), f"the reason: {fetch(control, 'desk')}")
    case.equal(service.children(), [], "decoders")
