"""A check of services.py: the package yoke-preview under its units."""

from case import equal, true
from lab import wait_for
from preview import PULL, Client


def is_running(box):
    return box.type("systemctl is-active yoke-preview.service").exit == 0


def check_service(box):
    equal(
        box.run("stat -c '%G %a' /run/yoke-preview.sock").strip(),
        "yoke-control 660",
        "the socket after the installation",
    )
    true(not is_running(box), "the service runs before anybody asked")
    box.run("yoke add source pattern --from test --stream 239.10.0.9:5004 --plain")
    client = Client(box.root / "run/yoke-preview.sock")
    client.picture(client.ask("239.10.0.9", 5004, interface="eth0"), "through the unit")
    equal(box.run("ps -o user:20= -C yoke-preview").split(), ["yoke-preview"], "the service's user")
    true(
        "Permission denied" in box.type("runuser -u yoke-preview -- cat /etc/yoke/site.psk").err,
        "the key is closed to it",
    )
    client.socket.close()
    wait_for("the service exits", lambda: not is_running(box))
    check_maintainer_scripts(box)


def connect(box):
    """A client that has had an answer, and keeps the service running."""
    client = Client(box.root / "run/yoke-preview.sock")
    client.refusal(client.ask("239.92.0.1", 80, PULL), "bad-request", "not the address of an appliance")
    return client


def check_maintainer_scripts(box):
    """debhelper generates them. Installing the same version again runs them as an upgrade does."""
    install, gone = "dpkg -i yoke-preview_*.deb", "test ! -e /run/yoke-preview.sock"
    process = "systemctl show --value -p MainPID yoke-preview.service"
    with connect(box).socket:
        old = box.run(process)
        box.run(install)
        with connect(box).socket:
            true(box.run(process) != old, "the old program runs after an upgrade")
            box.run(f"dpkg -r yoke-preview && {gone}")
            true(not is_running(box), "the service runs after its removal")
    box.run(install)
    connect(box).socket.close()
    box.run(f"systemctl disable --now yoke-preview.socket && {install} && {gone}")
    box.run("systemctl enable --now yoke-preview.socket && dpkg -P yoke-preview")
    equal(box.run("find /etc /run -name 'yoke-preview*'"), "", "what is left after a purge")
