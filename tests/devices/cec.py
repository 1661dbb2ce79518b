"""The drop-in cec.conf under yoke-agent@.service. tests/lab/cec.py tests CEC itself."""

import json
import shutil

import case
import image
from guest import Guest
from lab import ROOT

CONFIG = "--config /etc/yoke/tv.json"
DROP_INS = "/etc/systemd/system/yoke-agent@tv.service.d"
CABLE = "hdmi_000_0_is_connected_to"  # newer kernels start with the input unplugged; 2 is the first HDMI output


def set_up(guest: Guest) -> None:
    node = {**image.node("tv", "consumer", {}), "display": {"type": "cec", "device": "/dev/cec1"}}
    (guest.shared / "tv.json").write_text(json.dumps(node))
    shutil.copy(ROOT / "systemd/drop-ins/cec.conf", guest.shared)
    guest.run(
        "rmmod vivid && insmod /shared/vivid.ko num_inputs=1 input_types=3 "
        "num_outputs=1 output_types=1 node_types=0x101"
    )
    if CABLE in guest.run("v4l2-ctl -d0 --list-ctrls"):
        guest.run(f"v4l2-ctl -d0 --set-ctrl {CABLE}=2")
    guest.run("chgrp video /dev/cec* && chmod 660 /dev/cec*")  # as udev does
    guest.run("cec-ctl -d0 --tv && (cec-follower -d0 --standby >/dev/null 2>&1 &)")
    # The guest's other agents have stream.conf, which would allow all devices.
    guest.run(
        f"mkdir {DROP_INS} && ln -s /dev/null {DROP_INS}/stream.conf && cp /shared/tv.json /etc/yoke && "
        f"yoke agent {CONFIG} --commission --blind && chown -R yoke /etc/yoke /var/lib/yoke /run/yoke"
    )


def wait_log(guest: Guest, text: str) -> None:
    guest.wait_for(text, lambda: text in guest.run("cat /run/tv.log"))


def without_the_drop_in_the_log_names_it(guest: Guest) -> None:
    guest.run(f"systemctl daemon-reload && systemctl start yoke-agent@tv && yoke set tv power=on {CONFIG} --timeout 60")
    wait_log(guest, "install the drop-in cec.conf")


def with_the_drop_in_the_tv_is_switched_and_other_devices_stay_closed(guest: Guest) -> None:
    guest.run(
        f"cp /shared/cec.conf {DROP_INS} && systemctl daemon-reload && systemctl restart yoke-agent@tv && "
        f"yoke set tv power=on {CONFIG} --timeout 60"
    )
    wait_log(guest, "display: reports that it is on")
    opened = guest.run(
        'sh -c \'echo $$ >"$(echo /sys/fs/cgroup/system.slice/*/yoke-agent@tv.service)/cgroup.procs" && '
        "for device in cec1 video0; do head -c 0 /dev/$device 2>/dev/null && echo $device; done; true'"
    )
    case.equal(opened, "cec1", "devices that the service may open")


def the_report_names_the_adapter(guest: Guest) -> None:
    report = guest.run("yoke report")
    case.true("/dev/cec1: driver vivid, physical address 1000" in report and "no screen uses CEC" not in report, report)


TESTS = (
    without_the_drop_in_the_log_names_it,
    with_the_drop_in_the_tv_is_switched_and_other_devices_stay_closed,
    the_report_names_the_adapter,
)
