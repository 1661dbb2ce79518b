"""For procedures.py: the broker and the relays."""

import json

import manual
from campus import PAGE

PASSWORD = "secret"  # noqa: S105


def set_up_broker(box):
    heading = "Set up the broker"
    install, certify, *edits, accounts = manual.blocks(PAGE, heading)
    box.follow(install, certify)
    for edit, text in zip(edits, manual.blocks(PAGE, heading, "ini"), strict=True):
        box.follow(edit, pasted=text)
    box.follow(accounts.replace("mosquitto_passwd", f"yes {PASSWORD} | mosquitto_passwd"))


def set_up_relay(box, name, broker):
    heading = "Set up a relay"
    install, edit, start = manual.blocks(PAGE, heading)
    config = json.loads(manual.blocks(PAGE, heading, "json")[0]) | {"name": name}
    if name == "centre":
        del config["hear"]
    box.follow_with_scp(broker, install)
    box.follow(edit, pasted=json.dumps(config))
    box.follow(start.replace("systemd-ask-password", f"echo {PASSWORD}"))
    box.follow_section(PAGE, "Troubleshooting")
