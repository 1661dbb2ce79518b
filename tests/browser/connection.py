"""Control's page and its server: signing in and out, and a server that is slow, away or restarted."""

import json
import signal

from case import equal, true
from venue import Person, Venue

LOST = "Connection lost at HH:MM. Screens keep playing. Showing the last known state. Reconnecting automatically."
PASSWORD = "a long password"


def terrace(lab):
    venue = Venue(lab, {"Terrace": ["Grill"]}, ["News", "Music"])
    venue.control.switch(["*"], "news")
    return venue


def test_a_sign_in_link_opens_as_other_programs_pass_it_on(lab):
    venue = Venue(lab, {}, [])
    link = venue.control.link("Anna", "staff", None)
    with Person(lab, venue.control.host) as anna:
        anna.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        for url in (*(link + ending for ending in ("?t=1700000000", "&t=1", "#qr", "%23qr", "/")), link.replace("#", "%23")):
            anna.open("about:blank")
            anna.devtools("Network.clearBrowserCookies")
            anna.open(url)
            anna.wait_status("live")
            equal(anna.run("return location.href"), link.partition("#")[0], f"the address after {url}")


def test_the_page_outlasts_its_server_and_a_night(lab):
    venue = terrace(lab)
    with venue.page(is_full=True) as anna:
        anna.run("window.realFetch = fetch; window.fetch = (...call) => call[0].endsWith('/switch') ?"
                 "new Promise((done) => { window.deliver = () => done(realFetch(call[0], {...call[1], signal: null})); }) : realFetch(...call)")
        anna.switch("music", "terrace-grill", answer="Switching 1 screen Terrace Grill: Music")  # on a slow network
        anna.wait_text(".tile.asked .caption", "Grill Switching to Music")
        anna.run("deliver(); window.fetch = realFetch")
        anna.wait_answer("Done")
        anna.select("terrace-grill")
        venue.control.process.signal(signal.SIGSTOP)
        anna.wait_text("#bars", LOST)
        anna.wait_hint("View only")
        equal(anna.texts("#actions > button:not([aria-disabled], [hidden]), #sources button:not([aria-disabled]), .tile[aria-pressed=true]"), [], "usable")
        venue.control.process.signal(signal.SIGCONT)
        anna.wait_status("live")
        venue.control.process.end()
        anna.wait_text("#bars", LOST)
        venue.control.start().wait_heard(*venue.agents)
        anna.wait_status("live")
        anna.chord("Control", "z")
        anna.wait_answer("Undone Terrace Grill: News")
        equal(anna.texts(".alert"), [], "bars")

        anna.run("window.before = server.events; document.addEventListener('visibilitychange',"
                 "() => { if (document.hidden) localStorage.whileHidden = `${before.readyState} ${server.events}`; })")
        own = anna.command("GET", "/window")
        anna.command("POST", "/window", {"handle": anna.command("POST", "/window/new", {"type": "tab"})["handle"]})
        anna.open(anna.home + "manifest.json")
        anna.wait("that a hidden page has no stream", lambda: anna.run("return localStorage.whileHidden") == "2 null")
        venue.control.switch(["*"], "music")
        anna.command("POST", "/window", {"handle": own})
        anna.wait_text(".tile .caption", "Music")

        anna.select("terrace-grill")  # it sleeps: the stream dies without a word, timers stand still, and the clock goes on
        anna.run("server.events.close(); clearTimeout(server.timer)")
        venue.control.switch(["*"], None)
        anna.settle()
        anna.run("frame.isDue = true; onChange((what) => what === 'state' && renderFrame());"  # no frame until it is back
                 "const now = Date.now; Date.now = () => now() + 8 * 3600e3")
        anna.wait_text(".tile[aria-pressed=false]", "No source")

        anna.tab("grid")
        anna.press("Queue changes")
        anna.press("#tab-grid tbody tr:last-child td")
        anna.wait_text("#hint", "1 screen queued")
        anna.run("server.events.close(); clearTimeout(server.timer); const now = Date.now; Date.now = () => now() + 8 * 3600e3")
        anna.wait_answer("Queue cleared")
        equal((anna.texts(".grid-asked"), anna.texts("#tools-grid .primary[aria-disabled]")), ([], ["Take"]), "the queue after a sleep")

        equal(anna.texts(".alert"), [], "bars for somebody who cannot set a clock")
        venue.put("accounts", "Anna", role="admin")
        anna.wait_notice("The server's clock is 16 hours behind, compared with this device.")


def sign_in(person, name, password):
    """Gives the problem that the form then shows."""
    person.press("[name=account]")
    person.chord("Control", "a")
    person.keys(name, "Tab", password, "Enter")
    return password != PASSWORD and person.wait("a problem", lambda: person.text("#sign-in-problem"))


def test_people_sign_in_and_are_signed_out(lab):
    venue = terrace(lab)
    with venue.page() as anna:
        equal(anna.run("return location.href"), anna.home, "the address has no token")
        manifest = anna.devtools("Page.getAppManifest")
        equal((manifest["errors"], json.loads(manifest["data"])["display"]), ([], "fullscreen"), "for a home screen")
        venue.put("accounts", "Anna", password=PASSWORD)
        anna.wait_text("#bars", "Signed out. Showing the last known state.")
        anna.wait_hint("Sign in to switch")
        anna.press("Sign in")
        equal(sign_in(anna, "Anna", "wrong"), "Incorrect username or password.", "a wrong password")
        anna.press("Stay signed in (shared panel)")
        anna.keys("Tab", "Till")
        anna.audit("the sign-in")
        sign_in(anna, "Anna", PASSWORD)
        anna.wait_status("live")
        anna.switch("music", "terrace-grill")
        equal(venue.control.call("GET", "/log?limit=1&problems=false")["rows"][0]["panel"], "Till", "the panel in the log")
        anna.press("#person")
        anna.press("Sign out")
        anna.wait_text("dialog", "until somebody signs it in again with the password or a sign-in link")
        anna.press("I can sign it in again")
        anna.press(".form-dialog .danger")
        anna.wait_text("#sign-in", "Sign in to yoke")
        true("Grill" not in anna.run("return document.body.textContent"), "nothing of the site is left")
        anna.open(anna.home + "#token=" + "0" * 32)
        anna.wait_text("#sign-in", "This link is no longer valid.")
        anna.wait("that it is too often", lambda: sign_in(anna, "Anna", "wrong").startswith("Too many attempts. Try again in "))
        anna.devtools("Page.addScriptToEvaluateOnNewDocument", source="delete window.HTMLDialogElement")
        anna.open(anna.home + "?old")
        anna.wait_text("body", "requires JavaScript and at least Chrome")


# Without the clocks, and without what devices are given 10 s after the start.
MODEL = """const lists = ["screens", "sources", "rooms", "salvos", "schedules", "walls"].map((table) => inOrder(model[table]));
return JSON.parse(JSON.stringify([lists, model.site, model.surfaces, model.notes, model.upcoming], (key, value) =>
  ["askedAt", "switchedAt", "time", "clock_ahead_ms", "left_ms", "number", "colour", "arrival"].includes(key) || value === "settings" ? undefined : value));"""


def reload_after_an_upgrade(person):
    """The page waits for a pause in its use, and then for its dialog."""
    def look_again():
        person.wait("that it waits", lambda: person.run("return held.length") > 0)
        person.run("held.pop()()")

    person.hold_timers(5000)
    person.keys("Tab")
    person.run("const real = fetch; window.fetch = (url, options) => url === 'page.checksum' ? new Response('newer') : real(url, options); connect()")
    look_again()
    person.run("editSourceNotes(); const now = Date.now; Date.now = () => now() + 61e3")
    person.wait_status("live")
    look_again()
    person.wait("that it still waits", lambda: person.run("return held.length") > 0)
    person.run("document.querySelector('dialog').close()")
    person.wait("a new page", lambda: person.run("window.held?.at(-1)(); return !window.held"))
    person.wait_status("live")


def test_an_open_page_equals_a_reloaded_one_after_no_source(lab):
    venue = terrace(lab)
    with venue.page() as anna:
        anna.wait_text(".tile .caption", "News")
        venue.control.call("PUT", "/site", {"name": "The Anchor"})
        screen = venue.agents["terrace-grill"]
        venue.control.process.signal(signal.SIGSTOP)  # it then reads "pending" and "idle" together
        screen.yoke("unpair", screen.id)
        screen.wait_state("idle")
        venue.control.process.signal(signal.SIGCONT)
        anna.wait_text(".tile", "No source")
        anna.wait("a healthy tile", lambda: anna.run("return model.screens.get('terrace-grill').look") == "ok")
        before = anna.run(MODEL)
        anna.open(anna.home + "?again")
        anna.wait_status("live")
        equal(before, anna.run(MODEL), "the model before and after a reload")
        reload_after_an_upgrade(anna)
