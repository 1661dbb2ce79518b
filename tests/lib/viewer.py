"""Chromium, Firefox and WebKitGTK as viewers of a browser screen, with their default autoplay and background policies.

    with viewer.Firefox(lab, lab.host("tablet")) as tablet:
        tablet.open(link)
        tablet.wait_colour("red")

All also have run, text, wait and keys of browser.Browser.
"""

import base64
import contextlib
import ctypes
import json
import os
import pathlib
import re
import socket

import browser
import case
from file_source import colour_name
from lab import Host, Lab, wait_for
from page_servers import family

WIDTH, HEIGHT = 640, 360
PNG_FORMAT_RGB = 2
WINDOW = str(pathlib.Path(__file__).with_name("webkit_window.py"))


def start_display(host, width, height, *options):
    """Starts an X server, and returns its DISPLAY."""
    server = host.spawn(
        f"Xvfb-{host.name}",
        ["Xvfb", "-displayfd", 1, "-ac", "-nolisten", "tcp", "-screen", 0, f"{width}x{height}x24", *options],
    )
    return ":" + server.wait_until("the X server", lambda: re.search(r"^\d+$", server.log(), re.MULTILINE))[0]


class PngImage(ctypes.Structure):
    """libpng's png_image."""

    _fields_ = (
        ("opaque", ctypes.c_void_p),
        *((name, ctypes.c_uint32) for name in ("version", "width", "height", "format", "flags", "colours", "status")),
        ("message", ctypes.c_char * 64),
    )


class Screenshot:
    """Places are fractions of the width and height."""

    def __init__(self, png):
        self.png = png
        library, image = ctypes.CDLL("libpng16.so.16"), PngImage(version=1)
        case.true(
            library.png_image_begin_read_from_memory(ctypes.byref(image), png, ctypes.c_size_t(len(png))), image.message
        )
        self.width, self.height, image.format = image.width, image.height, PNG_FORMAT_RGB
        pixels = ctypes.create_string_buffer(3 * self.width * self.height)
        case.true(library.png_image_finish_read(ctypes.byref(image), None, pixels, 0, None), image.message)
        self.pixels = pixels.raw

    def rgb(self, x, y):
        at = 3 * (int(y * self.height) * self.width + int(x * self.width))
        return tuple(self.pixels[at : at + 3])

    def colour(self, x=0.5, y=0.3):
        """black, red, lime, blue, yellow, white or other. No text covers the default place."""
        return colour_name(self.rgb(x, y))


class Viewer(browser.Browser):
    """What all browsers do alike."""

    def screenshot(self):
        return Screenshot(base64.b64decode(self.command("GET", "/screenshot")))

    def wait_colour(self, colour, *place):
        """Returns the set of all colours that were there meanwhile."""
        seen = set()

        def look():
            seen.add(self.screenshot().colour(*place))
            return colour in seen

        wait_for(f"{colour} in {type(self).__name__}", look, explain=lambda: f"saw {seen}; {self.describe()}")
        return seen

    def describe(self):
        return self.run("""const v = document.querySelector('video');
            return [document.body.dataset.state, document.body.innerText, v && {
                time: v.currentTime, ready: v.readyState, paused: v.paused, error: v.error && v.error.message,
                buffered: Array.from(v.buffered, (_, i) => [v.buffered.start(i), v.buffered.end(i)])}]""")

    def wait_state(self, state):
        self.wait(f"the state {state}", lambda: self.run("return document.body.dataset.state") == state)

    def signal(self, number):
        """To all of the browser's processes."""
        for pid in family(self.driver.pid):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def new_tab(self):
        """Hides the current tab behind a new one. Returns the hidden one, for show_tab."""
        hidden = self.command("GET", "/window")
        self.show_tab(self.command("POST", "/window/new", {"type": "tab"})["handle"])
        return hidden

    def show_tab(self, handle):
        self.command("POST", "/window", {"handle": handle})


class Chromium(Viewer):
    omitted_flags = ("disable-background-timer-throttling", "disable-backgrounding-occluded-windows")
    logs_requests = False  # the log of an endless stream would grow without limit

    def __init__(self, lab, host):
        super().__init__(lab, host, WIDTH, HEIGHT, is_full=True)


MARIONETTE_COMMANDS = {
    "POST /url": ("Navigate", {}),
    "POST /execute/sync": ("ExecuteScript", {}),
    "POST /actions": ("PerformActions", {}),
    "GET /screenshot": ("TakeScreenshot", {"full": False}),
    "GET /window": ("GetWindowHandle", {}),
    "POST /window": ("SwitchToWindow", {}),
    "POST /window/new": ("NewWindow", {}),
    "POST /frame": ("SwitchToFrame", {}),
}
FIREFOX_PREFERENCES = {
    "marionette.port": 0,
    "dom.ipc.processPrelaunch.enabled": False,
    "browser.newtab.preload": False,
}


class Firefox(Viewer):
    """Debian has no geckodriver, so this translates the commands to Firefox's own protocol, Marionette."""

    flags = ("--headless",)
    preferences = FIREFOX_PREFERENCES

    def __init__(self, lab, host, env=None, downloads=None):
        case.need_program("firefox-esr")
        self.host = host
        if downloads:
            downloads.mkdir()
            saving = {"browser.download.folderList": 2, "browser.download.dir": str(downloads)}
            self.preferences = self.preferences | saving
        profile = lab.dir / f"firefox-{len(lab.processes)}"
        profile.mkdir()
        (profile / "user.js").write_text(
            "".join(f'user_pref("{name}", {json.dumps(value)});\n' for name, value in self.preferences.items())
        )
        self.driver = host.spawn(
            profile.name,
            ["firefox-esr", *self.flags, "--marionette", "--no-remote", "--profile", profile],
            {"HOME": str(profile), "MOZ_HEADLESS_WIDTH": str(WIDTH), "MOZ_HEADLESS_HEIGHT": str(HEIGHT), **(env or {})},
        )
        port_file = profile / "MarionetteActivePort"
        port = self.driver.wait_until(
            "Firefox listens", lambda: port_file.exists() and port_file.read_text(), browser.COMMAND_LIMIT_S
        )
        with host.entered(), socket.create_connection(("127.0.0.1", int(port)), browser.COMMAND_LIMIT_S) as connection:
            self.connection = connection.makefile("rwb")
        self.receive()
        self.call("WebDriver:NewSession", acceptInsecureCerts=True)
        self.size(WIDTH, HEIGHT)

    def close(self):
        if self.driver.running():
            self.driver.kill()
        self.connection.close()

    def size(self, width, height):
        toolbars = self.run("return outerHeight - innerHeight")
        self.call("WebDriver:SetWindowRect", width=width, height=height + toolbars)

    def receive(self):
        length = b""
        while (byte := self.connection.read(1)) != b":":
            case.true(byte, "Firefox closed the connection")
            length += byte
        return json.loads(self.connection.read(int(length)))

    def call(self, name, **parameters):
        message = json.dumps([0, 1, name, parameters]).encode()
        self.connection.write(b"%d:%s" % (len(message), message))
        self.connection.flush()
        _, _, error, result = self.receive()
        if error:
            raise browser.BrowserError(f"{name}: {error['error']}: {error['message']}")
        return result.get("value", result)

    def command(self, method, path, body=None):
        if typing := re.fullmatch("/element/(.+)/value", path):
            return self.call("WebDriver:ElementSendKeys", id=typing[1], **body)
        name, defaults = MARIONETTE_COMMANDS[f"{method} {path}"]
        return self.call(f"WebDriver:{name}", **defaults, **(body or {}))


class WebKit(Viewer):
    """WebKitGTK's MiniBrowser on an X server of its own. It has Safari's engine, but plays with GStreamer.

    With a folder for `downloads`, webkit_window.py takes MiniBrowser's place."""

    port = 4444
    display_size = (800, 600)

    def __init__(self, lab: Lab, host: Host, downloads: pathlib.Path | None = None) -> None:
        for program in ("WebKitWebDriver", "Xvfb"):
            case.need_program(program)
        wanted: dict[str, object] = {"proxy": {"proxyType": "direct"}, "acceptInsecureCerts": True}
        if downloads:
            downloads.mkdir()
            wanted["webkitgtk:browserOptions"] = {"binary": "/usr/bin/python3", "args": [WINDOW, str(downloads)]}
        self.host, self.connection, self.session = host, None, None
        self.display = start_display(host, *self.display_size, "-nolisten", "unix")
        self.driver = host.spawn(
            f"webkit-{host.name}",
            ["WebKitWebDriver", f"--port={self.port}"],
            {
                "DISPLAY": self.display,
                "HOME": str(lab.dir),
                "DBUS_SESSION_BUS_ADDRESS": "disabled:",
                "NO_AT_BRIDGE": "1",
                "WEBKIT_DISABLE_COMPOSITING_MODE": "1",
            },
        )
        self.driver.wait_until("WebKitWebDriver listens", lambda: host.run(["ss", "-Hltn", f"sport = {self.port}"]))
        self.session = self.command("POST", "", {"capabilities": {"alwaysMatch": wanted}})["sessionId"]
