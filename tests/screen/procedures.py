"""One site in two networks goes through the manual as written, because one page can undo another.
Two of its three hosts are then restored on empty disks, and must show a picture again."""

import machine
import manual
import procedure_backups as backups
import procedure_control as control
import procedure_keys as keys
import procedure_monitoring as monitoring
import procedure_players as players
import procedure_relays as relays
from campus import BROKER_NAME, RoutedNetworks
from case import equal
from lab import BUILD, wait_for
from mail_server import MailServer
from procedure_host import SiteHost

# Downloaded, but installed only where a page does that.
OFFERS = ("curl", "ffmpeg", "mosquitto", "nginx", "openssl", "prometheus", "systemd-timesyncd", "x11-xserver-utils")
SCREEN = '{"node": {"role": "consumer", "kind": "hdmi"}, "driver": {"type": "null"}}'


def boot(host, debian, broker):
    box = SiteHost(host, debian)
    box.write("/etc/hosts", f"127.0.0.1 localhost\n{broker.address} {BROKER_NAME}\n")
    return box


def set_up_time(box):
    box.follow(*manual.blocks("docs/install/time.md"))
    shown = box.run("systemctl show -p TimeoutStartUSec -p UnitFileState systemd-time-wait-sync")
    equal(shown.split(), ["TimeoutStartUSec=30s", "UnitFileState=enabled"], "the wait for NTP")


def join_with_screen(box, server, node):
    box.run("yoke join --interface eth0", pasted=server.run("yoke invite"))
    box.write(f"/etc/yoke/{node}.json", SCREEN)
    box.run(
        f"yoke agent --config /etc/yoke/{node}.json --commission --blind && systemctl enable --now yoke-agent@{node}"
    )


def set_up(server, screen, hall, smtp):
    server.install("yoke", "yoke-control")
    screen.install("yoke", "yoke-screen")
    hall.install("yoke")
    server.run("yoke add source sat --stream 239.10.0.5:5004 --ttl 8")
    join_with_screen(screen, server, "screen-1")
    join_with_screen(hall, server, "far")
    control.start(server)
    control.set_up_mail(server, smtp)
    control.check_commands(server)
    control.set_up_tls(server)
    set_up_time(screen)
    relays.set_up_broker(server)
    relays.set_up_relay(server, "centre", server)
    relays.set_up_relay(hall, "hall-1", server)
    players.set_up(server, screen)


def replace_hosts(server, screen, debian):
    """Both fail at once. The new ones have their addresses."""
    server_files, screen_files = backups.back_up(server, has_database=True), backups.back_up(screen)
    for box in (server, screen):
        box.discard()
    server, screen = [boot(box.host, debian, server.host) for box in (server, screen)]
    for box in (server, screen):
        box.run("useradd --system other")  # the services get different user IDs here
    server.install("yoke", "yoke-control", "yoke-preview", "yoke-relay", "curl", "ffmpeg", "mosquitto")
    backups.restore(server, server_files)
    screen.install("yoke", "yoke-screen", "ffmpeg", "x11-xserver-utils")
    set_up_time(screen)
    players.start_desktop(screen)
    players.admit_player(screen)
    backups.restore(screen, screen_files, peer=server)
    return server, screen


def test_one_site_follows_the_manual_and_is_restored(lab):
    debian = machine.prepare(
        lab.dir / "debian", BUILD / "deb", *players.DESKTOP_PACKAGES, pattern="yoke[_-][0-9cprs]*.deb", offers=OFFERS
    )
    networks = RoutedNetworks(lab, ("centre", "hall-1"))
    hosts = [networks["centre"].host("server"), networks["centre"].host("screen"), networks["hall-1"].host("hall")]
    server, screen, hall = (boot(host, debian, hosts[0]) for host in hosts)
    smtp = MailServer(server.host)
    set_up(server, screen, hall, smtp)
    authority = server.run("cat /etc/yoke-control/authority.crt")
    keys.rotate(server, screen, hall)
    keys.replace_stolen(server, screen, hall)
    backups.download_and_restore(server)

    server, screen = replace_hosts(server, screen, debian)
    backups.check_automatic_backup(server)
    control.check_commands(server)
    control.check_mail(server, smtp)
    server.write("tablet.crt", authority)
    control.wait_https(server, "tablet.crt")
    wait_for("a switch in the other network", lambda: server.type("yoke switch far --to sat").exit == 0)
    backups.recommission(screen)
    keys.check_switching(server, screen)
    monitoring.set_up_proxy(server)
    monitoring.set_up_prometheus(server, screen)
    control.set_up_proxy(server, hall)
    players.wait_picture(screen)
    for box in (server, screen, hall):
        box.cut_power()


test_one_site_follows_the_manual_and_is_restored.limit_s = machine.INSTALL_LIMIT_S
