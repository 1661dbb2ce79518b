"""avahi-daemon and its D-Bus on a host of the lab."""


import case
from lab import Host, Process

BUS = """<busconfig><listen>unix:path=/run/dbus/system_bus_socket</listen><policy context="default">
<allow user="*"/><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>"""


def need_avahi() -> None:
    case.need_program("avahi-browse")
    case.need_root()


def start_bus(host: Host) -> None:
    if not (host.root / "run/dbus").exists():
        (host.root / "run/dbus").mkdir()
        (host.root / "run/bus.conf").write_text(BUS)
        host.spawn(f"bus-{host.name}", ["dbus-daemon", "--config-file=/run/bus.conf", "--print-address"]).wait_log("unix:")


def start_avahi(host: Host) -> Process:
    config = host.lab.dir / f"{host.name}.conf"
    config.write_text(f"[server]\nhost-name={host.name}\nuse-ipv6=no\n")
    start_bus(host)
    return host.spawn(f"avahi-{host.name}", ["/usr/sbin/avahi-daemon", "--no-drop-root", "--no-chroot", "--no-rlimits", "-f", config])
