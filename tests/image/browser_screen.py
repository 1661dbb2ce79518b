"""A first box sends a picture to a browser."""

from boxes import SLOW_TIMERS, browse
from continuing import PASSWORD
from engineer import choose, dialog, write
from first_box import FirstBox
from lab import Lab
from one_box import ADDRESS
from pc import IMAGE, LIMIT_S, SLOWDOWN
from tv import BRIGHT, MAGENTA, make_magenta
from viewer import Chromium

SLOW_CLOCK = f"{{const real = performance.now.bind(performance); performance.now = () => real() / {SLOWDOWN}}}"


def test_a_preset_switches_a_browser_screen(lab: Lab) -> None:
    site = FirstBox(lab, "gateway", IMAGE)
    menu, data = site.add_source(type="files", name="Menu"), make_magenta(lab.dir / "menu.png").read_bytes()
    file = site.api.call("POST", f"/sources/{menu}/uploads", {"name": "menu.png", "bytes": len(data), "stamp": "1"})[
        "id"
    ]
    site.api.call("PUT", f"/sources/{menu}/uploads/{file}?offset=0", data, Content_Type="application/octet-stream")
    with browse(lab, site.laptop) as admin, Chromium(lab, lab.host("tablet")) as tablet:
        admin.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        admin.open(f"https://{ADDRESS}:9755/#devices")
        write(admin, "Username", "admin", "Tab", PASSWORD, "Enter")
        admin.wait_status("live")
        admin.press("Add a device")
        admin.press("Browser screen")
        admin.keys("Patio", "Enter")
        tablet.devtools("Page.addScriptToEvaluateOnNewDocument", source=SLOW_TIMERS + SLOW_CLOCK)
        link = admin.wait("the link", lambda: admin.text(".screen-link"))
        site.pc.wait("opens the gateway's port", lambda: site.ssh("ss -Hltn sport = 9750"), pause_s=3)
        tablet.open(link)
        admin.keys("Escape")

        admin.tab("salvos")
        with dialog(admin, "New preset"):
            admin.keys("Lunch")
            choose(admin, "Menu")
            admin.press("Patio")
        admin.tab("screens")
        admin.press("Lunch")
        # The slowed stream keeps stalling, so the screen's status is not checked.
        site.pc.wait(
            "shows the menu",
            lambda: bytes(tablet.screenshot().rgb(0.5, 0.3)).translate(BRIGHT) == MAGENTA.translate(BRIGHT),
            pause_s=3,
        )


test_a_preset_switches_a_browser_screen.limit_s = 3 * LIMIT_S
test_a_preset_switches_a_browser_screen.alone = True
