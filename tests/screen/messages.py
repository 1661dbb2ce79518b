"""Messages, set with `yoke set` and looked at on the player's output. YOKE_SHOTS names a folder for screenshots."""

import os
import pathlib
import signal
import time

import case
from defaults import DRIVER
from lab import wait_for
from screen import RED, Screen
from settings import ID, change, is_black, send, show_red

BAND = bytes((0x80, 0x40, 0x0A))  # blue, green, red
HARD_TEXTS = ("W" * 160, "Последний заказ! Τελευταία παραγγελία. الطلب الأخير ההזמנה האחרונה", "Ж" * 80)


class Large(Screen):
    size = "640x360"


class Portrait(Screen):
    size = "360x640"


def box_of(eye, is_wanted):
    """Left, top, right and bottom of these pixels; None if there are none."""
    pixels = eye.picture()
    found = [divmod(at, eye.line) for at in range(0, len(pixels), 4) if is_wanted(pixels[at : at + 3])]
    rows, columns = [row for row, _ in found], [offset // 4 for _, offset in found]
    return (min(columns), min(rows), max(columns) + 1, max(rows) + 1) if found else None


def is_band(pixel):
    return abs(pixel[0] - BAND[0]) < 8 and abs(pixel[1] - BAND[1]) < 8 and abs(pixel[2] - BAND[2]) < 8


def edges(eye):
    """The edges whose middle the band covers."""
    pixels, right, bottom = eye.picture(), eye.width - 1, eye.height - 1
    places = {
        "top": (right // 2, 0),
        "right": (right, bottom // 2),
        "bottom": (right // 2, bottom),
        "left": (0, bottom // 2),
    }
    return [name for name, (x, y) in places.items() if is_band(pixels[y * eye.line + 4 * x :][:3])]


def wait_edges(eye, *wanted, shot=None):
    wait_for(f"the band at {wanted}", lambda: edges(eye) == list(wanted), explain=lambda: f"it is at {edges(eye)}")
    if shot and "YOKE_SHOTS" in os.environ:
        time.sleep(0.3)
        eye.save(pathlib.Path(os.environ["YOKE_SHOTS"]) / f"{shot}.png")


EVERY_EDGE = ("top", "right", "bottom", "left")


def test_a_message_over_video_turns_and_survives_restarts(lab):
    send(lab, RED, "red")
    screen = Large(lab, has_agent=True)
    eye, decoder = screen.eye, show_red(lab, screen)
    eye.wait("red")
    for degrees, edge in ((90, "right"), (180, "bottom"), (270, "left"), (0, "top")):
        change(decoder, "message=Last orders", f"rotate={degrees}")
        wait_edges(eye, edge, shot=f"banner-video-{degrees}")
    eye.wait_moving()
    for degrees in (90, 0):
        change(decoder, "message=")
        wait_edges(eye)
        change(decoder, "message=Please leave by the front door", "style=full", f"rotate={degrees}")
        wait_edges(eye, *EVERY_EDGE, shot=f"full-video-{degrees}")
    case.equal(decoder.status()["self"]["state"], "active", "the state under a full message")

    shown = time.monotonic()
    decoder.kill()
    decoder.start()
    decoder.wait_state("active")
    case.equal(eye.seen_since(shown), ["other"], "colours during a restart of the agent")
    decoder.kill()
    os.kill(screen.player(), signal.SIGKILL)
    wait_for("the window has gone", lambda: "black" in eye.seen_since(shown))
    wait_edges(eye, *EVERY_EDGE)
    screen.process.kill()  # a power cut
    wait_edges(eye)
    screen.start()
    decoder.start()
    wait_edges(eye, *EVERY_EDGE)
    change(decoder, "power=off")
    wait_for("black", lambda: is_black(eye))
    change(decoder, "power=on")
    wait_edges(eye, *EVERY_EDGE)


def test_a_message_without_video_ends_also_without_its_agent(lab):
    screen = Large(lab, has_agent=True)
    eye, decoder = screen.eye, case.decoder(lab, ID, screen.host, driver=DRIVER, name="Bar 1")
    eye.wait_ink(lambda ink: ink > 0)
    for degrees, edge in ((90, "right"), (0, "top")):
        change(decoder, "message=Kitchen closes at 22:00", "style=full", f"rotate={degrees}")
        wait_edges(eye, *EVERY_EDGE, shot=f"full-idle-{degrees}")
        change(decoder, "message=Kitchen closes at 22:00")
        wait_edges(eye, edge, shot=f"banner-idle-{degrees}")
    change(decoder, "message=Last orders", "style=full", "for=6s")
    wait_edges(eye, *EVERY_EDGE)
    decoder.kill()
    wait_edges(eye)
    ended = time.monotonic()
    decoder.start().wait_status(
        "has reset the message", lambda status: status["self"]["settings"]["message"][1] is None
    )
    case.true("other" not in eye.seen_since(ended + 0.1), "the message stays away")


@case.light
def test_each_screen_of_a_wall_shows_the_whole_message(lab):
    send(lab, RED, "red")
    screen = Screen(lab)
    screen.play(RED, rows=2, columns=2, row=2, column=1)
    screen.eye.wait("red")
    screen.send("message", text="Last orders")
    wait_edges(screen.eye, "top")


def check_texts(screen, name):
    def is_letter(pixel):
        return min(pixel) > 150

    def letters(text, large, shot):
        screen.send("message", text="")
        wait_edges(screen.eye)
        screen.send("message", text=text, large=large)
        wait_edges(screen.eye, *(EVERY_EDGE if large else ["top"]), shot=shot)
        return wait_for("letters", lambda: box_of(screen.eye, is_letter))

    for number, text in enumerate(HARD_TEXTS):
        for large in (0, 1):
            box = letters(text, large, f"{'full' if large else 'banner'}-{name}-text{number}")
            band = box_of(screen.eye, is_band)
            case.true(
                all(band[i] < box[i] and box[i + 2] < band[i + 2] for i in (0, 1)), f"{text}: {box} is within {band}"
            )
    # As tags or properties, these would hide the text, or make a second line.
    plain = letters("{x}", 0, None)
    for number, text in enumerate((r"{\alpha&HFF&}", r"a\Nb\nc\h{", "${osd-ass-cc/0}", "\\{\\fs1}\\")):
        box = letters(text, 0, f"banner-{name}-tag{number}")
        case.true(
            box[2] - box[0] > 2 * (plain[2] - plain[0]) and box[3] - box[1] < 1.5 * (plain[3] - plain[1]),
            f"{text}: {box}, not {plain}",
        )


def test_an_emoji_is_not_the_box_of_a_missing_character(lab):
    def drawn(text):
        screen.send("message", text="")
        wait_edges(screen.eye)
        screen.send("message", text=text, large=1)
        wait_edges(screen.eye, *EVERY_EDGE, shot=f"emoji-{ord(text):x}")
        return wait_for("letters", lambda: box_of(screen.eye, lambda pixel: min(pixel) > 150))

    if not pathlib.Path("/usr/share/fonts/truetype/ancient-scripts/Symbola_hint.ttf").exists():
        raise case.Skip("fonts-symbola is not installed; run tools/deps screen-test")
    screen = Screen(lab)
    case.true(drawn("\N{BEER MUG}") != drawn("\U0010fffd"), "the two differ")


def test_any_text_stays_text_and_fits(lab):
    check_texts(Large(lab), "landscape")


def test_any_text_fits_a_portrait_output(lab):
    check_texts(Portrait(lab), "portrait")
