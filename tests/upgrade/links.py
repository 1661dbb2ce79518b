"""What hosts of different releases exchange beside control frames: a box's requests, a desk's input and
encrypted video."""

import hmac
import json
import re
import struct

import agent
import case
import peer
import tls_tap
from box_host import CARD, PORT
from compare import Surface, members
from fake_encoder import JPEG
from hotel import CODE, NEXT_KEY, Hotel, add_image, ask_box, fingerprint, key_from_code, site_key
from hotel_fixtures import POWER, SOURCES, pack_update
from installation import Installation
from lab import BUILD, DEADLINE_S, command, preload, wait_for
from probes import add_answer, add_command, add_route
from projector import PASSWORD, Model, Projector
from venue import wait_look

INPUT_PORT, REQUEST_BYTES, GRANT_BYTES, MESSAGE_BYTES = 9758, 166, 10, 50
EV_SYN, EV_KEY, EV_REL = 0, 1, 2
# Shift and A, the left button, and then motion and both wheels.
INPUT = (
    (EV_KEY, 42, 1),
    (EV_KEY, 30, 1),
    (EV_KEY, 0x110, 1),
    (EV_REL, 0, 300),
    (EV_REL, 1, -2),
    (EV_REL, 8, 1),
    (EV_REL, 6, -1),
    (EV_SYN, 0, 0),
)
DATAGRAMS = 8
ERRANDS = {"export", "keep", "time", "zone"}  # a server sends these in the background; pub_link waits for them
# A name in braces stands for a value from an earlier response.
BOX_CALLS = (
    ("POST", "/boxes/{box}/try", {"type": "stream", "url": "rtsps://127.0.0.1/"}),
    ("POST", "/boxes/{box}/try", {"type": "capture", "device": CARD}),
    *(
        ("POST", "/boxes/{box}/nodes", body) for body in SOURCES if body["type"] != "test"
    ),  # each video source takes seconds
    ("PUT", "/boxes/{box}/nodes/{box}", POWER | {"sound_output": "auto"}),
    ("PUT", "/boxes/{box}/nodes/{desk}", {"computers": ["sat"], "hotkey": None}),
    ("PUT", "/boxes/{box}/nodes/{files}", {"seconds": 5, "revision": "outdated"}),
    ("POST", "/boxes/{box}/try", {"node": "{stream}", "password": "wrong"}),
    ("POST", "/boxes/{box}/nodes", {"type": "files", "name": "Menu"}),
    ("POST", "/boxes/{box}/nodes", {"type": "stream", "name": "New", "url": "file:/etc"}),
    ("POST", "/boxes/{box}/nodes", {"type": "files", "name": "New", "kept": "nothing"}),
    ("POST", "/boxes/{box}/nodes", {"type": "computer", "picture": "nothing"}),
    ("POST", "/boxes/{box}/nodes", {"type": "capture", "name": "New", "device": CARD, "sound_input": "hw:9"}),
    ("POST", "/boxes/{box}/scan", {"range": "10.78.0.0/30"}),
    (
        "POST",
        "/boxes/{box}/import",
        {"appliances": [{"host": "10.78.0.1", "name": "Sky", "role": "source", "force": False}, {"host": "10.78.0.2"}]},
    ),
    ("POST", "/boxes/{box}/import", {"appliances": [{"host": "10.78.0.3"}]}),
    ("GET", "/boxes/{box}", None),
    ("GET", "/boxes/{box}/nodes/{stream}/log", None),
    ("POST", "/boxes/{box}/report", {}),
    ("POST", "/sources/{files}/uploads", {"name": "a.pdf", "bytes": 5, "stamp": "1"}),
    ("PUT", "/sources/{files}/uploads/{id}?offset=0", b"%PDF-"),
    ("POST", "/sources/{files}/uploads", {"name": "a.jpg", "bytes": len(JPEG), "stamp": "1"}),
    ("PUT", "/sources/{files}/uploads/{id}?offset=0", JPEG[:9]),
    ("PUT", "/sources/{files}/uploads/{id}?offset=1", JPEG[:9]),
    ("GET", "/sources/{files}/files", None),
    ("PUT", "/sources/{files}/uploads/{id}?offset=9", JPEG[9:]),
    ("PUT", "/sources/{files}/files/{id}", {"seconds": 7, "last_day": "2099-01-01"}),
    ("GET", "/sources/{files}/files/{id}/picture", None),
    ("PUT", "/sources/{files}/files", {"revision": "{revision}", "order": ["{id}"]}),
    ("DELETE", "/sources/{files}/files/{id}", None),
    ("POST", "/sources/{files}/uploads", {"name": "b", "bytes": 10**10, "stamp": "1"}),
    ("DELETE", "/boxes/{box}/nodes/{stream}", None),
    ("DELETE", "/boxes/{box}/nodes/nothing", None),
    ("GET", "/boxes/{box}/update", None),
    ("POST", "/boxes/{box}/restart", {}),
    ("GET", "/log?limit=200", None),
)


def link_key(_identity):
    """HKDF-Expand, for one block."""
    return hmac.digest(agent.KEY, b"yoke usb link 1\x01", "sha256")


class BoxClient:
    """Fills in the names in braces, so that a route's subject is the same in every run."""

    def __init__(self, surface, admin, **names):
        self.surface, self.admin, self.names = surface, admin, names

    def fill(self, value):
        if isinstance(value, dict):
            return {name: self.fill(member) for name, member in value.items()}
        if isinstance(value, list):
            return [self.fill(item) for item in value]
        return self.names[value[1:-1]] if isinstance(value, str) and value.startswith("{") else value

    def add(self, method, path, body=None):
        subject = f"box: {method} {path}" + (
            f" {len(body)} bytes" if isinstance(body, bytes) else f" {json.dumps(body)}" if body else ""
        )
        answer = add_answer(
            self.surface, subject, self.admin.request(method, f"/api/v1{path}".format(**self.names), self.fill(body))
        )
        self.surface.add(subject, *causes(answer))
        if method != "GET":
            drop_node_views(self.surface, subject)
        self.names |= {name: answer[name] for name in ("id", "revision", "code") if name in answer}
        if "node" in answer and "type" in body:
            self.names[body["type"]] = answer["node"]


def causes(reply):
    return [f"{name}={reply[name]}" for name in ("reason", "field", "fault") if reply.get(name)]


def drop_node_views(surface, subject):
    """Most replies list the nodes. Their members are recorded once, for `describe`."""
    surface.items[subject] = {item for item in surface.items[subject] if not re.search(r"nodes\[]\.(?!id:)", item)}


def without_varying_types(surface):
    """Keeps only the names of members that depend on this machine's Chromium, the time of day, or a background
    request."""
    for subject, items in surface.items.items():
        surface.items[subject] = {
            re.sub(r"\b(browser_built|gaps|next_local|time_zone)[:[].*", r"\1", item) for item in items
        }
    return surface


def first_line(data):
    return json.loads(data.partition(b"\n")[0])


def add_exchange(surface, proof, request, reply):
    """A box refuses arguments that it does not know, so they are part of the subject, and none may be added."""
    arguments = ", ".join(sorted(set(members(request.pop("arguments", {})))))
    subject = f"with the {proof}: {request.pop('request')}({arguments})"
    surface.add(
        subject,
        *members(request, "request"),
        *members(reply, "reply"),
        *causes(reply),
        *causes(reply.get("result", {})),
    )
    if not subject.endswith(" describe()"):
        drop_node_views(surface, subject)


def tap_box(hotel, box):
    """The office's route to the box leads to a host that also has the box's address, but does not announce it."""

    def key_of(identity):
        return bytes.fromhex(box.state()["key"]) if identity == "key" else key_from_code(CODE, identity)

    case.need_sysctl()
    host, address = hotel.lab.host("tap"), box.host.address
    host.run(
        [
            "sh",
            "-ec",
            f"""cd /proc/sys/net/ipv4/conf/all; echo 1 >arp_ignore; echo 2 >arp_announce
                               ip address add {address}/32 dev lo""",
        ]
    )
    hotel.office.host.run(["ip", "route", "add", address, "via", host.address])
    return tls_tap.Tap(host, hotel.rack.host, (address, PORT), key_of)


def add_adoption(surface, office, box, place="--name 'Bar TV' --room Bar"):
    """The proxy runs scrypt too, so on a busy machine the server can give up on the handshake."""
    line, results = f"adopt {CODE} {place} --address {box.host.address} --json", []

    def adopt():
        results.append(office.attempt(line))
        return results[-1].exit == 0

    wait_for("the adoption", adopt, 2 * DEADLINE_S, lambda: repr(results[-1]))
    surface.add(f"yoke {line}", "exit 0")
    surface.add_json(f"yoke {line}", results[-1].json()[0])


def add_key_rounds(surface, host, box):
    """A server sends these only if its own host is a box."""
    old, new = fingerprint(site_key(box)), fingerprint(NEXT_KEY)
    for arguments in (
        {"round": "accept", "fingerprint": old, "key": NEXT_KEY.decode()},
        {"round": "drop", "fingerprint": new},
        {"round": "sign", "fingerprint": new},
        {"round": "drop", "fingerprint": new},
    ):
        request = {"request": "key", "arguments": arguments}
        reply = ask_box(host, box, request, key=box.state()["key"])
        add_exchange(surface, "key", request, reply)
        surface.add(
            f"key round {arguments['round']}: {reply.get('reason', 'done')}",
            f"signs with the new key: {fingerprint(site_key(box)) == new}",
            f"has two keys: {(box.etc / 'next.psk').exists()}",
        )


@case.early
def box_link(lab):
    """The routes of a box, and the requests and replies behind them."""
    hotel = Hotel(lab)
    return manage_box(hotel, hotel.box("bar"))


def manage_box(hotel, box):
    surface, office, update = Surface(), hotel.office, pack_update(hotel.lab)
    host, tap = add_image(box), tap_box(hotel, box)
    box.settings_file.write_text(f"code = {CODE}\n")
    Projector(box.host, Model(password=PASSWORD))
    box.boot()
    office.run("keygen")
    office.start_control()
    client = BoxClient(
        surface,
        office.client(token=office.run("account boss --role admin --token --json").json()[0]["token"]),
        box=box.id,
    )
    add_adoption(surface, office, box)
    for call in BOX_CALLS:
        client.add(*call)
    client.add("POST", "/key-rotation", {})
    wait_for(
        "the rotation is refused",
        lambda: client.admin.call("GET", "/state")["boxes"]["key_rotation"]["state"] == "failed",
    )
    client.add("POST", "/boxes/{box}/uploads", {"name": "yoke.update", "bytes": len(update), "stamp": "1"})
    client.add("PUT", "/boxes/{box}/uploads/{id}?offset=0", update)
    client.add("POST", "/boxes/{box}/update", {"file": "{id}"})
    host.run("clean")
    client.add("POST", "/boxes/{box}/reset", {})
    office.stop_control()
    for conversation in tap.conversations:
        if conversation.answered and first_line(conversation.sent)["request"] not in ERRANDS:
            add_exchange(
                surface,
                conversation.identity.partition(":")[0],
                first_line(conversation.sent),
                first_line(conversation.answered),
            )
    add_key_rounds(surface, hotel.rack.host, box)
    box.cut_power()
    return without_varying_types(surface)


def messages(data, start):
    """The complete messages of an input link, without their tokens."""
    return [
        data[at : at + 1] + data[at + 9 : at + MESSAGE_BYTES]
        for at in range(start, len(data) - MESSAGE_BYTES + 1, MESSAGE_BYTES)
    ]


def isolate_input(office):
    """Both the keyboard and /dev/uinput are FIFOs, in a /dev without this machine's devices."""
    office.host.run(
        [
            "sh",
            "-ec",
            """
        mkdir /run/dev; mount --rbind /dev /run/dev; mount -t tmpfs -o mode=755 tmpfs /dev
        for name in null zero random urandom; do ln -s /run/dev/$name /dev; done
        mkfifo /dev/keyboard /dev/uinput""",
        ]
    )


def preload_keyboard(office):
    office.env |= {
        "LD_PRELOAD": preload("mock_keyboard"),
        "ASAN_OPTIONS": office.env["ASAN_OPTIONS"] + ":verify_asan_link_order=0",
    }


def start_desk(office, tap_host, start):
    isolate_input(office)
    office.write("site.psk", agent.KEY, 0o600)
    office.write("site.json", {"psk_file": "site.psk"})
    for node, role, kind, more in (
        ("desk", "consumer", "hdmi", {}),
        ("pc", "producer", "hdmi", {"media": case.MEDIA}),
        (
            "desk-input",
            "producer",
            "usb",
            {"driver": {"type": "input", "computers": ["pc"], "devices": ["/dev/keyboard"], "host": tap_host.address}},
        ),
        ("pc-input", "consumer", "usb", {"driver": {"type": "input"}}),
    ):
        office.write(f"{node}.json", {"node": {"role": role, "kind": kind}, "driver": {"type": "null"}, **more})
    office.start_control()
    preload_keyboard(office)
    for nodes in (("desk", "desk-input"), ("pc", "pc-input")):
        start(office, *nodes)
    return office.client(token=office.run("account boss --role admin --token --json").json()[0]["token"])


def input_link(lab, start=Installation.start_agents):
    """The bytes between a desk and a computer. Encrypted USB has the same handshake, request and reply."""
    case.need_root()
    surface, office, host = Surface(), Installation(lab), lab.host("tap")
    address = (office.host.address, INPUT_PORT)
    tap = tls_tap.Tap(host, host, address, link_key)
    admin = start_desk(office, host, start)
    wait_look(admin, "ok", "desk", "pc", "desk-input")
    office.run("pair desk pc --wait active")
    office.agents["pc-input"].wait_state("active")
    wait_for(
        "the desk is connected",
        lambda: admin.call("GET", "/state")["screens"][0].get("desk", {}).get("state") == "connected",
    )
    add_route(surface, "desk", admin, "GET", "/api/v1/state")
    add_command(surface, office, "why desk --json")
    surface.add("media of a desk", *members(office.agents["desk-input"].status()["self"]["media"]))

    def seen(direction, start, wanted):
        return [
            message
            for one in tap.conversations
            for message in messages(getattr(one, direction), start)
            if wanted(message)
        ]

    (office.host.root / "dev/keyboard").write_bytes(
        b"".join(struct.pack("llHHi", 2**31 - 1, 0, *event) for event in INPUT)
    )
    report = wait_for(
        "the report with motion", lambda: seen("answered", GRANT_BYTES, lambda message: any(message[-8:]))
    )[0]
    office.run("unpair desk --wait idle")
    wait_for("the port yields", lambda: seen("sent", REQUEST_BYTES, lambda message: message[0] == 2))
    first = next(one for one in tap.conversations if len(one.answered) > GRANT_BYTES)
    wait = wait_for(
        "the desk answers with a wait", lambda: seen("answered", GRANT_BYTES, lambda message: message[0] == 4)
    )[0]
    surface.add(
        "computer to desk",
        f"identity {first.identity}",
        f"claim {messages(first.sent, REQUEST_BYTES)[0].hex()}",
        *(
            f"request at {found.start()}: {found[0].decode()}"
            for found in re.finditer(rb"[^\0]+", first.sent[:REQUEST_BYTES])
        ),
    )
    surface.add(
        "desk to computer",
        f"grant {first.answered[:GRANT_BYTES].hex()}",
        f"report {report.hex()}",
        f"wait {wait.hex()}",
    )
    for source, device in ((b"other", b"input"), (b"desk-input", b"1-1")):
        reply = tls_tap.connect(host, address, link_key, first.identity).ask(
            struct.pack("4s65s65s32s", b"YUL1", b"port", source, device)
        )
        surface.add("desk to computer", f"refusal of {source.decode()} {device.decode()} {reply.hex()}")
    office.stop_control()
    return surface


def events(lab):
    """The frames of `yoke remove`, and of a node that cannot save."""
    surface, observer, box = Surface(), case.observe(lab), Installation(lab)
    box.write("site.psk", agent.KEY, 0o600)
    box.write("site.json", {"psk_file": "site.psk"})
    for node in ("gone", "full"):
        box.write(f"{node}.json", {"node": {"role": "consumer", "kind": "hdmi"}, "driver": {"type": "null"}})
        box.start_agents(node)
        box.agents[node].stop()
    peer.wait_for_listeners(10)
    box.run("remove gone")
    box.host.run(["mount", "--bind", "-o", "ro", "/var/lib/yoke", "/var/lib/yoke"])
    process = box.spawn("agent --config /etc/yoke/full.json")
    for name in ("removed", "cannot-save"):
        frame = observer.wait(name, "evt", where=lambda body, name=name: body["event"] == name).frame
        surface.add(f"event {name}", *members(frame["body"]), f"origin {frame['origin'].partition('-')[0]}")
    process.kill()
    return surface


def write_stream(lab, release):
    """The first datagrams of the real encoder, and the seal that its agent announces."""
    if (release / "stream.json").exists():
        return
    host = lab.host("source")
    with host.entered():
        receiver = peer.open_group(host.address, *case.MEDIA.values())
    receiver.settimeout(DEADLINE_S)
    source = case.encoder(
        lab, host=host, driver={"type": "igmp", "source": "test", "size": "160x90", "kbits_per_s": 200, "encrypt": True}
    )
    datagrams = [receiver.recv(2000).hex() for _ in range(DATAGRAMS)]
    stream = {"site key": agent.KEY.decode(), "media": source.status()["self"]["media"], "datagrams": datagrams}
    (release / "stream.json").write_text(json.dumps(stream, indent=1) + "\n")


def encrypted_stream(_lab, release):
    stream = json.loads((release / "stream.json").read_text())
    return {
        "datagrams": command(
            [BUILD / "tests/streams", stream["site key"], stream["media"]["seal"], *stream["datagrams"]]
        ).splitlines()
    }


PROBES = (box_link, input_link, events)
