"""The line protocol."""

import socket

import case
from case import equal, true
from crowd import Crowd
from panel import ROUTING, TELNET_OPTIONS, Site


def converse(line, *pairs):
    """An answer that ends in a blank is the start of one."""
    for asked, wanted in pairs:
        answer = line.ask(asked)
        equal(answer[:len(wanted)] if wanted.endswith(" ") else answer, wanted, f"{asked}: {answer}")


def test_each_verb_and_each_error(lab):
    site = Site(lab)
    line, watcher = site.line(), site.line(1)
    case.decoder(lab, "2", site.wall, kind="usb")
    site.control.wait_heard("2")
    site.call("PUT", "/screens/tv-3", {"name": 'TV 55"'})
    site.call("PUT", "/salvos/Day%20%2F%20night", {"lines": [{"screen": "*", "source": "news"}]})
    equal(watcher.send("WATCH\r\n").until("* STATUS 3 0"), ["OK WATCH", "* STATUS 1 0", "* STATUS 2 0", "* STATUS 3 0"], "WATCH")
    converse(line, ("PING", "PONG"), ("ROUTE 3 2\r", "OK ROUTE 3 2"), ("STATUS 3", "STATUS 3 2"), ("\n route\t03  00 ", "OK ROUTE 3 0"),
             (r'ROUTE "tv 55\"" SAT', r'OK ROUTE "tv 55\"" SAT'), ("STATUS tv-3", "STATUS 3 1"))
    equal(watcher.until("* STATUS 3 1"), ["* STATUS 3 2", "* STATUS 3 0", "* STATUS 3 1"], "the changes")
    converse(line, ('SALVO "day / night"', 'OK SALVO "day / night"'), ("LOCK 3 30", "OK LOCK 3 30"),
             ("LOCK 3 30.0", "OK LOCK 3 30.0"), ("SET 3 volume 40.0", "OK SET 3 volume 40.0"), ("SET 3 volume 40.5", "ERR syntax "),
             ("UNLOCK 3", "OK UNLOCK 3"),
             ('ROUTE "2" 1', "ERR kind-mismatch "), ("9*1!", "E01"), ("1*9!", "E12"), ("1*0!", "E12"), (f"1*{2**32 + 1}!", "E12"),
             *((asked, "ERR unknown ") for asked in ("ROUTE 9 1", "ROUTE 0 1", "ROUTE 1 9", 'ROUTE 1 "0"', f"ROUTE {2**64 + 1} 1", "STATUS 4",
                                                     "STATUS \x1b", "SALVO none", "SALVO " + "ü" * 500, "STATUS " + "ü" * 500, "UNLOCK 3")),
             *((asked, "ERR syntax ") for asked in ("ROUTE 1", "ROUTE 1 2 3", 'SALVO "a', 'SALVO "a"b', "LOCK 1 0", "LOCK 1 x", "LOCK 1 1.5", "ROUTE 1 1\0", "1*!", "HELP")))
    watcher.wait_routes([3, 3, 3])
    equal(site.saved(), [3, 3, 3], "the screens")
    site.call("PUT", "/locks", {"screens": ["tv-2"], "minutes": 12})
    converse(line, *((asked, 'ERR locked "root" 12') for asked in ("ROUTE 2 1", "LOCK 2 5", "UNLOCK 2")), ("1*2!", "E22"))
    site.screens[2].stop()
    site.control.wait_heard("tv-3", heard=False)
    converse(line, ('SALVO "day / night"', "ERR locked "), ("2*3!", "E22"), ("ROUTE 3 1", r'ERR waiting "TV 55\""'), ("STATUS 3", "STATUS 3 3"))
    site.screens[2].start(wait=False)
    watcher.wait_routes([3, 3, 1])
    site.call("PUT", "/rooms/Bar", {"screens": ["tv-2"]})
    site.call("PUT", "/accounts/panels", {"role": "admin", "rooms": ["Bar"]})
    converse(line, ("ROUTE 1 1", "ERR unknown "), ("1*1!", "E12"), ("STATUS 1", "ERR unknown "), ("UNLOCK 2", "ERR reason-missing "),
             ("UNLOCK 2 fire", "OK UNLOCK 2 fire"))


def test_errors_carry_the_code_and_the_message_of_the_api(lab):
    site = Site(lab)
    case.decoder(lab, "seat", site.wall, kind="usb")
    site.control.wait_heard("seat")
    site.call("PUT", "/salvos/evening", {"lines": [{"screen": "tv-1", "previous": True}]})
    site.call("PUT", "/salvos/Soir%C3%A9e", {"lines": [{"screen": "tv-3", "source": "pc"}]})
    site.call("PUT", "/locks", {"screens": ["tv-2"]})
    line = site.line().send(TELNET_OPTIONS + b"PING\r\0SALVO Soir\xe9e\r\0SALVO \xc1\xe0\xf0\r\0")
    equal([line.next(), line.next()], ["PONG", "OK SALVO Soirée"], "Telnet and Latin-1")
    true(line.next().endswith('is not UTF-8, and was read as Windows-1252)"'), "another encoding")
    converse(line, ("SALVO evenin", 'ERR unknown "evenin: unknown preset; did you mean evening?"'),
             ("SALVO %s:", 'ERR unknown "%s:: unknown preset; check the name"'),
             ("SALVO evening", 'ERR no-previous "no previous source"'),
             ("ROUTE 1 newz", 'ERR unknown "newz: no such source; did you mean news?"'),
             ("ROUTE cellar 1", 'ERR unknown "cellar: no such screen; check the ID or name"'),
             ("STATUS cellar", 'ERR unknown "cellar: no such screen; check the ID or name"'),
             ("ROUTE x* 1", 'ERR unknown "x* matches no screen that panels can access; check the pattern or room"'),
             (f"ROUTE {'*' * 65} 1", f'ERR too-large "{"*" * 65}: name or pattern exceeds 64 bytes"'),
             ("ROUTE seat sat", 'ERR kind-mismatch "requires a source of kind usb, but sat is hdmi"'),
             ("LOCK 1 x", r'ERR syntax "minutes: invalid value \"x\"; expected an integer"'),
             ("LOCK 1 0", 'ERR syntax "minutes: 0 is out of range; expected 1 to 1440"'),
             ("UNLOCK 1", 'ERR unknown "tv-1 is not locked"'))
    site.call("PUT", "/rooms/Bar", {"screens": ["tv-2"]})
    site.call("PUT", "/accounts/panels", {"role": "admin", "rooms": ["Bar"]})
    converse(line, ("ROUTE 1 1", 'ERR unknown "1: no such screen; see the Devices tab of the web UI"'),
             ("UNLOCK 2", 'ERR reason-missing "tv-2 is locked by root; unlocking requires a reason (shown to root)"'))
    site.call("PUT", "/accounts/panels", {"role": "viewer"})
    converse(line, ("ROUTE 2 1", 'ERR forbidden "panels does not have permission; an admin can run: yoke account panels --role operator"'),
             ("1*2!", "E24"))


def test_answers_come_in_the_order_asked_and_followers_follow(lab):
    site = Site(lab)
    site.call("PUT", "/screens/tv-3", {"follows": "tv-2"})
    script = site.line().send("1*1!02*0").send("2!PING\rSTATUS 3\nROUTE 1 3")
    script.socket.shutdown(socket.SHUT_WR)
    equal(script.rest(), "Out1 In1 All\r\nOut2 In2 All\r\nPONG\r\nSTATUS 3 2\r\n"
          'ERR syntax "last request ignored because it has no line ending; terminate it with LF"\r\n', "the answers")
    site.control.process.wait_log("no line ending")
    equal(site.saved(), [1, 2, 2], "the screens")
    driver = site.line()
    for other in ("Q", "2!", "1*2%", "1.", "PING\r\nQQ", "3*1*1!"):
        equal(driver.send(f"{other}2*2!").until("Out2 In2 All")[-2:], ["E10", "Out2 In2 All"], f"a tie after {other}")
    equal(driver.send("Q" * 1022 + "02*2!").until("Out2 In2 All"), ["E10", "Out2 In2 All"], "a tie after a night of polling")
    for start, end, wanted in (("set 1 message 3*1!", "", "OK SET 1 message 3*1!"), ('SET 1 message "Table 3*1!', ' is ready"', "OK SET "),
                               ('SETT 1 message "Table 3*1!', '"', "ERR syntax "), ("\x1b+Q3*1!", "3*2!", "ERR syntax ")):
        converse(driver.send(start), (end, wanted))
    equal(site.saved(), [1, 2, 2], "the screens after text that contains a tie")
    site.screens[0].kill()
    line = site.line().send("ROUTE 1 2\nROUTE 2 3\n")
    true(line.next() in ('ERR unanswered "tv-1"', 'ERR waiting "tv-1"'), "a screen without power")
    equal(line.next(), "OK ROUTE 2 3", "the next one")


def test_panels_refuse_an_encrypted_source_for_a_screen_that_cannot_decrypt(lab):
    site = Site(lab, screens=1, desks=1)
    crowd = Crowd(lab.host("rack"))
    crowd.add("safe", "producer", "Safe", media={"group": "239.10.0.5", "port": 5004, "seal": "x"})
    crowd.add("old", "consumer", "Old")
    site.control.wait_heard("safe", "old")
    site.call("PUT", "/screens/old", {"number": 2})
    site.call("PUT", "/sources/safe", {"number": 4})
    reply = site.line().ask("ROUTE old safe")
    true(reply.startswith("ERR ") and "the source is encrypted" in reply, reply)
    site.hub().request(ROUTING, "1 4").until(f"{ROUTING}\n1 0")
    equal(crowd.nodes["old"]["pairing"]["producer"], None, "the screen's source")
