"""Records a stream's datagrams with the kernel's arrival times, and finds the frames and the repair data in them."""

import collections
import dataclasses
import socket
import struct
import time
from collections.abc import Iterator

import screen
from lab import Host
from relay import AUDIO_PID
from stream_key import StreamKey, is_notice

SO_RCVBUFFORCE, SO_TIMESTAMPNS = 33, 35
TIMESPEC = struct.Struct("ll")
TS_SIZE = 188
NULL_PID = 0x1FFF
REPAIR_PREFIX = b"yoke\x02"
VIDEO_START_CODE = b"\0\0\1\xe0"


@dataclasses.dataclass(frozen=True)
class Datagram:
    at: float
    data: bytes
    size: int  # on the wire, with the encryption's overhead

    def is_repair(self) -> bool:
        return _pid(self.data) == NULL_PID and self.data.startswith(REPAIR_PREFIX, 4)


@dataclasses.dataclass
class Frame:
    at: float  # of its first datagram
    is_key: bool
    h264: bytearray


def _pid(packet: bytes) -> int:
    return int.from_bytes(packet[1:3], "big") & NULL_PID


class Tap:
    def __init__(self, host: Host, group: str, port: int = screen.PORT) -> None:
        self.datagrams: list[Datagram] = []
        self.key: StreamKey | None = None
        self._socket: socket.socket = screen.join(host, group, port)
        self._socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 64 << 20)
        self._socket.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        self._socket.setblocking(False)
        host.lab.on_close(self.close)

    def close(self) -> None:
        self._socket.close()

    def read(self) -> None:
        """Call this often: the kernel's times are wall-clock times, and that clock may be set."""
        epoch = time.time() - time.monotonic()
        while True:
            try:
                data, control, _, _ = self._socket.recvmsg(2048, socket.CMSG_SPACE(TIMESPEC.size))
            except BlockingIOError:
                return
            seconds, nanoseconds = TIMESPEC.unpack(control[0][2])
            self.datagrams.append(Datagram(seconds - epoch + nanoseconds / 1e9, data, len(data)))

    def between(self, start: float, end: float) -> list[Datagram]:
        """Decrypts only now, so that this work does not disturb a measurement."""
        self.read()
        found = [datagram for datagram in self.datagrams if start <= datagram.at < end and not is_notice(datagram.data)]
        if self.key is None:
            return found
        return [dataclasses.replace(datagram, data=self.key.decrypt(datagram.data)) for datagram in found]


def _packets(datagrams: list[Datagram]) -> Iterator[tuple[float, bytes]]:
    for datagram in datagrams:
        for offset in range(0, len(datagram.data), TS_SIZE):
            yield datagram.at, datagram.data[offset : offset + TS_SIZE]


def video_frames(datagrams: list[Datagram]) -> list[Frame]:
    """Of a transport stream with one frame per PES packet. The last one may be incomplete."""
    frames: list[Frame] = []
    video_pid = None
    for at, packet in _packets(datagrams):
        has_adaptation, is_start = bool(packet[3] & 0x20), bool(packet[1] & 0x40)
        payload = packet[5 + packet[4] :] if has_adaptation else packet[4:]
        if is_start and payload.startswith(VIDEO_START_CODE):
            video_pid = _pid(packet)
            is_key = has_adaptation and packet[4] > 0 and bool(packet[5] & 0x40)
            frames.append(Frame(at, is_key, bytearray(payload[9 + payload[8] :])))
        elif _pid(packet) == video_pid:
            frames[-1].h264 += payload
    return frames


def has_audio(datagrams: list[Datagram]) -> bool:
    return any(_pid(packet) == AUDIO_PID for _, packet in _packets(datagrams))


def kbits_per_s(datagrams: list[Datagram], seconds: float) -> float:
    return sum(datagram.size for datagram in datagrams) * 8 / 1000 / seconds


def largest_burst(datagrams: list[Datagram], seconds: float) -> int:
    """The most bytes of UDP payload within any period of that length."""
    window: collections.deque[Datagram] = collections.deque()
    size = largest = 0
    for datagram in datagrams:
        window.append(datagram)
        size += datagram.size
        while window[0].at < datagram.at - seconds:
            size -= window.popleft().size
        largest = max(largest, size)
    return largest
