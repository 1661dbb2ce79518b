"""A browser screen's viewer, whose clocks are as slow as the emulated box's."""

from boxes import SLOW_TIMERS
from first_box import FirstBox
from lab import Host
from pc import RESULTS, SLOWDOWN
from tv import BRIGHT, MAGENTA
from viewer import Chromium

SLOW_CLOCK = f"{{const real = performance.now.bind(performance); performance.now = () => real() / {SLOWDOWN}}}"


class Tablet(Chromium):
    def __init__(self, site: FirstBox, host: Host) -> None:
        super().__init__(site.lab, host)
        self.site = site

    def open_link(self, link: str) -> None:
        self.devtools("Page.addScriptToEvaluateOnNewDocument", source=SLOW_TIMERS + SLOW_CLOCK)
        self.site.pc.wait("opens the gateway's port", lambda: self.site.ssh("ss -Hltn sport = 9750"), pause_s=3)
        self.open(link)

    def wait_magenta(self, name: str) -> None:
        """The slowed stream keeps stalling, so the screen's status is not checked."""

        def is_magenta() -> bool:
            screenshot = self.screenshot()
            (RESULTS / f"tablet-{name}.png").write_bytes(screenshot.png)
            return bytes(screenshot.rgb(0.5, 0.3)).translate(BRIGHT) == MAGENTA.translate(BRIGHT)

        self.site.pc.wait(f"shows {name} in a browser", is_magenta, pause_s=3)
