"""What the Videohub server and the line protocol have in common: opening, admitting, and hostile clients."""

import contextlib
import random
import socket
import threading

from avahi import need_avahi, start_avahi
from case import equal, refused, true
from control import Control
from lab import wait_for
from panel import LOCKS, ROUTING, Hub, Line, Site, wait_surface


def test_a_surface_says_why_it_is_closed_and_opens_when_it_can(lab):
    office, desk = lab.host("office"), lab.host("desk")
    with office.entered():
        companion = socket.create_server(("", Hub.PORT))
    control = Control(office, videohub={"model": "Smart Videohub"}, line={"listen": "10.77.0.99:9756"}).start()
    wait_surface(control, "line", "run: yoke account panels --role operator")
    events = control.send("GET", "/events").getresponse()
    control.call("PUT", "/accounts/panels", {"role": "viewer"})
    wait_surface(control, "line", "not a local address")
    why = wait_surface(control, "videohub", "Companion also listens on port 9990")["why"]
    true({"what": "videohub", "text": why} in control.call("GET", "/state")["notes"], "no note")
    wait_for("the event", lambda: b'"what":"surface"' in events.readline())
    companion.close()
    office.run(["ip", "addr", "add", "10.77.0.99/24", "dev", "eth0"])
    equal([wait_surface(control, name)["listen"] for name in ("videohub", "line")], ["127.0.0.1:9990", "10.77.0.99:9756"], "where")
    equal(control.process.log().count(why), 1, "lines in the log")
    equal((Line(office, "10.77.0.99").ask("PING"), Line(desk, "10.77.0.99").rest()), ("PONG", ""), "without allow, this host only")
    hub = Hub(office, "127.0.0.1")
    hub.until("END PRELUDE:")
    equal((hub.device["Model name"], hub.device["Video outputs"]), ("Smart Videohub", "0"), "an empty site")
    control.call("DELETE", "/accounts/panels")
    equal(hub.rest(), "", "it ends with the account")
    wait_surface(control, "videohub", "does not exist")
    equal(control.process.end(), 0, "the stop")
    control.database.write_text("damaged" * 1000)
    wait_surface(control.start(), "videohub", "the database is unavailable")
    equal(office.run(["ss", "-Hltn", "sport 9990 or sport 9756"]), "", "what listens")
    for wrong, word in (({"allow": ["10.0.9.0/24", "10.0.9.1/24"]}, "line.allow[1]"), ({"allow": []}, "line.allow"), ({"allow": "10.0.9.1"}, "line.allow"),
                        ({"read_only": "yes"}, "line.read_only"), ({"listen": "desk:1"}, "line.listen"), ({"model": "x"}, "model")):
        other = Control(desk, line=wrong)
        refused(other.yoke("control", "--config", other.config_file), 78, word)


def test_read_only_shows_everything_and_changes_nothing(lab):
    site = Site(lab, screens=1, read_only=True, allow=["10.77.0.0/16"])
    hub, line = site.hub(), site.line()
    site.control.switch(["tv-1"], "pc")
    equal((hub.ask(ROUTING, "0 1"), hub.ask(LOCKS, "0 O")), (["0 2"], ["0 U"]), "Videohub")
    equal([line.ask(text)[:13] for text in ("ROUTE 1 1", "LOCK 1 5", "1*1!", "STATUS 1")], ["ERR forbidden"] * 2 + ["E24", "STATUS 1 2"], "line")


def test_wrong_addresses_browsers_and_a_thousand_connections_are_refused(lab):
    site = Site(lab, screens=1, desks=3)
    address, hub = site.control.host.address, site.hub()
    for kind in (Hub, Line):
        equal([kind(host, address).rest() for host in (site.wall, site.control.host)], ["", ""], "hosts that are not listed")
        for start in ("POST / HTTP/1.1", "GET /" + "a" * 2000, "\x16\x03\x01", "x" * 1024):
            answer = kind(site.desks[0], address).send(f"{start}\r\n\r\nROUTE 1 1\n\n{ROUTING}\n0 1\n\n").rest()
            equal(answer.split("END PRELUDE:\n\n")[-1], "", start[:9])
    site.control.process.wait_log(f"rejected connection from {site.wall.address}")
    with contextlib.suppress(ConnectionError):
        site.hub().request(ROUTING, *["0 1"] * 30000).rest()
    site.control.process.wait_log("block too long")
    equal(site.call("GET", "/log?account=panels")["rows"], [], "what they did")
    kept = [site.hub(1) for _ in range(64)] + [site.line(number % 2) for number in range(128)]
    equal({line.ask("PING") for line in kept[64:]}, {"PONG"}, "within the limits")
    for _ in range(500):
        true("Device present: false\nReason: too many" in Hub(site.desks[1], address).rest(), "too many from one address")
        true(site.line(2).rest().startswith('ERR wait "too many'), "too many in all")
    equal((site.hub(2).ask(ROUTING, "0 2"), hub.next()), (["0 2"], f"{ROUTING}\n0 2"), "the others")


def flood(client, bytes_):
    """Sends and never reads, until the server has closed."""
    def send():
        with contextlib.suppress(ConnectionError):
            while True:
                client.send(bytes_)
    thread = threading.Thread(target=send, daemon=True)
    thread.start()
    return thread


def test_floods_and_clients_that_never_read_hold_up_nobody(lab):
    site = Site(lab)
    hub, line, dice = site.hub(), site.line(), random.Random(1)
    site.call("PUT", "/locks", {"screens": ["tv-2"]})
    threads = [flood(site.hub(1), "VIDEOHUB DEVICE:\n\n" * 100), flood(site.line(1), "WATCH\nHELP\n" * 100)]
    knob = site.line(1).send("1*3!2*3!" * 1000 + "3*3!PING\n")
    equal(line.ask("ROUTE 1 1"), "OK ROUTE 1 1", "beside the floods")
    equal(len(knob.until("PONG")), 2002, "answers")
    hub.wait_routes([1, 0, 3])
    site.line(1).send("1*2!" * 3000).socket.close()
    site.control.process.wait_log("with requests pending")
    parts = [*(word.encode() for word in (f"\n\n{ROUTING}\n", f"\n\n{LOCKS}\n", "\nROUTE ", "\nLOCK ", "\nUNLOCK ", "\nSALVO ", "\nSTATUS ", "9" * 30, "%s",
                                          *'012   \n\r"\\*!:OUF#/\0ü')), b"\xc3"]
    for _ in range(40):
        noise = b"".join(dice.choices(parts, k=500))
        line.send(noise + b"\nPING\n").until("PONG")
        hub.send(noise + b"\n\nLAST:\n\n").until("LAST:")
    wait_for("those that do not read are closed", lambda: not any(thread.is_alive() for thread in threads))
    site.control.process.wait_log("stopped reading")


def test_avahi_announces_the_real_port_while_it_listens(lab):
    need_avahi()
    office, desk = lab.host("office"), lab.host("desk")
    control = Control(office, site={"name": "Harbour"}, videohub={"listen": f"{office.address}:0"}).start()
    start_avahi(desk)
    control.call("PUT", "/accounts/panels", {"role": "operator"})
    port = wait_surface(control, "videohub")["listen"].split(":")[1]

    def browse(*options):
        done = desk.call(["avahi-browse", "--terminate", "--parsable", *options, "_blackmagic._tcp"])
        return done.stdout + done.stderr

    def wait_found(name=""):
        wanted = f'{name};_blackmagic._tcp;local;office.local;{office.address};{port};"class=Videohub"'
        wait_for(wanted, lambda: wanted in browse("--resolve"), explain=lambda: browse("--resolve"))
    avahi = start_avahi(office)
    wait_found("Harbour")
    avahi.end()
    wait_for("it goes with the daemon", lambda: browse() == "")
    namesake = desk.spawn("namesake", ["avahi-publish", "--service", "Harbour", "_blackmagic._tcp", "1"])
    namesake.wait_log("Established")
    start_avahi(office)
    wait_found()  # one of the two takes another name
    namesake.end()
    control.call("DELETE", "/accounts/panels")
    wait_for("it goes with the surface", lambda: browse() == "")
