"""The manual's steps for panels on a first box, and what an update and a restore leave of them."""

import json
import shlex
import shutil
import types

import manual
from backup_file import DATABASE, download
from case import equal, true
from continuing import PASSWORD
from first_box import FirstBox
from lab import Lab
from next_update import NextUpdate
from one_box import ADDRESS
from panel import Hub, Line
from pc import IMAGE, LIMIT_S
from tv import Picture

PANELS = ("docs/control/panels.md", "Set the protocols in control.json")
COPY = ("docs/control/setup.md", "Edit control.json on a first box")
EXAMPLE_ADDRESS = "10.0.9.5"


def copy_the_file(site: FirstBox) -> None:
    """It is saved as Notepad does, with a byte order mark. The laptop's ssh knows the key."""
    folder = site.lab.dir
    members = json.loads(manual.blocks(*PANELS, "json")[0].replace(EXAMPLE_ADDRESS, ADDRESS))
    for protocol in members.values():
        protocol["allow"] = [site.laptop.address]
    (folder / "control.json").write_text(json.dumps(members, indent=2), encoding="utf-8-sig", newline="\r\n")
    options = shlex.join(site.pc.ssh_options())
    functions = "".join(f'{name}() {{ {shutil.which(name)} {options} "$@"; }}\n' for name in ("ssh", "scp"))
    commands = manual.blocks(*COPY)[0].replace(EXAMPLE_ADDRESS, ADDRESS)
    done = site.laptop.call(["env", "-C", folder, "sh", "-ec", functions + commands], timeout=LIMIT_S)
    equal(done.returncode, 0, f"the exit status of {commands}: {done.stderr}")


def open_panels(site: FirstBox) -> set[str]:
    surfaces = site.api.call("GET", "/state", status=None).get("surfaces", [])
    return {one["name"] for one in surfaces if one["open"]} & {"videohub", "line"}


def expect_panels(site: FirstBox) -> None:
    site.pc.wait("opens both ports", lambda: len(open_panels(site)) == 2, pause_s=10)
    site.pc.wait("has numbered its screen", lambda: site.state()["screens"][0]["number"], pause_s=10)
    equal(Line(site.laptop, ADDRESS, timeout=LIMIT_S).ask("STATUS 1"), "STATUS 1 0", "the line protocol's answer")
    blocks = Hub(site.laptop, ADDRESS, timeout=LIMIT_S).until("END PRELUDE:")
    true("OUTPUT LABELS:\n0 Bar" in blocks, f"the Videohub's labels: {blocks}")


def update(site: FirstBox) -> None:
    updates = NextUpdate(site.lab)
    site.place_most(updates.good)
    site.box.update(updates.good)
    equal(site.restart("idle")["version"], updates.new, "the version")


def reset_and_restore(site: FirstBox) -> None:
    backup = download(site.api, PASSWORD)[0].members[DATABASE]
    site.box.call("POST", "/reset")
    site.pc.follow_restart()
    code = site.pc.wait_tv("code-after-reset", Picture.code)
    box = types.SimpleNamespace(code=code, host=types.SimpleNamespace(address=ADDRESS))
    equal(site.restore(box, backup, password=PASSWORD, alone=True).get("error"), None, "the restore's error")
    site.sign_in(box)


def test_panels_outlast_an_update_and_need_their_file_after_a_restore(lab: Lab) -> None:
    site = FirstBox(lab, "panels", IMAGE)
    copy_the_file(site)
    site.ssh(f"set -e\n{manual.blocks(*PANELS)[0]}")
    expect_panels(site)
    update(site)
    expect_panels(site)
    reset_and_restore(site)
    equal(open_panels(site), set(), "the open protocols after a restore")
    copy_the_file(site)
    expect_panels(site)


test_panels_outlast_an_update_and_need_their_file_after_a_restore.limit_s = 4 * LIMIT_S
test_panels_outlast_an_update_and_need_their_file_after_a_restore.alone = True
