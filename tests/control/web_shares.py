"""One client of the web API does not take what the others need."""

import contextlib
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
