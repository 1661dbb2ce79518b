#!/usr/bin/python3 -IS
"""A stand-in for yoke-encoder, for tests that have no FFmpeg. As a source, it reports "sending" and sends nothing.

A source fails if it contains a word of SOURCE_FAULTS. A probed file is an image if it starts like a PNG (whose size is
read) or a JPEG, and a video if it starts like an MP4. One that starts with "crash" kills the probe, and others
are refused.
"""

import base64
import contextlib
import json
import os
import pathlib
import select
import signal
import struct
import sys

JPEG = base64.b64decode(
    "/9j/4AAQSkZJRgABAgAAAQABAAD/2wBDAAg+Pkk+SVVVVVVVVWRdZGhoaGRkZGRoaGhwcHCDg4NwcHBoaHBwfHyDg4+Tj4eHg4eTk5ubm7q6sr"
    "LZ2eD/////xABNAAEBAAAAAAAAAAAAAAAAAAAABgEBAQEAAAAAAAAAAAAAAAAAAAUHEAEAAAAAAAAAAAAAAAAAAAAAEQEAAAAAAAAAAAAAAAAA"
    "AAAA/8AAEQgAEgAgAwEiAAIRAAMRAP/aAAwDAQACEQMRAD8AmQFZn4AAAAAD/9k="
)
FINGERPRINT = "5e" * 32  # a probe of rtsps:// must trust it
SOURCE_FAULTS = {
    "wrong": ("login-refused", "wrong or missing user name or password (status 401); correct the login"),
    "unreachable": ("server-unreachable", "connection refused; check the port and that the server is running"),
}


def install(programs: pathlib.Path) -> None:
    """Every user must be able to reach the folder, because a probe does not run as root."""
    program = programs / "yoke-encoder"
    program.unlink(missing_ok=True)  # it may be a hard link to the real one
    program.write_bytes(pathlib.Path(__file__).read_bytes())
    program.chmod(0o755)


def accept(width: int, height: int, *, is_image: bool = False, duration_ms: int = 0, pages: int = 0) -> None:
    facts = {"is_image": is_image, "width": width, "height": height, "duration_ms": duration_ms, "pages": pages}
    os.write(1, json.dumps(facts).encode() + b"\n" + JPEG)


def refuse(fault: str, cause: str, certificate: str = "") -> None:
    cause, _, remedy = cause.partition("; ")
    os.write(
        1, json.dumps({"fault": fault, "cause": cause, "remedy": remedy, "certificate": certificate}).encode() + b"\n"
    )


def probe_file(head: bytes) -> None:
    if head.startswith(b"\x89PNG") and head[12:16] == b"IHDR":
        accept(*struct.unpack(">II", head[16:24]), is_image=True)
    elif head.startswith((b"\x89PNG", b"\xff\xd8\xff")):
        accept(1920, 1080, is_image=True)
    elif head[4:8] == b"ftyp":
        accept(1920, 1080, duration_ms=12000)
    elif head.startswith(b"crash"):
        signal.raise_signal(signal.SIGKILL)
    elif head.startswith(b"%PDF-") and b"%%EOF" in head:
        accept(595, 842, is_image=True, pages=3)
    elif head.startswith(b"%PDF-"):
        refuse("file-unreadable", "the PDF is incomplete or damaged; export or copy it again")
    else:
        refuse(
            "file-unreadable",
            "the file is incomplete, damaged or in an unsupported format; export it again as MP4, JPEG or PNG",
        )


def read_warning() -> str:
    """A test may put the two lines of a warning beside the installed program."""
    with contextlib.suppress(OSError):
        return pathlib.Path(__file__).with_name("warning").read_text()
    return "ok\n"


def read_fault() -> tuple[str, str] | None:
    """Likewise, the code of a fault of the input."""
    with contextlib.suppress(OSError):
        if code := pathlib.Path(__file__).with_name("fault").read_text():
            return code, ""
    return None


def write_status(fault: tuple[str, str] | None) -> int:
    status = ("waiting", *fault) if fault else ("sending", "ok", "")
    return os.write(0, "\n".join([*status, read_warning()]).encode())


def main(first: str) -> None:
    if first == "--probe-file":
        probe_file(os.read(0, 24))
        return
    source = os.read(0, 4096).decode() if first in ("-", "--probe") else first
    fault = next((fault for word, fault in SOURCE_FAULTS.items() if word in source and "://" in source), None)
    former = source.partition("\nformer_certificate=")[2]
    if first != "--probe":
        with contextlib.suppress(ConnectionError):
            while write_status(fault or read_fault()):
                select.select([], [], [], 1)  # sleep() would wait for a shifted clock
    elif source.startswith(("rtsps:", "page:https://127.0.0.1:8443")) and FINGERPRINT not in (*sys.argv[3:], former):
        refuse("server-error", "the TLS certificate is untrusted or expired", FINGERPRINT)
    elif source.startswith("page:") and "/visitors" in source and "\nshow_as_is=1" not in source:
        refuse("login-refused", "the page shows a login form")
    elif fault:
        refuse(*fault)
    else:
        accept(1280, 720)


if __name__ == "__main__":
    main(sys.argv[1])
