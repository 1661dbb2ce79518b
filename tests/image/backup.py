"""A downloaded backup brings a site of one box back on a spare, under the real units and their sandboxes."""

from backup_page import SUBMIT, check_backup, choose_backup, saved_backup, start_download
from boxes import Admin, browse
from case import equal
from continuing import PASSWORD
from engineer import write
from first_box import FirstBox
from lab import Lab
from one_box import ADDRESS
from pc import IMAGE, LIMIT_S, Pc
from tv import Picture, make_magenta

SPARE_CODE = "4TFB-7KQ2-M9XD"


def sign_in(admin: Admin) -> None:
    write(admin, "Username", "admin", "Tab", PASSWORD, "Enter")
    admin.wait_status("live")


def test_a_spare_continues_the_site_and_shows_its_uploads(lab: Lab) -> None:
    site = FirstBox(lab, "backup-old", IMAGE)
    menu = site.add_source(type="files", name="Menu")
    site.upload(menu, "menu.png", make_magenta(lab.dir / "menu.png").read_bytes())
    site.api.call("PUT", "/rooms/Terrace", {"screens": [site.id]})
    site.api.call("POST", "/switch", {"screens": [site.id], "source": menu})
    site.pc.wait_tv("menu", Picture.is_magenta)
    with browse(lab, site.laptop) as admin:
        admin.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        admin.open(f"https://{ADDRESS}:9755/")
        sign_in(admin)
        start_download(admin, lab.dir / "downloads", PASSWORD)
        admin.wait_answer("Backup sent")
        backup = saved_backup(lab.dir / "downloads")

        site.pc.cut_power()
        spare = site.boot(Pc(lab, "backup-spare", 2), SPARE_CODE)
        check_backup(admin, spare, backup)
        admin.wait("the request for the password", lambda: admin.run("return document.activeElement.id") == "password")
        admin.keys(PASSWORD, "Enter")
        admin.wait_text("#summary", "the web UI asks for it again")
        admin.submit_setup("#sign-in:not([hidden])")
        sign_in(admin)
        site.stop_test_pattern()
        admin.adopt_new_first_box(SPARE_CODE)
        admin.wait_text(".lost-uploads", "A downloaded backup has them")
        choose_backup(admin, backup)
        admin.wait_text(".restore-plan", "Lost: menu.png")
        admin.press(SUBMIT)
        admin.wait_answer("Restored 1 file")
    site.pc.wait_tv("menu", Picture.is_magenta)
    site.sign_in(spare)
    new_box = site.state()["boxes"]["adopted"][0]["id"]
    equal(site.api.call("GET", "/rooms/Terrace")["screens"], [new_box], "the room's screens")
    equal(site.ssh("systemctl --failed --no-legend"), "", "failed units")


test_a_spare_continues_the_site_and_shows_its_uploads.limit_s = 3 * LIMIT_S
test_a_spare_continues_the_site_and_shows_its_uploads.alone = True
