"""For procedures.py: the broker and the relays."""

import json
import re

import manual
from campus import PAGE

PASSWORD = "secret"  # noqa: S105


def set_up_broker(box):
    heading = "Set up the broker"
    *preparations, accounts = manual.blocks(PAGE, heading)
    paths = re.findall(r"Write `(.*?)`", manual.text(PAGE, heading))
    box.follow(*preparations)
    for path, text in zip(paths, manual.blocks(PAGE, heading, "ini"), strict=True):
        box.write(path, text)
    box.follow(accounts.replace("mosquitto_passwd", f"yes {PASSWORD} | mosquitto_passwd"))


def set_up_relay(box, name, broker):
    heading = "Set up a relay"
    install, start = manual.blocks(PAGE, heading)
    config = json.loads(manual.blocks(PAGE, heading, "json")[0]) | {"name": name}
    if name == "centre":
        del config["hear"]
    box.follow_with_scp(broker, install)
    box.write("/etc/yoke/relay.json", json.dumps(config))
    box.follow(start.replace("systemd-ask-password", f"echo {PASSWORD}"))
