"""The image that is built with WEB=1 shows a web page, and limits its memory."""

import datetime
import json

import case
from first_box import FirstBox
from lab import Lab
from pc import IMAGE, LIMIT_S
from page_servers import Site, painted
from tv import Picture

WEB_IMAGE = IMAGE.parent / "web/yoke.img"
COMPRESSED_MAX_BYTES = 800_000_000
PAGE = painted(
    "magenta",
    """<script>const all = [];
setInterval(async () => (await fetch("/grow")).ok && all.push(new Uint8Array(1 << 26).fill(1)), 1000)</script>""",
)
SERVICES = "systemctl show -P MainPID 'yoke-agent@*' 'yoke-screen@*' yoke-box"


def use_all_memory(site: FirstBox, server: Site) -> None:
    """Typed arrays are outside the script heap, so only the unit's limit stops the page. It then hangs, or is
    killed."""
    before, loads = site.ssh(SERVICES), server.count("/")
    server.routes["/grow"] = ""
    site.pc.wait("reports the page", lambda: '"page-failed"' in json.dumps(site.state()["sources"]), pause_s=3)
    del server.routes["/grow"]
    peak = int(site.ssh("cat /sys/fs/cgroup/system.slice/yoke-web@*/memory.peak"))
    case.equal(round(peak / 2**30, 1), 1, "the browser's peak memory in GiB")
    site.pc.wait("loads the page again", lambda: server.count("/") > loads, pause_s=1)
    site.pc.wait("clears the fault", lambda: '"page-failed"' not in json.dumps(site.state()["sources"]), pause_s=3)
    site.pc.wait_tv("page-again", Picture.is_magenta)
    case.equal(site.ssh(SERVICES), before, "the other services")


def test_a_box_shows_a_web_page(lab: Lab) -> None:
    if not WEB_IMAGE.exists():
        raise case.Skip("there is no image with web pages; run make image WEB=1")
    size = WEB_IMAGE.with_name("yoke.img.gz").stat().st_size
    print(f"{size / 1e6:.0f} MB")
    case.true(size <= COMPRESSED_MAX_BYTES, "the compressed image is too large")
    with next(WEB_IMAGE.parent.glob("yoke-*.update")).open("rb") as update:
        case.true(b"\nwith yoke-web\n" in update.read(1024), "the update's manifest names the package")

    site, server = FirstBox(lab, "web", WEB_IMAGE), Site(lab.host("server"), {"/": PAGE})
    case.true(datetime.date.fromisoformat(site.box.call("GET", "")["browser_built"]).year >= 2025, "the browser's date")
    source = site.add_source(type="page", name="Board", url=server.url)
    site.api.call("POST", "/switch", {"screens": [site.id], "source": source})
    site.pc.wait_tv("page", Picture.is_magenta)
    case.equal(
        site.ssh("lsblk --noheadings --raw --output SIZE /dev/sda[1-3]").split(),
        ["256M", "1G", "1G"],
        "EFI and root partitions",
    )
    use_all_memory(site, server)


test_a_box_shows_a_web_page.limit_s = 3 * LIMIT_S
test_a_box_shows_a_web_page.alone = True
