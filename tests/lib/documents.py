"""Makes PDF files for tests."""

import struct

PAGE = "/MediaBox[0 0 320 180]"


def stream(data: bytes, entries: str = "") -> bytes:
    return b"<<%s/Length %d>>\nstream\n%s\nendstream" % (entries.encode(), len(data), data)


def pdf(*pages: tuple[str, str], objects: tuple[bytes, ...] = (), trailer: str = "") -> bytes:
    """Each page is its drawing commands and its entries. `objects` are numbered from 3, and /X3 draws the first."""
    names = "".join(f"/X{number} {number} 0 R" for number in range(3, 3 + len(objects)))
    bodies, kids = [b"<</Type/Catalog/Pages 2 0 R>>", b"", *objects], ""
    for commands, entries in pages:
        bodies.append(stream(commands.encode()))
        bodies.append(f"<</Type/Page/Parent 2 0 R{entries}/Contents {len(bodies)} 0 R>>".encode())
        kids += f"{len(bodies)} 0 R "
    bodies[1] = f"<</Type/Pages/Count {len(pages)}/Kids[{kids}]/Resources<</XObject<<{names}>>>>>>".encode()
    data, table = bytearray(b"%PDF-1.4\n"), "0000000000 65535 f \n"
    for number, body in enumerate(bodies, 1):
        table += f"{len(data):010} 00000 n \n"
        data += b"%d 0 obj\n%s\nendobj\n" % (number, body)
    size = len(bodies) + 1
    return (
        bytes(data)
        + (
            f"xref\n0 {size}\n{table}trailer\n<</Size {size}/Root 1 0 R{trailer}>>\nstartxref\n{len(data)}\n%%EOF\n"
        ).encode()
    )


def filled(rgb: str, entries: str = PAGE) -> tuple[str, str]:
    return f"{rgb} rg 0 0 99999 99999 re f", entries


def locked() -> bytes:
    """No password matches its hashes."""
    zeros = "0" * 64
    return pdf(filled("1 0 0"), trailer=f"/ID[<00><00>]/Encrypt<</Filter/Standard/V 1/R 2/P -4/O<{zeros}>/U<{zeros}>>>")


def endless(*before: tuple[str, str], after: tuple[tuple[str, str], ...] = ()) -> bytes:
    """The page between the others fills itself a million million times."""
    forms = [stream(f"/X{number + 1} Do ".encode() * 100, "/Subtype/Form/BBox[0 0 320 180]") for number in range(3, 9)]
    return pdf(
        *before,
        ("/X3 Do", PAGE),
        *after,
        objects=(*forms, stream(b"0 0 320 180 re f", "/Subtype/Form/BBox[0 0 320 180]")),
    )


def greedy(jpeg: bytes, *before: tuple[str, str]) -> bytes:
    """Its last page has this JPEG, changed to claim 900 megapixels that are decoded all at once."""
    at = jpeg.index(b"\xff\xc0")
    huge = jpeg[:at] + b"\xff\xc2" + jpeg[at + 2 : at + 5] + struct.pack(">HH", 30000, 30000) + jpeg[at + 9 :]
    photo = stream(huge, "/Subtype/Image/Width 64/Height 36/ColorSpace/DeviceRGB/BitsPerComponent 8/Filter/DCTDecode")
    return pdf(*before, ("320 0 0 180 0 0 cm /X3 Do", PAGE), objects=(photo,))
