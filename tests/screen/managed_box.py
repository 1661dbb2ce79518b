"""An owner sets up a box's sources in a browser, with the real packages under the real systemd.

After the adoption, nothing is typed on either host. YOKE_SHOTS names a folder for screenshots."""

import datetime
import re
import sys

import machine
from case import equal, need_program, true
from lab import BUILD, DEADLINE_S, ROOT, Lab, wait_for
from media_rtsp_srt import PASSWORD, looped
from screen import Desktop, make_picture, need_everything
from servers import ffmpeg, rtp_video, start_rtsp

sys.path.append(str(ROOT / "tests/browser"))
from content import choose_files, drop_files, take_shot
from engineer import choose, dialog, press, write
from venue import SIZES, Person
from week_view import field, fill

OLD_PASSWORD = "last-years-password"
SCHEDULE_LEAD_S = 20  # to save the dialog
# A 9:16 picture covers the middle third of the TV. The menu is blue above white.
PORTRAIT = ["...bb..."] * 2 + ["...ww..."] * 2


def sample(tv: Desktop) -> list[str]:
    """The colours at 8 x 4 points."""
    eye, pixels = tv.eye, tv.eye.picture()
    letters = {(0, 0, 0): ".", (3, 0, 0): "b", (0, 0, 3): "r", (3, 3, 3): "w"}

    def letter(column: int, row: int) -> str:
        at = (2 * row + 1) * eye.height // 8 * eye.line + (2 * column + 1) * eye.width // 16 * 4
        return letters.get((pixels[at] >> 6, pixels[at + 1] >> 6, pixels[at + 2] >> 6), "?")

    return ["".join(letter(column, row) for column in range(8)) for row in range(4)]


def id_of(owner: Person, name: str) -> str:
    return owner.wait(
        name,
        lambda: owner.run(
            "return [...screenList(), ...sourceList()].find((one) => one.name === arguments[0])?.id", name
        ),
    )


def add_camera(lab: Lab, owner: Person, tv: Desktop) -> None:
    camera = lab.host("camera")
    start_rtsp(
        camera,
        {"/live": rtp_video(looped(make_picture(lab.dir / "red.ts", "red", "-an")))},
        "--login",
        f"admin:{PASSWORD}",
    )
    owner.tab("devices")
    owner.press("Add a device")
    with dialog(owner, "Camera or stream", "Add anyway"):
        for label, text in {
            "Name": "Door",
            "Address": f"rtsp://{camera.address}:8554/live",
            "Username": "admin",
            "Password": OLD_PASSWORD,
        }.items():
            write(owner, field(owner, label), text)
        owner.press("Try")
        owner.wait_text(".box-trial", "password")
    door = id_of(owner, "Door")
    owner.tab("screens")
    owner.switch(door, id_of(owner, "Bar TV"), answer="Door")
    owner.tab(f"devices/{door}")
    owner.wait_text(".device-panel .notice", "password")
    true(tv.eye.now() != "red", "no picture with the wrong password")
    with dialog(owner, "Change"):
        write(owner, field(owner, "Password"), PASSWORD)
        owner.press("Try")
        owner.wait_text(".box-trial", "The input works: 320 \u00d7 180")
        take_shot(owner, "box-camera")
    tv.eye.wait("red")  # without another switch
    tv.eye.wait_moving()


def upload_menu(lab: Lab, owner: Person) -> None:
    owner.press("Add a device")
    with dialog(owner, "Images and videos", "Add"):
        owner.keys("Menu")
    drop_files(
        owner,
        ffmpeg("-f lavfi -i color=blue:360x640,drawbox=y=320:color=white:t=fill -frames:v 1", lab.dir / "menu.png"),
    )
    owner.wait_text(".file", "menu.png Image \u00b7 360 \u00d7 640")
    owner.wait(
        "a portrait thumbnail",
        lambda: owner.run("const e = document.querySelector('.file img'); return e?.naturalHeight > e?.naturalWidth"),
    )
    owner.wait_text("#tab-content .detail", "1 file in a loop of 10 s")


def schedule_menu(owner: Person, tv: Desktop) -> None:
    owner.tab("salvos")
    with dialog(owner, "New preset"):
        owner.keys("Lunch")
        choose(owner, "Menu", field(owner, "Source"))
        owner.press("Bar TV")
    owner.tab("schedules")
    with dialog(owner, "Add schedule"):
        choose(owner, "Lunch")
        equal(tv.eye.now(), "red", "the TV before the run")
        due = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=60 + SCHEDULE_LEAD_S)
        fill(owner, "Time", f"{due:%H:%M}")
    wait_for(
        "the menu, upright and whole",
        lambda: sample(tv) == PORTRAIT,
        60 + SCHEDULE_LEAD_S + DEADLINE_S,
        lambda: str(sample(tv)),
    )


def replace_menu(lab: Lab, owner: Person, tv: Desktop) -> None:
    owner.tab("content")
    changes, menu = len(tv.eye.changes), lab.dir / "menu.png"
    menu.write_bytes(b"%PDF-1.7\n")
    choose_files(owner, menu)
    owner.press("Replace")
    owner.wait_text(".upload", "menu.png Not added. The PDF is incomplete or damaged")
    equal((sample(tv), len(tv.eye.changes)), (PORTRAIT, changes), "the TV after an unplayable file")
    take_shot(owner, "box-menu")
    menu.unlink()
    choose_files(owner, ffmpeg("-f lavfi -i color=red:360x640 -frames:v 1", menu))
    owner.press("Replace")
    wait_for("the new menu", lambda: sample(tv) == ["...rr..."] * 4, explain=lambda: str(sample(tv)))


def download_report(lab: Lab, owner: Person) -> str:
    box = id_of(owner, "Bar TV")
    owner.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(lab.dir))
    owner.tab(f"devices/{box}")
    press(owner, "Download report", "Download")
    file = lab.dir / f"yoke-report-{box}.txt"
    report = owner.wait("the report", lambda: file.exists() and file.read_text())
    true(all(id_of(owner, name) in report for name in ("Door", "Menu")), f"the report has both sources: {report}")
    return report


def read_log_and_remove(owner: Person, name: str) -> str:
    source = id_of(owner, name)
    owner.tab(f"devices/{source}")
    with dialog(owner, "Show log", "Done"):
        owner.wait_text(".box-log", source)
        log = owner.text(".box-log")
    owner.does("More actions for this device", "Remove", ".form-dialog .danger", answer=f"Removed {name}")
    return log


def test_an_owner_adds_a_camera_and_schedules_a_menu(lab: Lab) -> None:
    need_everything()
    need_program("chromedriver")
    debian = machine.prepare(lab.dir / "debian", BUILD / "deb")
    tv = Desktop(lab)
    box, server = machine.Machine(tv.host, debian, has_display=True), machine.Machine(lab.host("server"), debian)
    box.run("apt install ./yoke_*.deb ./yoke-screen_*.deb ./yoke-encoder_*.deb ./yoke-box_*.deb")
    box.run(f"echo DISPLAY={tv.display} >/etc/default/yoke-screen && systemctl enable --now yoke-box")
    for one in (box, server):
        one.host.spawn(f"{one.host.name}-journal", one.inside("exec journalctl -f"))  # shown after a failure
    started = server.run("apt install ./yoke_*.deb ./yoke-control_*.deb && yoke keygen && yoke control --start")
    code = re.findall(r"\w{4}-\w{4}-\w{4}", box.run("yoke box"))[0]

    with Person(lab, lab.host("laptop"), *SIZES[0]) as owner:
        owner.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        owner.devtools("Emulation.setTimezoneOverride", timezoneId="UTC")
        owner.open(re.findall(r"http\S+#token=\S+", started)[0])
        with dialog(owner, "Site name", "I have saved it"):
            owner.keys("Harbour")
            write(owner, ".first-visit [type=password]", "the owner's secret", "Tab", "the owner's secret")
            owner.press("Finish setup")
        owner.tab("devices")
        with dialog(owner, "Enter code", "#adopt-submit"):
            owner.keys(code, "Tab", "Bar TV")
        add_camera(lab, owner, tv)
        upload_menu(lab, owner)
        schedule_menu(owner, tv)
        replace_menu(lab, owner, tv)
        shown = download_report(lab, owner) + read_log_and_remove(owner, "Door") + read_log_and_remove(owner, "Menu")
    equal(
        [secret for secret in (OLD_PASSWORD, PASSWORD[:4], code) if secret in shown],
        [],
        "secrets in the report and the logs",
    )
    equal(list((box.root / "var/lib/yoke-media").iterdir()), [], "the files of the removed source")
    for one in (box, server):
        one.cut_power()


vars(test_an_owner_adds_a_camera_and_schedules_a_menu)["limit_s"] = machine.INSTALL_LIMIT_S
