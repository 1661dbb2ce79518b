"""A takeover through a panel and the commands, and in a restore."""

import agent
import case
from case import equal, true
from panel import Site


def start_drill(lab):
    site = Site(lab)
    site.control.switch(["*"], "sat")
    site.call("PUT", "/accounts/panels", {"role": "staff"})
    site.call("PUT", "/locks", {"screens": ["tv-1"], "reason": "exam"})
    site.call("PUT", "/salvos/Drill", {"takeover": True, "lines": [{"screen": "*", "source": "news"}]})
    line = site.line()
    for _ in range(2):
        equal(line.ask("SALVO Drill"), "OK SALVO Drill", "an alarm contact")
    equal(site.saved(), [3, 3, 3], "the screens")
    return site, line


def lock_owners(site):
    return [lock["by"] for lock in site.call("GET", "/state")["locks"]]


def test_a_panel_starts_it_and_a_command_ends_it_after_a_power_cut(lab):
    site, line = start_drill(lab)
    equal(line.ask("ROUTE 2 1"), 'ERR locked "Drill" 720', "another button")
    true('yoke preset "Drill" --end' in site.control.yoke("switch", "tv-2", "--to", "sat").err, "the advice")
    site.call("PUT", "/salvos/Drill", {"lines": [{"screen": "*", "set": {"message": "Hide"}}]})
    listed = site.control.yoke("preset", "--list").out.splitlines()
    equal(
        [" ".join(one.split()) for one in listed],
        ["Drill (takeover, running)", '* message="Hide" style=banner'],
        "the list",
    )
    site.call("PUT", "/rooms/Hall", {})  # its answer follows the save of all that came before
    site.control.process.kill()
    site.control.start()
    equal(lock_owners(site), ["Drill"] * 3, "the locks after the restart")
    for lines in (3, 0):
        result = site.control.yoke("preset", "Drill", "--end")
        case.exits(result, 0, "the end")
        equal(len(result.out.splitlines()), lines, result)
    equal((site.saved(), lock_owners(site)), ([1, 1, 1], ["root"]), "the screens and their locks")
    true("root: end of takeover Drill" in site.control.yoke("log").out, "the log")


def test_a_restore_drops_it_and_switches_nothing(lab):
    site, _ = start_drill(lab)
    control, backup = site.control, lab.dir / "backup.db"
    site.call("PUT", "/rooms/Hall", {})
    command = [agent.YOKE, "control", "--config", control.config_file]
    case.exits(agent.Result(control.host.call([*command, "--backup", backup], agent.SANITIZER_ENV), 0), 0, "the backup")
    equal(control.process.end(), 0, "the server's exit status")
    restored = control.host.call([*command, "--restore-from", backup], agent.SANITIZER_ENV)
    case.exits(agent.Result(restored, 0), 0, "the restore")
    control.start()
    control.wait_heard("tv-1", "tv-2", "tv-3")
    equal((site.saved(), lock_owners(site)), ([3, 3, 3], ["root"]), "the screens and their locks")
    equal(site.call("GET", "/salvos/Drill")["holds"], False, "the preset")
