"""From the release's folder to a picture, on Debian systems without a compiler."""

import arm_board
import case
import download
import machine
import readme
from lab import command
from screen import need_everything


def fetch_and_verify(root, debian, arch):
    """Returns the commands that verify and unpack the set in that root, and enter its folder."""
    name = download.set_name(debian, arch)
    download.fetch(download.folder(), root / "srv/download", f"{name}.tar")
    return (
        "! command -v cc && ! command -v gcc && cd /srv/download && "
        f"{download.verification()} && tar -xf {name}.tar && cd {name}"
    )


def play_on_amd64(lab, debian):
    packages = download.unpack(lab.dir, debian, "amd64")
    need_everything()
    root = machine.prepare(lab.dir / "debian", packages, "openssh-client", release=debian, recommends=True)
    command(["chroot", root, *machine.ENV, "sh", "-c", fetch_and_verify(root, debian, "amd64")])
    readme.follow_on(lab, root, debian)


def play_on_arm64(lab, debian):
    packages, root = download.unpack(lab.dir, debian, "arm64"), lab.dir / "debian"
    case.need_root()
    patterns = [f"./{name}_*.deb" for name in ("yoke", "yoke-screen", "yoke-encoder")]
    arm_board.make_debian(
        root, debian, {name for pattern in patterns for name in machine.related(*packages.glob(pattern), "Depends")}
    )
    verify = fetch_and_verify(root, debian, "arm64")
    board = arm_board.ArmBoard(lab, f"debian{debian}-arm64", root)
    board.run(verify)
    board.run(
        f"apt-get install -y --no-install-recommends {' '.join(patterns)} </dev/null >apt.log 2>&1 || ! tail apt.log"
    )
    # The emulated processor is too slow for OpenGL, and for a large picture.
    board.run("echo YOKE_SCREEN_OPTIONS=--mpv vo=drm >/etc/default/yoke-screen")
    board.run("journalctl --follow >journal.log &")
    board.run("yoke add source pattern --from test --size 320x180 --frame-rate 5")
    board.run("yoke add screen tv")
    board.run("yoke pair tv pattern --wait active --timeout 60")
    seen = set()

    def moves():
        picture = board.photograph("tv", "card")
        if picture.is_test_pattern():
            seen.add(picture.pixels)
        return len(seen) >= readme.PICTURES

    board.wait("a moving test pattern", moves)
    case.true("by signal" not in board.run("journalctl -u 'yoke-*'"), "the player or the encoder crashed")


def test_12_amd64(lab):
    play_on_amd64(lab, 12)


def test_13_amd64(lab):
    play_on_amd64(lab, 13)


def test_12_arm64(lab):
    play_on_arm64(lab, 12)


def test_13_arm64(lab):
    play_on_arm64(lab, 13)


for each in (test_12_amd64, test_13_amd64, test_12_arm64, test_13_arm64):
    each.limit_s = machine.INSTALL_LIMIT_S
