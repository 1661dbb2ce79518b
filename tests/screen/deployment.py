"""The example playbook deploys a site over SSH, with the commands of its page, and then maintains it.

YOKE_PACKAGES and PICTURES are as in readme.py."""

import json
import os
import pathlib
import re
import shutil
import subprocess
from collections.abc import Iterable
from typing import Any

import machine
import manual
from case import equal, true
from debian import HOST_RELEASE
from lab import Host, Lab, wait_for
from procedure_host import SiteHost
from readme import COLOURS_MIN, packages_for
from screen import Desktop, need_everything

PAGE = "docs/install/ansible.md"
SET_UP, DEPLOY = manual.blocks(PAGE, "Run the playbook")
PREVIEW, APPLY = manual.blocks(PAGE, "Change the site")[0].splitlines()
FIRST_HOSTS = ["bar", "lobby", "rack"]
FOURTH_HOST = """\
    attic:
      yoke_packages: [yoke]
      yoke_interface: eth0
      yoke_nodes:
        - {id: sat-2, kind: source, options: --stream 239.10.0.6:5004}
"""
VERBOSE = "export LC_ALL=C.UTF-8 ANSIBLE_VERBOSITY=3 ANSIBLE_DIFF_ALWAYS=1 ANSIBLE_LOG_PATH=/root/ansible.log"
# Records the arguments and environment of each process that a program starts.
TRACE = "strace -f --seccomp-bpf -qq -v -s 99999 -e trace=execve -e signal=none -A -o /root/processes"
NEXT_RELEASE = """mkdir next
for package in yoke*.deb; do
    dpkg-deb -R $package tree
    version=$(dpkg-deb -f $package Version)
    sed -i "s/ $version/ $version+next/" tree/DEBIAN/control
    dpkg-deb -Znone -b tree next
    rm -r tree
done"""


class Site:
    def __init__(self, lab: Lab, debian: pathlib.Path) -> None:
        self.debian = debian
        self.hosts: dict[str, SiteHost] = {}
        self.output = ""
        self.desktop = Desktop(lab)
        self.laptop = SiteHost(lab.host("laptop"), debian)
        self.laptop.run("ssh-keygen -t ed25519 -N '' -f /root/.ssh/id_ed25519")
        self.laptop.write("/root/.ssh/config", "StrictHostKeyChecking accept-new\n")

    def boot(self, name: str, host: Host, has_display: bool = False) -> SiteHost:
        box = self.hosts[name] = SiteHost(host, self.debian, has_display)
        box.run(f"rm /etc/apt/sources.list /{machine.PACKAGES}/* && mkdir -p /etc/systemd/system/ssh.service.d")
        box.write("/root/.ssh/authorized_keys", self.laptop.run("cat /root/.ssh/id_ed25519.pub"))
        box.write(
            "/etc/systemd/system/ssh.service.d/trace.conf",
            f"[Service]\nNotifyAccess=all\nKillMode=control-group\nExecStart=\nExecStart={TRACE} /usr/sbin/sshd -D\n",
        )
        box.run("systemctl daemon-reload && systemctl restart ssh")
        self.laptop.run(f"echo {host.address} {name} >>/etc/hosts")
        return box

    def play(self, line: str, down: Iterable[str] = (), failed: Iterable[str] = ()) -> list[str]:
        """Runs the playbook, and returns the hosts that were changed."""
        for name in down:
            self.hosts[name].run("systemctl stop ssh")
        # -D and the file avoid a wait for the SSH connections, which Ansible leaves open.
        traced = self.laptop.inside(f"{VERBOSE} && {TRACE} -D {line.strip()} >/root/output 2>&1")
        subprocess.run(traced, stdin=subprocess.DEVNULL, timeout=machine.INSTALL_LIMIT_S, check=False)
        output = self.laptop.run("cat /root/output")
        self.output += output
        for name in down:
            self.hosts[name].run("systemctl start ssh")

        def hosts_with(count: str) -> list[str]:
            return re.findall(rf"(?m)^(\w+) +: ok=.* {count}=[1-9]", output)

        errors = "\n".join(re.findall(r"(?ms)^(?:fatal|failed):.*?^}", output))
        true("PLAY RECAP" in output, output)
        equal((hosts_with("unreachable"), hosts_with("failed")), (list(down), list(failed)), f"{line}: {errors}")
        return hosts_with("changed")

    def edit(self, old: str, new: str) -> None:
        inventory = self.laptop.run("cat inventory.yml")
        true(old in inventory, f"{old} in the inventory")
        self.laptop.write("inventory.yml", inventory.replace(old, new))

    def keys(self) -> dict[str, str]:
        keys = {name: box.type("cat /etc/yoke/site.psk").out.strip() for name, box in self.hosts.items()}
        return {name: key for name, key in keys.items() if key}

    def node(self, host: str, node: str) -> dict[str, Any]:
        rows = map(json.loads, self.hosts[host].run("yoke list --json").splitlines())
        return next(row for row in rows if row.get("id") == node)

    def source_of(self, host: str) -> str:
        return self.node(host, f"{host}-1")["pairing"]["producer"]

    def processes(self) -> list[str]:
        return [self.hosts[name].run("systemctl show -P MainPID 'yoke-*@*' | sort") for name in FIRST_HOSTS]

    def secrets(self) -> list[str]:
        key, token = self.keys()["rack"], self.hosts["rack"].run("yoke invite").strip()
        return [key, token]

    def wait_picture(self) -> None:
        eye = self.desktop.eye
        wait_for("the test pattern", lambda: eye.colours() >= COLOURS_MIN)
        first = eye.picture()
        wait_for("it moves", lambda: eye.picture() != first and eye.colours() >= COLOURS_MIN)
        if os.environ.get("PICTURES"):
            eye.save(f"{os.environ['PICTURES']}/deployment.png")


def deploy(site: Site) -> None:
    site.laptop.install("ansible-core")
    site.laptop.follow(SET_UP)
    for example in ("examples/deploy.yml", "examples/inventory.yml"):
        equal(site.laptop.run(f"cat {os.path.basename(example)}"), manual.text(example), f"the package's {example}")
    site.play(DEPLOY, down=["bar"], failed=["lobby", "rack"])
    site.play(APPLY, failed=FIRST_HOSTS)
    equal(site.keys(), {}, "keys after a run that missed a host, and one without new_site")

    equal(site.play(DEPLOY), FIRST_HOSTS, "hosts that the first complete run changed")
    true(bool(re.search(r'"msg": \[[^]]*no X server', site.output)), "the warning about the screen without a display")
    site.wait_picture()
    before = site.processes()
    equal(site.play(DEPLOY), [], "hosts that the second run changed")
    equal(site.processes(), before, "the nodes' processes")
    equal(site.source_of("bar"), "sat-1", "the other screen's source")


def change_inventory(site: Site) -> None:
    site.edit("Lobby player", "Adverts")
    site.edit("source: sat-1", "source: sat-2")
    site.edit("  hosts:\n", f"  hosts:\n{FOURTH_HOST}")
    equal(site.play(PREVIEW), ["attic", "bar", "rack"], "hosts that would change")
    equal(site.node("rack", "player-1")["name"], "Lobby player", "the name after --check")
    equal(site.source_of("bar"), "sat-1", "the source after --check")


def replace_key(site: Site) -> None:
    """A host with the old key stops the run, because the new host could join either."""
    key = site.hosts["rack"].run("yoke keygen /root/next.psk >&2 && base64 /root/next.psk")
    for name in FIRST_HOSTS:
        if name == "rack":
            site.play(APPLY, failed=["attic", *FIRST_HOSTS])
            equal(sorted(site.keys()), FIRST_HOSTS, "hosts with a key")
        site.hosts[name].upload("/etc/yoke/site.psk", key)
        site.hosts[name].run("systemctl restart 'yoke-agent@*'")


def add_host(site: Site) -> None:
    """The new host comes first in the inventory, where a new site's key is created."""
    key = site.keys()["rack"]
    equal(site.play(DEPLOY, down=["lobby"]), ["attic", "bar", "rack"], "hosts that changed")
    equal(site.keys(), dict.fromkeys(site.hosts, key), "the keys")
    equal(site.node("rack", "player-1")["name"], "Adverts", "the changed option")
    equal(site.source_of("bar"), "sat-2", "the changed source")


def upgrade_after_a_switch(site: Site) -> None:
    site.hosts["lobby"].run("yoke pair lobby-1 sat-1")
    site.laptop.follow(NEXT_RELEASE)
    site.edit("{{ inventory_dir }}", "{{ inventory_dir }}/next")
    site.play(f"{APPLY} --skip-tags pair")
    versions = site.hosts["lobby"].run("dpkg-query -W yoke yoke-screen")
    equal(versions.count("+next"), 2, f"upgraded packages: {versions}")
    equal(site.source_of("lobby"), "sat-1", "the source that staff chose")
    equal(site.play(APPLY), ["lobby"], "hosts that changed")
    site.wait_picture()


def check_logs(site: Site, secrets: list[str]) -> None:
    """Each log must have a known text too, to show that it was recorded."""
    logs = [
        ("the output", site.output, "yoke keygen"),
        ("Ansible's log", site.laptop.run("cat /root/ansible.log"), "yoke keygen"),
        ("Ansible's processes", site.laptop.run("cat /root/processes"), '"ssh"'),
    ]
    for name, box in site.hosts.items():
        logs.append((f"the journal of {name}", box.run("journalctl --all -o verbose"), "Invoked with"))
        logs.append((f"the processes of {name}", box.run("cat /root/processes"), '["yoke", "add"'))
    for name, log, known in logs:
        true(known in log, f"{known} is in {name}")
        true(not any(secret in log for secret in secrets), f"no key or token is in {name}")


def test_the_playbook_deploys_a_site_and_maintains_it(lab: Lab) -> None:
    need_everything()
    packages = lab.dir / "packages"
    packages.mkdir()
    for package in packages_for(HOST_RELEASE).glob("*.deb"):
        if package.name.startswith(("yoke_", "yoke-encoder_", "yoke-screen_")):
            shutil.copy(package, packages)
    tools = ("openssh-server", "python3", "strace")
    debian = machine.prepare(lab.dir / "debian", packages, *tools, offers=("ansible-core",))
    site = Site(lab, debian)
    site.boot("rack", lab.host("rack"))
    site.boot("lobby", site.desktop.host, has_display=True)
    site.boot("bar", lab.host("bar"))
    deploy(site)
    secrets = site.secrets()
    site.boot("attic", lab.host("attic"))
    change_inventory(site)
    replace_key(site)
    add_host(site)
    upgrade_after_a_switch(site)
    check_logs(site, [*secrets, *site.secrets()])
    for box in (site.laptop, *site.hosts.values()):
        box.cut_power()


test_the_playbook_deploys_a_site_and_maintains_it.limit_s = machine.INSTALL_LIMIT_S
