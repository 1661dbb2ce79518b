"""What sysfs says about a USB capture card with sound, beside another card of the same model."""

PORTS = "/sys/devices/usb1"


def plug_in(host, own, other):
    """/dev/video0 of the host is a plain file. Its card has the ALSA number `own`, or no sound if that is None."""
    sound = "".join(
        f"mkdir -p {PORTS}/{port}/{port}:1.2/sound/card{card}/pcmC{card}D0c\n"
        for port, card in (("1-1", other), ("1-2", own))
        if card is not None
    )
    host.run(
        [
            "sh",
            "-ec",
            f"""
        [ "$(stat -f -c %T /sys)" = tmpfs ] || mount -t tmpfs tmpfs /sys
        rm -rf {PORTS}/*/*:1.2
        mkdir -p /sys/dev/char/0:0 {PORTS}/1-2/1-2:1.0
        echo 00 >{PORTS}/1-2/1-2:1.0/bInterfaceNumber
        ln -sfn {PORTS}/1-2/1-2:1.0 /sys/dev/char/0:0/device
        {sound}""",
        ]
    )
