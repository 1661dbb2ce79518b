"""An admin adds a hardware encoder, which ffmpeg imitates, to a real box. Two screens show it, and it dies."""

import case
import preview
from box_host import FAKE_ENCODER, BoxHost
from box_sources import PROBLEM, SUBMIT, add, field, wait_focus
from case import equal
from lab import BUILD
from networks import keep
from preview_rig import SHOWN
from venue import Venue

GROUP = "239.255.42.42:5004"
URL = f"udp://@{GROUP}"


def switch_on(device):
    return device.spawn(
        "encoder",
        [
            "ffmpeg",
            "-nostdin",
            "-loglevel",
            "error",
            "-re",
            "-f",
            "lavfi",
            "-i",
            "color=blue:s=320x180:r=10",
            "-c:v",
            "libx264",
            "-tune",
            "zerolatency",
            "-g",
            "5",
            "-progress",
            "pipe:2",
            "-f",
            "mpegts",
            f"udp://{GROUP}?localaddr={device.address}&pkt_size=1316",
        ],
    )


def add_the_encoder(admin, device):
    admin.tab("devices")
    add(admin, "Camera or stream")
    admin.keys("Sky", "Tab", "Tab", "udp://10.0.5.30:5004", "Enter")
    admin.wait_text(PROBLEM, "is not a multicast address")
    wait_focus(admin, "url")
    admin.wait(
        "no offer to encrypt",
        lambda: admin.run(f"return document.querySelector({field('encrypt')!r}).offsetParent === null"),
    )
    keep(admin, "multicast-refused")
    admin.chord("Control", "a")
    admin.keys(URL, "Enter")
    admin.wait_text(".box-trial", f"Nothing arrives from {GROUP}")
    encoder = switch_on(device)
    encoder.wait_log("progress=continue")
    admin.press(SUBMIT)
    admin.wait("the picture", lambda: admin.run("return document.querySelector('.box-trial img')?.naturalWidth"))
    admin.audit("the form of a multicast stream")
    keep(admin, "multicast-form")
    admin.does(SUBMIT, answer="Done Added Sky")
    admin.wait_text(".device-panel", f"Stream address {URL}")
    admin.wait("the preview", lambda: (admin.run(SHOWN, ".device-view")[0] or "").endswith("#00f"))
    keep(admin, "multicast-panel")
    admin.press("Change")
    admin.press(field("language"))
    admin.keys("de", "Enter")
    admin.wait_text(SUBMIT, "Save")
    admin.does(SUBMIT, answer="Changed Sky")
    admin.wait_text(".box-panel", "Audio language deu")
    return encoder


def test_a_dead_encoder_is_one_problem_that_names_the_source(lab):
    preview.need_service()
    venue, box, device = Venue(lab, {}, []), BoxHost(lab, encoder=FAKE_ENCODER), lab.host("device")
    box.env["YOKE_PREVIEW_SOCKET"] = str(preview.Service(venue.host).path)  # a test box lacks FFmpeg's libraries
    venue.control.host.spawn("previews", [BUILD / "yoke-preview"]).wait_log("listening")
    venue.control.call("POST", "/boxes", {"code": box.boot().code, "name": "Office", "address": box.host.address})
    screens = [case.decoder(lab, f"tv-{number}", name=f"TV {number}", driver={"type": "igmp"}) for number in (1, 2)]
    venue.control.wait_heard("tv-1", "tv-2")
    with venue.page("admin") as admin:
        encoder = add_the_encoder(admin, device)
        admin.tab("screens")
        admin.select("tv-1", "tv-2")
        admin.press("Sky")
        for screen in screens:
            screen.wait_state("active")

        encoder.kill()
        admin.wait("the source's fault", lambda: admin.run("return sourceList()[0].verdict?.code") == "source-silent")
        admin.press("1 problem")
        admin.wait_text(".problem", "Sky (2 screens) No signal")
        admin.wait_text(".problem", "check the encoder's power")
        equal(admin.run("return document.querySelectorAll('.problem').length"), 1, "the problems")
        keep(admin, "multicast-problem")
        admin.press("Open Sky (2 screens) in Devices")
        admin.wait_text(".device-panel", "None of the source's screens receives its stream")
        keep(admin, "multicast-dead")

        switch_on(device)
        admin.wait(
            "no problem",
            lambda: admin.run("return [...sourceList(), ...screenList()].every((device) => !device.verdict)"),
        )
