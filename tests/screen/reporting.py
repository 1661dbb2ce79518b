"""The self-test of yoke report, with the real player."""

import shutil

from case import equal, true
from defaults import pair_with_red, wait_stream
from lab import BUILD, Lab
from screen import Screen


def test_a_sample_is_decoded_without_a_window_beside_a_playing_screen(lab: Lab) -> None:
    screen = Screen(lab, has_agent=True)
    _, decoder = pair_with_red(lab, screen)
    wait_stream(decoder, "no-device")
    screen.eye.wait("red")
    changes = len(screen.eye.changes)
    etc = lab.dir / "etc"
    (etc / "yoke").mkdir(parents=True)
    (etc / "passwd").write_text("yoke-screen:x:65534:65534::/:/bin/false\n")
    shutil.copy(decoder.config_file, etc / f"yoke/{screen.node}.json")
    shutil.copytree("/etc/alternatives", etc / "alternatives", symlinks=True)  # some of mpv's libraries
    screen.host.run(["mount", "--bind", etc, "/etc"])
    text = screen.host.call(
        [shutil.copy(BUILD / "yoke", screen.folder), "report"], env={"DISPLAY": screen.display}
    ).stdout
    for fact in (
        'playing, decoder "software", sound "no-device"',
        "decoder: software",
        "sound: none",
        "no window was opened",
    ):
        true(fact in text, f"{fact!r} is missing: {text}")
    equal(screen.eye.changes[changes:], [], "changes of the picture")
