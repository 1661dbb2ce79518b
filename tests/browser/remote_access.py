"""The web UI from outside the site: through SSH tunnels, a port forward, and a proxy with its own password."""

import json
import pathlib
import time

import api
import manual
from box_host import FAKE_ENCODER, BoxHost
from case import equal, exits, true
from control import Control
from engineer import choose, press, write
from lab import Host, Lab, wait_for
from networks import keep
from page_servers import need_server
from servers import make_certificate
from ssh_tunnels import tunnel
from venue import SIZES, Person

MANUAL = "docs/control/tls-and-proxies.md"
PASSWORD = "correct horse battery"
UNREACHABLE = "A tablet cannot reach this address"


def start_server(host: Host) -> Control:
    """With TLS on the host's address alone, as after `yoke control --start`."""
    files = {"certificate": str(host.lab.dir / "page.crt"), "key": str(host.lab.dir / "page.key")}
    control = Control(host, http={"listen": f"{host.address}:9755", **files}, site={"name": host.name})
    exits(control.yoke("control", "--config", control.config_file, "--make-certificate"), 0, "--make-certificate")
    control.start().process.wait_log("http: listening")
    return control


def start_first_box(lab: Lab, name: str) -> BoxHost:
    box = BoxHost(lab, name, encoder=FAKE_ENCODER).boot()
    body = json.dumps({"code": box.code, "time": int(time.time())})
    box.host.run(["curl", "-skf", "--noproxy", "*", "-d", body, f"https://{box.host.address}/start"])
    return box


def make_browser(host: Host) -> Person:
    person = Person(host.lab, host, *SIZES[0])
    person.devtools("Security.setIgnoreCertificateErrors", ignore=True)
    return person


def visit(person: Person, address: str) -> str:
    """Returns the name of the account that is signed in there."""
    person.open("about:blank")
    person.open(address)
    person.wait_status("live")
    return person.run("return model.me.account")


def add_tablet(admin: Person, name: str) -> list[str]:
    """Leaves the dialog open, and returns its addresses."""
    press(admin, "Settings", "Accounts", "New tablet or panel")
    admin.keys(name, "Enter")
    admin.wait_text(".link-text", "#token=")
    return admin.texts(".link-text")


def shown_addresses(admin: Person) -> list[str]:
    """Without the token."""
    return [text.split("#")[0] for text in admin.texts(".link-text")]


def addresses_at(host: str, port: int) -> list[str]:
    return [f"http://{host}:{port}/authority.crt", f"https://{host}:{port}/"]


def test_two_sites_stay_signed_in_through_tunnels_and_their_links_work_inside(lab: Lab) -> None:
    home, bar, box = lab.host("home"), lab.host("bar"), start_first_box(lab, "hotel")
    hotel, control = box.host, start_server(bar)
    bars_token = control.call("PUT", "/accounts/admin", {"role": "admin", "password": PASSWORD, "token": True})["token"]
    hotels_token = box.yoke("account", "hotel-admin", "--role", "admin", "--token").out.split("#token=")[1].split()[0]
    # The second forward of each site stands for its router's.
    with (
        tunnel(home, bar, f"9801:{bar.address}:9755", f"{home.address}:9811:{bar.address}:9755"),
        tunnel(home, lab.host("reception"), f"9802:{hotel.address}:9755", f"{home.address}:9812:{hotel.address}:9755"),
        make_browser(home) as admin,
        make_browser(lab.host("tablet")) as tablet,
    ):
        visit(admin, f"https://127.0.0.1:9801/#token={bars_token}")
        visit(admin, f"https://127.0.0.1:9802/#token={hotels_token}")

        equal(visit(admin, "https://127.0.0.1:9801/"), "admin", "the first site's session")
        _, link = add_tablet(admin, "Bar tablet")
        equal(shown_addresses(admin), addresses_at(bar.address, 9755), "a server, through a tunnel")
        true(UNREACHABLE not in admin.text("dialog[open]"), "no advice to start the server")
        keep(admin, "link-through-a-tunnel")
        equal(visit(tablet, link), "Bar tablet", "the tablet in the bar")
        press(admin, "Done", "Backup", "Make a new code")
        write(admin, "Your password", PASSWORD, "Enter")
        admin.wait_text(".recovery-sheet", f"at {bar.address}:9755, made on")

        equal(visit(admin, "https://127.0.0.1:9802/"), "hotel-admin", "the second site's session")
        add_tablet(admin, "Hotel tablet")
        name = admin.run("return webHosts()[0].host")
        equal(shown_addresses(admin), addresses_at(name, 9755), "a first box, through a tunnel")
        true("127.0.0.1" not in admin.text("dialog[open]"), "the tunnel's address is not offered")
        choose(admin, f"{hotel.address} (also for older Android)")
        keep(admin, "first-box-link-through-a-tunnel")
        equal(visit(tablet, admin.texts(".link-text")[1]), "Hotel tablet", "the tablet in the hotel")

        visit(admin, f"https://{home.address}:9811/#token={bars_token}")
        add_tablet(admin, "Outside tablet")
        equal(shown_addresses(admin), addresses_at(home.address, 9811), "a server, through a port forward")

        visit(admin, f"https://{home.address}:9812/#token={hotels_token}")
        add_tablet(admin, "Outside tablet")
        equal(shown_addresses(admin), addresses_at(name, 9755), "a first box, through a port forward")
        choose(admin, f"{home.address} (not in the certificate)")
        equal(shown_addresses(admin), addresses_at(home.address, 9812), "the forward's own address")


def test_a_server_on_loopback_keeps_the_tunnels_address_and_says_what_to_do(lab: Lab) -> None:
    home, bar = lab.host("home"), lab.host("bar")
    token = api.token(Control(bar).start())
    with tunnel(home, bar, "9801:127.0.0.1:9755"), make_browser(home) as admin:
        visit(admin, f"http://localhost:9801/#token={token}")
        add_tablet(admin, "Bar tablet")
        equal(shown_addresses(admin), ["http://localhost:9801/"], "the link")
        admin.wait_text("dialog[open]", UNREACHABLE)


def start_proxy(host: Host, server: Host) -> pathlib.Path:
    """The manual's nginx, with a password. Returns its log of statuses."""
    folder = host.lab.dir
    certificate = make_certificate(folder / "proxy.pem", "control.example")
    (folder / "users").write_text("it:{PLAIN}office\n")
    (folder / "nginx.conf").write_text(f"""daemon off; master_process off; user root; pid {folder}/nginx.pid;
        events {{}}
        http {{
            log_format status $status; access_log {folder}/statuses status;
            {" ".join(f"{name}_temp_path {folder}/{name};" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))}
            server {{
                listen 443 ssl; ssl_certificate {certificate}; ssl_certificate_key {certificate.with_suffix(".key")};
                auth_basic office; auth_basic_user_file {folder}/users;
                {manual.blocks(MANUAL, "Reverse proxy", "nginx")[0].replace("10.0.9.5", server.address)}
            }}
        }}""")
    nginx = host.spawn("nginx", [need_server("nginx"), "-e", "stderr", "-c", folder / "nginx.conf"])
    nginx.wait_until("nginx listens", (folder / "nginx.pid").exists)
    return folder / "statuses"


def sign_in(person: Person, password: str) -> None:
    person.find("#sign-in input")
    person.run(
        """const form = document.querySelector("#sign-in form");
        form.elements.account.value = "boss";
        form.elements.password.value = arguments[0];
        form.requestSubmit();""",
        password,
    )


def test_a_proxys_password_is_asked_once(lab: Lab) -> None:
    bar, gate = lab.host("bar"), lab.host("gate")
    control = Control(bar, http={"listen": "0.0.0.0:9755", "proxy": gate.address, "names": ["control.example"]}).start()
    control.call("PUT", "/accounts/boss", {"role": "admin", "password": PASSWORD})
    statuses = start_proxy(gate, bar)
    with make_browser(bar) as admin:
        admin.open(f"https://it:office@{gate.address}/page.checksum")  # answers the first prompt, and no other
        admin.open(f"https://{gate.address}/")
        sign_in(admin, "a wrong password")
        admin.wait_text("#sign-in-problem", "ncorrect")
        sign_in(admin, PASSWORD)
        admin.wait_status("live")
        add_tablet(admin, "Bar tablet")
        equal(shown_addresses(admin), [f"https://{gate.address}/"], "a link through the proxy")

        control.call("DELETE", "/accounts/boss")
        admin.wait_status("signed-out")
        wait_for("the refusals are in the proxy's log", lambda: "403" in statuses.read_text())
        equal(statuses.read_text().split().count("401"), 1, "requests for a password")

        visit(admin, f"http://127.0.0.1:9755/#token={api.token(control)}")
        add_tablet(admin, "Terrace tablet")
        equal(shown_addresses(admin), ["https://control.example/"], "a link that is made on the server")
