"""What the agent and the tools say about the player of a screen that has no source."""

import time

import case
from case import equal, exits, true
from fake_player import Player
from lab import wait_for

DRIVER = {"type": "igmp", "interface": "eth0", "player": "screen"}
NO_DISPLAY = 'X server ":0": not running, or access denied'


def start(lab, name, **facts):
    screen = case.decoder(lab, name, driver=DRIVER, start=False)
    player = Player(screen)
    lab.on_close(lambda: player.agent.close())  # it must stay connected until then
    screen.start()
    player.accept()
    player.tell(**facts)
    return screen, player


def wait_faults(screen, *codes):
    screen.wait_status(f"the faults {codes}", lambda status: status["self"]["faults"] == list(codes))


def identified(screen, *names):
    lines = screen.yoke("identify", "--json", *names).json()
    return {line["id"]: line["shown"] or line["reason"] for line in lines}


def test_a_dead_player_is_a_fault_and_shows_no_name(lab):
    good, _ = start(lab, "good", output="gpu")
    start(lab, "no-logo", output="gpu", trouble="Failed to recognize file format.")
    for name in ("no-tv", "standby"):
        _, player = start(lab, name, trouble=NO_DISPLAY if name == "standby" else "")
        player.tell(tv="absent")
    failed, player = start(lab, "failed", trouble=NO_DISPLAY)
    missing = case.decoder(lab, "missing", driver=DRIVER)
    wait_faults(failed, "player-failed")
    wait_faults(missing, "player-missing")

    def faults():
        return {node["id"]: node["faults"] for node in good.yoke("list", "--json").json() if node.get("faults")}

    wanted = {"failed": ["player-failed"], "missing": ["player-missing"]}
    wait_for("another host lists them", lambda: faults() == wanted, explain=faults)
    site = good.yoke("why")
    true(site.exit == 1 and all(f"{name}: Player failed" in site.out for name in wanted), site)
    one = good.yoke("why", "missing")
    true("yoke-screen@missing" in one.out and "yoke pair" not in one.out, one)
    equal(
        identified(good),
        {"good": True, "no-logo": True, "no-tv": None, "standby": None} | dict.fromkeys(wanted, "no-output"),
        "the screens that show their names",
    )
    true("no working player" in exits(good.yoke("identify", "failed"), 69, "identify").err, "the reason")

    player.tell(output="gpu")
    wait_faults(failed)
    equal(identified(good, "failed"), {"failed": True}, "the repaired screen")


def test_a_player_shows_no_name_before_it_has_a_window(lab):
    screen, player = start(lab, "tv", tv="unknown")
    equal(identified(screen), {"tv": None}, "before its first facts")
    player.tell(output="gpu")
    equal(identified(screen), {"tv": True}, "after them")


def test_a_player_that_restarts_is_no_fault(lab):
    observer = case.observe(lab)
    screen, player = start(lab, "tv", output="gpu")
    player.tell(trouble="player: killed by signal 9; restarting")
    time.sleep(2)
    player.agent.close()
    player.accept()
    player.tell(output="gpu")
    equal(identified(screen), {"tv": True}, "the screen")
    announced = [frame.frame["body"].get("faults") for frame in observer.select("ann", origin="tv")]
    true(announced and not any(announced), announced)


def test_a_player_that_stays_dead_is_still_a_fault_after_an_unpair(lab):
    source, screen = case.encoder(lab), case.decoder(lab, driver=DRIVER)
    case.wait_both(source, screen)
    case.pair(screen, "dec", "enc", wait="applied")
    screen.wait_status("the socket's name", lambda status: "no player at" in (status["self"]["err"] or ""))
    exits(screen.yoke("unpair", "dec"), 0, "unpair")
    screen.wait_state("idle")
    wait_faults(screen, "player-missing")
