"""A presenter's laptop: a real browser on an X server of its own, with the web UI in one tab and slides in another.

    with laptop.Chromium(lab, lab.host("laptop")) as anna:
        anna.sign_in(link)
        anna.present("tv")
        anna.show("red")
        anna.stop()

The picker answers by itself. Only one tab is visible at a time, and hidden tabs are throttled as usual.
"""

import pathlib

import bars
import browser
import viewer
from file_source import ffmpeg
from lab import wait_for

SIZE = (1280, 720)  # of the monitor
SLIDES = pathlib.Path(__file__).with_name("slides.html")
BARS = "linear-gradient(to right, {})".format(
    ", ".join(f"rgb{colour} 0 {100 * (number + 1) / len(bars.BARS)}%" for number, colour in enumerate(bars.BARS))
)
PICKERS = {
    "tab": "--auto-select-tab-capture-source-by-title=Shared slides",
    "monitor": "--auto-select-screen-capture-source",
    "nothing": "--use-fake-ui-for-media-stream=deny",
}
GPU_FLAGS = ("--use-gl=angle", "--use-angle=swiftshader", "--ignore-gpu-blocklist")
BEAT_S = 2


def make_film(path, seconds=30):
    """A moving 360p picture with a steady tone. Every BEAT_S, it beeps, and its red centre flashes white."""
    box = "drawbox=280:0:80:360:t=fill"
    beat = ffmpeg(
        f"""-f lavfi -i "testsrc2=s=640x360:r=30:d={BEAT_S},{box}:c=red,{box}:c=white:enable='between(n,30,38)'"
                      -preset ultrafast""",
        path.with_suffix(".beat.mp4"),
    )
    return ffmpeg(
        f"""-stream_loop -1 -i {beat}
                      -f lavfi -i "aevalsrc='if(between(mod(t,{BEAT_S}),1,1.04),0.7,0.1)*sin(2*PI*1000*t)':s=48000:c=stereo"
                      -t {seconds} -c:v copy -c:a flac -sample_fmt s16 -strict experimental""",
        path,
    )


class Laptop(viewer.Viewer):
    def start_monitor(self, lab, host, size):
        """Returns the browser's environment. A screen.Eye can watch `monitor_folder`."""
        self.monitor_folder = lab.dir / f"monitor-{len(lab.processes)}"
        self.monitor_folder.mkdir()
        # Only the abstract socket is private to the host. A socket file would replace that of a player's display.
        return {
            "DISPLAY": viewer.start_display(
                host, *size, "-nolisten", "unix", "-nocursor", "-fbdir", self.monitor_folder
            )
        }

    def open_tabs(self):
        self.open(SLIDES.as_uri())
        self.slides_tab = self.new_tab()
        self.ui_tab = self.command("GET", "/window")

    def sign_in(self, link):
        self.show_tab(self.ui_tab)
        self.open(link)
        self.wait("Present", lambda: self.text("#present"))

    def press(self, selector):
        """Turns to the web UI, and clicks there until the press guard lets a click pass."""
        self.show_tab(self.ui_tab)
        self.wait(selector, lambda: self.text(f"{selector}:not([aria-disabled])") is not None)
        self.run("window.wasPressed = false; document.onclick = () => { window.wasPressed = true; }")
        self.wait(f"a press on {selector}", lambda: self.click(selector) or self.run("return window.wasPressed"))

    def ask_to_present(self, *screens):
        """Selects these screens, and presses Present. Returns the dialog's text."""
        for screen in screens:
            self.press(f"[data-screen='{screen}']")
        self.press("#present")
        return self.wait("a dialog", lambda: self.text("dialog[open]"))

    def present(self, *screens):
        self.ask_to_present(*screens)
        self.press("dialog .primary")
        self.wait_bar("Presenting")

    def bar(self):
        """Turns to the web UI, and reads the presenter's bar."""
        self.show_tab(self.ui_tab)
        return self.text("#presenting") or ""

    def wait_bar(self, text):
        self.wait(repr(text), lambda: text in self.bar())

    def stop(self):
        self.press("#presenting button")

    def show(self, background):
        """Turns to the slides, and shows one with this CSS background."""
        self.show_tab(self.slides_tab)
        self.run("window.show(arguments[0])", background)

    def play(self, film, percent=100):
        """Turns to the slides, and plays a file in a loop on their lower part."""
        self.show_tab(self.slides_tab)
        self.run("window.play(...arguments)", film.as_uri(), percent)

    def size_slides(self, width, height):
        self.size(width, height)

    def limit_upload(self, kbits):
        """None removes the limit."""
        queue = ["tbf", "rate", f"{kbits}kbit", "burst", "4k", "latency", "100ms"] if kbits else ["pfifo"]
        self.host.run(["tc", "qdisc", "replace", "dev", "eth0", "root", *queue])


class Chromium(Laptop):
    """`shares`: a key of PICKERS. A tab comes with its sound. `has_gpu`: an emulated one, which is slow."""

    omitted_flags = viewer.Chromium.omitted_flags
    logs_requests = False

    def __init__(self, lab, host, size=SIZE, shares="tab", has_gpu=False):
        omitted = ("--headless=new", "--disable-gpu", "--in-process-gpu") if has_gpu else ("--headless=new",)
        self.flags = [
            *(flag for flag in browser.FLAGS if flag not in omitted),
            *(GPU_FLAGS if has_gpu else ()),
            PICKERS[shares],
            "--ignore-certificate-errors",
            "--disable-audio-output",
            "--autoplay-policy=no-user-gesture-required",
            "--disable-infobars",
        ]
        # Chromium aborts its requests when an address changes, and a new host gets its IPv6 address late.
        wait_for("the laptop's addresses", lambda: "tentative" not in host.run(["ip", "address", "show", "up"]))
        super().__init__(lab, host, *size, is_full=True, env=self.start_monitor(lab, host, size))
        self.open_tabs()

    def size(self, width, height):
        """Of the window."""
        self.command("POST", "/window/rect", {"x": 0, "y": 0, "width": width, "height": height})

    def size_slides(self, width, height):
        """The toolbars grow when sharing begins, so this may take several attempts."""

        def fits():
            inner, frame = self.run(
                "return [[innerWidth, innerHeight], [outerWidth - innerWidth, outerHeight - innerHeight]]"
            )
            self.size(width + frame[0], height + frame[1])
            return inner == [width, height]

        self.show_tab(self.slides_tab)
        self.wait(f"slides of {width}x{height}", fits)


class Firefox(Laptop, viewer.Firefox):
    """It shares its monitor."""

    flags = ("--kiosk",)
    preferences = viewer.FIREFOX_PREFERENCES | {
        "media.navigator.permission.disabled": True,
        "media.autoplay.default": 0,
    }

    def __init__(self, lab, host, size=SIZE):
        super().__init__(lab, host, self.start_monitor(lab, host, size))
        self.size(*size)
        self.open_tabs()

    def click(self, selector):
        element = self.call("WebDriver:FindElement", using="css selector", value=selector)
        self.call("WebDriver:ElementClick", id=element[browser.ELEMENT])
