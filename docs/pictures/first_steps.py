"""Takes the pictures of an admin's first steps, with a real box service and encoder."""

import base64
import pathlib

import channels
from avahi import start_avahi
from box_host import BoxHost
from box_sources import add, field
from browser import ELEMENT
from content import choose_files
from engineer import write
from file_source import ffmpeg
from lab import BUILD, Lab
from venue import Venue

SIZE = (1100, 560)
POSTERS = {"Happy hour": channels.menu, "Live music": channels.music, "Match day": channels.football}


def draw_poster(folder: pathlib.Path, name: str) -> pathlib.Path:
    drawing, poster = folder / "poster.svg", folder / f"{name}.png"
    drawing.write_text(channels.frame(POSTERS[name], 0, 1920, 1080), encoding="utf-8")
    ffmpeg(f"-i '{drawing}'", poster)
    return poster


def take(folder: pathlib.Path) -> None:
    with Lab() as lab:
        venue, box = Venue(lab, {}, []), BoxHost(lab, encoder=BUILD / "yoke-encoder")
        for host in (venue.control.host, box.host):
            start_avahi(host)
        box.boot().pretend_gateway()
        with venue.page("admin", size=SIZE) as admin:

            def save(name: str, selector: str = "dialog[open]") -> None:
                admin.settle()
                part = admin.run("return document.querySelector(arguments[0])", selector)[ELEMENT]
                (folder / f"first-{name}.png").write_bytes(
                    base64.b64decode(admin.command("GET", f"/element/{part}/screenshot"))
                )

            admin.media(prefers_color_scheme="light", prefers_reduced_motion="reduce")
            admin.tab("devices")
            admin.press("Enter code")
            for name, text in (("code", box.code), ("name", "Bar TV"), ("room", "Bar")):
                write(admin, f"#adopt-{name}", text)
            save("box")
            admin.keys("Enter")
            admin.wait_answer("Done Adopted Bar TV")

            add(admin, "Images and videos")
            write(admin, field("name"), "Offers", "Enter")
            admin.wait_text("#tab-content", "No files yet")
            choose_files(admin, *(draw_poster(lab.dir, name) for name in POSTERS))
            admin.wait("thumbnails", lambda: len(admin.texts(".file-picture img")) == len(POSTERS))
            admin.wait("that the source plays", lambda: "problem" not in admin.text("body"))
            save("uploads", "body")

            admin.resize((1100, 900))
            admin.tab("devices")
            add(admin, "Browser screen")
            write(admin, field("name"), "Patio", "Enter")
            admin.wait("the link", lambda: admin.text(".screen-link"))
            save("browser-screen")
