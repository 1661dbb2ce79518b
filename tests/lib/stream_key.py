"""Decrypts a source's stream as a holder of the site key does, written from docs/spec/extensions.md#encrypted-video."""

import ctypes
import hmac
import re

import agent
import case

COUNTER_SIZE, NONCE_SIZE, TAG_SIZE = 8, 12, 16
SET_TAG = 0x11  # EVP_CTRL_AEAD_SET_TAG

libcrypto = ctypes.CDLL("libcrypto.so.3")
libcrypto.EVP_CIPHER_CTX_new.restype = libcrypto.EVP_chacha20_poly1305.restype = ctypes.c_void_p
CIPHER = ctypes.c_void_p(libcrypto.EVP_chacha20_poly1305())
CONTEXT = ctypes.c_void_p(libcrypto.EVP_CIPHER_CTX_new())


def is_notice(datagram: bytes) -> bool:
    return re.fullmatch(rb"[0-9a-f]{8}(-[0-9a-f]{32}){2}", datagram) is not None


class StreamKey:
    """It is valid until the source's agent restarts, or gets another site key. A plain stream passes as it is."""

    def __init__(self, source: agent.Agent) -> None:
        seal = source.wait_status("its media", lambda status: status["self"]["media"])["self"]["media"].get("seal")
        self._key = hmac.digest(agent.KEY, f"yoke video 1 {seal}\x01".encode(), "sha256") if seal else None

    def decrypt(self, datagram: bytes) -> bytes:
        if self._key is None:
            return datagram
        if is_notice(datagram):
            return b""
        counter, body, tag = datagram[:COUNTER_SIZE], datagram[COUNTER_SIZE:-TAG_SIZE], datagram[-TAG_SIZE:]
        plain, size = ctypes.create_string_buffer(len(body)), ctypes.byref(ctypes.c_int())
        case.true(
            libcrypto.EVP_DecryptInit_ex(CONTEXT, CIPHER, None, self._key, counter.rjust(NONCE_SIZE, b"\0")) == 1
            and libcrypto.EVP_CIPHER_CTX_ctrl(CONTEXT, SET_TAG, TAG_SIZE, tag) == 1
            and libcrypto.EVP_DecryptUpdate(CONTEXT, plain, size, body, len(body)) == 1
            and libcrypto.EVP_DecryptFinal_ex(CONTEXT, plain, size) == 1,
            "the datagram is authentic",
        )
        return plain.raw
