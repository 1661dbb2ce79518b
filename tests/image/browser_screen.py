"""A first box sends a picture to a browser."""

from boxes import browse
from continuing import PASSWORD
from engineer import choose, dialog, write
from first_box import FirstBox
from lab import Lab
from one_box import ADDRESS
from pc import IMAGE, LIMIT_S
from tablet import Tablet
from tv import make_magenta


def test_a_preset_switches_a_browser_screen(lab: Lab) -> None:
    site = FirstBox(lab, "gateway", IMAGE)
    site.upload(site.add_source(type="files", name="Menu"), "menu.png", make_magenta(lab.dir / "menu.png").read_bytes())
    with browse(lab, site.laptop) as admin, Tablet(site, lab.host("tablet")) as tablet:
        admin.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        admin.open(f"https://{ADDRESS}:9755/#devices")
        write(admin, "Username", "admin", "Tab", PASSWORD, "Enter")
        admin.wait_status("live")
        admin.press("Add a device")
        admin.press("Browser screen")
        admin.keys("Patio", "Enter")
        tablet.open_link(admin.wait("the link", lambda: admin.text(".screen-link")))
        admin.keys("Escape")

        admin.tab("salvos")
        with dialog(admin, "New preset"):
            admin.keys("Lunch")
            choose(admin, "Menu")
            admin.press("Patio")
        admin.tab("screens")
        admin.press("Lunch")
        tablet.wait_magenta("preset")


test_a_preset_switches_a_browser_screen.limit_s = 3 * LIMIT_S
test_a_preset_switches_a_browser_screen.alone = True
