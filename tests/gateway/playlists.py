"""A source whose items differ in size, profile, parameter sets and sound."""

import case
import viewer
from file_source import X264, ffmpeg
from lab import Lab
from patio import Patio, in_all_browsers, is_audible, video
from reader import Reader
from screen import PORT

SPS, PPS = 7, 8
COLOURS = ("red", "yellow", "blue", "lime")


def play_folder(patio: Patio) -> None:
    folder = patio.lab.dir / "adverts"
    folder.mkdir()
    ffmpeg(f"-f lavfi -i color=red:s=160x90:r=10 -f lavfi -i sine -t 3 {X264}", folder / "1.mp4")
    ffmpeg("-f lavfi -i color=yellow:s=160x90 -frames:v 1", folder / "2.png")
    ffmpeg(f"-f lavfi -i color=blue:s=256x144:r=10 -t 3 {X264}", folder / "3.mp4")
    ffmpeg("-f lavfi -i color=lime:s=180x320 -frames:v 1", folder / "4.png")
    driver = {"type": "igmp", "interface": "eth0", "source": f"file:{folder}", "seconds": 3}
    case.encoder(
        patio.lab, "adverts", patio.studio, media={"group": next(patio.groups), "port": PORT}, driver=driver
    ).wait_state("active")
    patio.switch("adverts")


def parameter_sets(fragment: bytes) -> list[bytes]:
    units, rest = [], fragment[fragment.index(b"mdat") + 4 :]
    while rest:
        end = 4 + int.from_bytes(rest[:4], "big")
        units.append(rest[4:end])
        rest = rest[end:]
    return [unit for unit in units if unit[0] & 31 in (SPS, PPS)]


def test_each_change_of_parameter_sets_brings_one_header(lab: Lab) -> None:
    patio = Patio(lab)
    play_folder(patio)
    headers, sequences, times = [], 0, []
    for kind, value, data in Reader(lab.host("tablet"), patio.screen).records():
        sequences += kind == "V"
        if kind in "VH":
            case.true(headers[-1:] != [data], "a header is not repeated")
            headers.append(data)
        if kind == "K":
            case.equal(
                [unit in headers[-1] for unit in parameter_sets(data)],
                [True, True],
                "the header has the keyframe's SPS and PPS",
            )
            times.append(value)
        if len(headers) > 2 * len(COLOURS):
            break
    case.equal((sequences, times), (1, sorted(times)), "one sequence on one timeline")


@in_all_browsers
def items_follow_each_other_in_one_buffer(patio: Patio, tablet: viewer.Viewer) -> None:
    play_folder(patio)
    patio.open(tablet)
    tablet.wait_colour("lime")
    source = video(tablet, "video.src")
    for colour in COLOURS:
        case.true("black" not in tablet.wait_colour(colour), f"no black before {colour}")
    case.equal((video(tablet, "video.src"), is_audible(tablet)), (source, True), "the media source and the sound")
    patio.wait_active()
