"""The third example site, which uses what 0.3.0 added: boxes, uploads, desks, named walls, outages and silences."""

import functools
import hashlib
import json
import shutil
import types
import unittest.mock

import agent
import tls_tap
from appliance_rack import Rack
from box_host import FAKE_ENCODER, PORT, BoxHost
from fixtures import plug_in_keyboard
from image_host import ImageHost
from installation import Installation
from lab import command
from readers import context_of, copy_files, keep_patch, recorded_clock
from venue import WEBHOOK_PORT
from webhook import DIRECT, SECRET

AGENTS = ("left", "right", "sat", "seat")
CODE = "7KQ2-M9XD-4TFB"
BOX_KEY = "5a" * 32
NEXT_KEY = b"c3" * 32
# The Ed25519 key for updates in PKCS #8. With a fixed key, the signatures are fixed too.
SIGNING_KEY = bytes.fromhex("302e020100300506032b657004220420") + b"a signing key for the tests only"
BOX_FILES = (
    "etc/yoke",
    "etc/yoke-control",
    "etc/chrony",
    "etc/systemd/system/multi-user.target.wants",
    "var/lib",
    "boot",
)


class Hotel:
    """The control server's host without files, and the devices around it. The rack also gets the alerts."""

    def __init__(self, lab):
        self.lab, self.office = lab, Installation(lab)
        self.office.env |= DIRECT
        self.rack = Rack(lab.host("rack"))
        self.appliances = [self.rack.encoder(channel=1, name="Sky"), self.rack.decoder(channel=1, name="Pool")]
        self.webhook_url = f"http://{self.rack.host.address}:{WEBHOOK_PORT}/hooks/{SECRET}"

    def use_real_clock(self):
        """For `yoke add` and `yoke change`, which refuse a time before their build."""
        del self.office.env["LD_PRELOAD"]

    def box(self, name):
        """The first is Bar, and the second Patio, so that they get their recorded addresses."""
        box = equipped_box(self.lab, name)
        self.rack.connect(box.host)
        return box

    def boot(self, box):
        """Its nodes get the office's clock. The box service keeps the real one, which its files' times follow."""
        keep_patch(self.lab, unittest.mock.patch.dict(agent.SANITIZER_ENV, self.office.env))
        return box.boot()


def equipped_box(lab, name):
    """With a capture card, a USB keyboard and a USB device port."""
    box = BoxHost(lab, name, encoder=FAKE_ENCODER)
    box.isolate_devices()
    box.plug_in_card()
    plug_in_keyboard(box.host)
    return box


def signing_key(lab):
    path = lab.dir / "update-key.pem"
    (lab.dir / "update-key.der").write_bytes(SIGNING_KEY)
    command(["openssl", "pkey", "-inform", "DER", "-in", lab.dir / "update-key.der", "-out", path])
    return path


def add_image(box):
    return ImageHost(box, types.SimpleNamespace(key=signing_key(box.host.lab)))


def save_box(box, target):
    for part in BOX_FILES:
        if (box.host.root / part).exists():
            shutil.copytree(
                box.host.root / part,
                target / part,
                ignore=shutil.ignore_patterns("*.lock", "*.key", "*.crt", "control.db*"),
            )


def restore_box(box, source):
    for part in BOX_FILES:
        if (source / part).exists():
            copy_files(source / part, box.host.root / part)
    for upload in box.media.glob("*/.*.part"):  # it would expire a day after the checkout
        upload.touch()
    if mac := box.state().get("mac"):  # with another, the disk would be a copy
        box.host.run(["ip", "link", "set", "eth0", "address", mac])
    return box


def restore_hotel(lab, release):
    """Returns the hotel and its admin's client. The office's clock is just after the recording."""
    hotel, context = Hotel(lab), context_of(release / "hotel")
    copy_files(release / "hotel/office", hotel.office.root)
    hotel.office.env |= recorded_clock(lab, release / "hotel").env
    return hotel, hotel.office.client(token=context["token"])


@functools.cache
def key_from_code(code, identity):
    salt = bytes.fromhex(identity.removeprefix("code:"))
    return hashlib.scrypt(code.replace("-", "").encode(), salt=salt, n=2**15, r=8, p=1, maxmem=2**26, dklen=32)


def ask_box(host, box, request, *, code=None, key=BOX_KEY):
    """Sends one request as a control server does, and returns the reply."""
    identity = f"code:{'0f' * 16}" if code else "key"
    secret = key_from_code(code, identity) if code else bytes.fromhex(key)
    channel = tls_tap.connect(host, (box.host.address, PORT), lambda _: secret, identity)
    return json.loads(channel.ask(json.dumps(request).encode() + b"\n"))


def fingerprint(key):
    return hashlib.sha256(b"yoke key" + key).hexdigest()[:8]


def site_key(box, name="site.psk"):
    return (box.etc / name).read_bytes().removesuffix(b"\n")


def status_of(box, node):
    return agent.Agent(box.host, node, None, psk=False).wait_status("serves its status", bool)
