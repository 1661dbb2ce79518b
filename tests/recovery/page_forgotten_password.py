"""The only admin has lost the password, and has the printed recovery code."""

from case import equal, true
from content import take_shot
from engineer import write
from venue import SIZES, Venue

SHOWN_IN_PRINT = (
    "return [...document.querySelectorAll('h1, h2, button')]"
    ".filter((e) => e.checkVisibility()).map((e) => e.textContent)"
)


def test_the_printed_code_leads_to_a_new_password_and_a_new_code(lab):
    venue = Venue(lab, {"Bar": ["TV 1"]}, ["News"], real=False)
    venue.put("accounts", "admin", role="admin", password="the lost one")
    with venue.page("admin") as admin:
        admin.tab("setup/backup")
        admin.press("Make a new code")
        write(admin, "Your password", "the lost one", "Enter")
        code = admin.wait("the code", lambda: admin.text(".recovery-code"))
        take_shot(admin, "code")
        admin.run("window.print = () => { window.hasPrinted = true; }")
        admin.press("Print")
        admin.wait("the printout", lambda: admin.run("return window.hasPrinted"))
        admin.devtools("Emulation.setEmulatedMedia", media="print")
        equal(admin.run(SHOWN_IN_PRINT), ["Your recovery code"], "what is printed")
        take_shot(admin, "print")
        admin.devtools("Emulation.setEmulatedMedia", media="")
        admin.keys("Escape")  # printing has confirmed the code
        admin.wait_text(".settings-part", "Made on")
        take_shot(admin, "settings")

        admin.press("#person")
        admin.press("Sign out")
        admin.resize(SIZES[2])
        admin.press("Forgot your password?")
        write(admin, "Recovery code", code[:-1], "Enter")
        admin.wait_text("#recovery-problem", "Recovery code: has 23 letters and digits instead of 24")
        admin.audit("the help for a lost password")
        take_shot(admin, "forgot")
        write(admin, "Recovery code", code.lower(), "Enter")
        write(admin, "New password", "my new secret", "Tab", "my new secret", "Enter")
        true(admin.wait("a new code", lambda: admin.text(".recovery-code")) != code, "it is another")
        take_shot(admin, "code-phone")
        admin.press("I have saved it")
        admin.wait_text("dialog[open]", "Download a backup")  # the older ones open with neither secret
        admin.press("Cancel")
        admin.wait_text("#bars", "does not open older backups")
        take_shot(admin, "new-code-phone")
    equal(venue.control.call("GET", "/state")["boxes"]["recovery"]["state"], "ready", "the new code")


def test_the_page_names_the_account_that_a_code_resets_or_creates(lab):
    venue = Venue(lab, {"Bar": ["TV 1"]}, ["News"], real=False)
    venue.put("accounts", "Olga", role="admin", password="the lost one")
    with venue.page("Olga", "admin") as person:
        person.tab("setup/backup")
        person.press("Make a new code")
        write(person, "Your password", "the lost one", "Enter")
        person.wait_text("dialog[open]", "If the password of Olga is lost")
        code = person.text(".recovery-code")
        person.press("I have saved it")
        person.wait("no dialog", lambda: person.text("dialog") is None)
        person.open("about:blank")
        person.devtools("Network.clearBrowserCookies")
        person.open(person.home)
        person.press("Forgot your password?")
        write(person, "Recovery code", code, "Enter")
        person.wait_text("dialog[open]", "sign in as Olga with this password")
        true("created" not in person.text("dialog[open]"), "an old account is called new")

        person.open("about:blank")
        person.open(venue.control.call("POST", "/link", {"rescue": True})["link"])  # as for a code in yoke.txt
        person.wait_text("dialog[open]", "The code has created the account admin.")
        take_shot(person, "created-admin")
