"""Tests of the rigs' threads, which `run` starts in namespaces."""

import contextlib
import os
import pathlib
import select
import signal
import socket
import threading

import case
from acceptor import Acceptor
from lab import DEADLINE_S, wait_for
from signage import Samsung


def other_threads():
    return [thread.native_id for thread in threading.enumerate() if thread is not threading.current_thread()]


def wait_asleep():
    def is_asleep(thread):
        with contextlib.suppress(OSError):  # it has just ended
            return "State:\tS" in pathlib.Path(f"/proc/self/task/{thread}/status").read_text()

    wait_for("the other threads sleep", lambda: all(map(is_asleep, other_threads())))


def hold_back_other_threads():
    """A thread that is woken now runs only when this one waits, as on a busy machine."""
    processor = {min(os.sched_getaffinity(0))}
    os.sched_setaffinity(0, processor)
    for thread in other_threads():
        os.sched_setaffinity(thread, processor)
        os.sched_setscheduler(thread, os.SCHED_BATCH, os.sched_param(0))


def restart_a_system_call():
    """Of another thread. That happens when a child exits while subprocess has blocked the signals of this one."""
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
    os.kill(os.getpid(), signal.SIGCHLD)
    wait_for("a thread takes the signal", lambda: signal.SIGCHLD not in signal.sigpending() or not other_threads())
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGCHLD])


def test_a_closed_display_does_not_hold_the_pipe_that_gets_its_number(lab):
    """A thread in select() looks its descriptors up by number, and keeps open what it finds."""
    reader, writer = os.pipe()
    display = Samsung(lab.host("tv"))
    hold_back_other_threads()
    wait_asleep()
    display.close()
    writers = [writer, *(os.dup(writer) for _ in range(16))]
    wait_asleep()
    restart_a_system_call()
    wait_asleep()
    for one in writers:
        os.close(one)
    case.equal(select.select([reader], [], [], 0)[0], [reader], "pipes that have ended")


def connect(host, server):
    with host.entered():
        return socket.create_connection((server.address, server.port), DEADLINE_S)


def test_a_conversation_outlasts_its_server_and_those_that_wait_are_dropped(lab):
    def echo(connection):
        while data := connection.recv(1):
            connection.sendall(data)

    host = lab.host("server")
    server = Acceptor(host, ("127.0.0.1", 0), echo, in_turn=True)
    with connect(host, server) as first, connect(host, server) as second:
        first.sendall(b"a")
        case.equal((first.recv(1), server.is_idle()), (b"a", False), "the first answer, is_idle")
        server.close()
        first.sendall(b"b")
        case.equal(first.recv(1), b"b", "the answer after the server was closed")
        first.close()
        case.equal(select.select([second], [], [], DEADLINE_S)[0], [second], "dropped connections")


def test_a_client_that_leaves_early_is_no_error(lab):
    def talk(connection):
        has_begun.set()
        while True:
            connection.sendall(b"hello")

    host, has_begun = lab.host("server"), threading.Event()
    server = Acceptor(host, ("127.0.0.1", 0), talk)
    with connect(host, server):
        wait_for("the conversation", has_begun.is_set)
    wait_for("its end", server.is_idle)
    wait_asleep()
