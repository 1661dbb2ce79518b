"""Folders with a .playlist.json."""

import datetime
import json
import os
import pathlib
import time
import zoneinfo

import case
from file_source import FileSource, expect_runs, ffmpeg, image
from lab import Lab


def make_folder(lab: Lab, *colours: str) -> pathlib.Path:
    folder = lab.dir / "media"
    folder.mkdir()
    for colour in colours:
        (folder / colour).write_bytes(image(colour))
    return folder


def save(folder: pathlib.Path, *rows: str | dict[str, object], **members: object) -> None:
    (folder / ".new").write_text(
        json.dumps(
            {"revision": 1, "files": [{"file": row} if isinstance(row, str) else row for row in rows], **members}
        )
    )
    (folder / ".new").rename(folder / ".playlist.json")


def test_the_list_gives_order_and_times(lab: Lab) -> None:
    folder = make_folder(lab, "red", "lime", "blue", "white", "yellow")
    save(
        folder,
        {"file": "red", "name": "Menu", "seconds": 2},
        {"file": "blue", "name": "Menu", "seconds": None, "until": 0},
        {"file": "white", "until": 1},
        {"file": "lime", "until": 253402387200, "bytes": 5},
    )
    with FileSource(folder, "seconds=1") as source:
        expect_runs(source.colours(7), [("red", 2), ("blue", 1), ("lime", 1), ("red", 2)], "the loop")
        source.wait_healthy()


@case.light
def test_an_unknown_member_is_logged_once(lab: Lab) -> None:
    folder, path = make_folder(lab, "red", "blue"), lab.dir / "log"
    save(folder, {"file": "blue", "bytes": 5}, v=1)
    with path.open("w") as log, FileSource(folder, log=log) as source:
        source.wait_colour("blue")
        save(
            folder,
            {"file": "red", "first-day": "2999-01-01", "a\nb": 1},
            {"file": "blue", "until": 1, "first-day": None},
            timezone="UTC",
        )
        source.wait_colour("red")
        source.recording(source.times[-1] - source.times[0] + 1.5)
    case.equal(
        [line.removeprefix(".playlist.json: ") for line in path.read_text().splitlines() if "member" in line],
        [
            'the unknown member "revision" is ignored',
            'the unknown member "timezone" is ignored; did you mean "time_zone"?',
            'entry 1: the unknown member "first-day" is ignored; did you mean "first_day"?',
            'entry 1: the unknown member "a\\nb" is ignored',
        ],
        "the log",
    )


@case.light
def test_only_a_change_to_the_current_item_ends_it(lab: Lab) -> None:
    folder = make_folder(lab, "red", "lime", "blue", "white", "yellow")
    save(folder, "red", "white")
    with FileSource(folder, "seconds=3600") as source:
        source.wait_colour("red")
        save(folder, "white", {"file": "red", "name": "Renamed"}, "lime", {"file": "missing", "name": "Café.png"})
        source.wait_status("sending", "skipped Café.png: ")
        case.equal(
            [colour for colour, _ in source.colours(source.times[-1] - source.times[0] + 1)],
            ["red"],
            "after reordering",
        )
        save(folder, "white", "blue", "lime", "yellow")
        source.wait_colour("blue")  # replaced
        save(folder, "white", "lime", "yellow")
        source.wait_colour("lime")  # removed
        until = int(time.time()) + 4
        save(folder, "white", {"file": "lime", "until": until}, "yellow")
        source.wait_colour("yellow")
        case.true(time.time() >= until, "it played until it expired")
        save(folder, "white", {"file": "yellow", "seconds": 1})
        source.wait_colour("white")
        case.equal(
            [colour for colour, _ in source.colours()], ["red", "blue", "lime", "yellow", "white"], "all that was shown"
        )


@case.light
def test_a_list_with_nothing_to_play_names_the_cause(lab: Lab) -> None:
    folder = make_folder(lab, "red")
    (folder / "0001").write_bytes(b"%PDF-1.7")
    with FileSource(folder) as source:
        for rows, *words in (
            ([], "folder-empty", "the playlist is empty"),
            ([{"file": "red", "until": 1}], "folder-empty", "have expired"),
            (
                [{"file": "red", "until": 1}, {"file": "0001", "name": "Menu.pdf"}],
                "folder-empty",
                "Menu.pdf: the PDF is incomplete",
            ),
            (["red", "../media/red"], "file-unreadable", 'entry 2: "file"'),
            (["red", "red"], "listed twice"),
            ([{"file": "red", "seconds": "8"}], 'entry 1: "seconds"'),
            ([{"file": "red", "until": 1800000000000}], 'entry 1: "until"'),
            ([{"file": "red", "hours": "7am"}], 'entry 1: hours: invalid value "7am"'),
            (["red"] * 1001, "at most 1000 entries"),
        ):
            save(folder, *rows)
            source.wait_status("waiting", *words)
        (folder / ".playlist.json").write_text('{"files":\n[')
        source.wait_status("file-unreadable", ".playlist.json: line 2")
        (folder / ".playlist.json").write_text('{"files": [{"file": "red"}]}\r\n', encoding="utf-8-sig")
        source.wait_healthy()
        (folder / ".playlist.json").unlink()
        source.wait_status("sending", "file-skipped", "media/0001")


@case.light
def test_a_paused_file_is_left_out(lab: Lab) -> None:
    folder = make_folder(lab, "red", "lime")
    save(folder, {"file": "red", "paused": True}, {"file": "lime", "paused": False})
    with FileSource(folder, "seconds=3600") as source:
        source.wait_colour("lime")
        save(folder, {"file": "red", "paused": True}, {"file": "lime", "paused": True})
        source.wait_status("sending ok", "off-hours")
        source.wait_colour("black")
        save(folder, {"file": "red"}, {"file": "lime", "paused": True})
        source.wait_colour("red")
        case.equal([colour for colour, _ in source.colours()], ["lime", "black", "red"], "all that was shown")


@case.light
def test_hours_follow_the_zone_and_leave_black(lab: Lab) -> None:
    folder = make_folder(lab, "red", "lime")
    now = datetime.datetime.now(zoneinfo.ZoneInfo("Asia/Tokyo"))
    hour = datetime.timedelta(hours=1)
    rows: list[dict[str, object]] = [
        {"file": "red", "hours": f"{now - hour:%H:%M}-{now + hour:%H:%M}"},
        {"file": "lime", "first_day": "2099-01-01"},
    ]
    save(folder, *rows, time_zone="Europe/London")
    with FileSource(folder, "seconds=3600") as source:
        source.wait_status("sending ok", "off-hours")
        source.wait_colour("black")
        change = int(time.time()) + 4
        save(folder, *rows, utc_offsets=[[0, 0], [change, 9 * 3600]])
        source.wait_colour("red")
        case.true(time.time() >= change, "it waited for the change of the clock")
        save(folder, *rows, time_zone="Asia/Tokyo")
        source.wait_healthy()
        save(folder, *rows, time_zone="America/New_York")
        source.wait_colour("black")
        case.equal([colour for colour, _ in source.colours()], ["black", "red", "black"], "all that was shown")
        case.equal({status[1] for status in source.statuses}, {"ok"}, "the faults")
        save(folder, *rows, time_zone="Tokyo")
        source.wait_status("file-unreadable", 'time_zone: "Tokyo" is unknown')


@case.light
def test_an_unknown_tz_stops_only_a_list_that_depends_on_it(lab: Lab) -> None:
    folder = make_folder(lab, "red", "lime")
    save(folder, "red")
    with FileSource(folder, env={**os.environ, "TZ": "America/Chicgo"}) as source:
        source.wait_colour("red")
        for times in (
            {"hours": "07:00-11:30"},
            {"days": ["sat"]},
            {"first_day": "2020-01-01"},
            {"last_day": "2099-01-01"},
        ):
            save(folder, "red", {"file": "lime", **times})
            source.wait_status("file-unreadable", 'entry 2 has times, but TZ "America/Chicgo" is unknown')
            save(folder, "red", {"file": "lime", **times}, time_zone="America/Chicago")
            source.wait_healthy()


def test_an_empty_source_shows_its_first_menu_upright_and_sharp(lab: Lab) -> None:
    folder = make_folder(lab)
    stripes = b"\0\xff" * 540 * 1920  # one pixel wide, so any scaling blurs them
    with FileSource(folder, f"max_pixels={1920 * 1080}", size="auto", rate="auto", kbits="auto") as source:
        source.wait_status("folder-empty")
        (folder / "0001").write_bytes(ffmpeg("-i - -c:v png -f image2pipe", data=b"P5\n1080 1920\n255\n" + stripes))
        save(folder, "0001")
        recording = source.recording(1)
    _, size, _, pixels = ffmpeg("-f mpegts -i - -ss 0.5 -frames:v 1 -c:v pgm -f image2pipe", data=recording).split(
        b"\n", 3
    )
    case.equal(size, b"1080 1920", "size of the stream")
    error = sum(abs(a - b) for a, b in zip(pixels, stripes, strict=True)) / len(stripes)
    case.true(error < 3, f"mean error of {error} levels")
