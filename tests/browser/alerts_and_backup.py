"""The parts Alerts and Backup of Settings."""

from backup_file import BackupFile
from backup_page import saved_backup
from case import equal, true
from lab import wait_for
from networks import keep
from venue import SIZES, Venue
from webhook import SECRET, Webhook

PASSWORD = "the owner's own"  # noqa: S105
FIXED_MAIL = {"host": "smtp.example", "from": "yoke@bar.example", "to": "owner@bar.example"}


def fill(admin, **fields):
    for label, text in fields.items():
        admin.press(label.replace("_", " "))
        admin.chord("Control", "a")
        admin.devtools("Input.insertText", text=text)


def look(admin, name):
    for size in SIZES[::-1]:
        admin.resize(size)
        admin.audit(f"{name} at {size}", axe=size == SIZES[0])
        for scheme in ("dark", "light"):
            admin.media(**{"prefers-color-scheme": scheme})
            keep(admin, f"{name}-{size[0]}-{scheme}")


def test_an_admin_sets_and_tests_alerts(lab):
    venue = Venue(lab, {"Bar": ["TV 1"]}, ["News"], real=False)
    service = lab.host("service")
    webhook = Webhook(service, address=service.address)
    with venue.page("owner", "admin") as admin:
        admin.tab("setup/alerts")
        admin.wait_text("#tab-setup", "Alerts are off")
        admin.does("#tab-setup [role=switch]", answer="Unused sources are ignored.")
        wait_for("the setting", lambda: venue.control.call("GET", "/state")["site"]["wait_for_screen"])
        admin.press("Add webhook")
        fill(admin, URL=f"chat.example/{SECRET}")
        admin.press("Save")
        admin.wait_text("dialog", "The URL must start with https://")
        fill(admin, URL=webhook.url)
        admin.does("Save", answer="Saved the webhook.")
        admin.wait_text("#alerts-webhook", f"Slack \u00b7 {service.address}")
        admin.press("Test webhook")
        admin.wait_text(".notice", "Webhook: test sent")
        true("test alert" in webhook.next()["text"], "the message")
        webhook.status = 404
        admin.press("Test webhook")
        admin.wait_text(".notice", "Webhook: test failed The webhook responded with HTTP 404")

        admin.press("Add mail")
        fill(
            admin,
            Server_name="smtp.example",
            User_name="yoke",
            Password=SECRET,
            Sender="yoke@bar.example",
            Recipients="owner@bar.example; av@installer.example,",
        )
        look(admin, "mail-dialog")
        admin.does("Save", answer="Saved the mail settings.")
        admin.wait_text("#alerts-mail", "To owner@bar.example, av@installer.example")
        admin.press("Edit mail")
        true(
            SECRET
            not in admin.run(
                "return document.body.outerHTML + [...document.querySelectorAll('input')].map((e) => e.value)"
            ),
            "no secret",
        )
        fill(admin, Server_name="other.example")
        admin.press("Save")
        admin.wait_text(".notice", "Mail has no password")
        look(admin, "alerts")
        admin.does("Remove the webhook", "Remove", answer="Removed the webhook.")
        admin.wait_text("#alerts-webhook", "Not set")
        admin.tab("log")
        admin.wait_text(".listing", "Sent a test alert: webhook failed")
        results = admin.run(
            "return [...document.querySelectorAll('#tab-log .verdict')]"
            ".map((e) => [e.closest('tr').cells[2].innerText, e.innerText])"
        )
        equal(
            {("test alert" in action, result) for action, result in results if "alert" in action},
            {(True, ""), (False, "Saved")},
            "the results",
        )


def test_a_fixed_destination_is_shown_and_a_backup_asks_for_the_password(lab):
    venue = Venue(lab, {"Bar": ["TV 1"]}, ["News"], real=False, alerts={"mail": FIXED_MAIL})
    downloads = lab.dir / "downloads"
    with venue.page("owner", "admin") as admin:
        admin.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(downloads))
        admin.tab("setup/alerts")
        admin.wait_text("#alerts-mail", "alerts.mail in /etc/yoke/control.json")
        equal(admin.texts("#alerts-mail button:not([hidden])"), ["Test"], "the buttons")
        keep(admin, "alerts-fixed")
        admin.tab("setup/backup")
        look(admin, "backup")
        admin.press("Download backup")
        admin.press("Download")
        admin.wait_text("dialog", "owner has none")
        venue.control.call("PUT", "/accounts/owner", {"password": PASSWORD})
        admin.open(venue.control.link("owner", "admin"))  # a new password ends the session
        admin.wait_text("body", "TV 1")
        admin.tab("setup/backup")
        admin.press("Download backup")
        fill(admin, Your_password="wrong")  # noqa: S106
        admin.press("Download")
        admin.wait_text("dialog", "The password is incorrect")
        fill(admin, Your_password=PASSWORD)
        admin.does("Download", answer="Backup sent")
        backup = BackupFile(saved_backup(downloads).read_bytes())
        equal(list(backup.members), ["contents.json", "control.db.sealed"], "the backup of a site without boxes")
