"""Every fault label, event and log action is shown whole and in plain words, and both pages agree."""

import contextlib
import json
import sqlite3

import case
import sites
import text_audit
from case import equal, true
from monitor import Monitor, card, crowd_of, fill_of, page
from text_audit import EVENTS, FAULT_LABELS, REASONS
from venue import SIZES, Venue

ALL_SIZES = (*SIZES, (1024, 768), (768, 1024))
# No node reports these itself.
OBSERVED = (
    "relay-down",
    "network-cut-off",
    "unheard",
    "host-down",
    "offline",
    "duplicate-id",
    "source-offline",
    "source-failed",
    "source-silent",
    "missed-rotation",
    "usb-in-use",
)
REPORTED = list({label: code for code, label in FAULT_LABELS.items() if code not in OBSERVED}.values())


def report(venue, node, code):
    """A firewall or a disk that fails leaves the picture, so it does not explain why a node is pending."""
    venue.crowd.fail(node, "active" if code in ("control-blocked", "state-not-saved") else "pending", "details", [code])


def audit_sizes(person, what):
    found = {}
    for size in ALL_SIZES:
        person.resize(size)
        person.settle()
        found |= {f"{kind} at {size}": texts for kind, texts in text_audit.findings(person, ()).items() if texts}
    equal(found, {}, what)
    person.resize(SIZES[0])


def test_the_audit_finds_each_kind_of_defect(lab):
    with page(Monitor(lab)) as seen:
        seen.run(
            """for (const [text, style] of arguments[0]) document.body.appendChild(make("p", "", text))
                .style.cssText = style""",
            [
                ['{"of":"football"}', ""],
                ["media-up", ""],
                ["New salvo", ""],
                ["Too wide", "width: 20px; overflow: clip"],
                ["Too tall", "height: 8px; overflow: hidden"],
            ],
        )
        equal(
            text_audit.findings(seen, ()),
            {"cut off": ["Too wide", "Too tall"], "jargon": ["New salvo", "media-up", '{"of":"football"}']},
            "findings",
        )


@case.early
def test_every_fault_label_is_whole_and_the_same_on_every_tab(lab):
    last = len(REPORTED) + 3
    venue = Venue(lab, {"Bar": sites.numbered("TV", max(42, last))}, sites.numbered("Sky", last), real=False)
    venue.control.switch(["*"], f"sky-{last}")
    labels = {}
    for number, code in enumerate(REPORTED, 1):
        for node in (f"bar-tv-{number}", f"sky-{number}"):
            report(venue, node, code)
            labels[node] = FAULT_LABELS[code]
    for number, code in ((last - 2, "source-failed"), (last - 1, "source-offline")):
        venue.control.switch([f"bar-tv-{number}"], f"sky-{number}")
        labels[f"bar-tv-{number}"] = FAULT_LABELS[code]
    venue.crowd.fail(f"sky-{last - 2}", "error", "details", ["driver-failed"])
    for node in (f"sky-{last - 1}", f"bar-tv-{last}"):
        venue.crowd.stop(node)
        labels[node] = FAULT_LABELS["offline"]
    with venue.page("admin", "admin") as admin:
        for node, label in labels.items():
            admin.wait_text(
                f"[data-screen={node}], [data-source={node}]",
                "Screen offline" if label == "Offline" and "tv" in node else label,
            )
        problems = admin.text("#problems summary span span")
        for tab in ("screens", "grid", "devices", "log", "monitoring"):
            admin.tab(tab)
            admin.wait_text("#problems", problems)
            for node, label in labels.items() if tab == "monitoring" else ():
                admin.wait_text(card(node), label)
            audit_sizes(admin, tab)
        admin.wait_text(".monitor-sums", problems)
        admin.press(problems)
        audit_sizes(admin, "the list of problems")


def test_a_state_has_the_same_colour_and_words_on_every_tab(lab):
    screens = [f"bar-tv-{number}" for number in range(1, 9)]
    venue = Venue(lab, {"Bar": sites.numbered("TV", 8)}, ["News", "Menu", "Racing"], real=False)
    sites.show(venue, news="*", racing="bar-tv-7")
    sites.tv_states(venue, screens[:6], "menu")
    venue.crowd.fail("bar-tv-8", "active", "up to 20 % of the stream is lost", ["packet-loss"])
    venue.crowd.stop("racing")
    # Number of the TV: its colour, and its words on a tile, in the grid and in Monitoring.
    states = {
        1: ("off", "Off", "Off", "Off"),
        2: ("off", "Off Not confirmed", "Off", "Off"),
        4: (None, "Muted", "", "Showing News"),
        5: ("amber", "News: No signal", "Fallback", "No signal Fallback: Menu"),
        6: ("off", "Off No signal", "Off", "Off No signal"),
        7: ("red", "No picture Source offline", "Source offline", "Source offline"),
        8: ("amber", "Packet loss", "Packet loss", "Packet loss"),
    }
    with venue.page() as anna:
        for number, (colour, words, _, _) in states.items():
            anna.wait_text(
                f"[data-screen=bar-tv-{number}]" + (f"[data-tone={colour}]" if colour else ":not([data-tone])"), words
            )
        anna.wait_text("[data-screen=bar-tv-3]", "Turning off")
        anna.wait_text("#problems summary", "3 problems")  # TV 6 is switched off
        audit_sizes(anna, "tiles")
        anna.select("bar-tv-5")
        anna.wait_hint("is not reaching this screen. Check the screen's uplinks")
        anna.wait_hint("Showing the fallback, Menu.")
        anna.tab("grid")
        for number, (colour, _, words, _) in states.items():
            row = f"#tab-grid tbody tr:nth-child({number + 1})"
            anna.wait_text(row, f"TV {number} {words}".strip())
            equal(fill_of(anna, row + " .grid-set"), colour, f"TV {number} in the grid")
        anna.tab("monitoring")
        for number, (colour, _, _, words) in states.items():
            anna.wait_text(card(f"bar-tv-{number}"), words)
            anna.wait(
                f"TV {number} {colour}",
                lambda number=number, colour=colour: fill_of(anna, card(f"bar-tv-{number}")) == colour,
            )
        equal(fill_of(anna, card("racing")), "red", "the offline source")


def test_an_offline_source_is_one_problem_and_monitoring_names_who_switched(lab):
    venue = Venue(lab, {"Bar": sites.numbered("TV", 10)}, ["Racing", "Music"], real=False)
    venue.control.switch(["*"], "music")
    venue.call_as("Marc", "POST", "/switch", {"screens": ["bar-tv-1", "bar-tv-2"], "source": "racing"})
    venue.crowd.stop("racing")
    venue.crowd.fail("bar-tv-3", "error", "no display")
    with venue.page() as anna:
        anna.tab("monitoring")
        anna.wait_text(".monitor-sums", "2 problems")
        anna.wait_text("#monitor-switches", "requested by Marc")
        venue.call_as("Lee", "POST", "/switch", {"screens": ["bar-tv-4"], "source": "racing"})
        anna.wait_text("#monitor-switches li:first-child", "requested by Lee")
        anna.tab("grid")
        equal(
            [fill_of(anna, f".grid-room td:nth-child({column})") for column in (2, 3)],
            ["red", None],
            "the room's cells for Racing and Music",
        )
        anna.press("2 problems")
        anna.press("Affected: Bar: TV 1-2, 4")
        anna.wait("three screens selected", lambda: len(anna.texts(".tile[aria-pressed=true]")) == 3)


def test_every_event_and_rejection_has_a_label(lab):
    crowd_of(lab, 1, 1).fail("tv-1", "active", "no audio (device busy)", ["sound-busy"])
    node = case.join(lab, lab.host("py"), "lobby", None)
    with page(Monitor(lab)) as seen:
        node.send("evt", {"event": "network", "detail": {"name": "hall"}})  # periodic, so it is not listed
        node.send("evt", {"event": "announce", "detail": {"node": "tv-1"}})
        for event in (event for event in EVENTS if event not in ("network", "cannot-save", "announce", "rx-drop")):
            seen.wait(
                event,
                lambda event=event: (
                    node.send("evt", {"event": event, "detail": {"count": 1}})
                    and seen.run("return monitor.state.events.some((e) => e.said && e.what === arguments[0])", event)
                ),
            )
            true("Other event" not in seen.text("#monitor-events"), f"{event} has a label")
            equal(text_audit.findings(seen, ())["jargon"], [], event)
            true(
                not seen.run("return monitor.state.events.some((e) => e.what === 'network')"),
                "a relay's event is listed",
            )
            true(
                not seen.run("return monitor.state.events.some((e) => e.what === 'announce')"),
                "a request to announce is listed",
            )
        equal(
            seen.run("return arguments[0].filter((reason) => !REJECTION_TEXTS.has(reason))", REASONS),
            ["applied"],
            "reasons without a text",
        )
        for node_id in ("sat-1", "tv-1"):
            seen.press(card(node_id))
            audit_sizes(seen, f"the details of {node_id}")
        seen.wait_text(card("tv-1"), "1 warning")
        seen.wait_text("#monitor-details", "no audio (device busy)")


def store_as_first_release(control, texts):
    """Appends edit rows as 0.1.0 wrote them."""
    control.process.end()
    with contextlib.closing(sqlite3.connect(control.database)) as database, database:
        request, time = database.execute("SELECT max(request), max(time) FROM log").fetchone()
        for number, text in enumerate(texts, request + 1):
            row = {
                "time": time,
                "account": "root",
                "panel": None,
                "surface": "socket",
                "address": None,
                "what": "edit",
                "request": number,
                "lines": [],
                "past_lock": False,
                "sender": None,
                "text": text,
            }
            database.execute(
                "INSERT INTO log (request, time, account, value) VALUES (?, ?, 'root', ?)",
                (number, time, json.dumps(row)),
            )
    control.start()


def test_every_log_action_reads_as_a_sentence(lab):
    venue = Venue(lab, {"Bar": sites.numbered("TV", 3)}, ["News", "Music"], real=False)
    call = venue.control.call
    sites.salvo(venue, "Close", "news")
    call("POST", "/salvos/Close/run", {})
    call("POST", "/undo", {})
    venue.put("salvos", "Close", name="Late: quiet", ask=True)
    call("DELETE", "/salvos/Late:%20quiet")
    venue.put("screens", "bar-tv-2", name="Window", follows="bar-tv-1")
    venue.call_as("Marc", "PUT", "/locks", {"screens": ["bar-tv-1"]})
    call("DELETE", "/locks/bar-tv-1?reason=closing")
    for reason in set(REASONS) - {"applied", "superseded"}:
        venue.crowd.refusals["bar-tv-3"] = reason
        venue.control.switch(["bar-tv-3"], "music")
    store_as_first_release(venue.control, ["salvo Match: lines, ask", "room Patio: removed", "device old-tv: place"])
    with venue.page() as anna:
        anna.tab("log")
        for text in (
            "Created room Bar",
            "Updated source News: order, rooms",
            "Created preset Close",
            "Ran preset Close",
            "Undo All of Bar",
            "Updated preset Late: quiet: name (from Close to Late: quiet), confirmation",
            "Deleted preset Late: quiet",
            "Updated screen Window: name (from TV 2 to Window), followed screen",
            "Created account Marc",
            "Lock Bar TV 1",
            "root removed Marc's lock: closing",
            "A screen cannot be its own source",
            "Saved preset Match: screens and sources, confirmation",
            "Deleted room Patio",
            "Saved device old-tv: order",
        ):
            anna.wait_text(".listing", text)
        equal(
            anna.run("return [-36000, 90, 400 * 86400].map(clockErrorText)"),
            ["10 hours behind", "90 seconds ahead", "400 days ahead"],
            "clock errors",
        )
        senders = [{"program": "desk", "name": "desk-1"}, {"program": "desk", "name": None}, None]
        equal(
            anna.run(
                "return arguments[0].map((by) => senderText({ sender: "
                "'agent-other-0123456789abcdef', sent_by: by }, plain))",
                senders,
            ),
            ["keyboard of desk-1", "a desk's keyboard", "agent-other-0123456789abcdef"],
            "the senders of a hotkey",
        )
        line = {
            "screen": "bar-tv-1",
            "source": None,
            "before": None,
            "source_hidden": True,
            "outcome": "forbidden",
            "text": "not available",
        }
        anna.run(
            "handleChange('switch', arguments[0])",
            {
                "request": 2**50,
                "time": 0,
                "what": "switch",
                "account": "Marc",
                "lines": [line],
                "clock_ahead_ms": -36e6,
            },
        )
        anna.wait_text(".listing", "Server clock 10 hours behind Marc Switch Bar TV 1 A source of another room")
        anna.run(
            "handleChange('switch', arguments[0])",
            {
                "request": 2**50 - 1,
                "time": 0,
                "what": "switch",
                "sender": "desk-bar-tv-2-0123456789abcdef",
                "lines": [line],
                "sent_by": {"program": "desk", "name": "bar-tv-2"},
            },
        )
        anna.wait_text(".listing", "keyboard of Bar Window")
        scheduled = {
            "time": 0,
            "account": "Marc",
            "surface": "schedule",
            "schedule": "Open",
            "salvo": "Open",
            "due": anna.run("return serverNow()"),
        }
        line = {
            "screen": "bar-tv-1",
            "source": "news",
            "before": "news",
            "outcome": "superseded",
            "text": "changed since the scheduled time",
        }
        for number, row in enumerate(
            (
                {"what": "salvo", "late": True, "lines": [line]},
                {"what": "schedule", "lines": [], "text": "over 12 hours late"},
            ),
            1,
        ):
            anna.run("handleChange('switch', arguments[0])", {"request": 2**50 + number, **scheduled, **row})
        anna.wait_text(
            ".listing",
            "schedule Open Ran preset Open, due at HH:MM Bar TV 1 News Not switched Changed since the scheduled time",
        )
        anna.wait_text(".listing", "schedule Open Run due at HH:MM Not run Over 12 hours late.")
        audit_sizes(anna, "the log")
