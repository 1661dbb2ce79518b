"""One client of the web API does not take what the others need."""

import contextlib
import json
import resource
import select
import signal

import api
from api import Client
from case import equal, true
from control import Control
from crowd import Crowd
from lab import wait_for


def office(lab):
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    control = Control(lab.host("office")).start()
    return control, Client(control.host, api.token(control))


def open_streams(client, count):
    streams = [client.send("GET", "/api/v1/events").getresponse() for _ in range(count)]
    equal({one.status for one in streams}, {200}, "streams")
    return streams


def test_idle_connections_and_later_streams_do_not_fill_all_places(lab):
    _, boss = office(lab)
    idle = [boss.connect() for _ in range(768)]
    streams = open_streams(boss, 256)
    newcomer = boss.send("GET", "/")
    poll = select.poll()
    poll.register(newcomer.sock, select.POLLIN)

    def is_answered():
        for sock in idle:  # so that no time limit makes room
            with contextlib.suppress(OSError):
                sock.send(b"HEAD / HTTP/1.1\r\nHost: localhost\r\n\r\n")
        return poll.poll(2000)
    wait_for("the newcomer is answered", is_answered)
    next(api.events(streams[0]))


def test_streams_that_were_closed_do_not_count(lab):
    _, boss = office(lab)
    for _ in range(2):
        for stream in open_streams(boss, 200):
            next(api.events(stream))
            stream.close()


def test_a_body_is_not_parsed_into_eighty_times_its_size(lab):
    _, boss = office(lab)
    true("too many values" in boss.call("PUT", "/locks", {"screens": [{}] * 200000}, 400)["text"], "before it is parsed")
    boss.call("POST", "/switch", {"lines": [{"screen": "a, b", "source": "c, d"}] * 1000}, 404)


def test_costly_calls_at_one_moment_do_not_stop_the_loop(lab):
    control, boss = office(lab)
    crowd, name = Crowd(lab.host("rack")), "\u00e9" * 25
    for number in range(200):
        crowd.add(f"tv-{number}", "consumer", f"{name}{number}")
    control.wait_heard(*crowd.nodes)
    body = json.dumps({"screens": [f"*{name[:20]}?{number}" for number in range(64)], "source": None, "dry": True}, ensure_ascii=False).encode()
    calls = [boss.send("POST", "/api/v1/switch", body, Content_Length=str(len(body) + 1)) for _ in range(100)]
    boss.call("GET", "/state")
    control.process.signal(signal.SIGSTOP)
    for one in calls:
        one.send(b" ")
    control.process.signal(signal.SIGCONT)
    equal({one.getresponse().status for one in calls}, {200, 429}, "some have to wait")
    boss.call("GET", "/state")
