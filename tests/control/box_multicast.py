"""A box announces the stream of a hardware encoder or an IPTV channel."""

import json

import agent
import api
from box_sources import Admin
from case import equal, true
from lab import wait_for

URL = "udp://@239.255.42.42:5004"
INVALID = (
    "udp://@:5004",
    "rtp://0.0.0.0:5004",
    "udp://10.0.0.9:5004",
    "udp://239.1.1.1",
    "udp://239.1.1.1:0",
    "udp://239.1.1.1:65536",
    "udp://239.1.1.256:1",
    "udp://224.0.0.5:5004",
    f"udp://{agent.GROUP}:5004",
    "udp://[ff05::1]:5004",
    "udp://me:secret@239.1.1.1:1",
    "rtp://239.1.1.1:1/live",
    "udp://239.1.1.1:1?block=10.0.0.9",
    "udp://239.1.1.1:1?sources=10.0.0.8,10.0.0.9",
)


def media(admin, node):
    return json.loads((admin.box.etc / f"{node}.json").read_text())["media"]


def wait_address(admin, node, url):
    wait_for(f"the address {url}", lambda: admin.control.devices().get(node, {}).get("stream_url") == url)


def check_refusals(admin, node):
    before = admin.nodes()
    for url in INVALID:
        true(admin.box.yoke("add", "source", "bad", "--stream", url).exit in (64, 78), f"yoke add refuses {url}")
        for method, path, more in (
            ("POST", "/try", {}),
            ("POST", "/nodes", {"name": "Bad"}),
            ("PUT", f"/nodes/{node}", {}),
        ):
            text = admin.refuse(method, path, {"type": "stream", "url": url, **more}, "invalid", "url")
            true("secret" not in text and "media." not in text, text)
    for field, value in (
        ("encrypt", True),
        ("size", "640x360"),
        ("user", "me"),
        ("language", "german"),
        ("program", 65536),
    ):
        admin.refuse("PUT", f"/nodes/{node}", {field: value}, "invalid", field)
    text = admin.refuse(
        "POST", "/nodes", {"type": "stream", "name": "Twin", "url": "239.255.42.42:5004"}, "invalid", "url"
    )
    true('"Sky": already uses the same stream' in text, text)
    equal(admin.nodes(), before, "the nodes after the refusals")


def test_a_multicast_source_is_added_checked_and_changed(lab):
    admin = Admin(lab)
    node = admin.add("Sky", "stream", url=f" {URL}?pkt_size=1316 ")
    wait_address(admin, node, URL)
    state = api.Client(admin.control.host, api.token(admin.control, "anna", "operator")).call("GET", "/state")
    equal([source.get("stream_url") for source in state["sources"]], [None], "what an operator sees")
    equal(admin.call("POST", "/try", {"node": node})["picture"], None, "a trial without the preview service")
    check_refusals(admin, node)

    admin.change(node, url="rtsp://127.0.0.1/live", encrypt=True)
    true(media(admin, node)["group"].startswith("239.10."), "yoke's encoder does not send to the device's group")
    wait_address(admin, node, None)
    admin.refuse("PUT", f"/nodes/{node}", {"url": URL}, "invalid", "encrypt")
    admin.change(node, url="RTP://232.1.1.5:1234?sources=10.0.7.9", encrypt=False, program=2)
    equal(
        (admin.driver(node), media(admin, node)),
        ({"type": "igmp"}, {"group": "232.1.1.5", "port": 1234, "sender": "10.0.7.9", "rtp": True, "program": 2}),
        "the node file",
    )
    wait_address(admin, node, "rtp://10.0.7.9@232.1.1.5:1234")
