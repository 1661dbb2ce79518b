"""Uploads to a box, checked and played by the real encoder."""

import api
import case
import uploads
from box_host import adopted_box
from file_source import FileSource, ffmpeg, image, solid
from lab import BUILD, Lab


@case.light
def test_only_complete_and_playable_uploads_change_the_picture(lab: Lab) -> None:
    if not (BUILD / "yoke-encoder").exists():
        raise case.Skip("yoke-encoder is not built; run make encoder")
    control, box = adopted_box(lab, BUILD / "yoke-encoder")
    menu = uploads.FileSource(api.Client(control.host, api.token(control)), box)
    box.systemd.unit(f"yoke-agent@{menu.id}.service").stop()  # the test records an encoder of its own
    video = ffmpeg(f"{solid('blue', 2)} -c:v libx264", lab.dir / "blue.mp4").read_bytes()
    menu.upload("-rf.png", image("red"))
    with FileSource(box.media / menu.id, "seconds=3600") as source:
        source.wait_colour("red")
        for data in (b"%PDF-1.7\n", video[: len(video) // 2], b"ffconcat version 1.0\nfile other\n"):
            case.equal(menu.upload("-rf.png", data, 409)["reason"], "unplayable", data[:20])
        menu.put(menu.begin("advert.mp4", len(video))["id"], 0, video[:100])
        replaced = menu.upload("-rf.png", image("lime"))["id"]
        source.wait_colour("lime")
        advert = menu.upload("advert.mp4", video)["id"]
        files = menu.call("PUT", f"/files/{replaced}", {"last_day": "2020-01-01"})["files"]
        source.wait_colour("blue")
        case.equal([colour for colour, _ in source.colours()], ["red", "lime", "blue"], "all that was shown")
        source.wait_healthy()
    case.equal(
        [(file["kind"], file["width"], file["height"], file["duration_ms"]) for file in files],
        [("image", 64, 36, None), ("video", 64, 36, 2000)],
        "what the box has found",
    )
    case.equal(menu.call("GET", f"/files/{advert}/picture")[:3], b"\xff\xd8\xff", "the thumbnail")
