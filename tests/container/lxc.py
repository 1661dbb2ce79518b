"""The page's section on LXC, under a real systemd with the drop-in that LXC's images add to every service."""

import case
import machine
import manual
from case import refused, true
from lab import BUILD, Lab, wait_for
from recipe import PAGE

DROP_IN = "/run/systemd/system/service.d/zzz-lxc-service.conf"


def test_a_key_that_is_not_passed_on_is_named_and_the_remedy_works(lab: Lab) -> None:
    case.need_root()
    debian = machine.prepare(lab.dir / "debian", BUILD / "deb", pattern="yoke[_-][0-9cs]*.deb")
    box = machine.Machine(lab.host("box"), debian)
    box.run("apt install ./yoke*.deb")
    box.run(f"install -D /dev/stdin {DROP_IN} -m 644 && systemctl daemon-reload", pasted="[Service]\nLoadCredential=\n")

    box.run("""echo '{"network": {"interface": "eth0"}}' >/etc/yoke/site.json""")
    box.run("yoke control --start && rm /etc/yoke/site.json")  # an open site

    box.run("yoke add screen tv --display :5")
    refused(box.type("yoke control --start"), 78, "without the site key", "LoadCredential=", f"{PAGE}#lxc")
    wait_for("the player fails", lambda: box.type("systemctl is-failed yoke-screen@tv").exit == 0)

    box.run("set -e\n" + manual.blocks(PAGE, "LXC")[0])
    wait_for("the server hears the screen", lambda: box.type("yoke switch tv --off").exit == 0)
    run = box.run("systemctl show -P InvocationID yoke-screen@tv").strip()
    said = wait_for("the player's log", lambda: box.run(f"journalctl -q -o cat _SYSTEMD_INVOCATION_ID={run}"))
    true("tv.json" not in said, f"the player has its file: {said}")
    box.cut_power()
