"""The Videohub server. Each line that any of these clients gets is checked by lib/panel.py."""

import re
import signal
import socket
import struct
import time

import case
from case import equal, true
from control import outcomes
from lab import wait_for
from panel import INPUTS, LOCKS, OUTPUTS, ROUTING, TELNET_OPTIONS, Site, need_pyatem

DUMP = ["PROTOCOL PREAMBLE:\nVersion: 2.8",
        "VIDEOHUB DEVICE:\nDevice present: true\nModel name: yoke\nFriendly name: Harbour Bar\nUnique ID: HEX\nVideo inputs: 4\n"
        "Video processing units: 0\nVideo outputs: 3\nVideo monitoring outputs: 0\nSerial ports: 0",
        f"{INPUTS}\n0 No source\n1 sat\n2 pc\n3 news", f"{OUTPUTS}\n0 tv-1\n1 tv-2\n2 tv-3", f"{LOCKS}\n0 U\n1 U\n2 L",
        f"{ROUTING}\n0 0\n1 2\n2 0", "CONFIGURATION:\nTake Mode: false", "END PRELUDE:"]

PYATEM = """
import sys
from pyatem.videohub import VideoHub
hub = VideoHub(sys.argv[1])
def on_connect(_):
    print(hub.model_display, hub.input_label, hub.output_source)
    hub.on("route-change", lambda _, index, source: print(hub.output_label[index], "shows", hub.input_label[source]))
    hub.set_source(0, 1)
    hub.set_source(1, 1)
hub.on("connect", on_connect)
hub.connect()
while True:
    hub.loop()
"""


def segments(client):
    """How many with data it has received: tcpi_data_segs_in."""
    return struct.unpack_from("I", client.socket.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 160), 152)[0]


def test_the_dump_and_the_answer_to_each_kind_of_block(lab):
    site = Site(lab)
    case.decoder(lab, "seat", site.wall, kind="usb")
    site.control.wait_heard("seat")
    site.control.switch(["tv-2"], "pc")
    site.call("PUT", "/locks", {"screens": ["tv-3"]})
    hub = site.hub()
    equal([re.sub("ID: [0-9A-F]{8}\n", "ID: HEX\n", block) for block in hub.dump], DUMP, "the dump")
    equal(hub.ask(ROUTING, "0 1"), ["0 1"], "a route")
    true(segments(hub) >= 3, "the ACK and the route came in one write")
    equal(hub.send("\n\n\r\nVIDEO OUTPUT ROUTING:\r\n00 0 \r\n\r\n\n\n").until(f"{ROUTING}\n0 0"), ["ACK", f"{ROUTING}\n0 0"], "CR and empty blocks")
    for header, *items in (block.split("\n") for block in [*hub.dump[1:], "ALARM STATUS:", "NETWORK INTERFACE 0:"]):
        equal(hub.ask(header), items, "a bare header")
    equal(hub.ask(INPUTS, "1 Mine"), ["1 sat"], "a new label")
    equal(hub.ask("CONFIGURATION:", "Take Mode: true"), ["Take Mode: false"], "take mode")
    for wrong in ([ROUTING, "0 1", "3 1"], [ROUTING, "0 4"], [ROUTING, "0 -1"], [ROUTING, "-0 1"], [ROUTING, "0"], [ROUTING, "0 1 2"], [ROUTING, "0 1\0"],
                  [ROUTING, f"{2**32} 1"], [ROUTING, f"0 {2**64 + 1}"], [LOCKS, "0 L"], [LOCKS, "0"], [OUTPUTS, "3 x"], ["SERIAL PORT ROUTING:", "0 1"],
                  ["ping:"], ["PING"], [":"], ["A" * 63 + ":"], ["0 1"]):
        equal(hub.request(*wrong).next(), "NAK", wrong)
    equal(hub.request("VIDEO INPUT STATUS:", "0 BNC").request("PING:").request("?").until("NAK"), ["ACK", "NAK"], "a status is ignored")
    for ending in (b"\r", b"\r\0", b"\r\r\n"):
        telnet = site.hub().send(TELNET_OPTIONS + ending.join((ROUTING.encode(), b"0 0", b"", ROUTING.encode(), b"2 1", b"")))
        telnet.socket.shutdown(socket.SHUT_WR)
        equal(re.findall("ACK|NAK", telnet.rest()), ["ACK", "NAK"], f"a block and a truncated one, with {ending}")
    site.control.process.wait_log("last block ignored")
    hub = site.hub()
    for byte in f"{ROUTING}\n1 3\n\n":
        hub.send(byte)
        time.sleep(0.002)
    hub.wait_routes([0, 3, 0])
    equal(site.saved(), [0, 3, 0], "the screens")
    site.call("PUT", "/screens/tv-2", {"follows": "tv-1"})
    site.screens[1].process.signal(signal.SIGSTOP)
    equal(hub.ask(ROUTING, "0 1"), ["0 1"], "a route whose follower is slow")
    site.screens[1].process.signal(signal.SIGCONT)
    equal(hub.next(), f"{ROUTING}\n1 1", "each route is reported once")


def test_pyatem_switches_and_sees_switches_and_refusals(lab):
    need_pyatem()
    site = Site(lab)
    site.control.switch(["tv-2"], "pc")
    site.call("PUT", "/locks", {"screens": ["tv-2"]})
    other = site.hub(1)
    pyatem = site.desks[0].spawn("pyatem", ["/usr/bin/python3", "-uc", PYATEM, site.control.host.address])
    for text in ("Harbour Bar {0: 'No source', 1: 'sat', 2: 'pc', 3: 'news'} {0: 0, 1: 2, 2: 0}", "tv-1 shows sat", "tv-2 shows pc"):
        pyatem.wait_log(text)
    other.wait_routes([1, 2, 0])
    other.request(ROUTING, "2 3")
    pyatem.wait_log("tv-3 shows news")
    case.pair(site.screens[0], "tv-1", "pc", wait="applied")
    pyatem.wait_log("tv-1 shows pc")
    true("tv-2 shows sat" not in pyatem.log(), "a refused route was shown")
    pyatem.kill()


def test_a_lock_belongs_to_an_address_and_holds_against_all_others(lab):
    site = Site(lab)
    mine, other, line = site.hub(), site.hub(1), site.line()
    owner = f"panels@{mine.host.address}"
    equal((mine.ask(LOCKS, "0 O"), other.next()), (["0 O"], f"{LOCKS}\n0 L"), "one lock")
    equal(site.hub().ask(ROUTING, "0 1"), ["0 1"], "another connection from that address")
    equal((line.ask("ROUTE 1 2"), line.ask("LOCK 2")), (f'ERR locked "{owner}" 1440', "OK LOCK 2"), "the same account on another surface")
    equal(mine.ask(LOCKS), ["0 O", "1 L", "2 U"], "the account's lock from elsewhere")
    equal(mine.ask(ROUTING, "1 1"), ["1 0"], "it holds")
    equal((other.ask(ROUTING, "0 2"), mine.next()), (["0 1"], f"{ROUTING}\n0 1"), "all get the old route")
    equal(other.ask(ROUTING, "0 3", "2 3"), ["0 1", "2 3"], "the other screens of a block go")
    row, = site.call("GET", "/log?limit=1")["rows"]
    equal((row["account"], row["surface"], row["address"], outcomes(row)["tv-1"]), ("panels", "videohub", other.host.address, "locked"), "the log")
    equal([other.ask(LOCKS, f"0 {letter}") for letter in "OUF"], [["0 L"]] * 3, "an operator")
    other.request(LOCKS, "0 O", "2 O").request("PING:").until("ACK")
    equal(other.until("ACK"), [f"{LOCKS}\n0 L", f"{LOCKS}\n2 O", "ACK"], "one refusal stops no other lock")
    site.call("PUT", "/accounts/panels", {"role": "admin"})
    equal((other.ask(LOCKS, "0 U"), other.ask(LOCKS, "2 U")), (["0 L"], ["2 U"]), "an admin without force")
    other.send(f"{LOCKS}\n0 F\n\n{ROUTING}\n0 2\n\n").wait_routes([2, 0, 3])
    true(f"{owner}'s lock: forced unlock from {other.host.address}" in site.call("GET", "/log")["rows"][1]["lines"][0]["text"], "the reason")


def test_the_router_follows_names_numbers_and_rooms(lab):
    site = Site(lab)
    hub = site.hub()
    site.call("PUT", "/sources/pc", {"name": "sat:"})
    equal(hub.next(), f"{INPUTS}\n1 sat (sat)\n2 sat (pc)", "equal names")
    case.decoder(lab, "new", site.wall, name="a\n\nEND PRELUDE:")
    site.control.wait_heard("new")
    site.call("PUT", "/screens/new", {"number": 4})
    equal([block.split("\n")[0] for block in hub.until("END PRELUDE:")], [block.split("\n")[0] for block in DUMP[1:]], "it grows")
    site.screens[1].stop()
    site.control.wait_heard("tv-2", heard=False)
    equal(hub.ask(ROUTING, "1 1"), ["1 0"], "a screen that is off")
    site.call("PUT", "/screens/tv-2", {"number": None})
    equal((hub.ask(ROUTING, "1 1"), hub.ask(LOCKS, "1 O")), (["1 0"], ["1 U"]), "a screen that is gone")
    equal(hub.ask(OUTPUTS), ["0 tv-1", "1 Output 2", "2 tv-3", "3 a END PRELUDE"], "the labels")
    site.control.switch(["tv-1", "tv-3"], "news")
    site.call("PUT", "/sources/news", {"number": 9999})
    equal((hub.ask(ROUTING, "0 287"), hub.counts[INPUTS]), (["0 0"], 288), "a spare input, and one beyond the largest Videohub")
    site.call("PUT", "/sources/news", {"number": 3})
    site.call("PUT", "/rooms/Bar", {"screens": ["tv-3"]})
    site.call("PUT", "/accounts/panels", {"rooms": ["Bar"]})
    equal(hub.ask(OUTPUTS), ["0 Output 1", "1 Output 2", "2 tv-3"], "other rooms")
    block = hub.ask(ROUTING, "0 1", "2 1")
    true(block in (["0 0", "2 1"], ["0 0"]), f"they are not shown: {block}")
    hub.wait_routes([0, 0, 1])  # in a later block if the screen is slow
    equal(site.saved(), [3, 0, 1], "they are not switched")


@case.alone
def test_forty_routes_in_one_burst_reach_all_screens_and_panels(lab):
    site = Site(lab, screens=40)
    hubs, line = [site.hub(number % 2) for number in range(6)], site.line().send("WATCH\n")

    def blocks(source):
        return "".join(f"{ROUTING}\n{output} {source}\n\n" for output in range(40))

    def wait_all(source):
        wait_for(f"all screens show {source}", lambda: site.saved() == [source] * 40)
        for client in (*hubs, line):
            client.wait_routes([source] * 40)
    equal(hubs[0].send(blocks(1)).request("?").until("NAK").count("ACK"), 40, "ACKs of forty blocks")
    wait_all(1)
    equal(hubs[1].request(ROUTING, *(f"{output} 2" for output in range(40))).request("?").until("NAK").count("ACK"), 1, "ACKs of one block")
    wait_all(2)
    site.hub().send(blocks(1) + blocks(3)).socket.close()  # as a media server does
    wait_all(3)
