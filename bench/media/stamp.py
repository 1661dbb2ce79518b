"""The stamp: a barcode along the bottom of a picture that holds a number and its CRC, and survives encoding."""

import binascii

CELLS = 40  # one per bit; whole macroblocks at widths of 640 and 1280
HEIGHT = 16
_DIGITS = bytes(ord("1" if level >= 128 else "0") for level in range(256))


def _with_crc(number: int) -> int:
    return number << 16 | binascii.crc_hqx(number.to_bytes(3, "big"), 0xFFFF)


def encode(number: int) -> bytes:
    """The gray level of each cell."""
    return bytes(255 * int(digit) for digit in f"{_with_crc(number):0{CELLS}b}")


def decode(levels: bytes) -> int | None:
    """None unless the levels are an intact stamp."""
    word = int(levels.translate(_DIGITS), 2)
    return word >> 16 if _with_crc(word >> 16) == word else None
