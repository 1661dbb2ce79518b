"""An emulated arm64 board with Debian's kernel, systemd and a TV."""

import subprocess

import case
import machine
from debian import mmdebstrap
from kms_pc import ShellPc, pack_initramfs
from lab import command, outside

BASE = (
    "?essential",
    "apt",
    "systemd",
    "udev",
    "kmod",
    "iproute2",
    "openssh-client",
    "busybox-static",
    "linux-image-arm64",
)
MODULES = ("virtio_pci", "virtio_blk", "virtio_rng", "virtio_gpu", "crc32c", "ext4", "dummy")
# It does what the scripts of Debian's packages would have done.
INIT = """#!/busybox sh
/busybox mount -t devtmpfs devtmpfs /dev
for module in /*.ko*; do /busybox insmod $module; done
/busybox mount -t ext4 /dev/vda /root
exec /busybox switch_root /root /bin/sh -ec '
    export PATH=/usr/sbin:/usr/bin:/sbin:/bin
    for name in passwd group; do cp /usr/share/base-passwd/$name.master /etc/$name; done
    printf "/usr/lib/aarch64-linux-gnu/%s\\n" blas lapack >/etc/ld.so.conf.d/alternatives.conf
    ldconfig
    : >/etc/machine-id
    exec /lib/systemd/systemd'
"""
SHELL = """[Service]
ExecStart=/bin/sh
Environment=SYSTEMD_PAGER=cat TERM=dumb
StandardInput=file:/dev/ttyAMA0
StandardOutput=file:/dev/ttyAMA0
"""
KERNEL_OPTIONS = (
    "console=ttyAMA0 loglevel=1 panic=-1 mitigations=off cryptomgr.notests init_on_alloc=0 norandmaps "
    "systemd.unit=shell.service systemd.firstboot=no systemd.show_status=error"
)
NETWORK = (
    "ip link add eth0 up multicast on type dummy && ip address add 10.0.0.2/24 dev eth0 && "
    "ip route add default via 10.0.0.1"
)


def make_debian(root, release, needs):
    """Installing hundreds of packages under emulation is too slow, so they are only unpacked and entered in
    dpkg's database."""
    register = (
        'cd "$1" && mkdir -p var/lib/dpkg && for file in var/cache/apt/archives/*.deb; do '
        'dpkg-deb -f "$file" && printf "Status: install ok installed\\n\\n"; done >var/lib/dpkg/status && '
        "rm var/lib/apt/lists/*_*"
    )
    machine.run(
        outside(
            mmdebstrap(
                root,
                "extract",
                "--architectures=arm64",
                *(f"--include={name}" for name in [*BASE, *needs]),
                f"--extract-hook={register}",
                release=release,
            )
        ),
        "mmdebstrap",
    )
    (root / "etc/systemd/system/shell.service").write_text(SHELL)


def make_initramfs(folder, root, version):
    folder.mkdir()
    machine.run(["depmod", "-b", root, version], "depmod")
    lines = command(
        ["modprobe", "--show-depends", "--all", "-C", "/dev/null", "-d", root, "-S", version, *MODULES]
    ).splitlines()
    for number, path in enumerate(dict.fromkeys(line.split()[1] for line in lines if line.startswith("insmod"))):
        (folder / f"{number:02}.ko").write_bytes(subprocess.check_output(["xzcat", "--force", path]))
    return pack_initramfs(folder, root / "bin/busybox", INIT)


class ArmBoard(ShellPc):
    def __init__(self, lab, name, root):
        case.need_program("qemu-system-aarch64")
        (kernel,) = root.glob("boot/vmlinuz-*")
        initrd = make_initramfs(lab.dir / "initrd", root, kernel.name.removeprefix("vmlinuz-"))
        disk = lab.dir / "disk"
        machine.run(["mkfs.ext4", "-q", "-d", root, disk, "3G"], "mkfs.ext4")
        # The clock counts instructions; otherwise the player's watchdog fires.
        super().__init__(
            lab,
            name,
            [
                "qemu-system-aarch64",
                "-machine",
                "virt",
                "-cpu",
                "cortex-a72",
                "-icount",
                "shift=0,sleep=off",
                "-kernel",
                kernel,
                "-initrd",
                initrd,
                "-append",
                KERNEL_OPTIONS,
                "-drive",
                f"if=virtio,format=raw,cache=unsafe,file={disk}",
                "-device",
                "virtio-gpu-pci,id=card,xres=384,yres=216",
            ],
        )
        self.run(f"stty -echo; PS1=; {NETWORK}")
