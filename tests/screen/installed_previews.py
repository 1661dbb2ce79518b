"""A check of services.py: the package yoke-preview under its units."""

from case import equal, true
from lab import wait_for
from preview import Client


def is_running(box):
    return box.type("systemctl is-active yoke-preview.service").exit == 0


def check_service(box):
    equal(box.run("stat -c '%G %a' /run/yoke-preview.sock").strip(), "yoke-control 660", "the socket after the installation")
    true(not is_running(box), "the service runs before anybody asked")
    box.run("yoke add source pattern --from test --stream 239.10.0.9:5004")
    client = Client(box.root / "run/yoke-preview.sock")
    client.picture(client.ask("239.10.0.9", 5004, interface="eth0"), "through the unit")
    equal(box.run("ps -o user:20= -C yoke-preview").split(), ["yoke-preview"], "the service's user")
    true("Permission denied" in box.type("runuser -u yoke-preview -- cat /etc/yoke/site.psk").err, "the key is closed to it")
    client.socket.close()
    wait_for("the service exits", lambda: not is_running(box))
    box.run("apt remove -y yoke-preview && test ! -e /run/yoke-preview.sock")
