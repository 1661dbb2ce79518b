"""`make try` shows the user's files on a tablet."""

import signal
import ssl


import documents
import viewer
from api import Client
from case import equal, need_program, true
from demo_run import Trial
from file_source import X264, ffmpeg, solid
from lab import Lab, command
from presenter import Presenter, slide
from venue import Person


def decode_qr_code(lab: Lab, output: str) -> str:
    """A character stands for two modules, and draws the light ones."""
    need_program("zbarimg")
    lines = [line for line in output.splitlines() if line.startswith("█")]
    rows = [
        b"".join((b"\xff" if letter in light else b"\0") * 4 for letter in line) * 4
        for line in lines
        for light in ("█▀", "█▄")
    ]
    picture = lab.dir / "code.pgm"
    picture.write_bytes(b"P5 %d %d 255\n" % (4 * len(lines[0]), 4 * len(rows)) + b"".join(rows))
    return command(["zbarimg", "--quiet", "--raw", "--nodbus", picture]).strip()


def present(admin: Person, tablet: viewer.Viewer) -> None:
    """Recorded video stands in for the picker, which a headless browser lacks."""
    admin.press("Present")
    admin.wait_text("dialog", "Will show on: Screen 1")
    client = Client(admin.host, port=9765)
    client.headers |= {
        "Origin": "http://127.0.0.1:9765",
        "Cookie": "; ".join("{name}={value}".format(**cookie) for cookie in admin.command("GET", "/cookie")),
    }
    presenter = Presenter(client, "source-3").play(slide("lime"))
    client.call("POST", "/switch", {"screens": ["screen-1"], "source": "source-3"})
    tablet.wait_colour("lime")
    presenter.stop()


def test_a_tablet_shows_the_video_the_pdf_and_a_presentation(lab: Lab) -> None:
    laptop, folder = lab.host("laptop"), lab.dir / "My files"
    folder.mkdir()
    ffmpeg(f"{solid('red', 2)} {X264}", folder / "promo.mp4")
    (folder / "menu.pdf").write_bytes(documents.pdf(documents.filled("0 0 1")))
    before = {path: (path.read_bytes(), path.stat().st_mtime_ns, path.stat().st_mode) for path in folder.iterdir()}
    trial = Trial.by_make(laptop, f"FILES='{folder}/promo.mp4' '{folder}/menu.pdf'")
    (screen_link,), admin_link = trial.wait_links()
    true(screen_link.startswith(f"http://{laptop.address}:"), screen_link)
    equal(decode_qr_code(lab, trial.process.log()), screen_link, "the QR code")
    with viewer.Chromium(lab, lab.host("tablet")) as tablet, Person(lab, laptop) as admin:
        tablet.open(screen_link)
        tablet.wait_colour("red")
        admin.open(admin_link)
        admin.wait_status("live")
        admin.wait_text("#sources [data-source=source-2]", "menu.pdf")
        admin.press("#sources [data-source=source-2]")
        tablet.wait_colour("blue")
        admin.find("#sources [data-source=source-1] [data-preview=fresh]")
        present(admin, tablet)
        equal(set(laptop.memberships()), {"224.0.0.1"}, "the groups on the laptop's network")
        equal(
            sorted(line.split()[3] for line in laptop.run(["ss", "-Hltn", "sport < 10000"]).splitlines()),
            ["0.0.0.0:9760", "127.0.0.1:9765"],
            "the ports",
        )
        trial.press_ctrl_c()
        true(
            "docs/install/one-computer.md" in trial.expect_end(-signal.SIGINT).rpartition("Stopping.")[2],
            trial.process.log(),
        )
    equal(list((laptop.root / "run").iterdir()), [], "files in /run")
    equal(
        {path: (path.read_bytes(), path.stat().st_mtime_ns, path.stat().st_mode) for path in folder.iterdir()},
        before,
        "the user's files",
    )


def test_three_screens_a_folder_a_stream_and_https(lab: Lab) -> None:
    laptop, phone = lab.host("laptop"), lab.host("phone")
    laptop.run(
        [
            "sh",
            "-ec",
            """ip link add vpn0 arp off type veth peer name far; ip address add 10.8.0.6/24 dev vpn0
        ip link set far up; ip link set vpn0 up; ip route add default dev vpn0""",
        ]
    )
    (lab.dir / "Slides").mkdir()
    ffmpeg(f"{solid('red', 20)} {X264} -movflags faststart", lab.dir / "Slides/film.mp4")
    phone.spawn("server", ["python3", "-um", "http.server", "-d", lab.dir / "Slides", "8000"]).wait_log("Serving")
    trial = Trial.by_make(
        laptop, f"FILES='{lab.dir}/Slides' http://{phone.address}:8000/film.mp4", "SCREENS=3", "HTTPS=1"
    )
    screen_links, admin_link = trial.wait_links()
    equal(len(set(screen_links)), 3, "the screens' links")
    true(admin_link.startswith(f"https://{laptop.address}:9765/"), admin_link)
    tls = ssl.create_default_context(cafile=next(trial.scratch.glob("**/tls/authority.crt")))
    state = (
        Client(phone, address=laptop.address, port=9765, tls=tls)
        .sign_in(token=admin_link.partition("#token=")[2])
        .call("GET", "/state")
    )
    names = {source["id"]: source["name"] for source in state["sources"]}
    equal(
        [names[screen["shows"]] for screen in state["screens"]],
        ["Slides", f"{phone.address}:8000", "Slides"],
        "what the screens show",
    )
    trial.process.kill()  # only make
    trial.expect_end(-signal.SIGKILL)
