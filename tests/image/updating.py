"""Updates and a factory reset of one PC."""

import updates
from case import equal, true
from lab import Lab
from next_update import NextUpdate
from one_box import CODE, OneBox, adopt, show_a_menu
from pc import LIMIT_S
from tv import Picture

DROP_INS = "/etc/systemd/system/yoke-agent@.service.d"
HELD = "the test holds the update"
# Stops an update once it has written a megabyte to its partition. The report is repeated, because a kernel
# message can split it.
HOLD = f"""until pid=$(pidof -s systemd-import) && grep -qE "^wchar: [0-9]{{7}}" /proc/$pid/io; do sleep 0.1; done
kill -STOP $pid && while true; do echo {HELD} >/dev/console; sleep 1; done"""


class Site(OneBox, NextUpdate):
    def __init__(self, lab: Lab) -> None:
        OneBox.__init__(self, lab, "updated")
        self.start()
        NextUpdate.__init__(self, lab)

    def begin(self, update: bytes) -> None:
        self.ssh(
            f"systemctl stop 'yoke-agent@{self.box.box}-*'"
        )  # until the restart: emulated video would slow the update
        self.box.update(update)

    def finish(self, restarts: int) -> updates.Json:
        for _ in range(restarts):
            self.pc.follow_restart()
        return self.pc.wait("has finished the update", self.box.image, pause_s=10)


def show_the_code(site: Site) -> None:
    site.pc.wait_tv("code", lambda tv: tv.code() == CODE)


def choose_the_sound_card(site: Site) -> None:
    outputs = [output["id"] for output in site.box.call("GET", "")["sound_outputs"]]
    equal(outputs, ["plughw:CARD=Intel,DEV=0"], "the sound outputs")
    (screen,) = site.box.call("PUT", f"/nodes/{site.box.box}", {"sound_output": outputs[0]})["nodes"]
    equal(screen["sound_output"], outputs[0], "the screen's output")


def interrupt_an_installation(site: Site) -> None:
    """Killing qemu loses all that the box has not synced, as a power cut does."""
    site.ssh(f"echo '{HOLD}' >/run/hold; systemd-run sh /run/hold")
    (site.parts / "root").write_bytes(b"x" * (48 << 20))
    site.begin(site.pack(site.entry))
    site.pc.wait("is writing the partition", lambda: HELD in site.pc.log(), pause_s=0.5)
    site.pc.cut_power()
    image = site.finish(restarts=1)
    true(image["version"] == site.old and f"{site.new} was interrupted" in image["problem"], image)
    site.wait_menu("menu-after-interruption")


def roll_back(site: Site, entry: str, cause: str) -> None:
    (site.parts / "root").write_bytes(b"no file system\n\n" * 65536)
    site.begin(site.pack(entry))
    image = site.finish(restarts=2)
    true(image["version"] == site.old and f"{site.new} did not start" in image["problem"], image)
    true(cause in site.pc.log(), f"the console does not have {cause!r}")
    site.wait_menu("menu-after-rollback")


def install_a_damaged_root(site: Site) -> None:
    roll_back(site, site.entry, "Rebooting automatically due to panic")


def install_a_failing_agent(site: Site) -> None:
    """The entry boots the old root, which saves sending one."""
    site.ssh(
        f"mkdir -p {DROP_INS}; printf '[Service]\\nRestart=no\\nExecStartPre=+grep "
        f"-qv broken /proc/cmdline\\n' >{DROP_INS}/test.conf"
    )
    roll_back(
        site,
        site.entry.replace(f"PARTLABEL=yoke_{site.new}", f"PARTLABEL=yoke_{site.old} broken"),
        "has failed with version",
    )
    site.ssh(f"rm {DROP_INS}/test.conf")


def install_a_good_update(site: Site) -> None:
    """It has the version of the failed ones, as a second attempt would."""
    site.begin(site.good)
    image = site.finish(restarts=1)
    equal((image["version"], image["problem"]), (site.new, None), "version and problem")
    site.wait_menu("menu-after-update")
    equal(
        site.ssh("ls /boot/efi/loader/entries").split(),
        [f"yoke_{site.old}.conf", f"yoke_{site.new}.conf"],
        "the loader entries",
    )


def reset(site: Site) -> None:
    site.box.call("POST", "/reset")
    site.pc.follow_restart()
    site.pc.wait("has left the site", lambda: not site.control.devices())
    true(site.pc.wait_tv("code-after-reset", Picture.code) != CODE, "the box has its old code")
    equal(
        site.ssh(
            "find /etc/yoke /var/lib/yoke-media -type f; find /boot/efi -iname 'reset*'; systemctl --failed --no-legend"
        ),
        "",
        "remaining files and failed units",
    )
    true(site.new in site.ssh("cat /etc/os-release"), "the reset has undone the update")


def test_a_box_survives_bad_updates_takes_a_good_one_and_is_reset(lab: Lab) -> None:
    site = Site(lab)
    for step in (
        show_the_code,
        adopt,
        choose_the_sound_card,
        show_a_menu,
        interrupt_an_installation,
        install_a_damaged_root,
        install_a_failing_agent,
        install_a_good_update,
        reset,
    ):
        step(site)


test_a_box_survives_bad_updates_takes_a_good_one_and_is_reset.limit_s = 4 * LIMIT_S
test_a_box_survives_bad_updates_takes_a_good_one_and_is_reset.alone = True  # needs a whole processor
