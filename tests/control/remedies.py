"""The advice for a server that is elsewhere, or that cannot open its database, loses nothing."""

import os
import shutil

import agent
import case
from case import equal, exits, refused, true
from control import Control
from lab import BUILD, Lab, wait_for

SERVER_USER = 12345


def test_a_command_on_another_host_is_sent_to_the_servers_host(lab: Lab) -> None:
    control = Control(lab.host("office")).start()
    screen = case.decoder(lab, "tv")
    case.encoder(lab, "sat", screen.host)
    control.wait_heard("tv", "sat")
    command = ("switch", "tv", "--to", "sat")

    refusal = agent.yoke(screen.host, *command)
    refused(refusal, 69, "host; run this on the server's host", "if this is its host or the site has no server, start")
    exits(control.yoke(*command), 0, "on the server's host")
    screen.wait_shows("sat")


def test_a_database_with_the_wrong_owner_is_not_to_be_restored(lab: Lab) -> None:
    case.need_root()
    control = Control(lab.host("office"), psk_file=None).start()
    control.call("PUT", "/rooms/Bar")
    control.process.end()
    program = agent.public_yoke(control.host)
    for name in ("yoke-control", "yoke-http.so"):
        os.chmod(shutil.copy(BUILD / name, control.host.root / "run/programs"), 0o755)
    control.host.run(["chown", "-R", SERVER_USER, control.folder, control.config_file, "/run/yoke-control"])
    os.chown(control.database, 0, 0)

    user = ["setpriv", f"--reuid={SERVER_USER}", f"--regid={SERVER_USER}", "--clear-groups"]
    control.process = control.host.spawn("service", [*user, program, "control", "--config", control.config_file])
    control.process.wait_log("Permission denied; check that the file and its directory belong to the server's user")
    control.process.wait_log("has started: key")
    true("restore" not in control.process.log(), control.process.log())
    os.chown(control.database, SERVER_USER, SERVER_USER)
    rooms = wait_for("the database is read", lambda: control.call("GET", "/state")["rooms"])
    equal([room["name"] for room in rooms], ["Bar"], "the rooms")
