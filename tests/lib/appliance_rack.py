"""Many fake appliances in the test's process, each with its own address and port 80.

    rack = Rack(lab.host("rack"))      # create the other hosts first, or call rack.connect(host)
    sky = rack.encoder(channel=1, name="Sky 1")
    tv = rack.decoder(channel=1, name="Bar 1")
    rack.unplug(tv)

The host answers for all of NETWORK, so an address without a device refuses connections.
"""

import ipaddress
from typing import Any

import appliance
import lab

NETWORK = ipaddress.IPv4Network("10.78.0.0/22")


class Rack:
    def __init__(self, host: lab.Host, clients: list[lab.Host] | None = None) -> None:
        self.host = host
        self.devices: list[appliance.Appliance] = []
        host.run(["ip", "route", "add", "local", NETWORK, "dev", "lo"])
        for other in clients or host.lab.hosts:
            if other is not host:
                self.connect(other)

    def connect(self, host: lab.Host) -> None:
        """Lets another host reach the devices."""
        host.run(["ip", "route", "replace", NETWORK, "via", self.host.address])

    def add(self, **options: Any) -> appliance.Appliance:
        """Adds a device at the next address, from 10.78.0.1. The options are Appliance's."""
        address = str(NETWORK[len(self.devices) + 1])
        self.devices.append(appliance.Appliance(self.host, **{"address": address, "port": 80, **options}))
        return self.devices[-1]

    def decoder(self, **options: Any) -> appliance.Appliance:
        return self.add(role="decoder", **options)

    def encoder(self, **options: Any) -> appliance.Appliance:
        return self.add(role="encoder", **options)

    def move(self, addresses: dict[appliance.Appliance, str]) -> None:
        """Gives devices other addresses, as DHCP may."""
        for device in addresses:
            device.give_up_address()
        for device, address in addresses.items():
            device.take_address(address)

    def swap(self, one: appliance.Appliance, other: appliance.Appliance) -> None:
        self.move({one: other.address, other: one.address})

    def unplug(self, device: appliance.Appliance) -> None:
        """Connections to it time out from now on."""
        self.host.run(["ip", "route", "add", "unreachable", device.address, "table", "local"])

    def plug(self, device: appliance.Appliance) -> None:
        self.host.run(["ip", "route", "del", "unreachable", device.address, "table", "local"])
