"""The appliance commands under a real systemd; services.py calls this on its machine."""

import shlex

from appliance_rack import Rack
from case import equal, true
from lab import Lab, wait_for
from machine import Machine

MAIN_PROCESS = "systemctl show --value -p MainPID yoke-appliances"


def check_import_replace_and_remove(lab: Lab, box: Machine) -> None:
    """Leaves nothing behind on a host that has its site key."""
    rack = Rack(lab.host("rack"))
    rack.encoder(channel=1, name="Sky")
    dead = rack.decoder(channel=1, name="Bar 1")
    box.run("yoke scan 10.78.0.0/29 | yoke add --csv -")
    process = box.run(MAIN_PROCESS)

    late, new = rack.decoder(channel=1), rack.decoder(channel=0)
    box.run("printf %s " + shlex.quote(f"id,host\nbar-2,{late.address}\n") + " | yoke add --csv -")
    equal(box.run(MAIN_PROCESS), process, "the agent's process after a row was only added")
    wait_for(
        "the adopted routes work",
        lambda: all(box.type(f"yoke why {screen}").exit == 0 for screen in ("bar-1", "bar-2")),
    )

    dead.close()
    true("is showing sky" in box.run(f"yoke replace bar-1 --host {new.address}"), "the replacement has the route")
    equal([device.commands() for device in rack.devices], [[], [], [], [1]], "switches")
    box.run("yoke remove bar-1 && systemctl is-active yoke-appliances && yoke remove bar-2 && yoke remove sky")
    equal(box.type("systemctl is-active yoke-appliances").out, "inactive\n", "the service without nodes")
