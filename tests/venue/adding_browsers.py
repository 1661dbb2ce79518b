"""yoke add screen --browser and yoke change --renew-link. tests/screen/installed_gateway.py opens such a link."""

import hashlib
import re
import shutil

import agent
from case import equal, exits, need_program, refused, true
from installer import Installer
from lab import BUILD, command

ADD = ("add", "screen", "patio", "--browser")
RENEW = ("change", "patio", "--renew-link")
LINK = r"http://[\d.]+:9750/#([0-9a-z]{16})\b"
HASH = "ab" * 32


class Host(Installer):
    """Has its own copy of the commands, which only look whether the gateway exists."""

    def __init__(self, lab):
        super().__init__(lab)
        self.bin = lab.dir / "bin"
        self.bin.mkdir()
        for name in ("yoke", "yoke-add", "yoke-change"):
            shutil.copy(BUILD / name, self.bin)
        (self.bin / "yoke-gateway").touch()

    def call(self, *argv):
        return agent.Result(self.host.call(argv, {**agent.SANITIZER_ENV, **self.systemd.env}), 0)

    def yoke(self, *words):
        return self.call(self.bin / "yoke", *words)

    def write_screen(self, node_id, **driver):
        self.box.write(
            f"{node_id}.json",
            {"node": {"role": "consumer", "kind": "hdmi"}, "driver": {"type": "igmp", "player": "browser", **driver}},
        )

    def check_link(self, text):
        """The first link in the text is the current one. Returns it."""
        link = re.search(LINK, text)
        equal(link[0], f"http://{self.host.address}:9750/#{link[1]}", "the link")
        equal(
            self.config("patio")["driver"],
            {"type": "igmp", "player": "browser", "link_sha256": hashlib.sha256(link[1].encode()).hexdigest()},
            "the driver",
        )
        true(link[1] not in repr((self.snapshot(), self.systemd.commands)), "the code is stored or passed on")
        return link[0]


def test_a_link_is_shown_once_and_lasts_until_it_is_renewed(lab):
    host = Host(lab)
    before = host.snapshot()
    first = host.check_link(host.yoke(*ADD).out)
    equal(host.systemd.commands, ["enable --now yoke-agent@patio.service"], "the units")
    true("http" not in repr(host.succeed("change", "patio", "--power", "none")), "another change shows a link")
    true("http" not in repr(host.succeed(*RENEW, "--dry-run")), "a dry run shows a link")
    host.systemd.before_command = lambda line: "planted failure" if line.startswith("restart") else None
    true("http" not in repr(exits(host.yoke(*RENEW, "--json"), 78, "renewal")), "a link that was rolled back is shown")
    host.systemd.before_command = lambda _: None
    host.check_link(first)

    done = host.yoke(*RENEW, "--json")
    true(host.check_link(done.json()[0]["link"]) != first and "http" not in done.err, repr(done))
    equal(host.systemd.commands[-1], "restart yoke-agent@patio.service", "what revokes the old link")
    done = host.succeed("change", "patio", "--link-sha256", HASH.upper(), "--no-service", "--json")
    equal((done.json(), host.config("patio")["driver"]["link_sha256"]), ([{"saved": True}], HASH), "a given hash")
    true("old link works until the agent restarts" in done.err, done.err)
    host.succeed("remove", "patio")
    equal(host.snapshot(), before, "the files after the removal")


def test_what_a_browser_screen_cannot_have_is_refused(lab):
    host = Host(lab)
    host.write_screen("own", player="screen")
    for number in range(15):
        host.write_screen(f"tablet-{number}", link_sha256=f"{number:064}")
    done = host.succeed(*ADD, "--link-sha256", HASH, "--no-service")
    true(f"{host.bin}/yoke-gateway" in done.out and "http" not in done.out and "yoke screen" not in done.out, done.out)
    before = host.snapshot()
    for line, status, said in (
        ("add screen new --browser", 73, "maximum of 16"),
        ("add screen new --browser --display :0", 64, "--display: yoke add screen --browser has no such option"),
        ("add screen new --browser --power cec", 64, "HDMI cable"),
        (f"add screen new --link-sha256 {HASH}", 64, "add --browser"),
        ("add desk new --browser", 64, "--browser"),
        ("add desk patio --computers pc", 73, "is a browser screen"),
        ("add --csv - --browser", 64, "--browser"),
        ("change own --renew-link", 64, "does not apply to own"),
        ("change patio --audio default", 64, "--renew-link"),
        ("change patio --reset link-sha256", 64, "--reset"),
        (f"change patio --link-sha256 {HASH}0", 64, "64 hex digits"),
        (f"change tablet-1 --link-sha256 {HASH}", 73, "patio already has this link"),
    ):
        refused(host.yoke(*line.split()), status, said)
    (host.bin / "yoke-gateway").unlink()
    refused(host.yoke("add", "screen", "new", "--browser"), 78, "package yoke-gateway")
    equal(host.snapshot(), before, "the files")
    host.check_link(host.succeed(*RENEW).out)


def scan(lab, output, theme):
    """Draws the output as a terminal with this foreground and background does, and reads its QR code."""
    colours, rows = {"231": 255, "16": 0}, []
    for ink, paper, cells in re.findall(
        r"^(?:\x1b\[38;5;(\d+);48;5;(\d+)m)?(█[█▀▄ ]+)(?:\x1b\[0m)?$", output, re.MULTILINE
    ):
        shades = (colours[ink], colours[paper]) if ink else theme
        for inked in ("█▀", "█▄"):
            rows += [bytes(shades[cell not in inked] for cell in cells for _ in range(4))] * 4
    (lab.dir / "code.pgm").write_bytes(b"P5 %d %d 255\n" % (len(rows[0]), len(rows)) + b"".join(rows))
    return command(["zbarimg", "--quiet", "--raw", "--nodbus", lab.dir / "code.pgm"]).strip()


def test_the_qr_code_scans_and_other_networks_get_a_link(lab):
    need_program("zbarimg")
    host = Host(lab)
    host.write_screen("patio")  # by hand, without a link
    host.host.run(["sh", "-ec", "ip link add wifi up type veth; ip address add 192.168.77.2/24 dev wifi"])
    dark, light = (200, 30), (30, 250)
    piped = host.succeed(*RENEW).out
    equal(scan(lab, piped, dark), host.check_link(piped), "the code without a terminal")
    equal(re.findall(r"network of (.*)/", piped), ["wifi: http://192.168.77.2:9750"], "the other links")
    shown = host.call("script", "-qec", f"{host.bin}/yoke {' '.join(RENEW)}", "/dev/null").out
    for theme in (dark, light):
        equal(scan(lab, shown, theme), host.check_link(shown), f"the code in the theme {theme}")
