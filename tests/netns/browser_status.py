"""What the agent and the tools say about a browser screen, with a stand-in for the gateway."""

import signal

import case
from case import equal, exits, true
from fake_gateway import FakeGateway
from gateway import BrowserScreen


def start(lab):
    source, host = case.encoder(lab), lab.host("box")
    gateway, screen = FakeGateway(host), BrowserScreen(host, "patio").start()
    case.wait_both(source, screen)
    equal(case.pair(screen, "patio", "enc")["caution"]["code"], "browser-closed", "the result")
    return gateway, screen, source


def wait_faults(screen, *codes):
    screen.wait_status(f"the faults {codes}", lambda status: status["self"]["faults"] == list(codes))
    return screen.status()["self"]


def says(node, command, *words):
    done = node.yoke(*command.split())
    true(all(word in done.out + done.err for word in words) and "HDMI cable" not in done.out, f"{words} in {done}")
    return done


def test_it_is_healthy_only_while_a_browser_shows_it(lab):
    gateway, screen, source = start(lab)
    says(screen, "pair patio enc", "open the screen's link")
    says(source, "why patio", "warning: Browser closed [browser-closed]", "--renew-link")
    for state in ("hidden", "stalled"):
        gateway.viewer = {"viewer": state}
        equal(wait_faults(screen, f"browser-{state}")["verdict"], None, f"the verdict while {state}")
    gateway.viewer = {"viewer": "stalled", "slow": 1}
    equal(wait_faults(screen, "browser-slow")["verdict"], None, "the verdict while slow")
    says(source, "why patio", "Picture stutters", "Wi-Fi", "smaller picture size")
    gateway.viewer = {"viewer": "visible", "sound_blocked": 1}
    equal(wait_faults(screen, "browser-sound-blocked")["verdict"], None, "the verdict without sound")
    gateway.viewer = {"viewer": "visible", "unplayable_audio": "AC-3"}
    wait_faults(screen, "browser-audio-unsupported")
    says(screen, "list", "(AC-3)", "picture size", "external encoder to AAC (ADTS)")
    gateway.viewer = {"viewer": "visible", "unplayable_video": "HEVC"}
    equal(wait_faults(screen, "browser-video-unsupported")["verdict"]["owner"], "screen", "whose fault it is")
    says(screen, "list", "(HEVC)", "--size", "external encoder", "another browser")
    gateway.viewer = {"viewer": "visible"}
    equal(wait_faults(screen)["state"], "active", "the state")
    gateway.viewer, gateway.facts = {"viewer": "absent"}, {"silent_ms": 9000, "still_ms": 9000}
    wait_faults(screen, "no-stream", "browser-closed")


def test_the_fallback_replaces_unplayable_video_without_a_browser(lab):
    gateway, screen, _ = start(lab)
    spare = case.encoder(lab, "spare", media=case.MEDIA | {"group": "239.10.9.9"})
    case.send_stream(spare)
    screen.wait_hears("spare")
    gateway.on_play = lambda group: gateway.viewer.update(
        unplayable_video="MPEG-2" if group == case.MEDIA["group"] else ""
    )
    gateway.viewer = {"viewer": "absent", "unplayable_video": "MPEG-2"}
    exits(screen.yoke("set", "patio", "fallback=spare"), 0, "set")
    screen.wait_status("the fallback", lambda status: status["self"]["showing"] == "spare")
    screen.process.wait_until("its stream", lambda: not gateway.viewer["unplayable_video"])
    says(screen, "list", "switched to the fallback spare")


def test_a_late_gateway_gets_the_link_first_and_a_reload_renews_it(lab):
    screen = BrowserScreen(lab.host("box"), "patio").start()
    true("yoke-gateway.socket" in wait_faults(screen, "gateway-missing")["verdict"]["remedy"], "the remedy")
    gateway = FakeGateway(screen.host)
    wait_faults(screen, "browser-closed")
    driver = screen.config["driver"]
    screen.process.wait_until("an order", lambda: gateway.orders)
    equal(gateway.orders[0], {"order": "link", "node": "patio", "hash": driver["link_sha256"]}, "the first order")
    screen.set_code("0" * 16)
    screen.process.signal(signal.SIGHUP)
    screen.process.wait_until("the new link", lambda: gateway.last("link")["hash"] == driver["link_sha256"])
    gateway.facts = {"trouble": "the port is in use"}
    wait_faults(screen, "gateway-failed")


def test_it_refuses_what_it_cannot_do(lab):
    gateway, screen, _ = start(lab)
    exits(
        says(screen, "set patio captions=on mode=1920x1080@50 power=off", "does not support captions, mode"), 1, "set"
    )
    screen.process.wait_until("black", lambda: gateway.last("output")["blank"])
    true("browser-closed" not in says(screen, "list", "power=off").out, "a screen that is off needs no browser")
    case.decoder(lab, "tv")
    screen.wait_hears("tv")
    says(screen, "pair patio tv enc --wall 1x2", "is a browser screen")

    # Tools refuse an encrypted source only once they know it.
    case.pair(screen, "patio", "secret", "--blind", wait="applied")
    played = gateway.last("play")
    case.encoder(
        lab,
        "secret",
        media=case.MEDIA | {"group": "239.10.9.9"},
        driver={"type": "igmp", "source": "test", "size": "160x90", "encrypt": True},
    )
    wait_faults(screen, "cannot-decrypt", "browser-closed")
    screen.process.wait_until("the old picture ends", lambda: gateway.last("play", "stop")["order"] == "stop")
    for command in ("pair patio secret", "set patio fallback=secret"):
        says(screen, command, 'to admit browser screens, run "yoke change secret --reset encrypt"')
    case.decoder(lab, "vlc", driver={"type": "igmp", "interface": "eth0"})
    screen.wait_hears("vlc")
    for way_out in ("secret --plain", "secret --reset encrypt"):
        says(screen, "pair vlc patio secret", way_out)
    equal(gateway.last("play", "decrypt"), played, "the last stream that the gateway got")


def test_a_first_box_does_not_show_the_web_uis_address_on_it(lab):
    host = lab.host("box")
    (host.root / "run/yoke-box").mkdir()
    (host.root / "run/yoke-box/web-ui").write_text("Web UI: https://192.168.8.20:9755")
    gateway, screen = FakeGateway(host), BrowserScreen(host, "patio").start()
    texts = screen.process.wait_until(
        "a text", lambda: {order["text"] for order in gateway.orders if order.get("text")}
    )
    equal(texts, {"patio\nNo source"}, "the texts")


def test_a_screen_never_shows_an_id_that_a_box_has_made(lab):
    host, screen_id, source_id = lab.host("box"), "box-1g1rvea0-7kq2m9xd", "box-1g1rvea0-exsx7n89"
    gateway, screen = FakeGateway(host), BrowserScreen(host, screen_id).start()

    def texts():
        return [order["text"] for order in gateway.orders if order.get("text")]

    def wait_text(text):
        screen.process.wait_until(text, lambda: texts()[-1:] == [text], explain=texts)

    gateway.facts = {"silent_ms": 9000, "still_ms": 9000}
    wait_text("No source")
    case.pair(screen, screen_id, source_id, "--blind", wait="applied")
    wait_text("The source is offline")
    source = case.encoder(lab, source_id, name="Menu board")
    screen.wait_hears(source_id)
    source.stop()
    wait_text("Menu board is offline")
    case.pair(screen, screen_id, "box-office", "--blind", wait="applied")
    wait_text("box-office is offline")
    equal([text for text in texts() if "1g1rvea0" in text], [], "texts with an ID")
