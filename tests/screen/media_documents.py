"""A file source plays PDF, HEIC and AVIF, and refuses those that it cannot draw while other files play on."""

import base64
import io
import os
import pathlib
import signal
import struct
import subprocess
import zipfile

import case
import documents
from documents import filled, pdf
from file_source import FileSource, colour_name, expect_runs, ffmpeg, image, pixel, solid
from lab import Lab
from media_images import card, expect, shown, write
from probes import Prober

RED, LIME, BLUE = "1 0 0", "0 1 0", "0 0 1"
FLAT = filled(LIME, "/MediaBox[0 0 320 0]")  # a page that cannot be drawn
# Red on the left and blue on the right, from heif-enc
HEIC = base64.b64decode("""
AAAAHGZ0eXBoZWljAAAAAG1pZjFoZWljbWlhZgAAAUJtZXRhAAAAAAAAACFoZGxyAAAAAAAAAABwaWN0AAAAAAAAAAAAAAAAAAAAAA5waXRtAAAAAAABAAAA
Imlsb2MAAAAAREAAAQABAAAAAAFmAAEAAAAAAAAAMAAAACNpaW5mAAAAAAABAAAAFWluZmUCAAAAAAEAAGh2YzEAAAAAwmlwcnAAAACkaXBjbwAAAHhodmND
AQNwAAAAAAAAAAAAHvAA/P34+AAADwMgAAEAGEABDAH//wNwAAADAJAAAAMAAAMAHroCQCEAAQArQgEBA3AAAAMAkAAAAwAAAwAeoBAgSWW6kkprm4EBAwIA
AAMAAgAAAwACECIAAQAHRAHBcrAiQAAAABRpc3BlAAAAAAAAAIAAAABIAAAAEHBpeGkAAAAAAwgICAAAABZpcG1hAAAAAAAAAAEAAQOBAoMAAAA4bWRhdAAA
ACwoAa8ZgPd8hTf/+KGH/mta/6/BXita7//cdrX62zX/hxPRpwJ4IAzokADugA==""")


def make_folder(lab: Lab, files: dict[str, bytes]) -> pathlib.Path:
    folder = lab.dir / "media"
    folder.mkdir()
    for name, data in files.items():
        write(folder / name, data)
    return folder


def jpeg(colour: str) -> bytes:
    return bytes(ffmpeg(f"{solid(colour)} -frames:v 1 -f mjpeg"))


def test_each_page_is_shown_like_an_image(lab: Lab) -> None:
    menu = pdf(filled(RED), filled(LIME, "/MediaBox[0 0 7200 14400]/Rotate 90"), ("", documents.PAGE))
    folder = make_folder(lab, {"1.jpg": b"Content-Type: application/pdf\r\n\r\n" * 40 + menu, "2.png": image("blue")})
    with FileSource(folder, "seconds=2") as source:
        expect_runs(
            source.colours(11), [(colour, 2) for colour in ("red", "lime", "white", "blue", "red")], "the folder"
        )
        case.true(
            "poppler" not in pathlib.Path(f"/proc/{source.process.pid}/maps").read_text(),
            "the encoder has loaded Poppler",
        )


def test_a_single_pdf_loops_and_can_be_replaced(lab: Lab) -> None:
    path = write(lab.dir / "menu.pdf", pdf(filled(RED), filled(LIME)))
    with FileSource(path, "seconds=1", size="auto") as source:
        case.equal([colour for colour, _ in source.colours(5)][:3], ["red", "lime", "red"], "the pages")
        write(lab.dir / "new", pdf(filled(BLUE))).rename(path)
        source.wait_colour("blue")


def test_other_files_play_while_a_page_never_finishes(lab: Lab) -> None:
    folder = make_folder(lab, {"1.pdf": documents.endless(), "2.pdf": pdf(filled(RED)), "3.png": image("blue")})
    with FileSource(folder, "seconds=1") as source:
        source.wait_status("sending", "file-skipped", "1.pdf: drawing it takes longer than 10 s")
        case.true(len(source.colours()) >= 4, f"before the refusal, it showed {source.colours()}")
        write(folder / "1.pdf", documents.endless(filled(LIME)))
        source.wait_colour("lime")
        source.wait_status("sending", "file-skipped", "1.pdf: page 2: drawing it takes longer")
        source.wait_colour("blue")


def test_a_bad_page_costs_only_itself(lab: Lab) -> None:
    with FileSource(
        write(lab.dir / "menu.pdf", pdf(FLAT, filled(RED), FLAT, FLAT, filled(BLUE), FLAT)), "seconds=2"
    ) as source:
        source.wait_status("sending", "file-skipped", "menu.pdf: page 1 and others: ")
        first = len(source.statuses) - 1
        expect_runs(source.colours(9), [("red", 2), ("blue", 2)] * 2, "the good pages")
        case.equal(len({tuple(status) for status in source.statuses[first:]}), 1, "different statuses")


@case.light
def test_a_pdf_plays_while_any_page_does(lab: Lab) -> None:
    folder = make_folder(lab, {"1.pdf": pdf(FLAT, FLAT, FLAT)})
    with FileSource(folder, "seconds=1") as source:
        source.wait_status("no playable file", "1.pdf: page 1 and others: ")
        write(folder / "2.pdf", pdf(filled(RED), FLAT))
        source.wait_status("sending", "1.pdf: page 1 and others: ", "also skipped: part of 2.pdf")
        source.wait_colour("red")


def test_a_first_page_that_never_finishes_is_skipped(lab: Lab) -> None:
    with FileSource(write(lab.dir / "menu.pdf", documents.endless(after=(filled(BLUE),))), "seconds=1") as source:
        source.wait_status("sending", "file-skipped", "menu.pdf: page 1: drawing it takes longer")
        source.wait_colour("blue")
        before = source.proc("io", "rchar")
        source.recording(source.times[-1] - source.times[0] + 3)
        case.equal(source.proc("io", "rchar"), before, "bytes read while the only good page stays")


def test_heic_and_avif_are_shown(lab: Lab) -> None:
    frame = shown(write(lab.dir / "photo.jpg", HEIC))
    case.equal([colour_name(pixel(frame, x, 0.5)) for x in (0.1, 0.9)], ["red", "blue"], "the halves of a HEIC image")
    for depth in ("", "10"):
        expect(card(lab.dir / f"card{depth}.avif", f"-pix_fmt yuv444p{depth} -colorspace smpte170m -crf 5"))
    with FileSource(
        ffmpeg(f"{solid('red')} {solid('blue')} -lavfi concat -cpu-used 8", lab.dir / "moving.avif")
    ) as source:
        source.wait_colour("blue")


def test_a_missing_plugin_of_libheif_is_named(lab: Lab) -> None:
    if not any(pathlib.Path("/usr/lib").glob("*/libheif/plugins/libheif-libde265.so")):
        raise case.Skip("this libheif has no plugin for HEIC to hide; run it on Debian 13 or later")
    path = write(lab.dir / "photo", HEIC)
    with FileSource(path, env={**os.environ, "LIBHEIF_PLUGIN_PATH": str(lab.dir)}) as source:
        source.wait_status("waiting", "file-unreadable", "install libheif-plugin-libde265")
        ffmpeg(f"{solid('blue')} -frames:v 1 -cpu-used 8", lab.dir / "photo.avif").rename(path)
        source.wait_colour("blue")  # FFmpeg decodes an AVIF image without tiles


def large_avif(folder: pathlib.Path) -> pathlib.Path:
    return ffmpeg(
        "-f lavfi -i color=red:s=7680x5120 -frames:v 1 -pix_fmt yuv444p10le "
        "-still-picture 1 -usage realtime -cpu-used 8",
        folder / "large.avif",
    )


def test_libheif_is_not_asked_again_for_a_large_avif(lab: Lab) -> None:
    case.need_plain_build("the renderer's memory limit")
    (folder := lab.dir / "slides").mkdir()
    large_avif(folder)
    write(folder / "small.png", image("blue"))
    with FileSource(folder, "seconds=2") as source:
        source.wait_colour("red")
        renderer = int(subprocess.check_output(["pgrep", "-P", str(source.process.pid), "-x", "yoke-pages"]))
        os.kill(renderer, signal.SIGSTOP)
        try:
            for colour in ("blue", "red") * 2:  # the first turn may have been loaded already
                source.wait_colour(colour)
        finally:
            os.kill(renderer, signal.SIGCONT)


def test_an_avif_that_is_too_large_for_libheif_is_shown(lab: Lab) -> None:
    """It also exceeds the limit for video frames."""
    path = large_avif(lab.dir)
    case.equal(colour_name(pixel(shown(path), 0.5, 0.5)), "red", "its colour")
    prober = Prober(lab)
    case.equal(prober.file(path.read_bytes()), "image 7680x5120 0 ms", "as an upload")
    case.true("AVIF image is incomplete" in (found := prober.file(path.read_bytes()[:-20])), found)


@case.light
def test_a_bad_document_is_refused_with_its_cause(lab: Lab) -> None:
    prober, archive, photos = Prober(lab), io.BytesIO(), jpeg("red") + jpeg("blue") + jpeg("red")
    with zipfile.ZipFile(archive, "w") as slides:
        slides.writestr("ppt/media/image1.jpeg", photos)
    size = HEIC.index(b"ispe") + 8
    for data, cause in (
        (documents.locked(), "the PDF needs a password"),
        (pdf(*[filled(RED)] * 5000), "the PDF has more than 200 pages"),
        (pdf(filled(RED), filled(BLUE))[:-30], "the PDF is incomplete"),
        (HEIC[:size] + struct.pack(">II", 31623, 31623) + HEIC[size + 8 :], "70 megapixels"),
        (archive.getvalue(), "office document"),
        (b"Some other document\0" + photos, "unsupported format"),
    ):
        found = prober.file(data, "menu.mp4")
        case.true(cause in found, f"{found}, wanted {cause}")
    case.true(prober.file(photos, "camera.mjpg").startswith("video"), "raw MJPEG plays")
    case.equal(prober.file(pdf(filled(RED), filled(BLUE))), "image 320x180 0 ms", "a good PDF")
    prober.expect_picture("640x360", (255, 0, 0))


@case.light
def test_a_page_that_needs_too_much_memory_is_refused(lab: Lab) -> None:
    case.need_plain_build("the renderer's memory limit")
    found = Prober(lab).file(documents.greedy(jpeg("red"), filled(RED)), "menu.mp4")
    case.true("page 2: drawing it needs more than 512 MiB" in found, found)
