"""Chromium and Firefox present through the web UI."""

import contextlib
import signal
import time

import bars
import case
import laptop
import sound_card
import viewer
from file_source import colour_name
from lab import DEADLINE_S, wait_for, wait_for_count
from meeting import Meeting


@contextlib.contextmanager
def presenting(meeting, *screens, browser=laptop.Chromium, **options):
    with browser(meeting.lab, meeting.lab.host("anna"), **options) as anna:
        anna.sign_in(meeting.link())
        anna.present(*screens)
        anna.show("red")
        yield anna


def pixel(tv, x, y):
    eye = tv.eye
    at = eye.pixels + int(y * eye.height) * eye.line + 4 * int(x * eye.width)
    return tuple(reversed(eye.memory[at : at + 3]))


def wait_colour(tv, colour, x=0.25, y=0.7):
    wait_for(
        f"{colour} on the player", lambda: colour_name(pixel(tv, x, y)) == colour, explain=lambda: str(pixel(tv, x, y))
    )


def wait_bars(rgb_at):
    def seen():
        return [rgb_at((number + 0.5) / len(bars.BARS), 0.7) for number in range(len(bars.BARS))]

    def error():
        return max(abs(a - b) for pair in zip(seen(), bars.BARS, strict=True) for a, b in zip(*pair, strict=True))

    wait_for("the bars' colours", lambda: error() <= bars.TOLERANCE, explain=lambda: str(seen()))


def wait_ended(meeting, tv):
    wait_colour(tv, "blue")
    meeting.wait_idle()
    meeting.wait_healthy("tv", ["no-presenter"])


def room(lab, **options):
    meeting = Meeting(lab)
    return meeting, meeting.add_player(fallback="menu", **options)


def test_a_slide_is_shown_until_stop(lab):
    meeting, tv = room(lab)
    with presenting(meeting) as anna:
        anna.show(laptop.BARS)
        wait_bars(lambda x, y: pixel(tv, x, y))
        meeting.wait_healthy("tv")
        anna.wait_bar("Presenting on Meeting tv")
        anna.stop()
        wait_ended(meeting, tv)


def check_both_screens(lab, **options):
    """The browser screen joins during a still picture, so it needs a keyframe on request."""
    meeting = Meeting(lab)
    tv = meeting.add_player(shows="menu")
    with presenting(meeting, "tv", **options) as anna, viewer.Chromium(lab, lab.host("tablet")) as tablet:
        anna.show(laptop.BARS)
        wait_bars(lambda x, y: pixel(tv, x, y))
        meeting.add_browser_screen(tablet, shows="menu")
        meeting.control.switch(["tablet"], "laptop")
        wait_bars(lambda x, y: tablet.screenshot().rgb(x, y))
        for name in ("laptop", "tv", "tablet"):
            meeting.wait_healthy(name)
        anna.show("lime")
        wait_colour(tv, "lime")
        tablet.wait_colour("lime", 0.25, 0.7)
        anna.stop()
        wait_colour(tv, "blue")
        tablet.wait_colour("blue")
        meeting.wait_idle()


def test_a_tab_keeps_its_colours(lab):
    check_both_screens(lab)


def test_a_tab_keeps_its_colours_with_a_gpu(lab):
    check_both_screens(lab, has_gpu=True)


def test_a_monitor_keeps_its_colours(lab):
    check_both_screens(lab, shares="monitor")


def test_firefox_presents_an_oversized_monitor(lab):
    check_both_screens(lab, browser=laptop.Firefox, size=(1367, 769))


def test_a_hidden_tab_sends_a_still_slide_and_the_last_of_many(lab):
    meeting, tv = room(lab)
    with presenting(meeting) as anna:
        wait_colour(tv, "red")
        time.sleep(12)  # twice as long as the source and the page accept silence
        for last in ("lime", "yellow", "red") * 3:
            anna.run(
                """const flick = (left) => requestAnimationFrame(() => {
                            show(left ? ["white", "black"][left % 2] : arguments[0]);
                            left && flick(left - 1);
                        });
                        flick(7)""",
                last,
            )
            wait_colour(tv, last)
        meeting.wait_healthy("tv")


def test_a_window_may_have_any_size(lab):
    meeting, tv = room(lab)
    with presenting(meeting) as anna, viewer.Chromium(lab, lab.host("tablet")) as tablet:
        meeting.add_browser_screen(tablet)
        for width, height, colour in (
            (641, 361, "lime"),
            (2401, 1351, "yellow"),
            (601, 1301, "red"),
            (701, 31, "white"),
        ):
            anna.size_slides(width, height)
            anna.show(colour)
            for place, expected in (
                ((0.5, 0.5), colour),
                ((0.1, 0.2), colour if 1.7 < width / height < 1.8 else "black"),
            ):
                wait_colour(tv, expected, *place)
                tablet.wait_colour(expected, *place)
        meeting.wait_healthy("tv")


def test_a_film_has_its_flashes_beeps_and_tone(lab):
    meeting, tv = room(lab, has_sound=True)
    film = laptop.make_film(lab.dir / "film.mp4")

    def heard():
        now = time.monotonic()
        return sound_card.heard(tv.host, now - laptop.BEAT_S, now)

    with presenting(meeting) as anna:
        anna.wait_bar("With sound")
        anna.play(film)
        for colour in ("white", "red") * 2:
            wait_colour(tv, colour, 0.5, 0.5)
        wait_for_count("beeps", lambda: len(heard().beeps), 3)
        wait_for(
            "an unbroken tone between two beeps",
            lambda: heard().dropouts == 0 and heard().beeps[-1] > time.monotonic() - 0.5,
        )
        meeting.wait_healthy("tv")


def test_thinned_sound_keeps_its_pitch_and_has_no_clicks(lab):
    with laptop.Chromium(lab, lab.host("anna")) as anna:
        anna.sign_in(Meeting(lab).link())
        errors = anna.run("""const tone = (seconds) => Math.sin(2 * Math.PI * 200 * seconds) / 2;
            return SENDING_LEVELS.filter(({ sound }) => sound).map(({ sound }) => {
              const packer = new SoundPacker();
              let [error, start] = [0, 0];
              for (let block = 0; block < 50; block++) {
                const data = Float32Array.from({ length: 882 }, (_, at) => tone(block / 100 + (at >> 1) / 44100));
                const audio = new AudioData({ format: "f32", sampleRate: 44100,
                    numberOfFrames: 441, numberOfChannels: 2, timestamp: 0, data });
                const record = new DataView(packer.pack(audio, 10 * block, sound).bytes.buffer);
                const [channels, rate] = [record.getUint16(2), record.getUint32(4)];
                new Int16Array(record.buffer, 20).forEach((sample, at) => {
                  error = Math.max(error, Math.abs(sample / 32767 - tone(start + Math.floor(at / channels) / rate)));
                });
                start += record.getUint32(8) / 2 / channels / rate;
              }
              return error;
            })""")
        case.true(all(0 < error < 0.02 for error in errors), f"each level's distance from the tone: {errors}")


def test_a_weak_link_is_reported_and_still_carries_slides(lab):
    meeting, tv = room(lab)
    film = laptop.make_film(lab.dir / "film.mp4")
    with presenting(meeting) as anna:
        anna.play(film, percent=50)
        anna.limit_upload(1000)
        anna.wait_bar("Weak network")
        for colour in ("lime", "yellow", "red"):
            anna.show(colour)
            wait_colour(tv, colour, 0.25, 0.3)
        meeting.wait_healthy("tv")
        anna.limit_upload(None)
        anna.wait("no warning", lambda: "Weak network" not in anna.bar(), DEADLINE_S + 90)
        anna.wait_bar("Presenting on Meeting tv")


def test_a_request_is_repeated_if_it_or_its_answer_is_lost(lab):
    meeting, tv = room(lab)
    with presenting(meeting) as anna:
        anna.show_tab(anna.ui_tab)
        anna.run("""const real = fetch;
            window.puts = 0;
            window.fetch = async (url, options) => {
              const turn = options.method === "PUT" ? ++puts % 6 : 0;
              const response = turn !== 1 && await real(url, options);
              return turn === 1 || turn === 4 ? Promise.reject(new TypeError("lost")) : response;
            }""")
        wait_for_count("requests", lambda: anna.run("return puts"), 20)
        anna.show("lime")
        wait_colour(tv, "lime")


def test_a_stalled_browser_does_not_resume(lab):
    meeting, tv = room(lab)
    with presenting(meeting) as anna:
        wait_colour(tv, "red")
        anna.signal(signal.SIGSTOP)
        try:
            wait_ended(meeting, tv)
        finally:
            anna.signal(signal.SIGCONT)
        anna.wait_bar("Presentation ended")
        wait_ended(meeting, tv)
        anna.present()
        wait_colour(tv, "red")


def test_a_dead_server_ends_it(lab):
    meeting, tv = room(lab)
    with presenting(meeting) as anna:
        wait_colour(tv, "red")
        meeting.control.process.kill()
        wait_colour(tv, "blue")
        anna.wait_bar("The connection to the server was lost")
        meeting.control.start()
        wait_ended(meeting, tv)


def check_ending(lab, end):
    meeting, tv = room(lab)
    with presenting(meeting) as anna:
        wait_colour(tv, "red")
        end(meeting, anna)
        wait_ended(meeting, tv)


def close_tab(anna, tab):
    anna.show_tab(tab)
    anna.command("DELETE", "/window")


def test_closing_the_web_ui_ends_it(lab):
    check_ending(lab, lambda _, anna: close_tab(anna, anna.ui_tab))


def test_closing_the_shared_tab_ends_it(lab):
    check_ending(lab, lambda _, anna: close_tab(anna, anna.slides_tab))


def test_a_sign_out_in_another_tab_ends_it(lab):
    def sign_out(meeting, anna):
        anna.new_tab()
        anna.open(meeting.url)
        anna.run("signOut()")
        anna.wait_bar("signed out")

    check_ending(lab, sign_out)


def test_a_cancelled_picker_changes_nothing(lab):
    meeting = Meeting(lab)
    meeting.add_player(shows="menu")
    with laptop.Chromium(lab, lab.host("anna"), shares="nothing") as anna:
        anna.sign_in(meeting.link())
        anna.ask_to_present("tv")
        anna.press("dialog .primary")
        anna.wait("no dialog", lambda: anna.text("dialog") is None)
        case.equal(
            (anna.bar(), meeting.control.devices()["tv"]["shows"]), ("", "menu"), "the bar, and the screen's source"
        )
        meeting.wait_idle()
