"""Podman and Compose on a host of the lab, as the command `docker`. They use no registry, and keep all in the lab."""

import pathlib
import shlex
import shutil
import subprocess

import agent
import case
import machine
from debian import HOST_RELEASE
from lab import BUILD, ROOT, Host, Skip, outside, wait_for

BASE = "docker.io/library/debian:12-slim"
SOCKET = "/run/podman.sock"
CONTAINERS_CONF = """[containers]
cgroups = "disabled"
default_ulimits = []
log_driver = "k8s-file"
[engine]
runtime = "crun"
cgroup_manager = "cgroupfs"
events_logger = "file"
lock_type = "file"
[network]
network_config_dir = "/run/networks"
"""
# Only a build reaches the machine's network, for Debian's packages.
DOCKER = """#!/bin/sh
case $1 in
compose) shift; exec docker-compose "$@" ;;
build) shift; exec {outside} podman build --pull=never --isolation=chroot "$@" ;;
*) exec podman "$@" ;;
esac
"""


class Engine:
    def __init__(self, host: Host) -> None:
        case.need_root()
        for program in ("podman", "crun", "docker-compose"):
            case.need_program(program)
        packages = list((BUILD / "deb").glob("*.deb"))
        if not packages:
            raise Skip(f"no packages are in {BUILD / 'deb'}; run make deb")
        self.host, self.home = host, host.lab.dir / "engine"
        self.folder = self.home / "yoke"  # where the user types
        shutil.copytree(ROOT / "examples/container", self.folder)
        for package in packages:
            shutil.copy(package, self.folder)
        self.env = self.configure()
        host.lab.on_close(lambda: self.type("podman rm --all --force --time 0"))
        self.import_base()
        service = host.spawn("podman", ["podman", "system", "service", "--time=0", f"unix://{SOCKET}"], self.env)
        self.service = service
        wait_for("Podman's socket", (host.root / SOCKET[1:]).exists, explain=service.log)

    def configure(self) -> dict[str, str]:
        (self.home / "containers.conf").write_text(CONTAINERS_CONF)
        (self.home / "storage.conf").write_text(
            f'[storage]\ndriver = "overlay"\ngraphroot = "{self.home}/storage"\nrunroot = "/run/storage"\n'
        )
        docker = self.home / "docker"
        docker.write_text(DOCKER.format(outside=shlex.join(outside([]))))
        docker.chmod(0o755)
        # Podman writes to /var/lib and /dev/shm whatever its settings, and crun wants only cgroup2.
        mounts = self.host.call(
            [
                "sh",
                "-ec",
                f"mkdir {self.home}/upper {self.home}/work; mount -t tmpfs tmpfs /dev/shm; "
                f"mount -t overlay overlay -o lowerdir=/var/lib,upperdir={self.home}/upper,workdir={self.home}/work "
                "/var/lib; umount -Rl /sys/fs/cgroup || true; mount -t cgroup2 cgroup2 /sys/fs/cgroup",
            ]
        )
        if mounts.returncode != 0:
            raise Skip(f"no container engine can run here: {mounts.stderr.strip()}")
        return {
            "PATH": f"{self.home}:/usr/sbin:/usr/bin:/sbin:/bin",
            "HOME": str(self.home),
            "CONTAINERS_CONF": str(self.home / "containers.conf"),
            "CONTAINERS_STORAGE_CONF": str(self.home / "storage.conf"),
            "DOCKER_HOST": f"unix://{SOCKET}",
        }

    def import_base(self) -> None:
        """It is the release that this machine's packages fit, under the name of the recipe's default."""
        root = self.home / "base.tar"
        machine.make_debian(root, release=HOST_RELEASE)
        self.run(f"podman import {root} {BASE}")
        trial = self.type(f"podman run --rm --network=host {BASE} /bin/true")
        if trial.exit != 0:
            raise Skip(f"Podman cannot run a container here: {trial.err.strip()}")

    def type(self, lines: str, pasted: str = "") -> agent.Result:
        argv = self.host.inside(["env", *map("=".join, self.env.items()), "sh", "-ec", f"cd {self.folder}\n{lines}"])
        done = subprocess.run(
            argv, input=pasted, capture_output=True, text=True, timeout=machine.INSTALL_LIMIT_S, check=False
        )
        return agent.Result(done, 0)

    def run(self, lines: str, pasted: str = "") -> str:
        return str(case.exits(self.type(lines, pasted), 0, lines).out)

    def file(self, name: str) -> pathlib.Path:
        return self.folder / name
