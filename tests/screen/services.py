"""The packages with a real systemd: yoke add, yoke remove and control. Few tests, for a Debian takes a minute."""

import json
import re
import subprocess

import installed_appliances
import installed_interruptions
import installed_previews
import installed_sources
import installed_switchers
import machine
import manual
from case import equal, exits, refused, true
from lab import BUILD, wait_for
from screen import need_everything

TRACES = "find /etc/yoke /var/lib/yoke /etc/systemd/system | sort; pgrep -l yoke; systemctl --failed | grep yoke; true"


def a_service_that_fails(box):
    box.run("mkdir /run/systemd/system/yoke-agent@bad.service.d && "
            "printf '[Service]\\nExecStartPre=false\\n' >/run/systemd/system/yoke-agent@bad.service.d/fail.conf")
    refused(box.type("yoke add screen bad --display :5"), 78, "yoke-agent@bad", "journalctl")


def an_interruption(box):
    with subprocess.Popen(box.inside("exec yoke add source cut --from test"), stderr=subprocess.PIPE, text=True) as adding:
        wait_for("its agent runs", (box.root / "run/yoke/cut.sock").exists)
        box.run("pkill -INT -o -x yoke-add")
        true("interrupted" in adding.communicate()[1], "it says so")


def a_firewall(box):
    box.host.ignore(box.host.address)
    refused(box.type("yoke add source deaf --from test"), 69, "did not come online", "firewall")
    box.host.ignore(None)


def a_disk_with_room_for_one_file(box):
    box.run("mount -t tmpfs -o size=4k,mode=750,uid=yoke tmpfs /var/lib/yoke")
    refused(box.type("yoke add source full --from test"), 69, "No space left")
    equal(box.run("ls -A /var/lib/yoke && umount /var/lib/yoke"), "", "what is left there")


def test_a_node_is_added_whole_or_not_at_all_and_removed_without_a_trace(lab):
    need_everything()
    box = machine.Machine(lab.host("box"), machine.prepare(lab.dir / "debian", BUILD / "deb", "xvfb", "xauth", "x11-xserver-utils"))
    box.run("apt install ./yoke*.deb")
    before = box.run(TRACES)
    for trouble in (a_service_that_fails, an_interruption, a_firewall, a_disk_with_room_for_one_file):
        trouble(box)
        equal(box.run(TRACES), before, f"what is left after {trouble.__name__}")

    box.run("yoke keygen && systemd-run Xvfb :1 -ac && xauth -f /root/x add :2 . $(mcookie) && "
            "systemd-run Xvfb :2 -auth /root/x -noreset && echo text >/srv/film.mp4")
    wait_for("both X servers", lambda: len(list((box.root / "tmp/.X11-unix").iterdir())) == 2)
    before = box.run(TRACES)
    shown = manual.text("docs/install/nodes.md")
    for line in ("yoke add source player-2 --from test --dry-run", "yoke add source player-2 --from test", "yoke remove player-2"):
        said = box.run(line)
        true(f"# {line}\n{said}" in shown, f"the manual shows what {line} prints: {said}")
    true("desktop :1" in box.run("yoke add source desk --from desktop"), "the desktop is found")
    true("next: yoke pair wall desk" in box.run("yoke add screen wall --display :2"), "the next command")
    exits(box.type("yoke pair wall desk --wait active"), 75, "before the desktop lets the player in")
    box.run("DISPLAY=:2 XAUTHORITY=/root/x xhost +si:localuser:yoke-screen")
    box.run("yoke pair wall desk --wait active --timeout 60")
    true("not working yet" in exits(box.type("yoke add source film --from file:/srv/film.mp4"), 75, "no film").out, "it says so")
    true("online and active" in box.run("yoke change film --from desktop --display :1"), "a new drop-in takes effect")
    box.run("yoke change wall --audio default && yoke pair wall desk --wait active --timeout 60")
    report = box.run("yoke report")
    true(all(fact in report for fact in ("wall: playing", "no window was opened", "yoke-agent@film.service -")), report)
    equal(box.run("systemctl is-enabled yoke-agent@desk yoke-agent@wall yoke-screen@wall").split(), ["enabled"] * 3, "at the next boot")
    box.run("rm /etc/yoke/desk.json && yoke remove desk && yoke remove wall && yoke remove film")
    installed_sources.check_network_source(lab, box)
    installed_sources.check_folder_source(lab, box)
    installed_appliances.check_import_replace_and_remove(lab, box)
    equal(box.run(TRACES), before, "what is left after yoke remove")

    box.run("yoke add screen wall && yoke add source desk --from test && apt purge -y 'yoke*'")
    equal(box.run("find /etc -name '*yoke*'"), "", "what is left after the packages")
    box.cut_power()


def test_an_interrupted_removal_or_start_leaves_the_unit_enabled_and_running(lab):
    need_everything()
    box = machine.Machine(lab.host("box"), machine.prepare(lab.dir / "debian", BUILD / "deb", pattern="yoke[_-][0-9c]*.deb"))
    box.run("apt install ./yoke*.deb")
    installed_interruptions.check(box)
    box.cut_power()


def test_a_report_has_the_agents_journal_without_what_commands_have_printed(lab):
    need_everything()
    box = machine.Machine(lab.host("box"), machine.prepare(lab.dir / "debian", BUILD / "deb", pattern="yoke_*.deb"))
    box.run("apt install ./yoke*.deb && yoke add source sat --stream 239.10.0.5:5004")
    drop_in = "/run/systemd/system/yoke-agent@sat.service.d"
    restart = "systemctl daemon-reload && systemctl restart yoke-agent@sat"
    # The unit of 0.9.0 has this identifier, and its agent marks nothing.
    box.run(f"mkdir {drop_in} && printf '[Service]\\nSyslogIdentifier=yoke\\nExecStartPre=echo sh output: zq9\\n' "
            f">{drop_in}/old.conf && {restart}")
    box.run(f"""rm -r {drop_in} && sed -i '1s/{{/{{"on_change": ["echo", "zq9"],/' /etc/yoke/sat.json && {restart}""")
    for line in ("sh output: zq9", "on_change output: >> zq9"):
        wait_for(line, lambda: line in box.run("journalctl -u yoke-agent@sat"), explain=lambda: box.run("journalctl -n 40"))
    report = box.run("yoke report")
    true("zq9" not in report and "on_change output: >> [removed]" in report and "Started yoke-agent@sat" in report, report)
    box.cut_power()


def test_a_reload_fails_for_an_invalid_file_and_is_applied_without_a_state(lab):
    need_everything()
    box = machine.Machine(lab.host("box"), machine.prepare(lab.dir / "debian", BUILD / "deb", pattern="yoke_*.deb"))
    box.run("apt install ./yoke*.deb && yoke add source sat --stream 239.10.0.5:5004 && cp /etc/yoke/sat.json /root")
    unit, file = "yoke-agent@sat", "/etc/yoke/sat.json"
    show = f"systemctl show -p MainPID -p ActiveState {unit}"

    def reload(status, logged):
        exits(box.type(f"systemctl reload {unit}"), status, logged)
        wait_for(logged, lambda: logged in box.run(f"journalctl -u {unit}"), explain=lambda: box.run("journalctl -n 40"))
        equal(box.run(show), running, "the agent")

    running = box.run(show)
    reload(0, "configuration reloaded")
    for damage, logged in ((f"echo '{{' >{file}", "line 2"), (f"""sed -i '1s/{{/{{"log_level": "loud",/' {file}""", "log_level"),
                           ("chmod 644 /etc/yoke/site.psk", "chmod")):
        box.run(damage)
        reload(1, logged)
        box.run(f"cat /root/sat.json >{file} && chmod 600 /etc/yoke/site.psk")
        reload(0, "sat: ok")

    box.run("mv /var/lib/yoke/sat.json /root/state && yoke keygen /etc/yoke/next.psk && "
            """sed -i '1s|{|{"psk_file_next": "/etc/yoke/next.psk",|' /etc/yoke/site.json""")
    fingerprint = re.search(r"^key (\w+)", box.run("yoke version --psk-file /etc/yoke/next.psk"), re.MULTILINE)[1]
    reload(1, f"second key {fingerprint}")
    true("Satellite" in box.run("yoke change sat --name Satellite"), "a rename, which reloads")
    wait_for("the same agent, after its reload", lambda: box.run(show) == running, explain=lambda: box.run(show))

    box.run("mv /root/state /var/lib/yoke/sat.json")
    box.run(f"""install -D -m 600 /etc/yoke/site.psk /etc/credstore/site.psk && mkdir -p /etc/systemd/system/{unit}.service.d && """
            f"""sed -i '1s|{{|{{"psk_file": "/run/credentials/{unit}.service/site.psk",|' {file}""")
    for drop_in in ("credential", "usbip"):  # the check runs in the agent's sandbox
        box.run(f"cp /usr/share/yoke/drop-ins/{drop_in}.conf /etc/systemd/system/{unit}.service.d && "
                f"systemctl daemon-reload && systemctl restart {unit} && systemctl reload {unit}")
    box.cut_power()


def test_switchers_work_as_the_manual_shows(lab):
    need_everything()
    box = machine.Machine(lab.host("box"), machine.prepare(lab.dir / "debian", BUILD / "deb", "python3", "sudo"))
    box.run("apt install ./yoke*.deb")
    installed_switchers.check_manual(lab, box)
    box.cut_power()


def check_start(box, command):
    """The one command, under the packaged unit. Returns the origin of the web UI."""
    box.run("""echo '{"site": }' >/etc/yoke/control.json""")
    box.type("systemctl start yoke-control")
    wait_for("the service names the file", lambda: "/etc/yoke/control.json: line 1" in box.run("journalctl -u yoke-control"))
    refused(box.type(command), 78, "/etc/yoke/control.json: line 1")
    box.run("rm /etc/yoke/control.json")
    refused(box.type(f"runuser -u anna -- {command}"), 73, "as root")
    box.run(command)
    files = "sha256sum /etc/yoke-control/*"
    made = box.run(files)
    origin, token = re.search(r"(https://.*)/#token=(\w+)", box.run(command)).groups()
    equal((origin, box.run(files)), (f"https://{box.host.address}:9755", made), "address and files after a second run")
    equal(box.run("systemctl is-enabled yoke-control"), "enabled\n", "at the next boot")
    session = box.run(f"""curl -f --cacert /etc/yoke-control/authority.crt {origin}/api/v1/session --json '{{"token": "{token}"}}'""")
    true(json.loads(session)["first_visit"], session)
    box.run("""curl -f --unix-socket /run/yoke-control/api.sock -X PUT -d '{"time_zone": "Asia/Tokyo"}' localhost/api/v1/site""")
    return origin


def test_control_serves_its_group_as_the_manual_shows(lab):
    need_everything()
    box = machine.Machine(lab.host("box"), machine.prepare(lab.dir / "debian", BUILD / "deb", "curl"))
    box.run("apt install ./yoke*.deb && useradd anna && useradd -G yoke-control bert && useradd carl && "
            "yoke add source sat-3 --stream 239.10.0.5:5004 && yoke add screen bar-1 --display :5 && yoke add screen bar-2 --display :5")
    setup, backup = "docs/control/setup.md", "docs/operate/backup-and-recovery.md"
    origin = check_start(box, manual.blocks(setup, "Start the server")[0].splitlines()[-1])
    for _, prompt, line, shown in manual.session(setup):
        equal(box.run(line if prompt == "#" else f"runuser -u anna -- {line}"), shown, line)
    equal(re.findall(r"anna: (\w+)$", box.run("yoke log --screen bar-1"), re.MULTILINE), ["switch", "lock"], "under her name")
    box.run("yoke account carl --role admin")
    for user, said in (("bert", "has no account"), ("carl", "group"), ("yoke", "group")):
        for line in ("switch bar-2 --off", "lock bar-2"):
            refused(box.type(f"runuser -u {user} -- yoke {line}"), 1, said)
    for user, path in (("anna", "/var/lib/yoke-control/control.db"), ("yoke-control", "/var/lib/yoke/bar-1.json")):
        true("Permission denied" in box.type(f"runuser -u {user} -- cat {path}").err, f"{path} is closed to {user}")
    box.run("set -e\n" + manual.blocks(setup, "Set up rooms and devices")[0])
    box.run("set -e\n" + manual.blocks(backup, "Back up the control server")[0] + "rm -r /var/lib/yoke-control")
    box.run("set -e\n" + manual.blocks(backup, "Restore the control server")[0])
    refused(box.type("yoke switch room:Bar --off"), 75, "locked by anna")
    box.run("echo secret | yoke account anna --password")
    box.run(f"""curl -f --cacert /etc/yoke-control/authority.crt {origin}/api/v1/session --json '{{"name": "anna", "password": "secret"}}'""")
    true("Permission denied" in box.type("runuser -u yoke-control -- cat /etc/yoke-control/authority.key").err, "the authority is root's")
    installed_previews.check_service(box)
    box.cut_power()
