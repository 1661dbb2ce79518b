"""The first visit, and the parts Site, Rooms and Accounts of Settings."""

from case import equal, true
from engineer import ROOMS, SOURCES, dialog, press, write
from venue import Venue


def site(venue):
    found = venue.control.call("GET", "/state")["site"]
    return found["name"], found["time_zone"], found["schedule_time_zone"]


def choose(person, text, select="dialog select"):
    """With the keyboard, as typing a city does."""
    person.run("document.querySelector(arguments[0]).focus()", select)
    person.keys(text)
    person.wait(
        f"the option {text}",
        lambda: person.run("return document.activeElement.selectedOptions[0].text").startswith(text),
    )


def reload(person):
    person.run("window.isOld = true; location.reload()")
    person.wait("the new page", lambda: person.run("return !window.isOld"))
    person.wait_status("live")


def test_the_first_visit_asks_once_and_the_zone_changes_open_pages(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False, site={})
    with venue.page("admin", first_visit=True) as admin:
        admin.devtools("Emulation.setTimezoneOverride", timezoneId="America/New_York")
        admin.press("Not now")
        admin.wait("no dialog", lambda: admin.text("dialog") is None)
        reload(admin)
        admin.wait_text("dialog", "Welcome to yoke")
        equal(
            admin.run("return document.querySelector('dialog select').value"), "America/New_York", "the browser's zone"
        )
        admin.audit("the first visit")
        write(admin, "Site name", "The <b>Crown")
        choose(admin, "Lisbon")
        reload(admin)
        write(admin, "New password", "short", "Tab", "short", "Enter")
        admin.wait_text("dialog", "use at least 8 characters")
        write(admin, "New password", "my secret", "Tab", "my secre", "Enter")
        admin.wait_text("dialog", "The passwords do not match")
        admin.keys("t", "Enter")
        admin.wait_text("dialog.recovery-sheet", "Your recovery code For The <b>Crown at")
        admin.audit("the recovery code")
        admin.press("I have saved it")
        admin.wait_answer("You are set up")
        admin.wait_status("live")
        equal(site(venue), ("The <b>Crown", "Europe/Lisbon", "Europe/Lisbon"), "what was entered before the reload")
        true(venue.control.call("GET", "/accounts/admin")["has_password"], "the password")
        reload(admin)
        admin.tab("setup")
        equal(admin.text("dialog"), None, "the second visit")

        with dialog(admin, "Change the time zone"):
            choose(admin, "Tokyo")
        admin.wait_text(".settings-part", "Asia/Tokyo")
        equal(admin.run("return formatTime(0, {timeStyle: 'short'})"), "09:00", "times on the open page")
        write(admin, "[aria-label='Site name']", "The Anchor", "Tab")
        admin.wait_text("#brand", "The Anchor")
        admin.tab("log")
        admin.wait_text("#tab-log", "site settings: time zone")


def test_people_get_accounts_and_change_their_passwords(lab):
    venue = Venue(lab, ROOMS, SOURCES, real=False)

    def sign_in_again(password):
        person.open("about:blank")
        person.devtools("Network.clearBrowserCookies")
        person.open(person.home + "#grid")
        write(person, "Username", "Lee", "Tab", password, "Enter")
        person.wait_status("live")

    venue.put("accounts", "Old", role="viewer", password="a thief's")
    with venue.page("admin", "admin") as person:
        person.tab("setup")
        person.wait_text(".settings-part", "Set by site.time_zone in /etc/yoke/control.json UTC")
        true("Change" not in person.text(".settings-part"), "a fixed zone can be changed")
        person.press("Accounts")
        person.wait_text(".settings-part", "You have no password yet")
        press(person, ("Old", "New link"))
        person.press("Create link")
        person.wait_text("dialog", "Sign-in link for Old")
        person.keys("Escape")
        person.wait_text(".listing", "Old Viewer All Link")
        with dialog(person, ("Old", "Delete"), "Delete"):
            person.wait_text("dialog", "Delete Old?")
        venue.control.call("GET", "/accounts/Old", status=404)
        with dialog(person, "New user"):
            person.keys("Le", "Tab", "first secret", "Tab", "first secret")
        with dialog(person, ("Le", "Edit")):
            write(person, "Name", "Lee")
            choose(person, "Viewer")
            person.press("Bar")
        person.wait_text(".listing", "Lee Viewer Bar Password")

        sign_in_again("first secret")
        person.press("#person > summary")
        with dialog(person, "Change password"):
            person.keys("wrong secret", "Tab", "second secret", "Tab", "second secre", "Enter")
            person.wait_text("dialog", "The passwords do not match")
            person.keys("t", "Enter")
            person.wait_text(".form-problem", "incorrect")
            write(person, "Current password", "first secret")
        person.wait_answer("Saved Changed the password for Lee.")
        person.wait_status("live")
        sign_in_again("second secret")
        press(person, ("TV 1", "News"))
        person.wait_answer("This account cannot switch screens.")
        person.open(person.home + "#token=" + "0" * 32)
        person.wait_text("#bars", "That sign-in link is no longer valid. You are still signed in as Lee.")
