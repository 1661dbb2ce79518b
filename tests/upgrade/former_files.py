"""A server whose owner's certificate and first two CAs were replaced. From 0.8.0, they are kept as NAME.former."""

import pathlib
import shutil
import time

from certificates import DAY_S, LAYOUTS, NAME, Server, date_of
from compare import Surface
from lab import Lab, command

FOLDER = "etc/yoke-control"
USUAL = LAYOUTS["usual"]


def install_own_certificate(certificate: pathlib.Path, key: pathlib.Path) -> None:
    request = "openssl req -x509 -noenc -newkey ec -pkeyopt ec_paramgen_curve:P-256 -days 36500"
    command([*request.split(), "-subj", f"/CN={NAME}", "-out", certificate, "-keyout", key])


def copies_in(folder: pathlib.Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in sorted(folder.glob("*.*.*"))}


def write_former_files(lab: Lab, release: pathlib.Path) -> None:
    if (release / "former").exists():
        return
    server, target = Server(lab), lab.dir / "former"
    folder = server.root / FOLDER
    server.run("keygen")
    server.set_up(USUAL)
    target.mkdir()
    shutil.copy(folder / "authority.crt", target / "tablet.crt")
    install_own_certificate(folder / "page.crt", folder / "page.key")
    for option in ("--make-certificate", "--new-authority", "--new-authority"):
        server.run(f"control {option}")
    shutil.copytree(server.root / "etc", target / "files/etc")
    shutil.copytree(target, release / "former")


def former_files(lab: Lab, release: pathlib.Path) -> dict[str, object]:
    """The commands leave the copies alone, and the manual's steps bring the former files back."""
    server, recording = Server(lab), release / "former"
    folder = server.root / FOLDER

    def restore() -> None:
        server.restore(USUAL, recording)
        server.set_time(max(date_of(server.certificate, "start") + DAY_S, time.time()))

    def run(option: str) -> dict[str, object]:
        before = copies_in(folder)
        status = server.attempt(f"control {option}").exit
        after = copies_in(folder)
        return {
            "exit": status,
            "unchanged copies": [name for name in before if after.get(name) == before[name]],
            "new copies": [name for name in after if name not in before],
        }

    def go_back(name: str) -> None:
        restore()
        for kind in ("crt", "key"):
            shutil.copyfile(folder / f"{name}.{kind}.former", folder / f"{name}.{kind}")

    values: dict[str, object] = {}
    restore()
    values["a new CA"] = run("--new-authority")
    restore()
    (folder / "page.crt").unlink()  # only its first line now shows that the key is yoke's
    values["a key without its certificate"] = run("--make-certificate")
    go_back("authority")
    values["the former CA"] = run("--renew-certificate") | server.serve(recording / "tablet.crt")
    go_back("page")
    values["the owner's certificate"] = {"served": server.serve(recording / "tablet.crt")["serves the file"]}
    return values


def replacement_statuses(lab: Lab) -> Surface:
    """What becomes of a certificate that is not yoke's."""
    surface, server = Surface(), Server(lab)

    def replace(what: str, certificate: pathlib.Path) -> None:
        before, status = certificate.read_bytes(), server.attempt("control --make-certificate").exit
        surface.add(
            f"yoke control --make-certificate, with {what}",
            f"exit {status}",
            *(
                f"{path.name} has it, with mode {path.stat().st_mode & 0o777:o}"
                for path in certificate.parent.iterdir()
                if path.read_bytes() == before
            ),
        )

    server.set_up(USUAL)
    certificate = server.root / FOLDER / "page.crt"
    install_own_certificate(certificate, certificate.with_suffix(".key"))
    replace("the owner's certificate", certificate)
    certificate.write_text("damaged\n")
    replace("a damaged certificate", certificate)
    server.set_up(LAYOUTS["chosen"])
    certificate = server.root / "var/lib/tls/web.pem"
    install_own_certificate(certificate, server.root / FOLDER / "own.key")
    replace(f"the owner's certificate outside /{FOLDER}", certificate)
    return surface
