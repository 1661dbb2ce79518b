"""Root's part of a real box ignores links and unsafe files in the folders that other users can write.

A folder that its group can write counts like one that another user owns, so most of these tests need no second user.
"""

import json
import os
import re

from box_host import adopted_box
from box_keys import expect
from box_sources import Admin
from case import equal, exits, need_root, true

NODE = json.dumps({"node": {"role": "producer", "kind": "hdmi", "name": "Private"}, "driver": {"type": "null"}})
NOBODY = 65534


def make_private_folder(box):
    """Returns a folder with node.json, which is /etc/private on the box."""
    private = box.etc.parent / "private"
    private.mkdir(0o700)
    (private / "node.json").write_text(NODE)
    box.etc.chmod(0o775)
    return private


def test_nothing_is_shown_or_deleted_through_a_link(lab):
    admin = Admin(lab)
    box, menu = admin.box, admin.add("Menu", "files")
    private = make_private_folder(box)
    (box.etc / "linked.json").symlink_to("/etc/private/node.json")
    (box.etc / "appliances").symlink_to("/etc/private")
    os.mkfifo(box.etc / "fifo.json")
    (box.etc / "large.json").write_text(NODE + " " * 65536)
    box.box.write("shared.json", NODE.encode(), 0o666)
    (box.media / menu / f".{'0' * 16}-{1 << 50}.part").symlink_to("/etc/private/node.json")

    found = admin.call("GET", "")
    equal(
        {node["name"]: node["type"] for node in found["nodes"]},
        {"Bar TV": "screen", "Menu": "files", "large": "other", "shared": "other"},
        "the nodes",
    )
    true(found["free_bytes"] > 0, "a link counts as an unfinished upload")
    for node in ("linked", "node", "fifo"):
        admin.refuse("DELETE", f"/nodes/{node}", None, "unknown")
    (box.etc / "large.json").unlink()
    (box.etc / "shared.json").unlink()
    configurations = re.search(r"\nConfiguration\n(    .*\n)*", admin.call("POST", "/report")["text"])[0]
    true(
        "Menu" in configurations and "Private" not in configurations and "appliances/" not in configurations,
        configurations,
    )

    (box.state_file.parent / "unfinished.json").write_text('{"appliances": ["node"]}')
    exits(box.yoke("box", "--prepare"), 0, "the cleanup after an interrupted import")
    exits(box.yoke("remove", "node"), 73, "yoke remove")
    equal((private / "node.json").read_text(), NODE, "the file behind the link")


def test_a_key_rotation_reads_no_link(lab):
    control, box = adopted_box(lab)
    private = make_private_folder(box)
    for name, cause in (
        ("site.json", "/etc/yoke/site.json: is a symbolic link"),
        ("site.psk", "its site key is different or unreadable"),
    ):
        (box.etc / name).rename(private / name)
        (box.etc / name).symlink_to(f"/etc/private/{name}")
        expect(control, cause)
        (private / name).rename(box.etc / name)
    os.mkfifo(box.etc / "fifo.json")
    expect(control, "/etc/yoke/fifo.json: is a FIFO")


def test_a_file_of_a_third_user_is_not_read(lab):
    need_root()
    control, box = adopted_box(lab)
    os.chown(box.box.write("foreign.json", NODE.encode()), NOBODY, NOBODY)
    nodes = control.call("GET", f"/boxes/{box.id}")["nodes"]
    equal([node["name"] for node in nodes], ["Bar TV", "foreign"], "the names")
