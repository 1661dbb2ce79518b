"""A presenter's Wi-Fi is slow, or fails for a while."""

import contextlib
import signal
import time

import case
import laptop
import wifi
from browsers import presenting, wait_colour
from lab import wait_for
from meeting import CentreEye, Meeting

NOTE_TRACKS = """const real = MediaStreamTrack.prototype.stop;
    window.isCapturing = true;
    MediaStreamTrack.prototype.stop = function () { isCapturing = false; real.call(this); }"""
# The server gets each request to resume, but the page gets no answer until a function in `held` is called.
HOLD_RESUMES = """const real = api;
    window.held = [];
    window.api = async (...call) => {
      const answer = await real(...call);
      if (call[2]?.resume && !answer.error) await new Promise((resolve) => held.push(resolve));
      return answer;
    }"""


class Talk:
    """Anna's page has switched the TV from the blue menu to her red slide."""

    def __init__(self, meeting, tv, anna):
        self.meeting, self.control, self.tv, self.anna = meeting, meeting.control, tv, anna
        tv.eye.ended = True
        tv.eye = CentreEye(tv.folder)
        tv.eye.wait("red")
        anna.wait_bar("Presenting on Meeting tv")
        anna.run(NOTE_TRACKS)
        self.link = wifi.Link(anna.host)

    @contextlib.contextmanager
    def outage(self):
        with self.link.outage():
            self.anna.wait_bar("Reconnecting")
            wait_colour(self.tv, "black")
            yield

    def ends(self):
        """The reasons, oldest first."""
        rows = reversed(self.control.call("GET", "/log")["rows"])
        return [reason for row in rows if (reason := row.get("presentation", {}).get("reason"))]

    def check_over(self, notice):
        self.anna.wait_bar(notice)
        case.equal(self.anna.run("return isCapturing"), False, "the capture")
        wait_colour(self.tv, "blue")
        self.meeting.wait_idle()
        case.equal(len(self.tv.eye.times_of("red")), 1, "how often the slide has appeared")


@contextlib.contextmanager
def talking(lab, **options):
    meeting = Meeting(lab)
    tv = meeting.add_player(shows="menu")
    with presenting(meeting, "tv", **options) as anna:
        yield Talk(meeting, tv, anna)


def check_resuming(lab, **options):
    with talking(lab, **options) as talk:
        for colour in ("lime", "yellow"):
            with talk.outage():
                talk.anna.show(colour)
            wait_colour(talk.tv, colour)
            talk.anna.wait_bar("Presenting on Meeting tv")
        talk.anna.stop()
        wait_colour(talk.tv, "blue")
        case.equal(talk.ends(), ["silent", "silent", "stopped"], "the ends")


def test_chromium_resumes_twice_and_switches_back_at_stop(lab):
    check_resuming(lab)


def test_firefox_resumes_twice_and_switches_back_at_stop(lab):
    check_resuming(lab, browser=laptop.Firefox)


def test_resuming_takes_no_screen_back(lab):
    with talking(lab) as talk:
        with talk.outage():
            talk.control.switch(["tv"], "menu")
        talk.anna.wait_bar("Presenting, but no screen shows it")
        talk.meeting.wait_healthy("laptop")
        case.equal(talk.control.devices()["tv"]["shows"], "menu", "the TV's source")


def test_stop_holds_while_offline(lab):
    with talking(lab) as talk:
        with talk.outage():
            case.equal(talk.anna.text("#presenting button"), "Stop", "the bar's button")
            talk.anna.stop()
            talk.anna.wait_bar("You stopped it")
            case.equal(talk.anna.run("return isCapturing"), False, "the capture")
        talk.check_over("You stopped it")


def test_stop_holds_if_the_server_has_already_resumed(lab):
    with talking(lab) as talk:
        talk.anna.run(HOLD_RESUMES)
        with talk.outage():
            pass
        wait_for("the server's answer", lambda: talk.anna.run("return held.length"))
        talk.anna.stop()
        talk.anna.run("held.forEach((answer) => answer())")
        talk.check_over("You stopped it")
        talk.anna.stop()  # the button is now Close
        case.equal(talk.anna.bar(), "", "the bar")


def test_a_stop_by_somebody_else_is_final(lab):
    with talking(lab) as talk:
        with talk.outage():
            talk.control.call("DELETE", "/sources/laptop/presentation")
        talk.check_over("The presentation was stopped")


def test_a_long_outage_ends_it(lab):
    with talking(lab) as talk:
        with talk.outage():
            talk.anna.wait_bar("The connection to the server was lost")
        talk.check_over("Presentation ended")


def check_a_killed_browser(lab, meanwhile):
    with talking(lab) as talk:
        talk.anna.signal(signal.SIGKILL)
        talk.anna.session = None  # there is none left to close
        wait_colour(talk.tv, "black")
        meanwhile(talk.control)
        wait_colour(talk.tv, "blue")

        def switches():
            return [row for row in talk.control.call("GET", "/log")["rows"] if row["surface"] == "presentation"]

        wait_for("the log entry", switches)
        case.equal(
            [(row["account"], row["presentation"]["presenter"], row["lines"][0]["source"]) for row in switches()],
            [(None, "anna", "menu")],
            "who has switched back",
        )


def test_a_killed_browser_gives_the_screen_back(lab):
    check_a_killed_browser(lab, lambda control: None)


def test_a_killed_browser_gives_the_screen_back_through_a_restart(lab):
    def restart(control):
        case.equal(control.devices()["tv"]["shows"], "laptop", "the TV's source while the talk can be resumed")
        control.process.kill()
        control.start()

    check_a_killed_browser(lab, restart)


def test_a_short_sleep_in_an_outage_ends_it(lab):
    with talking(lab) as talk:
        with talk.link.outage():
            talk.anna.signal(signal.SIGSTOP)
            time.sleep(3)  # too short to end a presentation by itself
            talk.anna.signal(signal.SIGCONT)
            wait_colour(talk.tv, "black")
        talk.check_over("This computer was asleep")


def test_a_sign_out_in_an_outage_ends_it(lab):
    with talking(lab) as talk:
        with talk.outage():
            talk.control.call("DELETE", "/accounts/anna")
        talk.anna.wait_bar("signed out")
        talk.check_over("Presentation ended")


def test_sound_that_fills_the_link_leaves_room_for_frames(lab):
    with talking(lab) as talk:
        talk.anna.run("LevelChooser.prototype.advance = () => {}")
        talk.link.set(wifi.Shape(kbits=1000))
        for colour in ("lime", "yellow", "red") * 2:
            talk.anna.show(colour)
            wait_colour(talk.tv, colour)
        case.equal(talk.ends(), [], "the ends")


def test_the_bar_says_when_a_narrow_link_has_no_sound(lab):
    with talking(lab) as talk:
        talk.anna.wait_bar("With sound")
        talk.link.set(wifi.Shape(kbits=220))
        talk.anna.wait_bar("Sound is off")
