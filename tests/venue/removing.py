"""yoke remove affects only its own node, and the control server tells removals from faults."""

import shutil

import case
from case import equal, exits, true
from control import Control
from installer import Installer
from lab import need_nftables, wait_for
from webhook import DIRECT, Webhook

SETTINGS = {"rotate": 90, "volume": 40, "name": "Menu board"}


def install(server, node_id, role="consumer"):
    server.box.write(
        f"{node_id}.json",
        {
            "node": {"role": role, "kind": "hdmi"},
            "driver": {"type": "null"},
            **({"media": {"of": node_id}} if role == "producer" else {}),
        },
    )
    server.succeed("agent", "--config", f"/etc/yoke/{node_id}.json", "--commission", "--blind")
    unit = server.systemd.unit(f"yoke-agent@{node_id}.service")
    true(unit.start(), f"{node_id} starts")
    return unit


def settings_of(observer, since):
    """From the fourth announcement, by which time others have resent what they have."""
    body = observer.wait("announcements", "ann", "tv", since=since, count=4).frame["body"]
    return {
        key: body["name"] if key == "name" else value
        for key, (_, value) in body.get("settings", {}).items()
        if value is not None
    }


def start_alerting(host):
    webhook = Webhook(host)
    return webhook, Control(host, alerts={"webhook": webhook.url, "after_s": 5}).start(DIRECT)


@case.early
def test_removing_a_copy_leaves_the_original_alone(lab):
    observer, original, copy = case.observe(lab), Installer(lab, "original"), Installer(lab, "copy")
    witness, control = case.encoder(lab), Control(lab.host("office")).start()
    unit = install(original, "tv")
    original.succeed("set", "tv", *(f"{key}={value}" for key, value in SETTINGS.items()), "--timeout", "60")
    wait_for("control has the name", lambda: control.devices().get("tv", {}).get("name") == SETTINGS["name"])
    witness.wait_status(
        "has the name", lambda status: any(node["name"] == SETTINGS["name"] for node in status["nodes"])
    )
    for is_online in (True, False):
        if not is_online:
            unit.stop()
        shutil.copy(original.file("tv"), copy.box.etc)
        shutil.copytree(original.box.state, copy.box.state, dirs_exist_ok=True)
        mark = observer.mark()
        copy.succeed("remove", "tv")
        observer.wait("the notice", "evt", None, lambda body: body["event"] == "removed", since=mark)
        true("removed" not in control.devices()["tv"], "the original counts as removed")
        unit.start()
        equal(settings_of(observer, mark), SETTINGS, f"the settings of the original (online: {is_online})")


@case.early
def test_a_removed_node_raises_no_alert_and_keeps_its_place(lab):
    server, observer = Installer(lab), case.observe(lab)
    webhook, control = start_alerting(lab.host("office"))
    crashing = case.decoder(lab, "crashing")
    install(server, "tv")
    control.wait_heard("tv", "crashing")
    control.call("PUT", "/screens/tv", {"number": 7, "name": "Old"})
    wait_for("the node has the name", lambda: server.nodes()["tv"]["name"] == "Old")
    server.succeed("remove", "tv")
    wait_for("control has the removal", lambda: control.devices()["tv"].get("removed"))
    equal(control.process.end(), 0, "the server's exit status")
    control.start(DIRECT)
    control.wait_heard("crashing")
    crashing.kill()
    equal([node["id"] for node in webhook.next()["alert"]["nodes"]], ["crashing"], "the first alert")
    device = control.devices()["tv"]
    equal((device["removed"], device["verdict"], device["replaceable"]), (True, None, True), "the removed screen")
    mark = observer.mark()
    unit = install(server, "tv")
    equal(settings_of(observer, mark), {}, "the settings of a new node with that ID")
    device = control.devices()["tv"]
    equal((device.get("removed"), device["name"], device["number"]), (None, "tv", 7), "the new screen")
    unit.stop()
    equal([node["id"] for node in webhook.next()["alert"]["nodes"]], ["tv"], "the alert for a stop")


def test_a_removed_node_is_left_out_of_patterns_and_lists(lab):
    server, control = Installer(lab), Control(lab.host("office")).start()
    for node_id in ("tv", "other"):
        install(server, node_id)
    control.wait_heard("tv", "other")
    equal(control.switch(["tv"], None), {"tv": "saved"}, "a switch, which the other node hears too")
    control.call("PUT", "/salvos/Close", {"lines": [{"screen": "*", "source": None, "set": {"volume": 7}}]})
    server.succeed("remove", "tv")
    wait_for("control has the removal", lambda: control.devices()["tv"].get("removed"))
    answer = control.call("POST", "/salvos/Close/run", {"timeout_ms": 60000})
    equal(
        {(line["screen"], line["outcome"]) for line in answer["results"]}, {("other", "saved")}, "the preset's results"
    )
    wait_for("the list has only the other node", lambda: list(server.nodes()) == ["other"], explain=server.nodes)


def test_removing_a_running_copy_ends_the_duplicate(lab):
    original, copy, control = Installer(lab, "original"), Installer(lab, "copy"), Control(lab.host("office")).start()

    def faults():
        return [(node["verdict"] or {}).get("code") for node in (control.devices()["tv"], original.nodes()["tv"])]

    install(original, "tv")
    control.wait_heard("tv")
    shutil.copy(original.file("tv"), copy.box.etc)
    shutil.copytree(original.box.state, copy.box.state, dirs_exist_ok=True)
    true(copy.systemd.unit("yoke-agent@tv.service").start(), "the copy starts")
    wait_for("the duplicate", lambda: faults() == ["duplicate-id"] * 2, explain=faults)
    copy.succeed("remove", "tv")
    # By itself, the fault would last for 60 s.
    wait_for(
        "the original alone",
        lambda: faults() == [None] * 2 and "removed" not in control.devices()["tv"],
        45,
        explain=faults,
    )
    equal(control.switch(["tv"], None), {"tv": "saved"}, "a switch of the original")


def test_the_switch_and_the_alert_name_a_firewall(lab):
    need_nftables()
    webhook, control = start_alerting(lab.host("office"))
    case.encoder(lab)
    dec = case.decoder(lab)
    control.wait_heard("enc", "dec")
    dec.host.run(["nft", "add table inet fw; add chain inet fw in { type filter hook input priority 0; policy drop; }"])
    equal(webhook.next()["alert"]["code"], "control-blocked", "the alert")
    said = exits(control.yoke("switch", "dec", "--to", "enc"), 69, "switch").out
    true("the host's firewall drops" in said, said)


@case.early
def test_the_switch_and_the_alert_name_a_read_only_card(lab):
    webhook, control = start_alerting(lab.host("office"))
    case.encoder(lab)
    dec = case.decoder(lab)
    control.wait_heard("enc", "dec")
    dec.host.run(["mount", "--bind", "-o", "ro", dec.state_dir, dec.state_dir])
    wait_for(
        "a switch names the cause",
        lambda: "disk is read-only" in exits(control.yoke("switch", "dec", "--to", "enc"), 69, "switch").out,
    )
    equal(webhook.next()["alert"]["code"], "state-not-saved", "the alert")
    dec.stop()
    dec.start(wait=False)
    wait_for(
        "the silent screen has the cause",
        lambda: (
            ((device := control.devices()["dec"])["look"], device["verdict"]["code"])
            == ("unreached", "state-not-saved")
        ),
    )
