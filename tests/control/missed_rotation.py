"""A host that has missed a key rotation, or a round of one, is called that by the commands, the history and the server."""

import json
import signal

import agent
import case
from case import equal, exits, true
from control import Control
from lab import wait_for
from node_folder import Folder

ROTATION = "key rotation"
INTO_FILE = ("sh", "-c", 'out=$1; shift; exec "$@" >"$out"', "sh")


class Site:
    """A source, a control server, a history and a laptop. They sign with the new key, and still accept the old one."""

    def __init__(self, lab):
        old = str(agent.key_file(lab.agent_dir))
        self.new = str(agent.key_file(lab.agent_dir, b"the next key\n", "new.psk"))
        self.keys = {"psk_file": self.new, "psk_file_next": old}
        self.source = case.encoder(lab, "cam", more=self.keys)
        self.control = Control(lab.host("office"), **self.keys).start()
        self.laptop, self.file, self.out = lab.host("laptop"), lab.agent_dir / "laptop.json", lab.dir / "history.out"
        self.file.write_text(json.dumps({"network": {"interface": "eth0"}, **self.keys}))
        self.laptop.spawn(
            "history",
            [*INTO_FILE, self.out, agent.YOKE, "snoop", "--history", "--config", self.file],
            agent.SANITIZER_ENV,
        )

    def from_laptop(self, *words):
        return agent.yoke(self.laptop, *words, "--config", self.file)

    def history(self, *words):
        lines = self.out.read_text().splitlines() if self.out.exists() else []
        return [line for line in lines if all(word in line for word in words)]

    def wait_history(self, *words, count=1):
        wait_for(f"{count} lines with {words}", lambda: len(self.history(*words)) >= count, explain=self.history)

    def switch(self, screen):
        body = {"screens": [screen], "source": "cam", "timeout_ms": 1000}
        return self.control.call("POST", "/switch", body)["results"][0]


def test_a_screen_that_missed_the_first_round(lab):
    site = Site(lab)
    screen = case.decoder(lab, "tv", more={"psk_file_next": site.new})
    site.control.wait_heard("cam", "tv")
    done = exits(site.from_laptop("pair", "tv", "cam", "--wait", "active", "--timeout", "60"), 0, "with both keys")
    site.wait_history("tv", "shows cam")
    said = done.err + site.source.yoke("why", "tv").out + str(site.control.devices())
    true(ROTATION not in said and not site.history(ROTATION), f"a screen with both keys: {said}")

    del screen.config["psk_file_next"]
    screen.write_config()
    screen.process.signal(signal.SIGHUP)
    site.wait_history("tv", "Outdated key", "[source-unreachable]")
    wait_for("the server's verdict", lambda: site.control.devices()["tv"]["verdict"])
    device = site.control.devices()["tv"]
    equal((device["verdict"]["code"], device["verdict"]["label"]), ("source-unreachable", "Outdated key"), "tv")
    equal(device["verdict"]["cause"], "missed-rotation", "the cause")
    true(ROTATION in device["diagnosis"]["cause"] and ROTATION in device["diagnosis"]["remedy"], device)

    for why in (site.source.yoke("why", "tv"), site.from_laptop("why", "tv")):
        said = exits(why, 1, "why").out
        true("BROKEN  key" in said and "Network fault" not in said, said)
        true(said.endswith("tv: Outdated key [source-unreachable]\n"), said)
    true("check tv: Outdated key" in site.source.yoke("list").out, "the problem in yoke list")
    true(ROTATION in exits(screen.yoke("why", "tv"), 1, "why on its own host").out, "the cause on its own host")

    case.refused(site.from_laptop("pair", "tv", "cam", "--timeout", "6"), 69, ROTATION)
    site.wait_history("did not answer", ROTATION)
    result = site.switch("tv")
    equal((result["outcome"], result["reason"]), ("unanswered", "other-key"), "the server's switch")
    true(ROTATION in result["text"], result)


def test_an_idle_screen_that_missed_the_first_round_is_found_by_a_switch(lab):
    site = Site(lab)
    case.decoder(lab, "tv")
    site.source.wait_hears("tv")
    true("ok      key" in site.source.yoke("why", "tv").out, "nothing shows yet that it lacks the key")
    case.refused(site.from_laptop("pair", "tv", "cam", "--timeout", "6"), 69, ROTATION)
    said = exits(site.source.yoke("why", "tv"), 1, "why").out
    true("BROKEN  key" in said and ROTATION in said, said)


def test_a_disk_that_cannot_save_explains_a_missing_answer_before_the_key(lab):
    site = Site(lab)
    screen = case.decoder(lab, "tv", more={"psk_file_next": site.new})
    site.wait_history("tv", "online")
    screen.host.run(["mount", "--bind", "-o", "ro", screen.state_dir, screen.state_dir])
    done = exits(site.from_laptop("pair", "tv", "cam", "--timeout", "6"), 69, "pair")
    site.wait_history("tv", "did not answer")
    said = done.err + site.source.yoke("why", "tv").out
    true("read-only" in said and ROTATION not in said, said)
    equal(site.history(ROTATION), [], "the history's lines about the rotation")


def test_a_rack_of_100_and_a_single_screen_that_missed_the_whole_rotation(lab):
    site, rack = Site(lab), Folder(lab.host("rack"))
    rack.key_file = agent.key_file(lab.agent_dir, name="rack.psk")
    screens = [f"tv-{number}" for number in range(100)] + ["lobby"]
    for screen in screens[:-1]:
        rack.add_screen(screen, log_level="error")
    rack.start()
    lobby = case.decoder(lab, "lobby", more={"psk_file": str(rack.key_file)})
    unplugged = case.decoder(lab, "patio")
    site.control.wait_heard(*screens, "patio")
    site.wait_history("online", count=len(screens) + 2)

    unplugged.kill()
    rack.key_file.write_text("a key that the site no longer accepts\n")
    for process in (rack.process, lobby.process):
        process.signal(signal.SIGHUP)
    for screen in screens:
        site.wait_history(f"from {screen} at", "Offline", ROTATION)

    def explained():
        return {name for name, device in site.control.devices().items() if ROTATION in (device["why"] or "")}

    wait_for("the server's causes", lambda: explained() == set(screens), explain=explained)
    site.source.wait_status("has lost all", lambda status: not any(node["live"] for node in status["nodes"]))
    equal(site.source.yoke("list").out.count(ROTATION), len(screens), "the causes in yoke list")
    for screen in ("tv-7", "tv-50", "lobby"):
        for run in (site.source.yoke, site.from_laptop):
            case.refused(run("pair", screen, "cam", "--timeout", "4"), 69, f"from {screen} at", ROTATION)
        said = exits(site.from_laptop("why", screen), 1, "why").out
        true(f"from {screen} at" in said and ROTATION in said, said)
    true(not site.history("patio", ROTATION), "an unplugged screen gets the cause")

    site.control.process.end()
    site.control.start()
    wait_for("the causes after a restart", lambda: explained() == set(screens), explain=explained)
    equal([site.switch(screen)["reason"] for screen in ("tv-7", "patio")], ["other-key", None], "the switches")
