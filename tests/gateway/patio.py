"""A site with the browser screen "patio", its sources, and a listener to its announcements."""

import itertools
import re
import sys
from collections.abc import Set

import case
import viewer
from file_source import ffmpeg
from gateway import Gateway
from lab import BUILD, wait_for
from screen import PORT, Source, make_displays_private, make_picture
from transport import Sender

BAR = (0.5, 0.8)  # white in every other frame of make_picture
CLOSED, HIDDEN, STALLED, SLOW = ({f"browser-{state}"} for state in ("closed", "hidden", "stalled", "slow"))
CAUTIONS = CLOSED | HIDDEN | STALLED | SLOW
MUTED = {"browser-sound-blocked"}


def in_browsers(*kinds):
    """Makes a test for each browser of a function (patio, tablet). The link is not open yet."""

    def add_tests(steps):
        for kind in kinds:

            def test(lab, kind=kind):
                patio = Patio(lab)
                with kind(lab, lab.host("tablet")) as tablet:
                    steps(patio, tablet)

            test.__module__ = steps.__module__
            setattr(sys.modules[steps.__module__], f"test_{steps.__name__}_in_{kind.__name__.lower()}", test)
        return steps

    return add_tests


in_both_browsers = in_browsers(viewer.Chromium, viewer.Firefox)
in_all_browsers = in_browsers(viewer.Chromium, viewer.Firefox, viewer.WebKit)


def wait_moving(tablet, colour):
    """Returns the colours that were shown meanwhile."""
    seen = tablet.wait_colour(colour)
    for bar in ("white", colour) * 2:
        tablet.wait_colour(bar, *BAR)
        seen.add(tablet.screenshot().colour())
    return seen


def video(tablet, expression):
    return tablet.run(f"const video = document.getElementById('video'); return {expression}")


def is_audible(tablet):
    """Only Chromium shows whether it has decoded sound."""
    has_sound = (
        "video.audioTracks.length > 0"
        if isinstance(tablet, viewer.WebKit)
        else "video.mozHasAudio || video.webkitAudioDecodedByteCount > 0"
    )
    return video(tablet, f"!video.paused && !video.muted && video.volume > 0 && ({has_sound})")


def seal_of(source):
    """None for a plain source."""
    return source.status()["self"]["media"].get("seal")


def codes_of(announcement):
    return {*announcement.get("faults", ()), *announcement.get("warnings", ())}


class Patio:
    ignores_slow = True  # a busy machine makes any browser slow

    def __init__(self, lab):
        case.need_program("ffmpeg")
        make_displays_private()
        self.lab = lab
        self.observer = case.observe(lab)
        self.studio = lab.host("studio")
        self.gateway = Gateway(lab.host("box"))
        self.screen = self.gateway.screen("patio", name="Patio <b>TV")
        self.groups = (f"239.10.3.{number}" for number in itertools.count(1))

    # ---- sources

    def encode(self, name, source, env=None, **members):
        """With yoke's own encoder."""
        if not (BUILD / "yoke-encoder").exists():
            raise case.Skip("yoke-encoder is not built; run make encoder")
        driver = {"type": "igmp", "interface": "eth0", "source": source, "size": "320x180", **members}
        encoder = case.encoder(
            self.lab, name, self.studio, media={"group": next(self.groups), "port": PORT}, driver=driver, start=False
        )
        encoder.start(env=env).wait_state("active")
        return encoder

    def film(self, colour, **members):
        """Moving video with a tone. Like the image, the source is named after its colour."""
        return self.encode(colour, f"file:{make_picture(self.lab.dir / f'{colour}.ts', colour)}", cache_mb=0, **members)

    def image(self, colour, size="320x180", filters=""):
        path = ffmpeg(f"-f lavfi -i color={colour}:s={size}{filters} -frames:v 1", self.lab.dir / f"{colour}.png")
        return self.encode(colour, f"file:{path}", size=size)

    def desktop(self, colour, size="320x180", **members):
        """Returns a function that paints it in another colour."""
        for program in ("Xvfb", "xsetroot"):
            case.need_program(program)
        server = self.studio.spawn(
            "Xvfb", ["Xvfb", "-displayfd", 1, "-ac", "-noreset", "-nolisten", "tcp", "-screen", 0, f"{size}x24"]
        )
        display = ":" + server.wait_until("the X server", lambda: re.search(r"^\d+$", server.log(), re.MULTILINE))[0]

        def paint(colour):
            self.studio.run(["xsetroot", "-display", display, "-solid", colour])

        paint(colour)
        self.encode("desktop", "desktop", {"DISPLAY": display}, size=size, **members)
        return paint

    def announce(self, name):
        """A third-party encoder, which ignores requests for keyframes and repairs. Returns its group."""
        group = next(self.groups)
        case.encoder(self.lab, name, self.studio, media={"group": group, "port": PORT})
        return group

    def loop(self, name, path):
        """Such an encoder that repeats a file."""
        return Source(self.lab, self.announce(name), path)

    def tune(self, name="tuner"):
        """Switches to such an encoder. Returns a function that makes it send a stream of transport.py."""
        group, sender = self.announce(name), Sender(self.lab)
        self.switch(name)
        wait_for("the screen has joined", lambda: self.lab.forwards(group, self.screen.host))
        return lambda stream: sender.send(stream, group)

    # ---- commands and status

    def switch(self, source, node="patio"):
        case.pair(self.screen, node, source, wait="applied")

    def set(self, *settings):
        case.exits(self.screen.yoke("set", "patio", *settings), 0, f"set {settings}")

    def watch(self, tablet, colour):
        """Shows the moving source of that name, with sound."""
        self.switch(colour)
        self.open(tablet)
        self.wait_playing(tablet, colour)

    def open(self, tablet):
        tablet.open("about:blank")  # an open page would reload itself only after the command has returned
        tablet.open(self.screen.link)
        tablet.wait_state("connected")
        tablet.keys("Enter")

    def announced(self, since=0, node="patio"):
        return [heard.frame["body"] for heard in self.observer.select("ann", node, since=since)]

    def codes(self, announcement: dict) -> Set[str]:
        codes = codes_of(announcement)
        return codes - SLOW if self.ignores_slow and "browser-slow" in codes else codes

    def codes_since(self, mark):
        return set().union(*map(self.codes, self.announced(mark)))

    def wait(self, what, check, node="patio"):
        """Returns a new announcement that passes the check."""
        mark = self.observer.mark()
        return wait_for(
            f"{node} announces {what}",
            lambda: next(filter(check, self.announced(mark, node)), None),
            explain=lambda: self.announced(node=node)[-1:],
        )

    def wait_active(self, codes=frozenset(), node="patio"):
        return self.wait(
            f"active, with {set(codes) or 'no fault'}",
            lambda body: body["state"] == "active" and self.codes(body) == codes,
            node,
        )

    def wait_fault(self, code, node="patio"):
        return self.wait(code, lambda body: code in codes_of(body), node)

    def expect_lasting(self, codes):
        """For longer than the fallback waits."""
        self.wait_active(codes)
        mark = self.observer.mark()
        wait_for("more announcements", lambda: len(self.announced(mark)) >= 6)
        case.equal(
            [body for body in self.announced(mark) if self.codes(body) != codes], [], f"announcements without {codes}"
        )

    def wait_playing(self, tablet, colour):
        seen = wait_moving(tablet, colour)
        self.wait_active()
        return seen

    def expect_why(self, *texts, node="patio"):
        wait_for(
            f"{texts} from yoke why",
            lambda: all(map(" ".join(self.screen.yoke("why", node).out.split()).__contains__, texts)),
            explain=lambda: self.screen.yoke("why", node),
        )
