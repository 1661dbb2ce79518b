"""An owner replaces the site key in a browser, with the real packages under the real systemd.

YOKE_SHOTS names a folder for screenshots."""

import re
import sys

import machine
from case import equal, need_program, true
from lab import BUILD, DEADLINE_S, ROOT, Lab, wait_for
from readme import COLOURS_MIN
from screen import Desktop, need_everything

sys.path.append(str(ROOT / "tests/browser"))
from content import take_shot
from engineer import dialog, write
from venue import SIZES, Person

KEY = "cat /etc/yoke/site.psk"
PROCESSES = "systemctl show -p MainPID 'yoke-agent@*' 'yoke-screen@*' yoke-control | sort"
STATUS = ".settings-part [role=status]"


def adopt(office: machine.Machine, box: machine.Machine, name: str) -> None:
    code = re.findall(r"\w{4}-\w{4}-\w{4}", box.run("systemctl enable --now yoke-box && yoke box"))[0]
    office.run(f"yoke adopt {code} --name {name} --address {box.host.address}")


def rotate(owner: Person, outcome: str) -> None:
    with dialog(owner, "Replace site key", "Replace"):
        pass
    wait_for(outcome, lambda: outcome in owner.text(STATUS), 3 * DEADLINE_S, lambda: owner.text(STATUS))


def test_an_owner_replaces_the_site_key(lab: Lab) -> None:
    need_everything()
    need_program("chromedriver")
    debian = machine.prepare(lab.dir / "debian", BUILD / "deb")
    tvs = [type(name, (Desktop,), {"name": name})(lab) for name in ("office", "bar", "spare")]
    office, bar, spare = boxes = [machine.Machine(tv.host, debian, has_display=True) for tv in tvs]
    for box, tv in zip(boxes, tvs, strict=True):
        box.run(
            "apt install ./yoke_*.deb ./yoke-screen_*.deb ./yoke-box_*.deb && "
            f"echo DISPLAY={tv.display} >/etc/default/yoke-screen"
        )
    started = office.run(
        "apt install ./yoke-control_*.deb ./yoke-encoder_*.deb && "
        "yoke add source pattern --from test --size 320x180 && yoke control --start"
    )
    adopt(office, office, "Office")
    adopt(office, bar, "Bar")
    old = office.run(KEY).strip()

    with Person(lab, lab.host("laptop"), *SIZES[0]) as owner:
        owner.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        owner.open(re.findall(r"http\S+#token=\S+", started)[0])
        with dialog(owner, "Site name", "I have saved it"):
            owner.keys("Harbour")
            write(owner, ".first-visit [type=password]", "the owner's secret", "Tab", "the owner's secret")
            owner.press("Finish setup")
        owner.tab("setup/key")
        bar.run("mount --bind /etc/yoke/site.psk /etc/yoke/site.psk")  # a mount point cannot be renamed
        rotate(owner, "Not finished. The box Bar failed")
        take_shot(owner, "key-failed")
        true(office.run(KEY).strip() != old == bar.run(KEY).strip(), "the boxes sign with different keys")
        office.run("systemctl restart yoke-control && yoke switch Bar --to pattern")  # it needs both credentials
        wait_for("the test picture", lambda: tvs[1].eye.colours() >= COLOURS_MIN)
        bar.run("umount /etc/yoke/site.psk")

        processes = office.run(PROCESSES) + bar.run(PROCESSES)
        owner.wait("the page is connected", lambda: owner.run("return mayOperate()"))
        rotate(owner, "The old key no longer works")
        take_shot(owner, "key-replaced")
    equal(office.run(PROCESSES) + bar.run(PROCESSES), processes, "the services' processes")
    true(tvs[1].eye.colours() >= COLOURS_MIN, "the picture")

    adopt(office, spare, "Spare")  # the server's credential is out of date
    new = office.run(KEY).strip()
    true(old != new == bar.run(KEY).strip() == spare.run(KEY).strip(), "all boxes have the new key")
    office.run("systemctl restart yoke-control && yoke switch Spare --to pattern")
    shown = office.run("journalctl; yoke log") + bar.run("journalctl")
    true(old not in shown and new not in shown, "no key is in a log")
    for box in boxes:
        box.cut_power()


vars(test_an_owner_replaces_the_site_key)["limit_s"] = machine.INSTALL_LIMIT_S
