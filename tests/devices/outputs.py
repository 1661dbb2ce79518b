"""Two screens on an Xorg that drives two ports of the kernel's virtio-gpu, whose TVs come and go."""

import json

import case
import image

DEVICES = ("virtio-gpu-pci,id=card,max_outputs=2,xres=640,yres=480", "intel-hda", "hda-output,audiodev=sound")
XRANDR = "xrandr -d :7"
SCREENS = {1: "red", 2: "blue"}  # by port; each shows a logo of that colour
XORG_CONFIG = """
Section "ServerFlags"
    Option "AutoAddDevices" "false"
EndSection
Section "Device"
    Identifier "card"
    Driver "modesetting"
    Option "AccelMethod" "none"
    Option "kmsdev" "/dev/dri/card0"
EndSection
"""


def set_tv(guest, port, status):
    """Without udev, Xorg looks at its ports only when xrandr asks."""
    guest.run(f"echo {status} >/sys/class/drm/card0-Virtual-{port}/status && {XRANDR}")


def set_up(guest):
    for program in ("Xorg", "xrandr"):
        case.need_program(program)
    (guest.shared / "xorg.conf").write_text(XORG_CONFIG)
    guest.run(
        "mkdir -p /var/lib/xkb /etc/default; Xorg :7 -ac -noreset -nolisten tcp -nocursor -s 0 "
        "-config /shared/xorg.conf -logfile /run/xorg.log >/dev/null 2>&1 &"
    )
    guest.wait_for("Xorg", lambda: "Virtual-1 connected" in guest.run(f"{XRANDR} || true"))
    for port, colour in SCREENS.items():
        image.run(
            "ffmpeg", "-f", "lavfi", "-i", f"color={colour}:s=64x48", "-frames:v", "1", guest.shared / f"{port}.png"
        )
        config = image.node(f"tv-{port}", "consumer", {"player": "screen", "logo": f"/shared/{port}.png"})
        (guest.shared / f"tv-{port}.json").write_text(json.dumps(config))
        options = f"--mpv vo=x11 --mpv fs-screen-name=Virtual-{port}"
        image.write(
            guest.shared / f"units/yoke-screen@tv-{port}.service.d/output.conf",
            f'[Service]\nEnvironment=DISPLAY=:7 "YOKE_SCREEN_OPTIONS={options}"\n',
        )
    guest.run("cp /shared/tv-*.json /etc/yoke && cp -r /shared/units/* /etc/systemd/system && systemctl daemon-reload")


def colour_of(guest, port):
    """What the graphics card sends to that port."""
    path = guest.shared / f"port-{port}.ppm"
    guest.tell_qemu("screendump", filename=str(path), device="card", head=port - 1)
    _, size, _, pixels = path.read_bytes().split(b"\n", 3)
    width, height = map(int, size.split())
    middle = pixels[3 * (height // 2 * width + width // 2) :][:3]
    return {(1, 0, 0): "red", (0, 0, 1): "blue"}.get(tuple(level >> 7 for level in middle), "other")


def wait_own_picture(guest, port):
    def look():
        colour = colour_of(guest, port)
        case.true(colour in (SCREENS[port], "other"), f"port {port} is covered by the other screen")
        return colour == SCREENS[port]

    guest.wait_for(f"the picture on port {port}", look, lambda: guest.run(XRANDR))


def log_of(guest, port):
    return guest.run(f"cat /run/tv-{port}.log")


def a_screen_waits_for_a_tv_that_is_off_at_the_start(guest):
    guest.run("systemctl start yoke-screen@tv-2 yoke-screen@tv-1")
    guest.wait_for("the cause", lambda: 'output "Virtual-2": unknown or switched off' in log_of(guest, 2))
    wait_own_picture(guest, 1)


def a_tv_in_standby_keeps_its_output_when_the_other_is_switched_on(guest):
    """The first player is started again meanwhile, because the layout changes."""
    set_tv(guest, 1, "off")
    set_tv(guest, 2, "on")
    wait_own_picture(guest, 2)
    case.true("Virtual-1 disconnected primary 640x480+0+0" in guest.run(XRANDR), guest.run(XRANDR))
    set_tv(guest, 1, "on")
    wait_own_picture(guest, 1)
    case.true("switched off" not in log_of(guest, 1), log_of(guest, 1))


def standby_restarts_no_player_and_a_restart_in_standby_covers_no_tv(guest):
    def players():
        return guest.run("cat /sys/fs/cgroup/system.slice/*/yoke-screen@tv-*/cgroup.procs")

    before = players()
    set_tv(guest, 2, "off")
    guest.run("sleep 3")
    case.equal(players(), before, "processes")
    guest.run(": >/run/tv-2.log; systemctl restart yoke-screen@tv-2")
    wait_own_picture(guest, 2)
    wait_own_picture(guest, 1)
    set_tv(guest, 2, "on")
    wait_own_picture(guest, 2)
    case.true("switched off" not in log_of(guest, 2), log_of(guest, 2))


TESTS = (
    a_screen_waits_for_a_tv_that_is_off_at_the_start,
    a_tv_in_standby_keeps_its_output_when_the_other_is_switched_on,
    standby_restarts_no_player_and_a_restart_in_standby_covers_no_tv,
)
