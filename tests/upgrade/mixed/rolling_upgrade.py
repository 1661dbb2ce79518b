"""A running site of the last release is upgraded one host at a time, and its screens keep their picture."""

import contextlib
import time

import case
import viewer
from avahi import start_bus
from box_host import BoxHost
from case import equal, exits, true
from control import Control
from file_source import image
from gateway import Gateway
from hotel_fixtures import upload
from lab import BUILD, DEADLINE_S
from old_nodes import RELEASE, released_yoke
from screen import RATE, Screen, join, make_displays_private, make_picture, need_everything

PACKET_BYTES, SYNC_BYTE = 188, 0x47
WATCH_PAGE = """
    window.interruptions = 0;
    const observer = new MutationObserver(() => window.interruptions++);
    observer.observe(document.body, {attributeFilter: ["data-state"]});
    observer.observe(document.getElementById("cover"), {attributeFilter: ["hidden"]});"""
FRAMES = "return document.querySelector('video').getVideoPlaybackQuality().totalVideoFrames"


def install_release(host, programs, folders=(BUILD,)):
    for folder in folders:
        host.run(["mount", "--bind", programs, folder])
    return host


def upgrade(host, folders=(BUILD,)):
    """As with a package, the running programs stay old until they are restarted."""
    host.run(["umount", "--lazy", *folders])


def restart(node):
    equal(node.stop(), 0, f"exit status of {node.id}")
    true(node.start().status()["version"] != RELEASE, f"{node.id} is upgraded")


def is_plain(visitor, media):
    """Whether a host without the key receives MPEG-TS."""
    with join(visitor, media["group"], media["port"]) as stream:
        stream.settimeout(DEADLINE_S)
        return all(set(stream.recv(65536)[::PACKET_BYTES]) == {SYNC_BYTE} for _ in range(5))


def old_source(lab, programs, **driver):
    film = make_picture(lab.dir / "film.ts", "red")
    driver |= {"type": "igmp", "interface": "eth0", "source": f"file:{film}", "size": "320x180", "frame_rate": RATE}
    source = case.encoder(lab, "film", install_release(lab.host("film"), programs), driver=driver)
    equal(source.wait_state("active")["version"], RELEASE, "the source's version")
    return source


class Site:
    """Each part has a host of its own. The TV and its player stay at the release."""

    def __init__(self, lab, programs, tablet):
        class OldScreen(Screen):
            node = "tv"

        OldScreen.programs = programs
        self.tablet = tablet
        self.control = Control(install_release(lab.host("office"), programs), http={})
        start_bus(self.control.host)
        self.control.start()
        self.film = old_source(lab, programs)
        self.tv = OldScreen(lab, has_agent=True, host=install_release(lab.host("tv"), programs), options=["hwdec=no"])
        self.tv_agent = case.decoder(
            lab, "tv", self.tv.host, driver={"type": "igmp", "interface": "eth0", "player": "screen"}
        )
        self.gateway = Gateway(install_release(lab.host("lobby"), programs))
        self.browser_screen = self.gateway.screen("tablet")
        self.box = BoxHost(lab, encoder=BUILD / "yoke-encoder")
        self.box_folders = (self.box.programs, BUILD)
        install_release(self.box.host, programs, self.box_folders)
        self.menu = self.add_menu(self.box.boot())
        tablet.open(self.browser_screen.link)
        tablet.wait_state("connected")
        tablet.keys("Enter")

    def add_menu(self, box):
        """Returns the ID of a source with a red poster."""
        path = f"/boxes/{box.id}"
        self.control.call("POST", "/boxes", {"code": box.code, "name": "Bar TV", "address": box.host.address})
        equal(self.control.call("GET", path)["version"], RELEASE, "the box's version")
        menu = self.control.call("POST", f"{path}/nodes", {"type": "files", "name": "Menu"})["node"]
        self.poster = upload(self.control, f"/sources/{menu}", "red.png", image("red"))
        return menu

    def media_of(self, source):
        return next(node["media"] for node in self.tv_agent.status()["nodes"] if node["id"] == source)

    def expect_encrypted(self, visitor):
        for source in ("film", self.menu):
            media = self.media_of(source)
            true("seal" in media and not is_plain(visitor, media), f"{source} is encrypted: {media}")

    def show(self, source, colour):
        self.control.wait_heard("tv", "tablet", source)
        self.control.switch(["tv", "tablet"], source)
        for screen in (self.tv_agent, self.browser_screen):
            screen.wait_shows(source)
        self.wait_colour(colour)

    def wait_colour(self, colour):
        self.tv.eye.wait(colour)
        self.tablet.wait_colour(colour)

    def wait_moving(self):
        self.tv.eye.wait_moving()
        frames = self.tablet.run(FRAMES)
        self.tablet.wait("the film moves", lambda: self.tablet.run(FRAMES) > frames + RATE)

    @contextlib.contextmanager
    def tv_keeps_film(self, colour):
        start = time.monotonic()
        yield
        self.wait_moving()
        equal(self.tv.eye.seen_since(start), [colour], "what the TV showed")

    @contextlib.contextmanager
    def both_keep_film(self, colour):
        self.tablet.run(WATCH_PAGE)
        with self.tv_keeps_film(colour):
            yield
        equal(self.tablet.run("return interruptions"), 0, "interruptions in the browser")

    def upgrade_control(self):
        upgrade(self.control.host)
        equal(self.control.process.end(), 0, "the server's exit status")
        self.control.start().wait_heard("tv", "tablet", "film", self.menu)

    def upgrade_browser_host(self):
        upgrade(self.gateway.host)
        equal(self.gateway.process.end(), 0, "the gateway's exit status")
        self.gateway.start()
        restart(self.browser_screen)
        self.browser_screen.wait_state("active")
        self.tablet.wait_state("connected")

    def upgrade_box(self):
        self.box.cut_power()
        upgrade(self.box.host, self.box_folders)
        self.box.boot()
        true(self.control.call("GET", f"/boxes/{self.box.id}")["version"] != RELEASE, "the box is upgraded")


def test_no_screen_is_dark_beyond_its_own_restart_or_that_of_its_source(lab):
    """A source changes its colour when it is upgraded, so that a held picture cannot pass for the new stream."""
    need_everything()
    make_displays_private()
    programs, visitor = released_yoke(lab).parent, lab.host("visitor")
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        site = Site(lab, programs, tablet)
        site.show("film", "red")
        site.wait_moving()

        with site.both_keep_film("red"):
            site.upgrade_control()
        with site.tv_keeps_film("red"):
            site.upgrade_browser_host()
            tablet.wait_colour("red")
        site.expect_encrypted(visitor)

        upgrade(site.film.host)
        equal(site.film.stop(), 0, "the source's exit status")
        make_picture(lab.dir / "film.ts", "blue")
        site.film.start()
        site.wait_colour("blue")
        site.wait_moving()

        site.show(site.menu, "red")  # a source of the release, after an upgraded one
        site.upgrade_box()
        upload(site.control, f"/sources/{site.menu}", "blue.png", image("blue"))
        site.control.call("DELETE", f"/sources/{site.menu}/files/{site.poster}")
        site.wait_colour("blue")

        site.expect_encrypted(visitor)
        site.show("film", "blue")
        site.wait_moving()
        site.tv_agent.wait_status("has measured", lambda status: status["self"]["stream"]["datagrams_per_s"])
        tv = site.tv_agent.wait_state("active")["self"]
        faults = set(tv["faults"]) - {"sound-no-device"}  # its host has no sound card
        equal((faults, tv["stream"]["lost_packets"]), (set(), 0), "the old TV's faults and loss")
        equal((site.tv_agent.status()["version"], site.tv_agent.lives), (RELEASE, 1), "the TV's version and starts")
    site.box.cut_power()


def test_a_kiosk_plays_after_the_upgrade_without_a_touch(lab):
    need_everything()
    make_displays_private()
    programs = released_yoke(lab).parent
    source, gateway = old_source(lab, programs), Gateway(install_release(lab.host("lobby"), programs))
    screen = gateway.screen("kiosk")
    case.pair(screen, "kiosk", source.id, wait="applied")
    with viewer.Chromium(lab, lab.host("kiosk")) as kiosk:
        kiosk.open(screen.link)
        kiosk.wait_colour("red")
        upgrade(gateway.host)
        equal(gateway.process.end(), 0, "the gateway's exit status")
        equal(source.stop(), 0, "the source's exit status")
        make_picture(lab.dir / "film.ts", "blue")  # so that a held picture cannot pass
        source.start()
        gateway.start()
        restart(screen)
        kiosk.wait_colour("blue")


def test_a_source_that_was_made_plain_stays_plain(lab):
    need_everything()
    source, visitor = old_source(lab, released_yoke(lab).parent, encrypt=False), lab.host("visitor")
    equal(exits(source.yoke("agent", "--check"), 0, "the release's check").err, "", "its warnings")
    true(is_plain(visitor, case.MEDIA), "it is plain before the upgrade")
    upgrade(source.host)
    restart(source)
    true("seal" not in source.wait_state("active")["self"]["media"], "it announces no seal")
    true(is_plain(visitor, case.MEDIA), "it is plain after the upgrade")
