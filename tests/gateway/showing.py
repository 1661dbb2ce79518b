"""A browser screen obeys like any other screen."""

import concurrent.futures
import time

import case
import viewer
from patio import CAUTIONS, MUTED, Patio, in_all_browsers, in_both_browsers, is_audible, video, wait_moving
from reader import Reader

PRESS_LASTS_S = 6  # for 5 s, a browser still treats scripts as part of the press
TEXTS = ("<img src=x onerror=\"document.title='x'\"> &amp; \\n", "Последний заказ! الطلب الأخير 🍺", "W" * 160)


def is_black(tablet):
    return not any(tablet.screenshot().pixels)


@in_both_browsers
def switches_are_never_black(patio, tablet):
    paint = patio.desktop("yellow")
    patio.film("red")
    patio.image("blue", "180x320")
    patio.watch(tablet, "red")
    before = "red"
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for source in ("desktop", "blue", "red", "blue", "desktop", "red", "desktop"):
            colour = "yellow" if source == "desktop" else source
            done = pool.submit(lambda source=source: (patio.switch(source), patio.wait_active()))
            seen = tablet.wait_colour(colour)
            while not done.done():
                seen |= tablet.wait_colour(colour)
            done.result()
            case.equal(seen - {before}, {colour}, f"colours from {before} to {source}")
            case.equal(
                tablet.screenshot().colour(0.2, 0.3),
                "black" if source == "blue" else colour,
                "beside a portrait picture",
            )
            before = colour
    paint("white")
    case.equal(tablet.wait_colour("white") - {"yellow"}, {"white"}, "a change on the still desktop")
    case.exits(patio.screen.yoke("unpair", "patio"), 0, "unpair")
    tablet.wait_colour("black")


@in_both_browsers
def the_fallback_comes_and_goes(patio, tablet):
    red = patio.film("red")
    patio.image("blue")
    patio.set("fallback=blue")
    patio.watch(tablet, "red")
    red.kill()
    case.equal(tablet.wait_colour("blue"), {"red", "blue"}, "colours until the fallback")
    patio.wait("the fallback", lambda body: body.get("showing") == "blue" and not patio.codes(body) & CAUTIONS)
    red.start()
    case.equal(patio.wait_playing(tablet, "red"), {"red", "blue"}, "colours until the return")


@in_both_browsers
def messages_names_rotation_and_power(patio, tablet):
    patio.image("red", filters=",drawbox=w=iw/2:h=ih/2:c=blue:t=fill")
    patio.switch("red")
    patio.open(tablet)
    quarters = ((0.45, 0.4), (0.55, 0.4), (0.55, 0.6), (0.45, 0.6))
    for turns in (1, 2, 3, 0):
        patio.set(f"rotate={90 * turns}")
        tablet.wait_colour("blue", *quarters[turns])
        case.equal(
            sorted(tablet.screenshot().colour(*place) for place in quarters),
            ["blue", "red", "red", "red"],
            "the quarters",
        )

    for style, is_covered in (("banner", False), ("full", True)):
        for text in TEXTS:
            patio.set(f"message={text}", f"style={style}")
            tablet.wait(text, lambda text=text: tablet.text("#message") == text)
            shot = tablet.screenshot()
            case.true(b"\xff" * 3 in shot.pixels, "white letters")
            case.equal(shot.colour(0.99, 0.5) != "red", is_covered, f"{style} covers the picture")
            case.true(
                tablet.run("""const text = document.querySelector('#message p'), box = text.getBoundingClientRect();
                return box.top >= 0 && box.bottom <= innerHeight && text.scrollWidth <= innerWidth"""),
                f"{text} fits as {style}",
            )
    patio.set("message=Congratulations!", "style=full", "rotate=90")
    tablet.wait(
        "a long word on one line",
        lambda: (
            tablet.text(".sideways #message") == "Congratulations!"
            and tablet.run("""const range = new Range();
        range.selectNodeContents(document.querySelector('#message p')); return range.getClientRects().length === 1""")
        ),
    )
    patio.set("power=off", "rotate=0")
    tablet.wait("nothing", lambda: is_black(tablet))
    patio.set("power=on", "message=Soon gone", "style=full", "for=3s")
    tablet.wait_colour("red", 0.99, 0.5)
    case.equal(tablet.text("#message"), None, "an expired message")
    case.exits(patio.screen.yoke("identify", "patio"), 0, "identify")
    tablet.wait("the name", lambda: "Patio <b>TV" in (tablet.text("#text") or ""))


@in_both_browsers
def sound_needs_one_press(patio, tablet):
    patio.film("red")
    patio.film("blue")
    patio.switch("red")
    tablet.open(patio.screen.link)
    wait_moving(tablet, "red")
    patio.wait_active(MUTED)
    case.true(tablet.text("#hint") and not is_audible(tablet), "a hint instead of sound")
    patio.set("mute=on")
    patio.wait_active()
    patio.set("mute=off")
    patio.wait_active(MUTED)
    tablet.keys("Enter")
    tablet.wait(
        "the full screen", lambda: tablet.run("return document.fullscreenElement !== null") and not tablet.text("#hint")
    )
    patio.wait_active()
    for setting, has_sound in (
        ("volume=50", True),
        ("mute=on", False),
        ("mute=off", True),
        ("power=off", False),
        ("power=on", True),
    ):
        patio.set(setting)
        tablet.wait(f"the sound of {setting}", lambda has_sound=has_sound: is_audible(tablet) == has_sound)
    patio.switch("blue")
    patio.wait_playing(tablet, "blue")
    case.equal((is_audible(tablet), video(tablet, "video.volume")), (True, 0.125), "sound after a switch")


@in_all_browsers
def a_press_before_the_sound_is_remembered(patio, tablet):
    patio.film("red")
    patio.image("blue")
    patio.open(tablet)
    time.sleep(PRESS_LASTS_S)
    patio.switch("red")
    patio.wait_playing(tablet, "red")
    case.true(is_audible(tablet), "sound after a press without a source")

    patio.set("mute=on")
    tablet.open("about:blank")
    tablet.open(patio.screen.link)
    wait_moving(tablet, "red")
    tablet.keys("Enter")
    time.sleep(PRESS_LASTS_S)
    patio.switch("blue")
    tablet.wait_colour("blue")
    patio.set("mute=off")
    patio.switch("red")
    patio.wait_playing(tablet, "red")
    case.true(is_audible(tablet), "sound after a press while muted")


@in_both_browsers
def a_source_for_players_only_is_refused(patio, tablet):
    red, blue = patio.film("red"), patio.film("blue", encrypt=True)
    patio.watch(tablet, "red")
    refusal = patio.screen.yoke("pair", "patio", "blue")
    case.refused(refusal, 1, "browser screen", "encrypted", "--reset encrypt")
    patio.wait_playing(tablet, "red")
    red.stop()
    red.config["driver"] = blue.config["driver"]
    red.write_config()
    red.start()
    patio.wait_fault("cannot-decrypt")
    case.true("blue" not in tablet.wait_colour("black"), "the encrypted picture")
    patio.expect_why("browser", "encrypted", "--reset encrypt")
    advice = refusal.err + patio.screen.yoke("why", "patio").out
    case.true("--plain" not in advice, f"a browser needs no plain source: {advice}")
    records = Reader(tablet.host, patio.screen).records()
    case.equal({next(records)[0] for _ in range(5)}, {"D"}, "what the link gives")
    patio.open(tablet)  # the reader has taken the screen over
    red.stop()
    del red.config["driver"]["encrypt"]
    red.write_config()
    red.start()
    patio.wait_playing(tablet, "blue")


def test_browsers_with_other_interfaces(lab):
    """Chromium imitates them, which proves only that the page does not need what they lack."""
    iphone = (
        "window.ManagedMediaSource = MediaSource; delete window.MediaSource; "
        "delete Element.prototype.webkitRequestFullscreen"
    )
    old_tv = (
        "delete window.AbortController; delete HTMLVideoElement.prototype.getVideoPlaybackQuality;"
        "delete HTMLVideoElement.prototype.requestVideoFrameCallback"
    )
    patio = Patio(lab)
    patio.film("red")
    with viewer.Chromium(lab, lab.host("tablet")) as tablet:
        for script in (iphone, old_tv):
            added = tablet.devtools(
                "Page.addScriptToEvaluateOnNewDocument", source=f"delete Element.prototype.requestFullscreen; {script}"
            )
            patio.watch(tablet, "red")
            case.true(
                video(tablet, "video.disableRemotePlayback"), "ManagedMediaSource opens only without remote playback"
            )
            case.equal(tablet.complaints(), [], "the console")
            tablet.devtools("Page.removeScriptToEvaluateOnNewDocument", **added)
        tablet.devtools("Page.addScriptToEvaluateOnNewDocument", source="delete window.MediaSource")
        tablet.open(patio.screen.link)
        patio.wait_fault("browser-closed")
        case.true("cannot play" in tablet.text("#notice"), "a browser without media sources says so")
