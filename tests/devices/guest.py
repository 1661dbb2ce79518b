"""A PC in qemu without a network, by default with a display and an HDA sound card. Its sound is recorded."""

import array
import cmath
import json
import os
import pathlib
import re
import select
import socket
import subprocess
import time

import case
import image

LIMIT_S = 600
RATE = 48000
WAV_HEADER_SIZE = 44
QEMU_OPTIONS = ("-nodefaults", "-no-user-config", "-display", "none", "-no-reboot", "-serial", "stdio")
KVM = ("-accel", "kvm", "-cpu", "host")
# The clock counts instructions, so that slow emulation does not trip the player's timeouts.
EMULATION = ("-accel", "tcg", "-cpu", "qemu64", "-icount", "shift=0")


def has_kvm(kernel):
    """Without a root file system a kernel that runs panics, which ends qemu."""
    if not re.search(r"\b(vmx|svm)\b", pathlib.Path("/proc/cpuinfo").read_text()):
        return False
    try:
        return "Kernel panic" in image.run(
            "timeout",
            "15",
            "qemu-system-x86_64",
            *QEMU_OPTIONS,
            *KVM,
            "-m",
            "256",
            "-kernel",
            kernel,
            "-append",
            "console=ttyS0 quiet panic=-1",
        )
    except case.Failure:
        return False


DISPLAY = "bochs-display,xres=320,yres=240,romfile="
DEVICES = (DISPLAY, "intel-hda", "hda-output,audiodev=sound")


class Guest:
    def __init__(self, folder, devices):
        """Only the card on the audiodev "sound" is recorded."""
        kernel, initramfs = image.amd64(folder)
        self.recording = folder / "sound.wav"
        self.shared = folder / "shared"  # /shared in the guest
        self.monitor = folder / "qmp"
        self.process = subprocess.Popen(
            [
                "setpriv",
                "--pdeathsig",
                "KILL",
                "qemu-system-x86_64",
                *QEMU_OPTIONS,
                *(KVM if has_kvm(kernel) else EMULATION),
                "-m",
                "1536",
                "-kernel",
                kernel,
                "-initrd",
                initramfs,
                "-append",
                "console=ttyS0 loglevel=1 panic=-1 mitigations=off cryptomgr.notests "
                "init_on_alloc=0 systemd.show_status=false",
                "-virtfs",
                "local,path=/usr,mount_tag=usr,security_model=none,readonly=on,multidevs=remap",
                "-virtfs",
                f"local,path={self.shared},mount_tag=shared,security_model=none",
                "-device",
                "virtio-rng-pci",
                "-qmp",
                f"unix:{self.monitor},server=on,wait=off",
                "-audiodev",
                "none,id=unheard",
                "-audiodev",
                f"wav,id=sound,path={self.recording},out.frequency={RATE},out.channels=1",
                *(word for device in devices for word in ("-device", device)),
            ],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            bufsize=0,
        )

    def answer(self, what):
        text, deadline = "", time.monotonic() + LIMIT_S
        while not (end := re.search(r"EXIT (\d+)\n", text)):
            is_ready = select.select([self.process.stdout], [], [], max(0, deadline - time.monotonic()))[0]
            part = os.read(self.process.stdout.fileno(), 65536) if is_ready else b""
            if not part:
                self.close()
                raise case.Failure(f"{what}: the guest does not answer\n{text}")
            text += part.decode(errors="replace").replace("\r", "")
        case.true(end[1] == "0", f"{what}:\n{text}")
        return text[: end.start()].strip()

    def run(self, line):
        """Runs a shell command that must succeed, and returns its output."""
        self.process.stdin.write(line.encode() + b"\n")
        return self.answer(line)

    def tell_qemu(self, command, **arguments):
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile("rw") as lines:
            connection.settimeout(LIMIT_S)
            connection.connect(str(self.monitor))
            for request in ({"execute": "qmp_capabilities"}, {"execute": command, "arguments": arguments}):
                print(json.dumps(request), file=lines, flush=True)
                reply = next(one for one in map(json.loads, lines) if "return" in one or "error" in one)
                case.true("return" in reply, f"{request}: {reply}")

    def wait_for(self, what, check, explain=str):
        deadline = time.monotonic() + LIMIT_S
        while not (result := check()):
            if time.monotonic() > deadline:
                raise case.Failure(
                    f"timed out waiting for {what}: {explain()}\n{self.run('tail -n 30 /run/*.log || true')}"
                )
            time.sleep(1)
        return result

    def samples(self):
        data = self.recording.read_bytes()[WAV_HEADER_SIZE:]
        return array.array("h", data[: len(data) // 2 * 2])

    def seconds_of_tone(self, hertz, start):
        """How long the card has played this frequency since the sample `start`."""
        samples, size, found = self.samples(), RATE // 40, 0
        tone = [cmath.exp(2j * cmath.pi * hertz * n / RATE) for n in range(size)]
        for at in range(start, len(samples) - size, size):
            block = samples[at : at + size]
            if max(block) > 100:
                tone_energy = 2 * abs(sum(a * b for a, b in zip(block, tone, strict=True))) ** 2 / size
                found += tone_energy > 0.8 * sum(a * a for a in block)
        return found * size / RATE

    def close(self):
        self.process.kill()
        self.process.wait()
