"""The whole README, a permanent site, and the README again: one user in one terminal, on a Debian that has a past."""

import re
import shlex

import case
import documents
import machine
import manual
import readme_agents
import viewer
from debian import host_apt_options
from elsewhere import LIMIT_S, copy_checkout
from lab import outside
from servers import ffmpeg
from terminal import SHELL, Terminal

PAGE = "docs/install/one-computer.md"
OWN_PACKAGES = "systemd,sudo,passwd,jackd2,libcurl4-gnutls-dev,libsrt-openssl-dev"
LIST_PACKAGES = r"dpkg-query -W -f '${db:Status-Status} ${Package}\n' | grep ^installed"
CTRL_C, INTERRUPTED = "\x03", 130

# Only apt's downloads leave the lab's network, also those of the user, who gets the compiler without sudo.
# A user namespace may mount a /proc only if a whole one is visible.
SET_UP = r"""
touch /run/outside && mount --bind /proc/self/ns/net /run/outside
install -m 4755 /usr/bin/nsenter /opt
printf '#!/bin/sh\nexec /opt/nsenter --net=/run/outside -S $(id -u) -G $(id -g) /usr/lib/apt/methods/http\n' >/opt/http
chmod 755 /opt/http
echo 'Dir::Bin::Methods::http "/opt/http";' >/etc/apt/apt.conf.d/outside
mkdir -m 700 /run/whole && mkdir /run/whole/proc && mount -t proc proc /run/whole/proc
mount --bind /run/whole/proc/sys/net /proc/sys/net
echo "127.0.0.1 localhost $(uname -n)" >/etc/hosts
useradd user && chown -R user: /home/user && chmod 700 /home/user
echo 'user ALL=NOPASSWD: ALL' >/etc/sudoers.d/user"""


class UsersTerminal(Terminal):
    def run(self, block):
        """The README tells an ordinary user to put sudo before each apt."""
        return super().run(re.sub(r"(?m)(^|&& )apt ", r"\1sudo apt ", block))


def boot(lab):
    root = lab.dir / "debian"
    machine.make_debian(root, f"--include={OWN_PACKAGES}", *host_apt_options())
    (root / machine.PACKAGES).mkdir()
    copy_checkout(clone := root / "home/user/yoke")
    ffmpeg("-f lavfi -i color=red:320x180 -t 2", clone / "promo.mp4")
    (clone / "menu.pdf").write_bytes(documents.pdf(documents.filled("0 0 1")))
    computer = machine.Machine(lab.host("computer"), root)
    machine.run(
        outside(["nsenter", "--mount", "--pid", "--uts", "-t", computer.init, *machine.ENV, "sh", "-ec", SET_UP]),
        "the setup",
    )
    return computer


def start_site(terminal, line):
    terminal.press(f"{line}\n")
    output = terminal.read_until("Ctrl+C")
    case.true("Ctrl+C" in output and "#token=" in output, output[-4000:])
    return output


def stop_site(terminal):
    terminal.press(CTRL_C)
    terminal.finish("Ctrl+C", INTERRUPTED)


def see_the_promo(computer, tablet, output):
    with viewer.Chromium(tablet.lab, tablet) as browser:
        browser.open(re.search(rf"http://{computer.host.address}:\S+", output)[0])
        browser.wait_colour("red")


def follow_readme(terminal, first_block, watch):
    terminal.run(first_block)
    start_site(terminal, "make demo STAY=1")
    stop_site(terminal)
    readme_agents.follow(terminal)
    ((_, _, trial, _),) = manual.session("README.md")
    watch(start_site(terminal, trial))
    stop_site(terminal)


def test_the_readme_works_before_and_after_a_permanent_site(lab):
    case.need_root()
    first_block, *others = manual.blocks("README.md")
    case.equal(others, manual.blocks("README.md", readme_agents.HEADING), "the blocks that this test follows")
    computer, tablet = boot(lab), lab.host("tablet")
    packages = set(computer.run(LIST_PACKAGES).splitlines())
    login = f"cd ~/yoke && umask 002 && PATH=/usr/local/bin:/usr/bin:/bin && export LANG=C.UTF-8 TERM=xterm && {SHELL}"
    terminal = UsersTerminal(lab, computer.inside(f"runuser -u user -- sh -c {shlex.quote(login)}"), limit_s=LIMIT_S)
    lab.on_close(computer.cut_power)  # first, because the machine ends only when nsenter has collected the shell

    def watch(output):
        see_the_promo(computer, tablet, output)

    follow_readme(terminal, first_block, watch)
    case.equal(computer.run("find /usr/local /etc /var/lib -name '*yoke*'"), "", "what the README has installed")
    permanent = terminal.run(
        "".join(manual.blocks(PAGE, "Make it permanent")).replace("192.168.1.20", computer.host.address)
    )
    watch(permanent)

    services = "systemctl show -p Id -p MainPID 'yoke-agent@*' yoke-control | sort"
    before = computer.run(services)
    follow_readme(terminal, re.sub(r"make check.*\n", "", first_block), watch)
    watch(permanent)
    case.equal(computer.run(services), before, "the site's services")
    case.equal(packages - set(computer.run(LIST_PACKAGES).splitlines()), set(), "the packages that were removed")
    case.equal(
        computer.run("grep ' remove ' /var/log/dpkg.log; find /home/user ! -user user"),
        "",
        "removals, and root's files",
    )
    terminal.leave()
    computer.cut_power()


vars(test_the_readme_works_before_and_after_a_permanent_site).update(alone=True, limit_s=3 * LIMIT_S)
