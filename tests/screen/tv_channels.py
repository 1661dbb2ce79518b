"""A source whose URL has {channel} changes its channel while a real screen shows it."""

import case
from agent import Agent
from encoding import need_encoder
from fallback import encode
from http_tuner_sim import CHANNELS, HttpTuner
from lab import Lab
from media_streams import Television
from screen import BLUE, PORT, RED

SEEN_AS = {"2.1": "red", "4.1": "plain", "5.1": "blue"}  # the eye has no name for green


def antenna(lab: Lab, **members: object) -> tuple[Agent, HttpTuner]:
    need_encoder()
    host = lab.host("antenna")
    tuner = HttpTuner(host)
    driver = {"type": "igmp", "source": tuner.url, "first_channel": "2.1", **members}
    return case.encoder(lab, "antenna", host, media={"group": RED, "port": PORT}, driver=driver), tuner


def tune(node: Agent, channel: str, *results: str) -> None:
    done = case.exits(
        node.yoke("set", node.id, f"tv_channel={channel}", "--json"), int(bool(results)), f"set {channel}"
    )
    case.true(done.json()[0]["tuned"] in (results or ["done"]), f"the result for {channel}: {done}")


def test_a_retune_changes_colour_and_pitch_without_black_fallback_or_fault(lab: Lab) -> None:
    def expect(channel: str) -> None:
        tv.expect_video(SEEN_AS[channel])
        tv.expect_tone(CHANNELS[channel].hertz)
        case.equal(node.status()["self"]["tuned"]["channel"], channel, "the announced channel")

    desk, (node, tuner) = case.observe(lab), antenna(lab)
    encode(lab, BLUE, "white")
    tv = Television(lab, "hwdec=no", has_agent=True)
    case.exits(tv.agent.yoke("set", tv.node, "fallback=white"), 0, "the fallback")
    case.pair(tv.agent, tv.node, node.id)
    expect("2.1")
    start, mark = tv.eye.wait("red"), desk.mark()

    tune(node, "4-1")
    expect("4.1")
    tuner.delay_s = 8  # longer than a screen waits before its fallback, and before black
    tune(node, "5.1")
    expect("5.1")
    tuner.delay_s = 2
    tune(node, "99", "unknown-channel")
    expect("5.1")
    tune(node, "7.1", "no-signal", "busy")  # FFmpeg 5 hides the header that tells them apart
    tuner.delay_s, tuner.taken = 0, {"4.1"}
    tune(node, "4.1", "busy")
    expect("5.1")
    tune(node, "2.1")
    expect("2.1")

    case.equal(tv.eye.seen_since(start), ["red", "plain", "blue", "red"], "all that was seen")
    for node_id in (node.id, tv.node):
        bodies = [heard.frame["body"] for heard in desk.select("ann", node_id, since=mark)]
        case.equal(
            {(body["state"], *body.get("faults", ()), body.get("showing")) for body in bodies},
            {("active", None)},
            node_id,
        )
    case.equal(node.process.log().count("started yoke-encoder"), 1, "encoders")


@case.light
def test_a_restart_resumes_the_channel_that_played_and_a_failed_source_can_be_tuned(lab: Lab) -> None:
    node, tuner = antenna(lab, encrypt=True, size="320x180")
    tune(node, "4.1")  # before its encoder has started
    tune(node, "99", "unknown-channel")
    node.stop()
    tuner.taken = {"4.1"}
    node.start()
    status = node.wait_status("finds no free tuner", lambda status: "server-error" in status["self"]["faults"])
    case.equal(status["self"]["tuned"], {"channel": "4.1"}, "after the restart")
    case.true("tuner is busy" in status["self"]["err"], f"the cause in {status['self']['err']!r}")
    tune(node, "5.1")
    node.wait_state("active")
