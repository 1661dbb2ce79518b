"""Presentations through the API, with a stand-in for the Laptop source's encoder."""

import fcntl
import os
import random
import signal
import socket
import struct
import sys

import api
import case
from case import equal, exits, true
from control import Control
from crowd import Crowd
from fake_laptop import SOCKET, connect_encoder
from fake_previews import FakePreviews, announce
from lab import wait_for

PATH = "/sources/laptop/presentation"
BATCH_MAX = 512 * 1024
MESSAGE = struct.Struct("=II")
START, START_WITH_SOUND, KEYFRAME, FIRST_END = 1, 2, 3, 4
ENDS = ("silent", "bad-record", "bad-video", "bad-time", "too-large", "too-fast", "encoder-failed")
LIMITS = {"too-large": "at most 1920x1080, or 1280x720 as VP8", "too-fast": "at most 60 frames and 20 Mbit a second"}


class Site:
    """The Laptop source laptop, which the screen tv in anna's room Bar shows, and patio in ben's room Terrace."""

    def __init__(self, lab, **configuration):
        self.control = Control(lab.host("office"), **configuration).start()
        self.crowd = Crowd(lab.host("rack"))
        self.crowd.add("tv", "consumer", "TV")
        self.crowd.add("patio", "consumer", "Patio")
        self.crowd.add("seat", "consumer", "Seat", "usb")
        self.crowd.add("sat", "producer", "Sat")
        self.crowd.add("laptop", "producer", "Laptop", warnings=["off-hours", "no-presenter"])
        self.control.wait_heard(*self.crowd.nodes)
        self.control.offer("sat", "laptop")
        self.control.call("PUT", "/rooms/Bar", {"screens": ["tv"]})
        self.control.call("PUT", "/rooms/Terrace", {"screens": ["patio"]})
        self.control.switch(["tv"], "laptop")
        self.anna, self.ben = self.staff("anna", "Bar"), self.staff("ben", "Terrace")
        self.connect_encoder()

    def staff(self, name, *rooms):
        return api.Client(self.control.host, api.token(self.control, name, "staff", rooms))

    def connect_encoder(self):
        self.encoder = connect_encoder(self.control, b"laptop")
        wait_for("the encoder's connection", lambda: self.view() == {"ready": True, "presenter": None})

    def view(self):
        return self.control.devices()["laptop"].get("laptop")


class Presentation:
    """Both of its ends: the presenter's calls and the encoder's pipe."""

    def __init__(self, site, client, **body):
        self.site, self.client, self.offset = site, client, 0
        self.number = client.call("POST", PATH, body)["presentation"]
        packet, [pipe], _, _ = socket.recv_fds(site.encoder, MESSAGE.size, 1)
        self.event, self.tag = MESSAGE.unpack(packet)
        self.pipe = os.fdopen(pipe, "rb", buffering=0)

    def put(self, data=b"", offset=None, client=None, status=200, source="laptop"):
        path = f"/sources/{source}/presentation/{self.number}?offset={self.offset if offset is None else offset}"
        answer = (client or self.client).call("PUT", path, data, status, Content_Type="application/octet-stream")
        self.offset = answer.get("offset", self.offset)
        return answer

    def tell(self, event):
        self.site.encoder.send(MESSAGE.pack(event, self.tag))

    def wait_end(self, reason):
        wait_for("the end of the pipe", lambda: self.pipe.read() == b"")
        equal(self.put()["ended"]["reason"], reason, "the reason")


def refusal(client, status, path=PATH, **body):
    error = client.call("POST", path, body, status)
    return f"{error['error']}: {error['text']}"


def test_batches_become_one_stream(lab):
    site = Site(lab)
    stream = site.anna.call("GET", "/events")
    equal(
        site.anna.call("POST", PATH, {"dry": True}),
        {"v": 1, "type": "presentation", "screens": ["tv"], "other_screens": 0, "several_rooms": True},
        "a dry run",
    )
    talk = Presentation(site, site.anna, sound=True)
    equal(talk.event, START_WITH_SOUND, "the start")
    next(event for event in stream if event.get("source", {}).get("laptop", {}).get("presenter") == "anna")
    equal(
        [talk.put(*batch)["offset"] for batch in [(b"abc", 0), (b"abc", 0), (b"cde", 2), (b"a", 0), (b"", 5)]],
        [3, 3, 5, 5, 5],
        "offsets of repeated batches",
    )
    for offset in ("", "-1", "1e3", "9" * 20):
        talk.put(b"x", offset, status=400)
    talk.put(b"x" * BATCH_MAX, client=site.ben, status=403)
    talk.put(b"x", client=api.Client(site.control.host), status=401)
    true(
        "is not on sat; send its batches to laptop" in talk.put(b"x", source="sat", status=404)["text"],
        "another source",
    )
    talk.put(b"x", source="missing", status=404)
    equal(talk.put(source="Laptop")["offset"], 5, "a batch to the source's name")
    equal(talk.pipe.read(), b"abcde", "the stream")

    fcntl.fcntl(talk.pipe, fcntl.F_SETPIPE_SZ, BATCH_MAX // 2)
    data = random.randbytes(BATCH_MAX)
    equal([talk.put(data, 5)["offset"] for _ in range(2)], [5 + BATCH_MAX // 2] * 2, "offsets with a full pipe")
    first = talk.pipe.read()
    talk.put(data, 5)
    true(first + talk.pipe.read() == data, "the rest follows")

    talk.tell(KEYFRAME)
    wait_for("the request for a keyframe", lambda: talk.put(b"x")["keyframe"])
    equal(talk.put(b"x")["keyframe"], False, "the next answer")
    true("ended" not in site.anna.call("DELETE", f"{PATH}?presentation=1"), "another number stops nothing")
    site.control.call("DELETE", PATH)
    talk.wait_end("stopped")
    true("ended" not in site.anna.call("DELETE", PATH), "a second stop")

    rows = site.anna.call("GET", "/log?screen=tv&q=presentation")["rows"]
    equal(
        [(row["account"], row["presentation"].get("reason")) for row in rows],
        [("root", "stopped"), ("anna", None)],
        "the log",
    )
    site.control.call("POST", "/undo", {"request": talk.number}, 409)
    printed = exits(site.control.yoke("log", "--search", "presentation"), 0, "yoke log").out
    equal(
        [line.split("  ")[-1] for line in printed.splitlines()],
        [
            "anna at 127.0.0.1: presentation started",
            "laptop: presentation by anna",
            "root: presentation ended",
            "laptop: the presentation was stopped",
        ],
        "yoke log",
    )

    for batch in [(b"x", 1), (bytes(BATCH_MAX + 1), 0), (iter([bytes(BATCH_MAX), b"x"]), 0)]:
        bad = Presentation(site, site.anna)
        equal(
            (bad.event, bad.put(*batch)["ended"]["reason"], bad.pipe.read()), (START, "bad-batch", b""), "a bad batch"
        )
    talk.wait_end("stopped")


def test_rooms_and_locks_decide_who_presents(lab):
    site = Site(lab)
    root = site.control
    true("laptop" not in root.devices()["sat"], "an ordinary source's view")
    true("Sat is not a Laptop source" in refusal(root, 409, "/sources/sat/presentation"), "another source")
    refusal(api.Client(root.host, api.token(root, "guest", "viewer")), 403)
    true("Laptop is also shown in another room" in refusal(site.ben, 403), "another room's source")
    refusal(site.anna, 404, screens=["patio"])
    true(refusal(root, 409, screens=["seat"]).startswith("kind-mismatch: seat"), "a screen that cannot show it")
    boss = api.Client(root.host, api.token(root))
    boss.call("PUT", "/locks", {"screens": ["tv", "patio"]})
    true("TV is locked by boss" in refusal(site.anna, 409), "a lock on the source's screen")
    boss.call("DELETE", "/locks/tv")
    true("patio: locked by boss" in refusal(root, 409, screens=["patio"]), "a lock on a selected screen")
    boss.call("DELETE", "/locks/patio")

    talk = Presentation(site, site.anna, screens=["tv"])
    true("in-use: anna is already presenting" in refusal(boss, 409, dry=True), "a second presenter")
    site.ben.call("DELETE", PATH, status=403)
    root.switch(["patio"], "laptop")
    answer = talk.put(b"x")
    equal((answer["screens"], answer["other_screens"]), (["tv"], 1), "after another room has joined")
    site.anna.call("DELETE", f"{PATH}?presentation={talk.number}")
    talk.wait_end("stopped")


def test_a_dry_run_counts_followers_and_rooms(lab):
    site = Site(lab)
    root = site.control

    def audience(client=site.anna, screens=("room:Bar",)):
        answer = client.call("POST", PATH, {"dry": True, "screens": list(screens)})
        return answer["screens"], answer["other_screens"], answer["several_rooms"]

    root.switch(["tv", "patio"], "sat")
    for follower in ("patio", "seat"):
        root.call("PUT", f"/screens/{follower}", {"follows": "tv"})
    equal((audience(), audience(root)), (([], 1, True), (["patio"], 0, True)), "a follower in another room")
    equal(audience(screens=[]), ([], 0, True), "without a switch")
    equal(Presentation(site, site.anna, screens=["tv"]).put()["other_screens"], 0, "a start moves no follower")
    root.call("DELETE", PATH)
    root.call("PUT", "/locks", {"screens": ["patio"]})
    equal(audience(), ([], 0, True), "a locked follower")
    root.call("DELETE", "/locks/patio")
    root.call("PUT", "/rooms/Bar", {"sources": ["laptop"]})
    equal(audience(), ([], 0, False), "a source of one room")
    root.call("PUT", "/rooms/Terrace", {"sources": ["laptop"]})
    for screen in ("tv", "patio"):
        site.crowd.stop(screen)
        wait_for("its absence", lambda screen=screen: root.devices()[screen]["look"] == "unreached")
        equal(audience(), ([], 1, True), f"a source of two rooms, with {screen} offline")
    for room in ("Bar", "Terrace"):
        root.call("DELETE", f"/rooms/{room}")
    equal(audience(root, ["tv"]), (["patio"], 0, False), "a site without rooms")


def test_a_screen_that_cannot_take_part_gets_its_reason(lab):
    site = Site(lab)
    site.crowd.add("sealed", "producer", "Sealed", media={"group": "239.10.4.1", "port": 5004, "seal": "1" * 40})
    site.crowd.add("plain", "producer", "Plain", media={"group": "239.10.4.2", "port": 5004})
    site.crowd.add("receiver", "consumer", "Receiver", decodes=["channel"])
    site.crowd.add("tablet", "consumer", "Tablet", decodes=["stream", "browser"])
    site.control.wait_heard(*site.crowd.nodes)
    for source, screen, reason in (
        ("plain", "receiver", "only Just Add Power transmitters"),
        ("sealed", "tablet", "admit browser screens"),
    ):
        with connect_encoder(site.control, source.encode()):
            wait_for("the encoder's connection", lambda source=source: site.control.devices()[source].get("laptop"))
            refusal = site.control.call(
                "POST", f"/sources/{source}/presentation", {"screens": [screen], "dry": True}, None
            )
        true(
            refusal.get("error") == "cannot-decode"
            and reason in refusal["text"]
            and refusal["results"][0]["screen"] == screen,
            refusal,
        )


def test_a_presentation_ends_with_the_presenters_rights(lab):
    site = Site(lab)
    token = api.token(site.control, "guests", "staff", ["Bar"])
    page, tablet = (api.Client(site.control.host).sign_in(token=token) for _ in range(2))
    talk = Presentation(site, page)
    talk.put(b"x", client=tablet, status=403)
    tablet.call("DELETE", "/session")
    site.control.call("PUT", "/accounts/guests", {"name": "visitors"})
    equal((talk.put(b"x")["offset"], site.view()["presenter"]), (1, "visitors"), "after a rename")
    page.call("DELETE", "/session")
    talk.wait_end("signed-out")

    for reason, *edit in [
        ("signed-out", "DELETE", "/accounts/anna"),
        ("signed-out", "PUT", "/accounts/anna", {"token": True}),
        ("forbidden", "PUT", "/accounts/anna", {"role": "viewer"}),
        ("forbidden", "PUT", "/accounts/anna", {"rooms": ["Terrace"]}),
        ("forbidden", "PUT", "/rooms/Terrace", {"sources": ["laptop"]}),
    ]:
        talk = Presentation(site, site.staff("anna", "Bar"))
        site.control.call(*edit)
        talk.wait_end(reason)


def test_a_read_only_web_server_takes_no_presentation_or_batch(lab):
    site = Site(lab, http={"read_only": True})
    true("is read-only" in refusal(site.anna, 403), "the reason for the start")
    talk = Presentation(site, site.control)
    true("is read-only" in talk.put(b"x", client=site.anna, status=403)["text"], "the reason for the batch")
    site.control.call("DELETE", PATH)
    equal(talk.pipe.read(), b"", "what the encoder received")


def test_the_encoder_ends_a_presentation_or_misbehaves(lab):
    site = Site(lab)
    for event, reason in enumerate(ENDS, FIRST_END):
        old = Presentation(site, site.anna)
        old.tell(event)
        old.pipe.close()
        ended = old.put(b"x")["ended"]
        equal(ended["reason"], reason, "the encoder's reason")
        true(LIMITS.get(reason, "present again") in ended["text"], f"the remedy: {ended}")

    nameless = [connect_encoder(site.control) for _ in range(130)]
    equal(nameless[0].recv(1), b"", "the oldest of too many connections")
    talk = Presentation(site, site.anna)
    old.tell(FIRST_END)
    for name in (b"laptop", b"a b", b"sat\0", b"x" * 4000):
        equal(connect_encoder(site.control, name).recv(1), b"", f"a connection as {name[:9]}")
    equal(talk.put(b"x")["offset"], 1, "the running presentation")
    talk.pipe.close()
    equal(talk.put(b"x")["ended"]["reason"], "encoder-failed", "a pipe that is closed without a reason")

    for packet in (b"x", MESSAGE.pack(START, 0), MESSAGE.pack(2**31, 0), MESSAGE.pack(KEYFRAME, 0) * 99):
        talk = Presentation(site, site.anna)
        site.encoder.send(packet)
        talk.wait_end("encoder-failed")
        site.connect_encoder()
    talk = Presentation(site, site.anna)
    site.encoder.close()
    talk.wait_end("encoder-failed")
    equal(site.view(), {"ready": False, "presenter": None}, "without an encoder")
    true("must run on the control server's host" in refusal(site.anna, 409), "the refusal")


def test_a_frozen_encoder_does_not_keep_the_source(lab):
    site = Site(lab)
    talk = Presentation(site, site.anna)
    equal(wait_for("the end", lambda: talk.put(b"x").get("ended"))["reason"], "encoder-failed", "the reason")
    equal(Presentation(site, site.anna).put(b"x")["offset"], 1, "the next presentation")


def test_stalled_batches_leave_the_accounts_share_alone(lab):
    site = Site(lab)
    talk = Presentation(site, site.anna)
    stalled = [
        site.anna.send("PUT", f"/api/v1{PATH}/{talk.number}?offset=0", b"x", Content_Length=str(BATCH_MAX))
        for _ in range(40)
    ]
    talk.put(b"x", status=429)
    site.anna.call("POST", "/switch", {"screens": ["tv"], "source": "sat"})
    stalled[0].send(bytes(BATCH_MAX - 1))
    equal(stalled[0].getresponse().status, 200, "a batch that arrives after all")


def test_no_preview_outlives_a_presentation(lab):
    site = Site(lab)
    FakePreviews(site.control.host).start()
    announce(site.crowd, "laptop", "239.10.0.1", private=True)
    site.control.call("PUT", "/sources/laptop", {"preview": True})

    def preview():
        return site.anna.call("GET", "/sources/laptop/preview", status=None)

    wait_for("the preview service", lambda: preview()["text"] == "nobody is presenting")
    talk = Presentation(site, site.anna)
    wait_for("a picture", lambda: talk.put(b"x") and talk.pipe.read() and isinstance(preview(), bytes))
    site.anna.call("DELETE", PATH)
    equal(preview()["text"], "nobody is presenting", "after the end")
    Presentation(site, site.anna)
    equal(preview()["reason"], "pending", "in the next presentation")


def test_the_server_restarts(lab):
    site = Site(lab)
    control = site.control
    for number in (signal.SIGKILL, signal.SIGTERM):
        talk = Presentation(site, site.anna)
        control.process.signal(number)
        control.process.wait()
        control.start()
        site.connect_encoder()
        talk.wait_end("unknown")
    equal(
        control.call("GET", "/log?q=presentation")["rows"][0]["lines"][0]["text"],
        "the control server was stopped",
        "the log",
    )


def test_only_the_agents_user_may_connect(lab):
    case.need_root()
    control = Control(lab.host("office"))
    users = control.folder / "passwd"
    users.write_text("root:x:0:0::/:/bin/sh\nyoke:x:901:901::/:/bin/false\n")
    control.host.run(["mount", "--bind", users, "/etc/passwd"])  # in its own mount namespace
    control.start()
    Crowd(lab.host("rack")).add("laptop", "producer", "Laptop")
    control.wait_heard("laptop")

    def connect_as(user):
        script = (
            f"import os, socket; os.setgroups([]); os.setgid({user}); os.setuid({user}); "
            "s = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET); "
            f"s.connect('/{SOCKET}'); s.send(b'laptop'); s.recv(1)"
        )
        return control.host.spawn(f"user-{user}", [sys.executable, "-c", script])

    connect_as(902).wait()
    control.process.wait_log("refused a Laptop source of user 902")
    connect_as(901)
    wait_for("the connection of the user yoke", lambda: "laptop" in control.devices()["laptop"])


def test_a_socket_that_cannot_be_made_stops_nothing_else(lab):
    control = Control(lab.host("office"))
    control.start({"YOKE_PRESENT_SOCKET": str(control.config_file)})
    control.process.wait_log("Laptop sources cannot connect")
    true(control.config_file.is_file(), "the file in its place is kept")
    control.call("GET", "/state")
