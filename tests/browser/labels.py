"""Fields and USB ports have their own names, and a few controls behave as people expect."""

from alerts_and_backup import fill
from case import equal
from content import take_shot
from device_panel import open_device
from engineer import dialog, wait_device
from lab import Lab
from venue import Person, Venue
from webhook import Webhook

# At 22:30 on 28 December, which is among the widest times.
OUTAGE = {
    "began": 1609194600,
    "ended": 1609194660,
    "down": 60,
    "detail": "no signal",
    "nodes": [],
    "screens": [{"id": "bar-tv-1"}],
}
OVERLAPS = "return [...document.querySelectorAll('.outages li > *')].some((e) => e.scrollWidth > e.clientWidth)"


def check_field_labels(venue: Venue, admin: Person) -> None:
    admin.select("bar-tv-1")
    admin.act("Message")
    fill(admin, Text="Last orders " * 40)
    admin.press("Show")
    admin.wait_text(".form-problem", "Message: ")
    admin.press("Cancel")
    text = admin.run("return api('PUT', '/locks', {screens: ['lobby']}).then(({text}) => text)")
    equal(text.split(":")[0], "lobby", "the start of an error about a name")

    admin.run("say('Not saved', 'first_day: is required', 'bad')")
    admin.press("Dismiss")
    equal(sum("member of the API: first_day" in line for line in admin.complaints()), 1, "what the audit has noticed")


def check_usb_ports(venue: Venue, admin: Person) -> None:
    admin.wait_text("#rooms", "1 screen and 1 USB port")
    admin.switch("keys", "bar-pc", answer="Done Keys on 1 USB port")
    admin.switch("sky", "bar-tv-1")
    admin.tab("monitoring")
    admin.wait_text(".monitor-sums", "Screens active 1 of 1")
    admin.wait_text(".monitor-nodes", "Screens and USB ports")
    admin.tab("screens")


def check_keypad(venue: Venue, admin: Person) -> None:
    admin.select()
    admin.press("#sources [data-source=sky]")
    for key in ("Channel", "2", "7"):
        admin.press(key)
    admin.keys("Enter")
    admin.wait("no dialog", lambda: admin.text("dialog") is None)
    admin.wait_answer("27")


def check_corrected_webhook(venue: Venue, admin: Person) -> None:
    service = venue.lab.host("service")
    silent, working = (Webhook(service, address=service.address) for _ in range(2))
    silent.status = None
    venue.control.call("PUT", "/alerts/webhook", {"url": silent.url, "format": "slack"})
    admin.tab("setup/alerts")
    admin.press("Test webhook")
    silent.next()
    with dialog(admin, "Edit webhook"):
        fill(admin, URL=working.url)
    silent.closing.set()
    admin.find("Test webhook")
    equal(admin.text(".alert-result .notice"), None, "the result of a test that began before the correction")

    working.status = 404
    admin.press("Test webhook")
    admin.wait_text(".notice", "Webhook: test failed")
    venue.control.call("PUT", "/alerts/webhook", {"format": "discord"})
    admin.wait_text("#alerts-webhook", "Discord")
    equal(admin.text(".alert-result .notice"), None, "the result after another admin's correction")


def check_outage_with_am_pm(venue: Venue, admin: Person) -> None:
    admin.devtools("Emulation.setLocaleOverride", locale="en-US")
    admin.command("POST", "/refresh")
    admin.wait_status("live")
    open_device(admin, "bar-tv-1")
    admin.wait_text("#tab-devices", "Recent outages None in the log")
    admin.run("reportChange('switch', {request: 1000, lines: [], problem: arguments[0]})", OUTAGE)
    admin.wait_text(".outages", "28 Dec 10:30 PM")
    admin.run("document.querySelector('.outages').scrollIntoView()")
    take_shot(admin, "outages-am-pm")
    equal(admin.run(OVERLAPS), False, "whether the time overlaps its text")


CHECKS = (check_field_labels, check_usb_ports, check_keypad, check_corrected_webhook, check_outage_with_am_pm)


def test_labels_and_small_controls(lab: Lab) -> None:
    venue = Venue(lab, {"Bar": ["TV 1"]}, ["Sky"], real=False)
    venue.crowd.update("sky", can=["tv_channel"], tuned={"channel": "206"})
    venue.crowd.update("bar-tv-1", can=["message"])
    venue.add("keys", "producer", "Keys", "usb", real=False)
    venue.add("bar-pc", "consumer", "PC", "usb", real=False)
    venue.control.wait_heard("keys", "bar-pc")
    wait_device(venue, "bar-tv-1", can=["message"])
    venue.put("rooms", "Bar", screens=["bar-tv-1", "bar-pc"])
    with venue.page("admin") as admin:
        for check in CHECKS:
            check(venue, admin)
