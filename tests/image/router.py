"""A host of the lab as the site's router."""

import case
from lab import Host, Process


def serve_dhcp(router: Host, leases: dict[str, str], *options: str) -> Process:
    """`leases` maps MAC addresses to addresses. They last for a day, so no box renews one during a test."""
    case.need_program("dnsmasq")
    return router.spawn(
        f"dnsmasq-{len(router.lab.processes)}",
        [
            "dnsmasq",
            "--no-daemon",
            "--conf-file=/dev/null",
            "--port=0",
            "--leasefile-ro",
            "--no-ping",
            *options,
            f"--dhcp-range={router.address.rpartition('.')[0]}.0,static,24h",
            *(f"--dhcp-host={mac},{address}" for mac, address in leases.items()),
        ],
    )
