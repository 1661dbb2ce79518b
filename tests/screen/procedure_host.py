"""For procedures.py: a machine on which somebody types the manual's blocks."""

import re

import machine
import manual

# What a person answers: yes to apt, and the pasted text in an editor.
ANSWERS = 'apt() { DEBIAN_FRONTEND=noninteractive command apt -y "$@" </dev/null; }; editor() { cat >"$1"; }'


class SiteHost(machine.Machine):
    def follow(self, *blocks, pasted=""):
        return self.run("\n".join(("set -e", ANSWERS, *blocks)), pasted=pasted)

    def follow_section(self, page, heading, pasted=""):
        return self.follow(*manual.blocks(page, heading), pasted=pasted)

    def install(self, *packages):
        self.follow("apt install " + " ".join(f"./{name}_*.deb" if "yoke" in name else name for name in packages))

    def write(self, path, text):
        self.run(f"cat >{path}", pasted=text)

    def download(self, path):
        return self.run(f"base64 {path}")

    def upload(self, path, content):
        self.run(f"umask 077 && base64 -d >{path}", pasted=content)

    def follow_with_scp(self, origin, block):
        before, path, target, after = re.split(r"(?m)^scp \S+:(\S+) (\S+)$", block)
        self.follow(before)
        self.upload(target, origin.download(path))
        self.follow(after)
