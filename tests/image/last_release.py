"""A first box of the last release, on a full 4 GB disk, is updated to the image that was built."""

import ssl

import case
import history
from case import equal, true
from first_box import Client, FirstBox
from lab import Lab, command
from next_update import NextUpdate
from one_box import ADDRESS
from pc import IMAGE, LIMIT_S
from tablet import Tablet
from tv import Picture, make_magenta
from uploads import Json

RELEASE, RELEASE_IMAGE = history.LAST, IMAGE.with_name(f"release-{history.COMMITS[history.LAST]}.img")
STAFF = {"name": "sam", "password": "another long secret"}
SPARE_BYTES = 20 << 20  # that the disk has beyond an update's size
FILLER = "/var/spool/filler"  # directly in /var/lib, the sandbox of a running encoder would keep it from being freed
# On a later release, the screen's agent does not finish starting, and fails when the test creates a file.
FAILING_AGENT = f"""[Service]
Restart=no
TimeoutStartSec=infinity
ExecStartPre=+sh -c "grep -q IMAGE_VERSION={RELEASE} /etc/os-release && exit; until test -e /run/fail; do sleep 1; done; false"
"""


class Site(FirstBox):
    def __init__(self, lab: Lab) -> None:
        if not RELEASE_IMAGE.exists():
            raise case.Skip(f"there is no image of release {RELEASE}; make image-test builds it from git history")
        super().__init__(lab, "released", RELEASE_IMAGE)
        # From here on, the admin's tablet trusts only the released authority, and keeps its session.
        self.api.tls = ssl.create_default_context(cadata=self.ssh("cat /etc/yoke-control/authority.crt"))
        self.updates, self.menu = NextUpdate(lab), self.add_source(type="files", name="Menu")
        self.patio = self.box.call("POST", "/nodes", {"type": "browser_screen", "name": "Patio"})
        self.tablet_host = lab.host("tablet")
        self.drop_in = f"/etc/systemd/system/yoke-agent@{self.id}.service.d"
        self.expected: Json = {}

    def files(self, method: str, path: str = "", body: object = None) -> Json:
        return self.api.call(method, f"/sources/{self.menu}/files{path}", body)

    def data(self) -> Json:
        """What no update may change."""

        def pick(rows: list[Json], members: str) -> list[Json]:
            return [{member: row[member] for member in members.split()} for row in rows]

        return {
            "accounts": pick(self.api.call("GET", "/accounts")["accounts"], "name role rooms has_password"),
            "rooms": pick([self.api.call("GET", "/rooms/Bar")], "name screens"),
            "presets": pick(self.api.call("GET", "/salvos/Lunch")["lines"], "screen source"),
            "schedules": pick(self.api.call("GET", "/schedules")["schedules"], "name salvo days times"),
            "nodes": pick(self.box.call("GET", "")["nodes"], "id type"),
            "playlist": pick(self.files("GET")["files"], "name bytes seconds last_day"),
            "uploads": self.ssh(f"cd /var/lib/yoke-media/{self.menu} && sha256sum *"),
        }

    def expect_data(self) -> None:
        equal(self.data(), self.expected, "the site's data")
        staff = Client(self.laptop, address=ADDRESS, tls=self.api.tls).sign_in(**STAFF)
        equal(
            [screen["id"] for screen in staff.call("GET", "/state")["screens"]], [self.id], "the screens of the staff"
        )

    def expect_working(self, name: str) -> None:
        self.expect_data()
        self.pc.wait_tv(name, Picture.is_magenta)
        with Tablet(self, self.tablet_host) as tablet:  # a new browser cannot show an old picture
            tablet.open_link(self.patio["link"])
            tablet.wait_magenta(name)
        equal(self.ssh("systemctl --failed --no-legend"), "", "failed units")

    def update(self, data: bytes, state: str) -> Json:
        """On a disk that has just enough space. Returns the image's status once the restarted box is in this state."""
        self.ssh(f"rm -f {FILLER} && sync")
        unused = self.box.call("GET", "")["free_bytes"] - len(data) - SPARE_BYTES
        print(f"an update of {len(data) / 1e6:.0f} MB leaves {unused / 1e6:.0f} MB for uploads")
        self.ssh(f"fallocate --length {unused} {FILLER}")
        self.ssh(f"systemctl stop yoke-agent@{self.menu}")  # until the restart: emulated video would slow the update
        self.place_most(data)
        self.box.update(data)
        return self.restart(state)


def set_up(site: Site) -> None:
    site.pc.wait("announces the browser screen", lambda: len(site.state()["screens"]) == 2, pause_s=3)
    image, video = make_magenta(site.lab.dir / "menu.png"), site.lab.dir / "offer.mp4"
    command(
        [
            "ffmpeg",
            "-nostdin",
            "-loglevel",
            "error",
            "-loop",
            "1",
            "-r",
            "2",
            "-i",
            image,
            "-t",
            "2",
            "-pix_fmt",
            "yuv420p",
            video,
        ]
    )
    site.ssh(f"yoke change {site.menu} --frame-rate 2 || [ $? = 75 ]")  # leaves the emulated processor to the update
    files = [site.upload(site.menu, path.name, path.read_bytes()) for path in (image, video)]
    site.files("PUT", f"/{files[0]}", {"seconds": 45, "last_day": "2099-12-31"})
    site.files("PUT", "", {"revision": site.files("GET")["revision"], "order": files[::-1]})
    site.api.call("PUT", "/rooms/Bar", {"screens": [site.id]})
    site.api.call(
        "PUT", f"/accounts/{STAFF['name']}", {"role": "staff", "rooms": ["Bar"], "password": STAFF["password"]}
    )
    site.api.call("PUT", "/salvos/Lunch", {"lines": [{"screen": site.id, "source": site.menu}]})
    site.api.call("PUT", "/schedules/Noon", {"salvo": "Lunch", "days": ["mon", "fri"], "times": ["12:00"]})
    site.api.call("POST", "/salvos/Lunch/run", {})
    site.api.call("POST", "/switch", {"screens": [site.patio["node"]], "source": site.menu})
    site.expected = site.data()
    site.expect_working("menu")


def fail_the_health_check(site: Site) -> None:
    """Meanwhile, the new programs open everything, and write the database and the playlist."""
    site.ssh(f"mkdir {site.drop_in} && cat >{site.drop_in}/test.conf <<'END'\n{FAILING_AGENT}END")
    equal(site.update(site.updates.own, "checking")["version"], site.updates.old, "the version that is checked")
    site.expect_data()
    site.api.call("PUT", "/schedules/Noon", {"times": ["12:30"]})
    site.files("PUT", f"/{site.files('GET')['files'][1]['id']}", {"seconds": 50})
    site.expected["schedules"][0]["times"], site.expected["playlist"][1]["seconds"] = ["12:30"], 50
    site.ssh("systemd-run touch /run/fail")
    image = site.restart("idle")
    true(image["version"].startswith(RELEASE) and f"{site.updates.old} did not start" in image["problem"], image)
    site.expect_working("menu-after-rollback")
    site.ssh(f"rm -r {site.drop_in}")


def update_twice(site: Site) -> None:
    for data, version in ((site.updates.own, site.updates.old), (site.updates.good, site.updates.new)):
        image = site.update(data, "idle")
        equal((image["version"], image["problem"]), (version, None), "version and problem")
        site.expect_working("menu-after-update")
        menu = next(node for node in site.box.call("GET", "")["nodes"] if node["id"] == site.menu)
        equal(menu["encryption"], "site", "the encryption of a source whose owner has not chosen")


def test_a_first_box_returns_from_a_failed_update_and_then_takes_two(lab: Lab) -> None:
    site = Site(lab)
    for step in (set_up, fail_the_health_check, update_twice):
        step(site)


test_a_first_box_returns_from_a_failed_update_and_then_takes_two.limit_s = 5 * LIMIT_S
test_a_first_box_returns_from_a_failed_update_and_then_takes_two.alone = True
