"""What is written on a screen for the person in front of it."""

import time

import case
from lab import command, wait_for
from screen import HEIGHT, PORT, RED, WIDTH, Screen, Source, make_picture, need_everything

ID = "screen-1"
DRIVER = {"type": "igmp", "interface": "eth0", "player": "screen"}
LETTERS = 40  # white pixels of a few letters


def test_words_stand_over_any_picture_and_go_with_the_agent(lab):
    need_everything()
    source = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = Screen(lab)
    screen.send("text", text="Lobby\nNo source")
    screen.eye.wait_ink(lambda ink: ink > LETTERS)
    screen.play(RED)
    screen.eye.wait("red")
    screen.eye.wait_ink(lambda ink: ink > LETTERS)  # until there is another text
    screen.send("text", text="")
    screen.eye.wait_ink(lambda ink: ink == 0)
    source.process.kill()
    screen.wait_fact("the picture stands still", lambda facts: facts["still_ms"] >= 1000)
    screen.send("text", text="Lobby")
    screen.eye.wait_ink(lambda ink: ink > LETTERS)
    usual = screen.eye.ink()
    screen.send("text", text="Lobby", large=1)
    screen.eye.wait_ink(lambda ink: ink > 4 * usual)
    screen.disconnect()
    screen.eye.wait_ink(lambda ink: ink == 0)


@case.light
def test_a_screen_without_a_source_shows_its_logo(lab):
    need_everything()
    logo = lab.dir / "logo.png"
    command(["ffmpeg", "-loglevel", "error", "-f", "lavfi", "-i", f"color=c=blue:size={WIDTH}x{HEIGHT}", "-frames:v", "1", logo])
    logo.chmod(0o644)
    screen = Screen(lab, driver={"logo": str(logo)})
    screen.eye.wait("blue")
    screen.process.kill()
    logo.write_text("a list of logos")
    screen.start()
    screen.process.wait_log("not a PNG or JPEG image")
    screen.eye.wait("plain")


@case.light
def test_an_output_that_nobody_needs_is_dark_until_the_next_picture(lab):
    """Xvfb has no output that can be switched off, so this sees only the black picture."""
    need_everything()
    source = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = Screen(lab, arguments=["--blank", "3"])
    screen.eye.wait("black")
    screen.send("text", text="No source")
    screen.play(RED)
    screen.eye.wait("red")
    screen.eye.wait_moving()
    source.process.kill()
    screen.eye.wait("black")
    screen.send("text", text="Lobby", large=1)  # somebody looks for it
    screen.eye.wait_ink(lambda ink: ink > LETTERS)
    screen.send("text", text="")
    screen.eye.wait_ink(lambda ink: ink == 0)
    screen.eye.wait("black")
    source.start()
    screen.eye.wait("red")
    screen.eye.wait_moving()


def test_an_agent_writes_why_there_is_no_picture(lab):
    need_everything()
    source = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = Screen(lab, has_agent=True)
    case.encoder(lab, "red", media={"group": RED, "port": PORT})
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER, name="Lobby")
    screen.eye.wait_ink(lambda ink: ink > LETTERS)
    case.pair(decoder, ID, "red")
    screen.eye.wait_ink(lambda ink: ink == 0)
    source.process.kill()
    screen.eye.wait_ink(lambda ink: ink > LETTERS)
    source.start()
    screen.eye.wait_ink(lambda ink: ink == 0)
    decoder.kill()
    decoder.config["driver"] = {**DRIVER, "words": False}
    decoder.write_config()
    decoder.start()
    case.exits(decoder.yoke("unpair", ID, "--wait", "idle"), 0, "unpair")
    screen.eye.wait("plain")
    time.sleep(2)  # the agent would have written by now
    case.equal(screen.eye.ink(), 0, "ink of a screen without words")


@case.light
def test_a_dead_host_with_two_sources_is_no_missing_querier(lab):
    need_everything()
    source = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = Screen(lab, has_agent=True)
    case.encoder(lab, "red", source.host, media={"group": RED, "port": PORT}, name="Lobby player")
    case.encoder(lab, "menu", source.host, media={"group": "239.10.9.9", "port": PORT})
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    case.pair(decoder, ID, "red")
    wait_for("both sources", lambda: "menu" in decoder.yoke("list").out)
    screen.eye.wait("red")
    source.host.unplug()
    wait_for("why names the host", lambda: "all devices at this address are offline" in decoder.yoke("why", ID).out)
    status = decoder.status()
    case.equal(status["self"]["verdict"]["code"], "source-offline", "the screen's verdict")
    case.true(not any("querier" in text for text in status["warnings"]), status["warnings"])
    screen.eye.wait_ink(lambda ink: ink > LETTERS)


def test_a_screen_shows_its_name_to_whoever_asks(lab):
    screen = Screen(lab, has_agent=True, arguments=["--blank", "2"])
    case.decoder(lab, ID, screen.host, driver={**DRIVER, "words": False}, name="Lobby")
    screen.eye.wait("black")  # switched off
    desk = case.observe(lab)
    desk.send("evt", {"event": "identify", "detail": {"screens": [ID], "seconds": 3}})
    desk.wait("it tells that it does", "evt", ID, lambda body: body["event"] == "identified")
    screen.eye.wait_ink(lambda ink: ink > LETTERS)
    screen.eye.wait_ink(lambda ink: ink == 0)
    screen.eye.wait("black")


class DeskScreen(Screen):
    size = "1280x720"  # for legible small print


def test_a_watching_desk_says_so_at_the_edge_of_the_picture(lab):
    need_everything()
    source = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = DeskScreen(lab, has_agent=True)
    case.encoder(lab, "pc", source.host, media={"group": RED, "port": PORT})
    port = case.decoder(lab, "pc-input", source.host, kind="usb")
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    for number, desk in enumerate((ID, "other"), 1):
        case.encoder(lab, f"{desk}-input", screen.host, kind="usb", name=f"Desk {number}", media={"host": "10.0.0.1", "input_port": number})

    def ink_at_top():
        band = screen.eye.picture()[:screen.eye.height // 25 * screen.eye.line]
        return sum(min(band[at:at + 3]) > 200 for at in range(0, len(band), 4))

    case.pair(port, "pc-input", "other-input")
    case.pair(decoder, ID, "pc")
    wait_for("the notice above the picture", lambda: ink_at_top() > LETTERS and screen.eye.colour(screen.eye.height // 20) == "red")
    screen.eye.wait_ink(lambda ink: ink == 0)
    case.pair(port, "pc-input", f"{ID}-input")
    wait_for("the notice goes", lambda: ink_at_top() == 0)


def test_a_desk_hides_the_previous_computer(lab):
    need_everything()
    source = Source(lab, RED, make_picture(lab.dir / "red.ts", "red"))
    screen = Screen(lab, has_agent=True)
    case.encoder(lab, "pc-1", source.host, media={"group": RED, "port": PORT})
    case.encoder(lab, "pc-2", source.host, media={"group": RED, "port": PORT + 2})
    keyboard = case.encoder(lab, f"{ID}-input", screen.host, kind="usb", media={"host": "10.0.0.1", "input_port": 1})
    decoder = case.decoder(lab, ID, screen.host, driver=DRIVER)
    case.wait_both(keyboard, decoder)
    case.pair(decoder, ID, "pc-1")
    screen.eye.wait("red")
    screen.eye.wait_ink(lambda ink: ink == 0)  # the text from before the first picture
    case.pair(decoder, ID, "pc-2", wait="applied")
    screen.eye.wait_ink(lambda ink: ink > LETTERS)
    case.equal(screen.eye.colour(screen.eye.height - 2), "black", "the picture behind the first text")
    case.pair(decoder, ID, "pc-1")
    screen.eye.wait("red")
