"""The child that computes the control server's long answers, with the packages and a real systemd."""

import os
import signal

import agent
import large_site
import machine
from case import equal, need_root
from control import SOCKET, Control
from lab import BUILD


class Installed(Control):
    """Only makes calls; systemd runs the server."""

    def __init__(self, box):
        self.host, self.socket = box, SOCKET


def test_the_child_works_in_the_sandbox_of_the_unit(lab):
    need_root()
    box = machine.Machine(
        lab.host("box"), machine.prepare(lab.dir / "debian", BUILD / "deb", pattern="yoke[_-][0-9c]*.deb")
    )
    box.run("dpkg -i ./*.deb && install -m 600 -o yoke /dev/stdin /etc/yoke/site.psk", pasted=agent.KEY.decode())
    box.run("systemctl start yoke-control")
    control = Installed(box)
    large_site.build(lab, control.call)
    server = int(next(box.group.rglob("yoke-control.service/cgroup.procs")).read_text().split()[0])

    connection, child = large_site.freeze_check(server, control.send)
    equal(large_site.status(child)["Seccomp"], "2", "the child's filter")
    os.kill(child, signal.SIGCONT)
    code, body = large_site.answer(connection)
    equal((code, body.get("type")), (200, "impact"), body)
    equal(box.run("systemctl show -P OOMPolicy yoke-control"), "continue\n", "if memory runs out for the child")

    _, child = large_site.freeze_check(server, control.send)
    box.run("systemctl stop yoke-control")
    equal((box.run("systemctl show -P Result yoke-control"), large_site.status(child)), ("success\n", {}), "the stop")
    box.cut_power()
