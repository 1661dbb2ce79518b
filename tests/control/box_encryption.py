"""Who can watch a box's source: each choice, in the node's file, the box's list and the announcement."""

from box_sources import CAMERA, Admin
from case import equal, exits
from lab import wait_for

MULTICAST = "udp://@239.255.42.42:5004"
# By "encrypt" of a request: the listed "encryption", and the announced formats.
CHOICES = {None: ("site", ["sealed", "browser"]), True: ("players", ["sealed"]), False: ("none", ["stream"])}


def expect(admin, node, encrypt, what):
    encryption, formats = CHOICES[encrypt]
    view, driver = admin.nodes()[node], admin.driver(node)
    equal((view["encrypt"], view["encryption"]), (encrypt, encryption), f"the box's list {what}")
    equal(("encrypt" in driver, driver.get("encrypt")), (encrypt is not None, encrypt), f"the file {what}")
    wait_for(f"{formats} {what}", lambda: admin.control.devices().get(node, {}).get("formats") == formats)
    equal("stream_url" in admin.control.devices()[node], encrypt is False, f"the stream's address {what}")


def test_each_choice_is_added_and_survives_other_edits(lab):
    admin = Admin(lab)
    expect(admin, admin.add("Menu", "files"), None, "without a choice")
    for encrypt in CHOICES:
        node = admin.add(f"Door {encrypt}", "stream", url=f"{CAMERA}/door", encrypt=encrypt)
        expect(admin, node, encrypt, "of a new source")
        view = admin.change(node, url=f"{CAMERA}/yard", size="640x360")
        expect(admin, node, encrypt, "after another edit")
        admin.change(node, size=None, encrypt=view["encrypt"])
        expect(admin, node, encrypt, "after a client has sent back what it read")


def test_each_choice_is_changed_to_each_other(lab):
    admin = Admin(lab)
    node = admin.add("Bars", "test")
    for encrypt in (True, False, None, False, True, None):
        admin.change(node, encrypt=encrypt)
        expect(admin, node, encrypt, f"after a change to {encrypt}")
    exits(admin.box.yoke("change", node, "--plain"), 0, "change")
    expect(admin, node, False, "after a change in a shell")


def test_a_multicast_stream_leaves_no_choice_behind(lab):
    admin = Admin(lab)
    node = admin.add("Sky", "stream", url=MULTICAST, encrypt=False)
    for encrypt in (None, False):
        view = admin.nodes()[node]
        equal((view["encrypt"], view["encryption"]), (None, "none"), "the box's list")
        equal(admin.driver(node), {"type": "igmp"}, "the file")
        admin.change(node, url=f"{CAMERA}/sky", encrypt=encrypt)
        expect(admin, node, encrypt, "of what was a multicast stream")
        admin.change(node, url=MULTICAST)
    equal(admin.driver(node), {"type": "igmp"}, "the file of what was a plain source")
    admin.change(node, url=f"{CAMERA}/sky")
    expect(admin, node, None, "after an edit of the address alone")
