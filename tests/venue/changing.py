"""yoke change, with real agents and stand-ins for systemd, the encoder and the player."""

import json
import pathlib
import shutil
import subprocess
from typing import Any

import agent
from box import Box
from case import equal, exits, refused, true
from fake_systemd import FakeSystemd
from lab import BUILD, Lab, environment
from projector import PASSWORD, Model, Projector

SECRET = "s3cret-w0rd"
MEDIA = {"group": "239.10.7.7", "port": 5004, "hold_ms": 300}
DISPLAY, DRIVER = "10-yoke-add.conf", "10-yoke-add-driver.conf"


class Host(Box):
    """Has its own copy of the command, which only looks whether encoder and player exist."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, "one")
        self.systemd = FakeSystemd(self)
        self.program = lab.dir / "bin/yoke-change"
        self.program.parent.mkdir()
        shutil.copy(BUILD / "yoke-change", self.program)
        for name in ("yoke-player.so", "yoke-encoder", "yoke-web"):
            (self.program.parent / name).touch()
        exits(self.yoke("keygen", "--interface", "eth0"), 0, "keygen")

    def configure(self, role: str, driver: dict[str, Any], **more: object) -> None:
        kind = "usb" if driver["type"] == "usbip" else "hdmi"
        self.write("a.json", {"node": {"role": role, "kind": kind}, "driver": driver, **more})

    def change(self, *words: str, given: str = "") -> agent.Result:
        done = subprocess.run(
            self.host.inside([self.program, "a", *words]),
            input=given,
            capture_output=True,
            text=True,
            check=False,
            timeout=120,
            env=environment({**agent.SANITIZER_ENV, **self.systemd.env}),
        )
        true(
            not any(secret in done.stdout + done.stderr for secret in (SECRET, PASSWORD)),
            f"a password is printed: {done}",
        )
        return agent.Result(done, 0)

    def changed(self, *words: str, given: str = "") -> dict[str, Any]:
        exits(self.change(*words, given=given), 0, f"change {words}")
        return dict(json.loads((self.etc / "a.json").read_text()))

    def files(self) -> dict[pathlib.Path, tuple[int, object]]:
        return {
            path: (path.lstat().st_mode, path.readlink() if path.is_symlink() else path.is_file() and path.read_bytes())
            for path in self.etc.parent.rglob("*")
        }

    def drop_ins(self) -> set[str]:
        return {path.name for path in self.files() if path.suffix == ".conf"}

    def check_rollback(self, failing: str, *words: str, given: str = "") -> None:
        before = self.files()
        self.systemd.before_command = lambda line: "planted failure" if line.startswith(failing) else None
        refused(self.change(*words, given=given), 78, "planted failure")
        self.systemd.before_command = lambda _: None
        equal(self.files(), before, f"the files after {words} has failed")


def test_a_path_is_an_input_unless_it_is_a_valid_one_already(lab: Lab) -> None:
    host = Host(lab)
    host.configure("producer", {"type": "igmp", "source": "desktop"}, media=MEDIA)
    media = host.host.root / "run/media"
    (media / "a folder").mkdir(parents=True)
    for name in ("promo.mp4", "test"):
        (media / name).touch()
    (media / "latest").symlink_to("promo.mp4")

    def change(typed: str) -> agent.Result:
        return agent.Result(
            host.host.call(
                ["env", "-C", "/run/media", host.program, "a", "--from", typed, "--no-service"], agent.SANITIZER_ENV
            ),
            0,
        )

    for typed, stored in (
        ("promo.mp4", "file:/run/media/promo.mp4"),
        ("test", "test"),
        ("./test", "file:/run/media/test"),
        ("file:promo.mp4", "file:/run/media/promo.mp4"),
        ("/run/media/a folder", "file:/run/media/a folder"),
        ("latest", "file:/run/media/latest"),
        ("/dev/zero", "capture:/dev/zero"),
    ):
        exits(change(typed), 0, typed)
        equal(json.loads((host.etc / "a.json").read_text())["driver"]["source"], stored, typed)
    refused(change("/run/media/gone.mp4"), 78, "/run/media/gone.mp4: No such file or directory; check the path")
    refused(change("tset"), 64, '"tset" is unknown')
    refused(change(str(lab.dir)), 78, "cannot access /tmp; move the files")


def test_a_laptop_source_keeps_only_its_encryption(lab: Lab) -> None:
    host = Host(lab)
    host.configure(
        "producer",
        {
            "type": "igmp",
            "source": "desktop",
            "size": "640x360",
            "frame_rate": 25,
            "kbits_per_s": 900,
            "max_pixels": 921600,
            "audio": "hw:1",
            "encrypt": True,
        },
        media=MEDIA,
    )
    done = exits(host.change("--from", "share"), 0, "change")
    true("press Present" in done.out and "only on the control server's host" in done.err, done)
    equal(
        host.changed("--name", "Laptop")["driver"], {"type": "igmp", "source": "share", "encrypt": True}, "the driver"
    )
    for option, value in (("--size", "auto"), ("--frame-rate", "30"), ("--audio", "auto"), ("--seconds", "5")):
        refused(host.change(option, value), 64, option, "remove it")
    equal(host.changed("--reset", "encrypt")["driver"], {"type": "igmp", "source": "share"}, "the driver")


def test_a_source_changes_its_kind_and_keeps_the_rest(lab: Lab) -> None:
    host = Host(lab)
    host.configure("producer", {"type": "igmp"}, media={**MEDIA, "sender": "10.0.0.9"}, state_file="own.state")
    host.check_rollback("daemon-reload", "--from", "desktop", "--display", ":3")
    script = exits(host.change("--from", "test", "--dry-run"), 0, "dry run").out
    true(
        script.index(DRIVER) < script.index("cat >/etc/yoke/a.json"),
        f"a drop-in comes before the file that needs it: {script}",
    )
    host.changed("--from", "desktop", "--display", ":3", "--audio", "hw:1", "--size", "640x360", "--ttl", "4")
    equal(
        host.changed("--frame-rate", "29.97")["driver"],
        {"type": "igmp", "source": "desktop", "audio": "hw:1", "size": "640x360", "frame_rate": 29.97},
        "the driver",
    )
    equal(host.drop_ins(), {DISPLAY, DRIVER}, "the drop-ins of a desktop")

    url = f"rtsp://admin:{SECRET}@127.0.0.1/main"
    host.check_rollback("daemon-reload", "--from", "-", given=url)
    host.check_rollback("daemon-reload", "--display", ":4")
    config = host.changed("--from", "-", "--reset", "frame-rate,ttl,language", given=f"{url}\n")
    equal(config["driver"], {"type": "igmp", "source": url, "size": "640x360", "max_pixels": 1920 * 1080}, "the driver")
    equal((config["media"], config["state_file"], host.drop_ins()), (MEDIA, "own.state", {DRIVER}), "what is kept")
    equal((host.etc / "a.json").stat().st_mode & 0o007, 0, "access of others to the URL")

    before = host.files()
    for words, said in (
        ("", "no option"),
        ("--size 3x3", "invalid size"),
        ("--power cec", "does not apply"),
        ("--reset frame", '"frame"'),
        ("--reset stream", "default"),
        ("--audio hw:1", "applies only"),
        ("--size 640x360 --reset size", "omit one"),
        ("--from -", "unknown"),
        ("--seconds 5", "not to rtsp://"),
        ("--stream rtp://239.10.1.1:5004", "not RTP"),
    ):
        refused(host.change(*words.split()), 64, said)
    refused(host.yoke("change", "b", "--name", "B"), 64, "no such node")
    true("unchanged" in exits(host.change("--size", "640x360"), 0, "the same size").out, "nothing to do")
    true("320x180" in exits(host.change("--size", "320x180", "--dry-run"), 0, "dry run").out, "the new file")
    script = exits(host.change("--reset", "from", "--dry-run"), 0, "dry run").out
    true(
        script.index("cat >/etc/yoke/a.json") < script.index(DRIVER),
        f"a drop-in outlasts the file that needs it: {script}",
    )
    equal(host.files(), before, "the files after refusals and dry runs")
    host.check_rollback("daemon-reload", "--reset", "from")
    equal((host.changed("--reset", "from")["driver"], host.drop_ins()), ({"type": "igmp"}, set()), "an external stream")


def test_a_certificate_is_the_only_trusted_one_only_for_its_server(lab: Lab) -> None:
    host, trusted = Host(lab), "ab" * 32
    only, former = "certificate", "former_certificate"
    for scheme, other in (("rtsps", "page:https"), ("page:https", "https")):
        for before, words, after, warns in (
            (only, f"--from {scheme}://me:new@127.0.0.1/b", only, False),
            (only, f"--from {scheme}://127.0.0.1:{322 if scheme == 'rtsps' else 443}/a", only, False),
            (only, f"--from {scheme}://127.0.0.2/a", former, True),
            (only, f"--from {scheme}://127.0.0.1:8443/a", former, True),
            (only, f"--from {scheme}://127.0.0.2/a --certificate {trusted}", only, False),
            (only, f"--from {scheme}://127.0.0.2/a --reset certificate", None, False),
            (only, f"--from {other}://127.0.0.1/a", None, True),
            (only, "--from rtsp://127.0.0.2/a", None, True),
            (former, f"--from {scheme}://127.0.0.3/a", former, False),
            (former, f"--from {other}://127.0.0.1/a", None, True),
            (former, "--size 640x360", former, False),
            (former, f"--certificate {trusted}", only, False),
            (former, "--reset certificate", None, False),
        ):
            host.configure(
                "producer", {"type": "igmp", "source": f"{scheme}://127.0.0.1/a", before: trusted}, media=MEDIA
            )
            done = exits(host.change(*words.split()), 0, words)
            driver = json.loads((host.etc / "a.json").read_text())["driver"]
            equal(
                ([name for name, value in driver.items() if value == trusted], f'"{before}"' in done.err),
                ([after] if after else [], warns),
                f"the {before} of {scheme} and its warning after {words}",
            )


def test_only_our_encoder_in_a_site_with_a_key_encrypts(lab: Lab) -> None:
    host = Host(lab)
    host.configure("producer", {"type": "igmp"}, media=MEDIA)
    refused(host.change("--encrypt"), 64, "requires --from")
    refused(host.yoke("add", "source", "b", "--stream", "239.10.7.8:5004", "--encrypt"), 64, "requires --from")
    for words, is_encrypted in (
        ("--from test --encrypt", True),
        ("--size 640x360", True),
        ("--from desktop --display :3", True),
        ("--reset encrypt", None),
        ("--plain", False),
        ("--size 320x180", False),
        ("--encrypt", True),
    ):
        equal(host.changed(*words.split())["driver"].get("encrypt"), is_encrypted, words)
    true('"encrypt" does not apply' in exits(host.change("--reset", "from"), 0, "an external stream").err, "a warning")
    host.write("site.json", {"network": {"interface": "eth0"}, "psk_file": None})
    refused(host.change("--from", "test", "--encrypt"), 78, "no key")


def test_a_user_is_told_when_other_players_lose_a_source(lab: Lab) -> None:
    host = Host(lab)
    host.configure("producer", {"type": "igmp"}, media=MEDIA)
    equal(host.changed("--plain")["driver"], {"type": "igmp"}, "an external stream, which is plain anyway")
    for words, losers in (
        ("--from test", ["VLC"]),
        ("--encrypt", ["browser screens"]),
        ("--size 320x180", []),
        ("--reset encrypt", []),
        ("--plain", []),
        ("--reset encrypt", ["VLC"]),
        ("--plain", []),
        ("--encrypt", ["VLC", "browser screens"]),
    ):
        said = exits(host.change(*words.split()), 0, words).err
        equal([who for who in ("VLC", "browser screens") if who in said], losers, f"the warnings for {words}")
    refused(host.change("--plain", "--reset", "encrypt"), 64, "cannot be combined")
    refused(host.change("--reset", "plain"), 64, "--reset")


def test_a_desktop_is_warned_that_it_has_no_sound_of_its_own(lab: Lab) -> None:
    host = Host(lab)
    host.configure(
        "producer", {"type": "igmp", "source": "capture:/dev/null"}, media={"group": "239.10.0.5", "port": 5004}
    )
    for words, is_warned in (
        (("--audio", "auto"), False),
        (("--from", "desktop", "--display", ":3"), True),
        (("--reset", "audio"), False),
    ):
        equal("a desktop has none" in exits(host.change(*words), 0, words).err, is_warned, f"a warning for {words}")


def test_low_delay_needs_recorded_sound_and_goes_with_it(lab: Lab) -> None:
    host = Host(lab)
    card = {"type": "igmp", "source": "capture:/dev/null"}
    host.configure("producer", {**card, "low_delay": True}, media=MEDIA)
    refused(host.yoke("agent", "--config", "/etc/yoke/a.json", "--check"), 78, "driver.low_delay", "records no sound")
    host.configure("producer", card, media=MEDIA)
    refused(host.change("--low-delay"), 64, "--low-delay", "records no sound")
    refused(host.change("--from", "test", "--low-delay"), 64, "--low-delay", "the desktop with sound")
    for ending in (("--reset", "low-delay"), ("--reset", "audio"), ("--from", "test")):
        host.changed("--audio", "hw:1")
        equal(host.changed("--low-delay")["driver"], {**card, "audio": "hw:1", "low_delay": True}, "the driver")
        equal(host.changed("--audio", "auto")["driver"]["low_delay"], True, "with another device")
        true("low_delay" not in host.changed(*ending)["driver"], f"it ends with {ending}")


def test_a_running_screen_keeps_its_route_and_changes_its_projector(lab: Lab) -> None:
    host = Host(lab)
    Projector(host.host, Model(PASSWORD))
    Projector(host.host, Model(SECRET), port=5000)
    host.configure("consumer", {"type": "igmp", "player": "screen", "words": False})
    equal(
        host.changed("--audio", "hw:2")["driver"],
        {"type": "igmp", "player": "screen", "words": False, "audio_output": "hw:2"},
        "the driver",
    )
    host.configure("consumer", {"type": "null"})
    exits(host.yoke("agent", "--config", "/etc/yoke/a.json", "--commission", "--blind"), 0, "commission")
    host.host.run(["/run/bin/systemctl", "enable", "--now", "yoke-agent@a.service"])
    unit = host.systemd.unit("yoke-agent@a.service")
    host.node("news", "producer", media={"n": 1}).commission().start()
    exits(host.yoke("pair", "a", "news"), 0, "pair")
    refused(host.change("--name", "News"), 73, "another --name")
    true("Foyer" in exits(host.change("--name", "Foyer"), 0, "a new name").out, "the new name is announced")
    equal(unit.starts, 1, "starts of the agent after a new name")

    first = host.changed("--name", "Hall", "--power", "pjlink:127.0.0.1", "--input", "32", given=PASSWORD)
    equal(host.changed("--power", "pjlink:127.0.0.1"), first, "without a new password")
    equal(unit.starts, 2, "starts of the agent")
    other = ("--power", "pjlink:127.0.0.1:5000")
    refused(host.change(*other), 78, "requires a password")
    host.check_rollback("restart", *other, given=SECRET)
    true(unit.is_active(), "the old node runs again")
    host.write("a.pjlink2", b"left by a power cut")
    equal(
        host.changed(*other, given=SECRET)["display"],
        {**first["display"], "port": 5000, "password_file": "/etc/yoke/a.pjlink2"},
        "the display",
    )
    equal([path.read_text() for path in host.etc.glob("a.pjlink*")], [f"{SECRET}\n"], "the passwords")
    equal(host.changed("--input", "31")["display"]["input"], "31", "the input")
    equal(
        (host.changed("--power", "none").get("display"), list(host.etc.glob("a.pjlink*"))),
        (None, []),
        "no display control",
    )
    equal(json.loads((host.state / "a.json").read_text())["pairing"]["producer"], "news", "the route")


def test_a_leftover_password_does_not_shorten_a_rollback(lab: Lab) -> None:
    host = Host(lab)
    Projector(host.host, Model(PASSWORD))
    host.configure("consumer", {"type": "igmp", "player": "screen"})
    before = host.files()
    host.write("a.pjlink", b"left by a power cut")
    host.systemd.before_command = lambda line: "planted failure" if line.startswith("daemon-reload") else None
    refused(host.change("--display", ":3", "--power", "pjlink:127.0.0.1", given=PASSWORD), 78, "planted failure")
    equal(host.files(), before, "the files after the failure")


def test_a_usb_source_keeps_its_port_and_its_own_devices(lab: Lab) -> None:
    host = Host(lab)
    host.host.run(["mount", "-t", "tmpfs", "tmpfs", "/sys/bus"])
    for busid, product in (("1-1", "c31c"), ("1-2", "c077")):
        folder = host.host.root / "sys/bus/usb/devices" / busid
        folder.mkdir(parents=True)
        (folder / "driver").symlink_to("../usbip-host")
        for name, text in (("devnum", "2"), ("idVendor", "046d"), ("idProduct", product)):
            (folder / name).write_text(f"{text}\n")
    own, unplugged = {"id": "046d:c31c"}, {"id": "046d:0001", "serial": "X1"}
    host.configure("producer", {"type": "usbip", "busids": [own, unplugged, "2-1"], "usbipd": True, "port": 3250})
    refused(host.change("--device", "046d:c077"), 78, "already exported")
    refused(host.change("--device", "046d:0002"), 78, "not plugged in")
    refused(host.change("--reset", "device"), 78, "busids")
    equal(
        host.changed("--device", "046d:c31c,046d:0001:X1", "--encrypt")["driver"],
        {"type": "usbip", "busids": [own, unplugged], "encrypt": True, "port": 3250},
        "the driver",
    )
    host.changed("--socket", "1-1", "--reset", "device")
    (host.host.root / "run/bin/usbip").touch(0o755)
    for words, transport in (
        ("--socket 1-1,1-4 --reset encrypt", {"encrypt": True}),
        ("--plain", {"usbipd": True, "encrypt": False}),
        ("--name Bench", {"usbipd": True, "encrypt": False}),
        ("--reset encrypt", {"encrypt": True}),
    ):
        equal(
            host.changed(*words.split())["driver"],
            {"type": "usbip", "sockets": ["1-1", "1-4"], **transport, "port": 3250},
            f"the driver after {words}",
        )


def test_a_stored_usb_source_keeps_its_transport_until_one_is_chosen(lab: Lab) -> None:
    host = Host(lab)
    (host.host.root / "run/bin/usbip").touch(0o755)
    common, follows, plain = {"type": "usbip", "busids": ["1-1"]}, {"usbipd": True}, {"usbipd": True, "encrypt": False}
    for stored, words, after, warns, site in (
        (follows, "--name Bench", follows, False, {}),
        (follows, "--plain", plain, True, {}),
        (follows, "--encrypt", {"encrypt": True}, False, {}),
        ({}, "--plain", {}, False, {}),  # it uses the owner's usbipd
        (follows, "--plain", plain, False, {"psk_file": None}),
        (plain, "--reset encrypt", follows, False, {"psk_file": None}),
    ):
        host.configure("producer", common | stored, **site)
        done = exits(host.change(*words.split()), 0, words)
        equal(
            (json.loads((host.etc / "a.json").read_text())["driver"], "the source is plain" in done.err),
            (common | after, warns),
            f"{stored} after {words} with {site}",
        )


def test_a_new_name_fails_at_once_if_the_agent_cannot_start(lab: Lab) -> None:
    host = Host(lab)
    host.configure("consumer", {"type": "null"})
    host.host.run(["/run/bin/systemctl", "enable", "yoke-agent@a.service"])
    exits(host.yoke("agent", "--config", "/etc/yoke/a.json", "--commission", "--blind"), 0, "commission")

    def fail_to_start(line: str) -> str | None:
        """As in systemd, a command with --no-block does not learn the result."""
        verb, *words = line.split()
        return "Job failed" if verb.endswith("start") and "--no-block" not in words else None

    host.systemd.before_command = fail_to_start
    before = host.files()
    refused(host.change("--name", "Foyer"), 78, "Job failed")
    equal(host.files(), before, "the files")
