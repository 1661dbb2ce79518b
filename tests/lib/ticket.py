"""The page's side of src/video/gateway/ticket.h, with the gateway's own libsodium."""

import ctypes
import ctypes.util
import functools
import http.client
import socket
import urllib.parse

import case
from lab import DEADLINE_S

KEY_BYTES, NONCE_BYTES, MAC_BYTES = 32, 24, 16


@functools.cache
def sodium():
    library = ctypes.CDLL(ctypes.util.find_library("sodium"))
    case.true(library.sodium_init() >= 0, "libsodium starts")
    return library


def call(name, size, *arguments):
    """Returns the function's output, which is its first argument."""
    out = ctypes.create_string_buffer(size)
    arguments = (ctypes.c_ulonglong(one) if isinstance(one, int) else one for one in arguments)
    case.equal(getattr(sodium(), name)(out, *arguments), 0, name)
    return out.raw


def request(host, link, path, body=None):
    """To the gateway that the link names."""
    url = urllib.parse.urlsplit(link)
    connection = http.client.HTTPConnection(url.netloc)
    with host.entered():
        connection.sock = socket.create_connection((url.hostname, url.port), DEADLINE_S)
    connection.request("GET" if body is None else "POST", path, body, {"Connection": "close"})
    return connection.getresponse()


class Ticket:
    """For the link's own code, unless another is given."""

    def __init__(self, host, link, code=None):
        self.host, self.link = host, link
        typed = (link.partition("#")[2] if code is None else code).encode()
        offer = request(host, link, "/offer").read()
        nonce, secret = offer[KEY_BYTES:], ctypes.create_string_buffer(KEY_BYTES)
        public = call("crypto_box_keypair", KEY_BYTES, secret)
        self.key = call("crypto_box_beforenm", KEY_BYTES, offer[:KEY_BYTES], secret)
        box = call("crypto_box_easy_afternm", MAC_BYTES + len(typed), typed, len(typed), nonce, self.key)
        self.hex = (public + nonce + box).hex()

    def request(self, route, body=None):
        return request(self.host, self.link, f"/{self.hex}/{route}", body)

    def unseal(self, sealed):
        nonce, box = sealed[:NONCE_BYTES], sealed[NONCE_BYTES:]
        return call("crypto_box_open_easy_afternm", len(box) - MAC_BYTES, box, len(box), nonce, self.key)


def stream_status(host, link, code=None):
    with Ticket(host, link, code).request("stream") as response:
        return response.status
