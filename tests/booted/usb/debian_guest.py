"""A guest of tests/lab that boots Debian with systemd and udev from its disk. yoke is not installed yet."""

import shutil
import socket

import case
import guest
import images
import machine
from lab import BUILD, ROOT, outside, wait_for

SHELL_UNIT = """[Unit]
Wants=network-online.target
After=network-online.target
[Service]
RuntimeDirectory=lab
ExecStart=/bin/sh -c 'exec guest-serve <>/dev/vport0p1 >&0'
[Install]
WantedBy=multi-user.target
"""
NETWORK = "[Match]\nType=ether\n[Network]\nAddress={}/24\nGateway=10.77.0.254\nLinkLocalAddressing=no\n"
MODULES = "modules.* kernel/drivers/usb kernel/fs/configfs kernel/fs/autofs"  # the initramfs loads the others
UPGRADE = "srv/upgrade.deb"
STICKS = {"A1": "1", "B2": "2"}  # serial number: socket


def make_root(root, packages):
    """`packages` is the folder whose package the manual installs. UPGRADE has that of this build."""
    case.need_root()
    machine.prepare(root, packages, "systemd-sysv", "udev", "kmod", "dbus", pattern="yoke_*.deb")
    shutil.copy(*(BUILD / "deb").glob("yoke_*.deb"), root / UPGRADE)
    shutil.copy(ROOT / "tests/lab/guest-serve", root / "usr/local/bin")
    (root / "etc/systemd/system/shell.service").write_text(SHELL_UNIT)
    (root / "etc/systemd/journald.conf").write_text("[Journal]\nForwardToConsole=yes\n")
    machine.run(["chroot", root, "systemctl", "enable", "shell", "systemd-networkd"], "enable")
    machine.run(["chroot", root, "systemctl", "mask", "getty.target", "timers.target"], "mask")
    return root


class DebianGuest(guest.Guest):
    REBOOT = "reboot"

    def __init__(self, lab, root, name, address, release):
        """`release` is the Debian whose kernel it boots."""
        super().__init__(lab.dir / name, lab.dir, name, address)
        lab.on_close(self.cut_power)
        kernel = images.folder(release) / "kernel"
        kernel.mkdir(parents=True, exist_ok=True)
        self.images.mkdir()
        (self.images / "kernel").symlink_to(kernel)
        machine.run(outside([ROOT / "tests/lab/build", "--kernel", release, self.images, "/bin/true"]), "initramfs")
        (modules,) = (kernel / "root/lib/modules").iterdir()
        target = root / "lib/modules" / modules.name
        target.mkdir(parents=True)
        machine.run(["sh", "-c", f'cd "$0" && cp -r --parents {MODULES} "$1"', modules, target], "modules")
        machine.run(["depmod", "-b", root, modules.name], "depmod")
        (root / "etc/hostname").write_text(f"{name}\n")
        (root / "etc/systemd/network/wire.network").write_text(NETWORK.format(address))
        machine.run(["mke2fs", "-F", "-t", "ext4", "-d", root, self.disk, "1G"], "disk")

    def follow(self, block, pasted=""):
        """Runs a block of the manual, in which each command must succeed."""
        return self.run(f"set -e; cd /{machine.PACKAGES}; echo '{pasted}' | {{\n{block}}}", guest.BOOT_LIMIT_S)

    def _command(self):
        command = super()._command()
        # These speed up the emulation: without random addresses, qemu translates each library only once.
        command[command.index("-cpu") + 1] = "Nehalem"
        command[command.index("-append") + 1] += " cryptomgr.notests init_on_alloc=0 norandmaps"
        for serial in STICKS:
            command += ["-chardev", f"socket,id={serial},path={self.images / serial},server=on,wait=off"]
        return command

    def _open_lines(self):
        return [line["label"] for line in self._monitor("query-chardev") if line["frontend-open"]]

    def plug_stick(self, serial):
        """It stays plugged in through a reboot."""
        wait_for("qemu has released the unplugged stick", lambda: serial not in self._open_lines())
        place = STICKS[serial]
        self.plugged_at_boot[place] = {**guest.SERIAL, "chardev": serial, "serial": serial}
        self.plug(place, self.plugged_at_boot[place])

    def write_to_stick(self, serial, line):
        """As if its radio had received the line."""
        with socket.socket(socket.AF_UNIX) as radio:
            radio.connect(str(self.images / serial))
            radio.sendall(f"{line}\n".encode())
