"""TLS 1.3 with a pre-shared key, and a proxy that records what passes through it.

The tests derive the keys themselves, so a change that both ends of a link make together is noticed. Python's ssl module
has no pre-shared keys before 3.13.
"""

import ctypes
import dataclasses
import select
import socket
from ctypes import c_char_p, c_int, c_long, c_uint, c_void_p

from acceptor import Acceptor
from lab import DEADLINE_S

SUITES = b"TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256"
TLS_1_3, RECORD_BYTES, AUTO_RETRY, WANT_READ = 0x304, 16384, 4, 2
CLEAR_MODE, SET_GROUPS_LIST, SET_MIN_PROTO_VERSION = 78, 92, 123
ClientCallback = ctypes.CFUNCTYPE(c_uint, c_void_p, c_char_p, c_void_p, c_uint, c_void_p, c_uint)
ServerCallback = ctypes.CFUNCTYPE(c_uint, c_void_p, c_char_p, c_void_p, c_uint)

libssl = ctypes.CDLL("libssl.so.3")
for function in (libssl.TLS_method, libssl.SSL_CTX_new, libssl.SSL_new):
    function.restype = c_void_p
libssl.SSL_ctrl.argtypes = [c_void_p, c_int, c_long, c_char_p]
CONTEXT = c_void_p(libssl.SSL_CTX_new(c_void_p(libssl.TLS_method())))


class Channel:
    """The client if it has an `identity`, and otherwise the server. `key_of` returns the key for an identity."""

    def __init__(self, connection, key_of, identity=None):
        self.socket, self.key_of, self.identity = connection, key_of, identity
        self.tls = c_void_p(libssl.SSL_new(CONTEXT))
        connection.settimeout(None)
        libssl.SSL_set_fd(self.tls, connection.fileno())
        libssl.SSL_set_ciphersuites(self.tls, SUITES)
        for setting in (
            (SET_MIN_PROTO_VERSION, TLS_1_3, None),
            (SET_GROUPS_LIST, 0, b"X25519"),
            (CLEAR_MODE, AUTO_RETRY, None),
        ):
            libssl.SSL_ctrl(self.tls, *setting)
        self.callbacks = ClientCallback(self._offer), ServerCallback(self._accept)
        libssl.SSL_set_psk_client_callback(self.tls, self.callbacks[0])
        libssl.SSL_set_psk_server_callback(self.tls, self.callbacks[1])
        if (libssl.SSL_accept if identity is None else libssl.SSL_connect)(
            self.tls
        ) != 1 or not libssl.SSL_session_reused(self.tls):
            raise ConnectionError(f"no TLS handshake with the key for {self.identity!r}")

    def _offer(self, tls, _hint, identity, _identity_max, key, key_max):
        ctypes.memmove(identity, self.identity.encode() + b"\0", len(self.identity) + 1)
        return self._accept(tls, self.identity.encode(), key, key_max)

    def _accept(self, _tls, identity, key, _key_max):
        self.identity = identity.decode()
        secret = self.key_of(self.identity)
        ctypes.memmove(key, secret, len(secret))
        return len(secret)

    def fileno(self):
        return self.socket.fileno()

    def send(self, data):
        libssl.SSL_write(self.tls, data, len(data))

    def receive(self):
        """The data of one record, which can be empty. None at the end."""
        buffer = ctypes.create_string_buffer(RECORD_BYTES)
        size = libssl.SSL_read(self.tls, buffer, RECORD_BYTES)
        if size > 0:
            return buffer.raw[:size]
        return b"" if libssl.SSL_get_error(self.tls, size) == WANT_READ else None

    def ask(self, data):
        """Returns all that arrives until the peer closes the connection."""
        with self.socket:
            self.send(data)
            return b"".join(iter(self.receive, None))


def connect(host, address, key_of, identity):
    with host.entered():
        return Channel(socket.create_connection(address, DEADLINE_S), key_of, identity)


@dataclasses.dataclass
class Conversation:
    identity: str
    sent: bytes = b""
    answered: bytes = b""


class Tap:
    """Accepts connections on `host`, and continues each from the host `onward` to `address`, with the same port."""

    def __init__(self, host, onward, address, key_of):
        self.onward, self.address, self.key_of = onward, address, key_of
        self.conversations = []
        Acceptor(host, ("", address[1]), self._copy)

    def _copy(self, connection):
        client = Channel(connection, self.key_of)
        server = connect(self.onward, self.address, self.key_of, client.identity)
        self.conversations.append(conversation := Conversation(client.identity))
        with server.socket:
            while (data := (sender := select.select([client, server], [], [])[0][0]).receive()) is not None:
                if sender is client:
                    conversation.sent += data
                else:
                    conversation.answered += data
                (server if sender is client else client).send(data)
