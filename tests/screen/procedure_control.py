"""For procedures.py: the pages that set up the control server, all on one host."""

import json

import manual
import servers
from case import equal, true
from lab import wait_for
from mail_server import PASSWORD, USER

SETUP = "docs/control/setup.md"
ALERTS = "docs/control/alerts.md"
TLS = "docs/control/tls-and-proxies.md"
PREVIEWS = "docs/control/previews.md"
NAME = "control.bar.example"
ORIGIN = f"https://{NAME}:9755"


def curl(server, authority="/etc/yoke-control/authority.crt"):
    return f"curl -fsS --cacert {authority} --resolve {NAME}:9755:{server.host.address}"


def wait_https(server, authority, proxy=None):
    line = f"{curl(proxy or server, authority)} -o /dev/null {ORIGIN}/"
    wait_for(f"HTTPS with {authority}", lambda: server.type(line).exit == 0, explain=lambda: server.type(line))


def configure(server, members):
    config = json.loads(server.type("cat /etc/yoke/control.json").out or "{}")
    server.follow_section(SETUP, "Edit control.json", pasted=json.dumps(config | members))


def start(server):
    server.follow_section(SETUP, "Start the server")
    server.run("yoke account anna --role operator")
    wait_for("the server hears the screen", lambda: server.type("yoke switch screen-1 --to sat").exit == 0)
    server.follow(manual.blocks(SETUP, "Set up rooms and devices")[0].replace("bar-*", "screen-*"))
    server.follow_section("docs/operate/monitoring.md", "Run it as a service")
    server.follow(manual.blocks(PREVIEWS)[0], *manual.blocks(PREVIEWS, "Network load and firewall"))


def set_up_mail(server, smtp):
    config = json.loads(manual.blocks(ALERTS, "Mail in control.json", "json")[0])
    config["alerts"]["mail"].update(host="localhost", user=USER, ca_file="/etc/yoke-control/mail-ca.crt")
    server.write("mail-ca.crt", smtp.certificate.read_text())
    server.follow_section(ALERTS, "Mail in control.json", pasted=f"{PASSWORD}\n")
    configure(server, config)
    check_mail(server, smtp)


def check_mail(server, smtp):
    """The unit's sandbox lets the server read the password, resolve the name and verify the certificate."""
    recipients = json.loads(server.run("cat /etc/yoke/control.json"))["alerts"]["mail"]["to"]
    before = len(smtp.mails())
    server.run("yoke alert --test")
    tests = [envelope for envelope, mail in smtp.mails()[before:] if "test" in mail["Subject"].lower()]
    equal([(envelope["to"], envelope["tls"]) for envelope in tests], [(recipients, True)], "the test mail")


def check_commands(server):
    """They read a control.json that the user yoke cannot, as the manual of 0.6.0 left it too."""
    for option in ("--backup /root/check.db", "--renew-certificate", "--make-certificate", "--start"):
        server.run(f"yoke control {option}")
    equal(server.run("stat -c '%U %a' /etc/yoke/control.json"), "root 600\n", "the file's owner and mode")


def set_up_tls(server):
    """Tries a certificate of its own, and ends with the built-in one."""
    named, own = (
        json.loads(block.replace("10.0.9.5", server.host.address))["http"]
        for block in manual.blocks(TLS, language="json")
    )
    certificate = servers.make_certificate(server.host.lab.dir / "own.crt", NAME)
    server.write("fullchain.pem", certificate.read_text())
    server.write("privkey.pem", certificate.with_suffix(".key").read_text())
    server.follow_section(TLS, "Your own certificate")
    configure(server, {"http": named | own})
    wait_https(server, "fullchain.pem")
    configure(server, {"http": named})
    true("every tablet" in server.follow_section(TLS, "Built-in certificate authority"), "a new name needs a new CA")
    wait_https(server, "/etc/yoke-control/authority.crt")


def set_up_proxy(server, proxy):
    address = server.host.address
    configure(server, {"http": {"listen": f"{address}:9755", "names": [NAME], "proxy": proxy.host.address}})
    certificate = servers.make_certificate(server.host.lab.dir / "proxy.crt", NAME)
    proxy.write("/etc/proxy.pem", certificate.read_text() + certificate.with_suffix(".key").read_text())
    server.write("proxy.crt", certificate.read_text())
    location = manual.blocks(TLS, "Reverse proxy", "nginx")[0].replace("10.0.9.5", address)
    https = "listen 9755 ssl; ssl_certificate /etc/proxy.pem; ssl_certificate_key /etc/proxy.pem;"
    proxy.follow_section(TLS, "Reverse proxy", pasted=f"server {{ {https}\n{location}}}")
    wait_https(server, "proxy.crt", proxy)
