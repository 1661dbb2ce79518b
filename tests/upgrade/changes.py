"""What has changed on purpose since a recording. Each function translates it back, and nothing else.

Up to 0.9.0, a box reported "encrypt": false for a source whose owner had not chosen. Such a source now has
"encrypt": null and "encryption": "site".
"""

from compare import Surface


def as_recorded(node: dict[str, object]) -> dict[str, object]:
    """No owner of a recorded box has chosen a plain source, so only another sender's multicast stream may be one."""
    if "encryption" not in node:
        return node
    default = "none" if str(node.get("host")).startswith("rtp://") else "site"
    found = node["encryption"], node["encrypt"]
    return node | {"encrypt": {(default, None): False, ("players", True): True}.get(found, repr(found))}


def allow_null_encrypt(surface: Surface) -> Surface:
    for items in surface.items.values():
        items.update([f"{item}:boolean" for item in items if item.endswith("nodes[].encrypt")])
    return surface


def is_new_in_export(member: str) -> bool:
    """A box of 0.9.0 refuses unknown arguments, but ignores unknown members of an export."""
    return member == "export.encryption:string"
