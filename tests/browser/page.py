"""Monitoring, as `yoke snoop --http` serves it. Any single frame can be lost, so each is sent until the page shows it."""

import itertools
import re
import signal

import agent
import case
import lab as lab_module
from case import equal, exits, true
from monitor import (HOME, Monitor, all_in_view, card, cards, crowd_of, links, look, marked, page, pair_of, wait_current,
                     wait_look)

HOSTILE = ("<img src=x onerror=window.pwned=1><script>window.pwned=1</script>",
           "\u202eevil\u2066\u200b\u2028\"'`&lt;\n\r\t\x1b[31m\x7f\x85", "\U0001f4a9" * 64, "a" + "\u0301" * 63,
           "x" * 64, "\u0627\u0644\u0639\u0631\u0628\u064a\u0629 1 2 3")


def test_a_card_says_what_its_screen_shows_and_what_became_of_its_node(lab):
    enc, dec = pair_of(lab)
    with page(Monitor(lab)) as seen:
        seen.wait_text(card("dec"), "Lobby screen No source")
        seen.wait_text(card("enc"), "Not in use")
        equal(links(seen), [], "links before")
        for _ in range(3):
            exits(dec.yoke("unpair", "dec", "--timeout", "60"), 0, "unpair")
            case.pair(dec, "dec", "enc")
        seen.wait_text(card("dec"), "Showing Lobby player")
        seen.wait_text(card("enc"), "On 1 screen")
        seen.wait("the link", lambda: links(seen) == ["active"])
        seen.wait("no alarm after six switches", lambda: "No problems" in seen.text(".monitor-sums") and not seen.texts(".alert"))
        enc.kill()
        seen.wait_text("#monitor-attention", "Lobby player Offline: last seen")
        seen.wait_text(card("dec"), "Source offline Waiting for Lobby player")
        seen.wait("what is read out", lambda: "Lobby player: Offline" in seen.text(".monitor-announcement"))
        enc.start()
        wait_look(seen, "dec", "active")


def test_it_says_since_when_it_has_listened(lab):
    crowd_of(lab, 1, 1)
    with page(Monitor(lab)) as seen:
        seen.wait_text(".monitor-sums", "No problems")
        seen.wait_text("#monitor-since", "HH:MM. Only nodes that were heard since then are listed.")
        true(seen.text("#monitor-since").startswith("Listening since "), seen.text("#monitor-since"))
        seen.audit()


def test_a_screen_that_still_connects_is_neither_confirmed_nor_an_alarm(lab):
    crowd = crowd_of(lab, 1, 1)
    crowd.fail("tv-1", "pending", "connecting")
    desk, versions = case.join(lab, lab.host("desk"), "desk", None), itertools.count(2)

    def switch(screen, source):
        return desk.send("int", {"op": "pair", "consumer": screen, "producer": source, "version": [next(versions), "op"]})

    with page(Monitor(lab)) as seen:
        seen.wait("the switch", lambda: switch("tv-1", "sat-1") and look(seen, "tv-1") == "switching" and
                  not seen.texts("#monitor-attention button") and set(marked(seen, "good")) == {"sat-1"})
        seen.wait("another", lambda: switch("nobody", "sat-1") and "nobody" in seen.text("#monitor-switches"))
        seen.wait_text("#monitor-attention", "TV 1 No picture: connecting")
        seen.wait_text("#monitor-switches", "nobody \u2192 Satellite 1 No response")
        crowd.refusals["tv-1"] = "kind-mismatch"
        seen.wait("a refusal", lambda: switch("tv-1", "kvm") and "Rejected (video and USB cannot be mixed)" in seen.text("#monitor-switches"))
        crowd.fail("tv-1", "active", "18 % of its packets are lost", ["packet-loss"])
        seen.wait_text(card("tv-1"), "Packet loss Set to Satellite 1")


def test_without_a_state_nothing_is_confirmed_and_it_comes_back(lab):
    watch = Monitor(lab)
    with page(watch) as seen:
        seen.wait_text(".monitor-left-out", "No nodes found yet")
        equal(marked(seen, "good"), [], "ticks before a node is heard")
        crowd_of(lab, 1, 1)
        seen.wait("ticks", lambda: "tv-1" in marked(seen, "good"))
        watch.process.signal(signal.SIGSTOP)
        seen.wait_text(".alert", "Connection lost at HH:MM. Showing the last known state")
        equal((marked(seen, "good"), seen.run("return document.title")), ([], "Not connected - yoke"), "what is old")
        watch.process.kill()
        watch.start()
        wait_current(seen)
        wait_look(seen, "tv-1", "active")
        seen.devtools("Page.addScriptToEvaluateOnNewDocument", source="fetch = () => new Promise(() => {})")
        seen.open(HOME)
        seen.wait("nothing but that it connects", lambda: seen.text("main").strip() == "Connecting.")


def test_its_own_cable_out_is_said_and_blames_no_screen(lab):
    watch = Monitor(lab)
    crowd_of(lab, 2, 40)
    with page(watch, width=1920, height=1080) as seen:
        seen.wait("all", lambda: cards(seen, "look") == ["active"] * 42)
        watch.host.unplug()
        seen.wait_text(".alert.grave", "The monitoring host is offline")
        seen.wait_text(".alert", "has no carrier; check the cable")
        seen.wait("that all are silent", lambda: seen.run("return monitor.state.nodes.every((node) => !node.live)"))
        seen.wait_text("#monitor-events [data-severity=neutral]", "State unknown: the monitoring host is offline")
        equal((cards(seen, "look"), seen.texts("#monitor-attention button")), (["unknown"] * 42, []), "what is blamed")
        equal(set(marked(seen, "good", "bad", "waiting")) & set(cards(seen)), set(), "cards in colour")
        seen.audit()
        watch.host.plug()
        seen.wait("all again", lambda: cards(seen, "look") == ["active"] * 42 and not seen.texts(".alert.grave"))


def test_82_nodes_fit_in_natural_order_and_of_many_more_it_says_what_it_leaves_out(lab):
    crowd = crowd_of(lab, 22, 60)
    crowd.nodes["sat-1"]["name"] = "Zoo"  # the name counts, not the id
    wanted = [f"sat-{number}" for number in (*range(2, 23), 1)] + [f"tv-{number}" for number in range(1, 61)]
    with page(Monitor(lab), width=1920, height=1080) as seen:
        seen.wait("all, in order and in view", lambda: cards(seen) == wanted and all_in_view(seen))
        for number in range(61, 500):
            crowd.add(f"tv-{number}", "consumer", f"TV {number}")
        crowd.fail("tv-499", "error", "no display")
        seen.wait_text(".monitor-left-out", "Showing 500 of 521 nodes")
        wait_look(seen, "tv-499", "error")
        left_out = next(iter(set(crowd.nodes) - set(cards(seen))))
        seen.run("document.getElementById('monitor-find').focus()")
        seen.keys(left_out)
        seen.wait("the one", lambda: len(cards(seen)) < 500 and look(seen, left_out))


def test_everything_is_reached_by_keyboard(lab):
    crowd = crowd_of(lab, 2, 2)
    with page(Monitor(lab)) as seen:
        def focused():
            return seen.run("const e = document.activeElement; return e.dataset.id || e.id || e.tagName")

        seen.wait("all", lambda: cards(seen, "look") == ["active"] * 4)
        for keys, wanted in (("Tab", "monitor-find"), ("Tab", "monitor-only"), ("Tab Home", "sat-1"), ("Right", "tv-1"),
                             ("Down", "tv-2"), ("Left", "sat-2"), ("Up", "sat-1"), ("End", "tv-2")):
            seen.keys(*keys.split())
            equal(focused(), wanted, f"after {keys}")
        equal(len(seen.texts(".monitor-node[tabindex='0']")), 1, "cards that Tab reaches")
        seen.keys("Enter")
        seen.wait_text("#monitor-details", "Source Satellite 2")
        seen.wait_text(".monitor-paired", "Satellite 2")
        seen.keys("Tab", "Escape")
        equal((seen.text("#monitor-details"), focused()), (None, "tv-2"), "closed, and the focus is back")
        crowd.nodes["tv-2"]["name"] = "Arcade"
        seen.wait("another order", lambda: cards(seen)[2:] == ["tv-2", "tv-1"])
        equal(focused(), "tv-2", "after its card has moved")
        crowd.fail("tv-1", "error", "no display")
        seen.run("document.getElementById('monitor-only').focus()")
        seen.keys("Space")
        seen.wait("that alone", lambda: cards(seen) == ["tv-1"])


def test_every_look_can_be_read_on_a_wall_and_a_phone_in_light_and_dark(lab):
    crowd = crowd_of(lab, 2, 5)
    crowd.fail("tv-1", "error", "no display")
    crowd.fail("tv-2", "pending", "connecting")
    crowd.nodes["tv-3"].update(state="pending", pairing={"producer": "nobody", "version": [1, "op"]})
    leaving = case.join(lab, lab.host("py"), "leaving", None)
    with page(Monitor(lab)) as seen:
        seen.wait("one that stops", lambda: look(seen, "leaving") == "gone" or not (
            leaving.send("ann", crowd.nodes["tv-4"]) and leaving.send("bye", {})))
        wait_look(seen, "nobody", "unheard")
        seen.wait_text(card("leaving"), "TV 4 (leaving)")  # another node has that name too
        for size, scheme in (((1920, 1080), "dark"), ((1280, 800), "light"), ((320, 640), "light")):
            seen.size(*size)
            seen.set_theme(scheme)
            seen.run("document.querySelector(arguments[0]).click()", card("tv-1"))
            seen.audit(f"{size}, {scheme}")


def test_hostile_names_and_media_are_only_text(lab):
    crowd, rogue = crowd_of(lab, 6, 6), case.join(lab, lab.host("py"), "constructor", None)
    shapeless = {"toString": 1, "valueOf": 1}
    for number, (name, member) in enumerate(zip(HOSTILE, ("channel", "group", "host", "port", "busids", "__proto__")), 1):
        crowd.nodes[f"sat-{number}"].update(name=name[:64], media={"host": "h", member: [shapeless] if member == "busids" else shapeless})
        crowd.fail(f"tv-{number}", "error", name[:32])
    with page(Monitor(lab)) as seen:
        for number in range(1, 6):
            seen.press(card(f"sat-{number}"))
            seen.wait_text("#monitor-details", "toString: 1, valueOf: 1")
        seen.wait("all", lambda: cards(seen, "look") == ["active"] * 6 + ["error"] * 6)
        for event in ("constructor", "operation"):
            seen.wait(event, lambda word=event: rogue.send("evt", {"event": word, "detail": {"outcome": HOSTILE[1]}}) and
                      f"Other event ({word})" in seen.text("#monitor-events"))
        seen.size(360, 700)
        for node_id in crowd.nodes:
            true(seen.run("document.querySelector(arguments[0]).click(); const body = document.querySelector('.monitor-body');"
                          "return body.scrollWidth <= body.clientWidth", card(node_id)), f"the details of {node_id} fit")
        equal(seen.run("return [window.pwned, document.querySelectorAll('main img, main script').length]"), [None, 0], "markup")
        text = seen.run("return document.documentElement.textContent")
        true("<img src=x onerror" in text and "\\u202eevil\\u2066\\u200b\\u2028\"'`&lt;\\n\\r\\t\\x1b[31m" in text,
             "names are shown whole, escaped")
        unisolated = re.sub("\u2068([^\u2068\u2069]*)\u2069", r"\1", text)
        equal(re.findall("[\u202a-\u202e\u2066-\u2069\u200b-\u200f\u2028\u2029\x1b\x7f\x85]", unisolated), [], "what hides or turns")
        true("\u0301" * 4 in text and "\u0301" * 5 not in text, "marks are not piled up")


def test_a_sender_with_another_key_is_named_and_healthy_nodes_get_no_events(lab):
    observer, (enc, _) = case.observe(lab), pair_of(lab)
    with page(Monitor(lab)) as seen:
        stranger = lab.host("stranger")
        case.join(lab, stranger, "cam", "producer", key=b"another key")
        seen.wait_text("#monitor-messages", f"Senders with another key cam at {stranger.address}")
        observer.wait("a report of drops", "evt", "enc", lambda body: body["event"] == "rx-drop", observer.mark())
        enc.stop()
        seen.wait_text("#monitor-events", "Shutting down")
        true("drop" not in seen.text("#monitor-events").lower(), seen.text("#monitor-events"))


def test_what_is_wrong_with_the_key_is_said_without_the_words_of_video(lab):
    key = b"another key"
    watch, crowd = Monitor(lab, key=key), crowd_of(lab, 1, 0)
    before = case.join(lab, lab.host("py"), "sat-1", None, key=key)  # the same id, with the snooper's key
    with page(watch) as seen:
        seen.wait_text(".alert", "the site uses another key, not")
        seen.wait_text("#monitor-messages", "Wrong key")
        seen.wait("the node", lambda: before.send("ann", crowd.nodes["sat-1"]) and before.send("bye", {}) and look(seen, "sat-1"))
        seen.press(card("sat-1"))
        seen.wait_text("#monitor-details", "control messages from sat-1 at")
        equal(re.findall("(?i)frame|stream", seen.text("body")), [], "words of video, where none is")
        watch.process.end()
        watch.key = None
        watch.start()
        seen.wait_text(".alert", "OPEN")


@case.alone
def test_it_answers_under_a_flood_from_10000_origins(lab):
    with page(Monitor(lab)) as seen:
        host = lab.host("py")
        flood = host.spawn("flood", [lab_module.BUILD / "tests/flood", "--address", host.address,
                                     "--rate", "50000", "--psk-file", agent.key_file(lab.dir), "changes", "junk"])
        seen.wait_text("#monitor-messages", "Untracked nodes and switches")
        # In one step: the flood may push the node out at any moment, and its details close with it.
        seen.wait("the details", lambda: seen.run("document.querySelector('.monitor-node')?.click();"
                                                  "return document.getElementById('monitor-details').checkVisibility()"))
        flood.end()
        wait_current(seen)
