"""Screens of 0.5.0 on a Laptop source."""

import sys

import case
import viewer
from case import equal, exits
from gateway import Gateway
from lab import BUILD, ROOT, Lab
from old_nodes import released_yoke
from presenter import slide
from screen import Screen
from shared_features import expect_no_drops, run_tool

sys.path.append(str(ROOT / "tests/present"))
from meeting import Meeting


class PlainMeeting(Meeting):
    """A browser screen before 0.10.0 cannot show an encrypted source."""

    def add_source(self, name, group, **members):
        return super().add_source(name, group, **members, encrypt=False)


def test_old_screens_show_a_presentation_and_are_healthy_without_one(lab: Lab) -> None:
    old_yoke, meeting, host = released_yoke(lab, "0.5.0"), PlainMeeting(lab), lab.host("old")
    host.run(["mount", "--bind", old_yoke.parent, BUILD])

    class OldScreen(Screen):
        node, programs = "tv", old_yoke.parent

    tv = OldScreen(lab, has_agent=True, host=host, options=["hwdec=no"])
    screens = [
        case.decoder(lab, "tv", host, driver={"type": "igmp", "interface": "eth0", "player": "screen"}),
        Gateway(host).screen("tablet"),
    ]
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:

        def expect(colour: str, *warnings: str) -> None:
            tv.eye.wait(colour)
            tablet.wait_colour(colour)
            for screen in screens:
                meeting.wait_healthy(screen.id, warnings)
            equal(
                {node["verdict"] for node in exits(run_tool(old_yoke, screens[0], "list"), 0, "list").json()},
                {None},
                "the old tool's verdicts",
            )

        tablet.open(screens[1].link)
        tablet.wait_state("connected")
        tablet.keys("Enter")
        for screen in screens:
            meeting.set_up(screen.id, "laptop", "menu")
            equal(screen.status()["version"], "0.5.0", f"the version of {screen.id}")
        expect("blue", "no-presenter")
        presenter = meeting.presenter(sound=True).play(slide("red", "640x360"))
        expect("red")
        presenter.stop()
        expect("blue", "no-presenter")
    equal(
        [row for row in meeting.control.call("GET", "/log")["rows"] if row["what"] == "problem"],
        [],
        "problems in the log",
    )
    expect_no_drops(meeting.source, *screens)
