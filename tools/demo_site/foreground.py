"""What tools/demo and tools/try share: a site in the foreground, which leaves nothing behind however it ends."""

import contextlib
import os
import re
import signal
import socket
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from typing import NoReturn, TypeVar

from case import Failure
from lab import LabError, Workspace

STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
LOG_LINES = 40
Site = TypeVar("Site", bound=Workspace)


class Refusal(Exception):
    """One sentence for the user, which needs no logs."""


def say(text: str = "") -> None:
    print(text, flush=True)


def open_listener(port: int, address: str = "127.0.0.1") -> socket.socket:
    """On any free port if this one is taken."""
    try:
        return socket.create_server((address, port))
    except OSError:
        return socket.create_server((address, 0))


@contextlib.contextmanager
def temporary_folder() -> Iterator[None]:
    """Holds all temporary files. A process removes it at the end of its input, and so also after kill -9. It tries
    twice, because a dying agent may still write."""
    parent = os.path.abspath(tempfile.gettempdir())
    # A socket's path is limited to 107 bytes, and braces are placeholders in a stream command.
    is_usable = re.fullmatch(rb"[^{}]{1,56}", os.fsencode(parent))
    tempfile.tempdir = tempfile.mkdtemp(prefix="yoke-", dir=parent if is_usable else "/tmp")
    os.chmod(tempfile.tempdir, 0o755)
    with subprocess.Popen(
        ["sh", "-c", 'read -r line; rm -rf "$0" || { sleep 1; rm -rf "$0"; }', tempfile.tempdir],
        stdin=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
    ):
        yield


def handle_stop_signals(handler: Callable[[int, object], None] | signal.Handlers) -> None:
    for number in STOP_SIGNALS:
        signal.signal(number, handler)


def interrupted(number: int, _frame: object) -> NoReturn:
    handle_stop_signals(signal.SIG_IGN)
    raise KeyboardInterrupt(number)


def run(program: str, open_site: Callable[[], Site], use: Callable[[Site], None]) -> int | str:
    """Returns the argument for sys.exit."""
    try:
        handle_stop_signals(interrupted)
        with temporary_folder(), open_site() as lab:
            try:
                use(lab)
            except (LabError, Failure):
                say(f"\n{lab.logs(LOG_LINES)}")
                raise
            finally:
                handle_stop_signals(signal.SIG_IGN)
    except KeyboardInterrupt as cause:
        say("\nInterrupted; the agents are stopped.")
        return 128 + cause.args[0]
    except BrokenPipeError:  # as in `make demo | head`
        os._exit(128 + signal.SIGPIPE)
    except (Refusal, LabError, Failure, OSError, subprocess.SubprocessError) as error:
        return f"{program}: {error}"
    return 0
