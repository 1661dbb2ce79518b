"""A control server with HTTPS, its Laptop source "laptop", the blue source "menu", and the room Meeting."""

import ssl

import api
import case
import sound_card
from control import Control
from file_source import ffmpeg
from gateway import Gateway
from lab import BUILD, wait_for
from page_servers import descendants
from presenter import Presenter
from screen import PORT, Eye, Screen, make_displays_private, need_everything

LAPTOP_GROUP, MENU_GROUP = "239.10.4.1", "239.10.4.2"


class CentreEye(Eye):
    def colour(self, row: int) -> str:
        return str(super().colour(self.height // 2))

    def times_of(self, colour: str) -> list[float]:
        return [at for at, seen in self.changes if seen == colour]


class ScreenWithSound(Screen):
    def start(self):
        self.env |= sound_card.install_card(self.host)
        super().start()


class Meeting:
    def __init__(self, lab, **members):
        """`members`: of the Laptop source's driver."""
        need_everything()
        if not (BUILD / "yoke-encoder").exists():
            raise case.Skip("yoke-encoder is not built; run make encoder")
        make_displays_private()
        self.lab, self.host, self.screens = lab, lab.host("office"), []
        self.url = f"https://{self.host.address}:{api.PORT}/"
        self.control = Control(
            self.host,
            http={
                "listen": f"{self.host.address}:{api.PORT}",
                "certificate": str(lab.dir / "page.crt"),
                "key": str(lab.dir / "page.key"),
            },
        )
        case.exits(
            self.control.yoke("control", "--config", self.control.config_file, "--make-certificate"),
            0,
            "--make-certificate",
        )
        self.control.start()
        self.source = self.add_source("laptop", LAPTOP_GROUP, source="share", **members)
        menu = ffmpeg("-f lavfi -i color=blue:s=320x180 -frames:v 1", lab.dir / "menu.png")
        self.add_source("menu", MENU_GROUP, source=f"file:{menu}", size="320x180")
        self.control.wait_heard("laptop", "menu")
        self.control.call("PUT", "/rooms/Meeting", {"sources": ["laptop", "menu"]})
        self.wait_idle()

    def add_source(self, name, group, **members):
        return case.encoder(
            self.lab,
            name,
            self.host,
            name=name.title(),
            media={"group": group, "port": PORT},
            driver={"type": "igmp", "interface": "eth0", **members},
        )

    def add_player(self, name="tv", shows="laptop", fallback=None, size=Screen.size, has_sound=False, **options):
        """Returns a Screen, with its `agent`."""
        screen = type("Tv", (ScreenWithSound if has_sound else Screen,), {"name": name, "node": name, "size": size})(
            self.lab, has_agent=True, **options
        )
        screen.agent = case.decoder(
            self.lab, name, screen.host, driver={"type": "igmp", "interface": "eth0", "player": "screen"}
        )
        self.set_up(name, shows, fallback)
        return screen

    def add_browser_screen(self, viewer, name="tablet", shows="laptop", fallback=None):
        """Opens it in a browser of viewer.py."""
        screen = Gateway(self.lab.host(f"{name}-box")).screen(name)
        viewer.open(screen.link)
        viewer.wait_state("connected")
        viewer.keys("Enter")
        self.set_up(name, shows, fallback)
        return screen

    def set_up(self, name, shows, fallback):
        self.screens.append(name)
        self.control.wait_heard(name)
        self.control.call("PUT", "/rooms/Meeting", {"screens": self.screens})
        self.control.switch([name], shows)
        if fallback:
            self.control.call(
                "POST", "/switch", {"screens": [name], "set": {"fallback": fallback}, "timeout_ms": 60000}
            )

    def link(self, account="anna"):
        """Signs a staff account of the room in."""
        return self.control.link(account, "staff", ["Meeting"])

    def client(self, account="anna"):
        trust = ssl.create_default_context(cafile=self.lab.dir / "authority.crt")
        return api.Client(self.host, None, self.host.address, trust).sign_in(
            token=self.link(account).split("#token=")[1]
        )

    def presenter(self, account="anna", sound=False):
        presenter = Presenter(self.client(account), "laptop", sound)
        self.lab.on_close(presenter.is_halted.set)
        return presenter

    def present(self, frames, sound=False, **options):
        return self.presenter(sound=sound).play(frames, **options)

    def encoder_pid(self):
        """Its child yoke-connect has the same command line."""
        return next(
            pid
            for pid, line in descendants(self.source.process.pid).items()
            if line.startswith(str(BUILD / "yoke-encoder"))
        )

    def wait_device(self, name, what, check):
        wait_for(
            f"{name}: {what}", lambda: check(self.control.devices()[name]), explain=lambda: self.control.devices()[name]
        )

    def wait_healthy(self, name, warnings=()):
        self.wait_device(
            name, f"healthy, with {warnings}", lambda view: view["look"] == "ok" and warnings_of(view) == set(warnings)
        )

    def wait_idle(self):
        self.wait_device("laptop", "ready", lambda view: view.get("laptop") == {"ready": True, "presenter": None})
        self.wait_healthy("laptop", ["no-presenter"])


def warnings_of(view):
    """The players have no sound card and no GPU."""
    return {warning["code"] for warning in view.get("warnings", ())} - {"sound-no-device", "hwdec-no-device"}
