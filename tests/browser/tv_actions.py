"""The action bar of a site with one screen, which needs no selection."""

from case import equal, true
from engineer import wait_device
from lab import Lab
from venue import SIZES, Person, Venue
from venue_day import wait_settings

# Holds back the responses to volume requests, and records the requests.
HOLD_RESPONSES = """const real = fetch; window.volumes = []; window.answers = [];
window.fetch = (url, options) => {
  const volume = JSON.parse(options.body ?? "{}").set?.volume;
  if (volume === undefined) return real(url, options);
  volumes.push(volume);
  const response = real(url, options);
  return new Promise((done) => answers.push(() => done(response)));
};
window.stopHolding = () => { window.fetch = real; answers.forEach((answer) => answer()); }"""


def check_slider(venue: Venue, anna: Person) -> None:
    def thumb() -> int:
        anna.settle()
        return anna.run("return byId('volume').valueAsNumber")

    def mouse(kind: str, offset: int) -> None:
        anna.devtools(
            "Input.dispatchMouseEvent",
            type=kind,
            button="left",
            clickCount=1,
            x=middle["x"] + offset,
            y=middle["y"] + 8,
        )

    middle = anna.find("#volume")
    anna.run(HOLD_RESPONSES)
    mouse("mousePressed", 0)
    for offset in (-10, -20, -30):
        mouse("mouseMoved", offset)
    held = thumb()
    equal(len(anna.run("return volumes")), 1, "requests in flight")
    anna.run("answers.pop()()")
    anna.wait("only the newest position is sent", lambda: anna.run("return volumes.slice(1)") == [held])
    anna.run("stopHolding()")
    wait_settings(venue, ["lobby"], volume=held)
    venue.call_as("Marc", "POST", "/switch", {"screens": ["lobby"], "set": {"volume": 90}})
    anna.wait(
        "Marc's change",
        lambda: anna.run(
            "return model.screens.get('lobby').settings.volume === 90 && "
            "performance.now() > volumeControl.settlesAt && !volumeControl.isSending"
        ),
    )
    anna.run("renderFrame()")
    equal(thumb(), held, "the thumb while it is held")
    mouse("mouseReleased", -30)
    anna.wait_text(".volume-value", "90")


def test_the_controls_of_one_screen_on_a_phone(lab: Lab) -> None:
    venue = Venue(lab, {None: ["Lobby"]}, ["Sport"])
    with venue.page(role="staff", size=SIZES[2]) as anna:
        anna.tap("Sport")
        anna.wait_answer("Done Lobby: Sport")
        check_slider(venue, anna)
        anna.tap("Off")
        anna.wait_text(".tile[data-tone=off]", "Lobby Sport Off")
        anna.audit()
        venue.agents["lobby"].stop()
        venue.control.wait_heard(venue.add("old", "consumer", "Old", real=False))
        anna.wait("the offline screen", lambda: anna.run("return model.screens.get('lobby').look") == "unreached")
        anna.does("[data-screen=lobby]", "On", answer="Not changed Lobby: offline, will change when it reconnects")
        anna.does("[data-screen=old]", "Mute", answer="Not changed Old: does not support settings")
        anna.find("[title='Volume: not supported']")
        true(anna.run("return byId('volume').disabled"), "the slider is disabled")
        anna.audit(axe=False)
        venue.agents["lobby"].start()
        wait_device(venue, "lobby", asked_settings={})
        wait_settings(venue, ["lobby"], power="on")
