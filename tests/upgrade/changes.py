"""What has changed on purpose since a recording. Each change has its step under "Before you upgrade"."""

import pathlib
from typing import Any

import history
from compare import Surface

# Since the last release. Empty this when you record the next one.
REMOVED_OPTIONS: dict[str, set[str]] = {}  # by their subjects in surface/
REMOVED_MEMBERS: set[str] = set()
REMOVED_SUBJECTS = {"OpenAPI: POST /backup", 'hotel: POST /api/v1/backup {"password": "a password for tests only"}'}


def without_removed(surface: Surface) -> Surface:
    for subject in REMOVED_SUBJECTS:
        surface.items.pop(subject, None)
    for subject, items in surface.items.items():
        items -= REMOVED_OPTIONS.get(subject, set())
        items -= {item for item in items if item.partition(":")[0].rpartition(".")[2] in REMOVED_MEMBERS}
    return surface


def with_former_encrypt(value: Any) -> Any:
    """Up to 0.9.0, a box reported "encrypt": false for a source whose owner had not chosen. Such a source now has
    "encrypt": null and "encryption": "site".

    No owner of such a box has chosen a plain source, so only another sender's multicast stream may be one."""
    if isinstance(value, list):
        return [with_former_encrypt(item) for item in value]
    if not isinstance(value, dict):
        return value
    if "encryption" not in value:
        return {name: with_former_encrypt(member) for name, member in value.items()}
    default = "none" if str(value.get("host")).startswith("rtp://") else "site"
    found = value["encryption"], value["encrypt"]
    return value | {"encrypt": {(default, None): False, ("players", True): True}.get(found, repr(found))}


def withdraw_computers(values: dict[str, Any]) -> None:
    """Since 0.10.0, rooms are not offered a source that has an input port or a linked one."""
    ports = [screen for screen in values["screens"] if screen["kind"] == "usb"]
    for source in values["sources"]:
        if any(port["id"] == f"{source['id']}-input" or port["belongs"] == source["id"] for port in ports):
            source["everywhere"] = False


def withdraw_keyboards(values: dict[str, Any]) -> None:
    """Since 0.11.0, a desk's keyboard is available in the room of its desk, and no longer in all rooms."""
    for source in values["sources"]:
        if source.get("desk_part"):
            source["everywhere"] = False


def comparable(release: pathlib.Path, reader: str, recorded: Any, found: Any) -> tuple[Any, Any]:
    """Returns the recorded and the found values, without the differences that are intended."""
    if release in history.recorded("0.10.0"):
        return recorded, found
    if reader == "hotel_control":
        withdraw_computers(recorded)
        withdraw_keyboards(recorded)
    return recorded, with_former_encrypt(found)
