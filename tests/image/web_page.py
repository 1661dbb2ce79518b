"""The image that is built with WEB=1 shows a web page."""

import datetime

import case
from lab import Lab
from one_box import OneBox, adopt
from pc import IMAGE
from page_servers import Site, painted

WEB_IMAGE = IMAGE.parent / "web/yoke.img"
COMPRESSED_MAX_BYTES = 800_000_000


def test_a_box_shows_a_web_page(lab: Lab) -> None:
    if not WEB_IMAGE.exists():
        raise case.Skip("there is no image with web pages; run make image WEB=1")
    size = WEB_IMAGE.with_name("yoke.img.gz").stat().st_size
    print(f"{size / 1e6:.0f} MB")
    case.true(size <= COMPRESSED_MAX_BYTES, "the compressed image is too large")
    with next(WEB_IMAGE.parent.glob("yoke-*.update")).open("rb") as update:
        case.true(b"\nwith yoke-web\n" in update.read(1024), "the update's manifest names the package")

    site, server = OneBox(lab, "web", WEB_IMAGE), Site(lab.host("server"), {"/": painted("magenta")})
    site.start()
    site.pc.wait_tv("code", lambda tv: tv.code())
    adopt(site)
    case.true(datetime.date.fromisoformat(site.box.call("GET", "")["browser_built"]).year >= 2025, "the browser's date")
    source = site.box.call("POST", "/nodes", {"type": "page", "name": "Board", "url": server.url, "size": "320x180"})["node"]
    site.control.switch([site.box.box], source)
    site.wait_menu("page")
    case.equal(site.ssh("lsblk --noheadings --raw --output SIZE /dev/sda[1-3]").split(), ["256M", "1G", "1G"], "EFI and root partitions")
