"""A disk that stays at a USB port is shown at both ports."""

from content import take_shot
from device_panel import open_device
from venue import Venue

IN_USE = "2-4 at /mnt is in use"


def test_both_ports_show_a_disk_that_stays(lab):
    venue = Venue(lab, {"Office": ["TV 1"]}, ["Player"], real=False)
    crowd = venue.crowd
    crowd.add("stick", "producer", "Stick", "usb")
    for port in ("old", "new"):
        crowd.add(port, "consumer", port.title(), "usb")
    venue.control.wait_heard(*crowd.nodes)
    venue.control.switch(["new"], "stick")
    crowd.update("old", state="error", err=f"disk {IN_USE}; close its files", faults=["usb-disk-busy"], keeps="stick")
    crowd.fail("new", "error", "2-4 is busy", ["usb-failed"])
    with venue.page("admin", "admin") as admin:
        for port in ("old", "new"):
            admin.wait_text(f'[data-screen="{port}"]', "Disk in use")
        admin.switch("stick", "new", answer="Disk in use Close its files, or eject it where it is now.")
        take_shot(admin, "disk-in-use")
        for port in ("old", "new"):
            open_device(admin, port)
            admin.wait_text(".device-panel", IN_USE)
