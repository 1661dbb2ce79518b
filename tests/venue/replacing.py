"""yoke add appliance, yoke replace and yoke remove, against a rack of fake appliances."""

from appliance_rack import Rack
from case import equal, refused, true
from installer import Installer, assert_only_read
from lab import Lab, wait_for


def test_routes_are_adopted_in_any_order_and_on_any_host(lab: Lab) -> None:
    one, two = Installer(lab, "one"), Installer(lab, "two")
    rack = Rack(lab.host("rack"))
    sky, early, stopped, late = rack.encoder(channel=7), *(rack.decoder(channel=7) for _ in range(3))
    true(
        "no known source" in one.succeed("add", "appliance", "early", "--host", early.address).err,
        "the unknown channel is reported",
    )
    two.succeed("add", "appliance", "stopped", "--host", stopped.address, "--no-service")
    done = two.succeed("add", "appliance", "sky", "--host", sky.address)
    true("adopted: early is showing sky" in done.out and "adopted: stopped is showing sky" in done.out, repr(done))
    true(
        "adopted: late is showing sky" in one.succeed("add", "appliance", "late", "--host", late.address).out,
        "the known channel",
    )
    two.systemd.unit("yoke-agent@stopped.service").start()
    one.wait_showing(dict.fromkeys(("early", "stopped", "late"), "sky"))
    assert_only_read(rack)

    for host, address, holder in (
        (one, early.address, "early"),
        (two, "http://10.078.0.003:80/", "stopped"),
        (two, late.address, f"late on {one.host.address}"),
    ):
        refused(host.yoke("add", "appliance", "dup", "--host", address), 73, f"belongs to {holder}")
        refused(
            host.yoke("add", "--csv", host.write_sheet(f"id,host\ndup,{address}\n")),
            78,
            "row 2, column B",
            f"belongs to {holder}",
        )
    true(
        "on another host: late" in two.add_sheet(f"id,host\nlate,{late.address}\n").out
        and not two.file("late").exists(),
        "a row of another host",
    )


def test_undo_returns_to_the_adopted_route_and_never_parks(lab: Lab) -> None:
    server = Installer(lab)
    rack = Rack(lab.host("rack"))
    control = server.start_control()
    rack.encoder(channel=1)
    rack.encoder(channel=2)
    known, unknown = rack.decoder(channel=1), rack.decoder(channel=30)
    server.add_sheet("id,host\nsky,10.78.0.1\nnews,10.78.0.2\nknown,10.78.0.3\nunknown,10.78.0.4\n")
    control.wait_heard("sky", "news", "known", "unknown")
    control.switch(["known", "unknown"], "news")
    server.wait_showing({"known": "news", "unknown": "news"})
    control.call("POST", "/undo", {"partial": True})
    server.wait_showing({"known": "sky", "unknown": "news"})
    equal((known.commands(), unknown.commands()), ([2, 1], [2]), "switches")


def test_a_stream_is_not_suggested_for_a_receiver(lab: Lab) -> None:
    server = Installer(lab)
    receiver = Rack(lab.host("rack")).decoder(channel=9999)
    server.succeed("add", "appliance", "tv", "--host", receiver.address)
    done = server.yoke("add", "source", "camera", "--stream", "239.10.0.5:5004")
    true("next: yoke pair SCREEN camera" in done.out, repr(done))


def test_a_replacement_keeps_name_room_presets_and_route(lab: Lab) -> None:
    server = Installer(lab)
    rack = Rack(lab.host("rack"))
    control = server.start_control()
    sky, news, dead, other, spare = (
        rack.encoder(channel=1),
        rack.encoder(channel=2),
        *(rack.decoder(channel=1) for _ in range(3)),
    )
    new_news, clashing = rack.encoder(channel=120), rack.encoder(channel=1)
    server.succeed("add", "appliance", "news", "--host", news.address)
    server.add_sheet(
        f"id,host,name,room\nsky,{sky.address}\ntv,{dead.address},Door,Bar\n"
        f"other,{other.address},,Bar\nspare,{spare.address}\n"
    )
    control.wait_heard("news", "tv", "spare")
    control.switch(["tv"], "news")
    preset = control.call("PUT", "/salvos/Match", {"record": ["tv"]})["lines"]
    server.wait_showing({"tv": "news"})
    dead.close()
    news.close()

    before = server.snapshot()
    for words, status, text in (
        (("tv",), 64, "--host"),
        (("Door", "--host", spare.address), 64, "did you mean tv?"),
        (("nobody", "--host", spare.address), 64, "no such node"),
        (("tv", "--host", new_news.address), 78, "needs a receiver"),
        (("tv", "--host", "10.78.0.99"), 78, "10.78.0.99"),
        (("tv", "--host", other.address), 73, "belongs to other"),
        (("news", "--host", sky.address), 73, "belongs to sky"),
        (("news", "--host", clashing.address), 73, "set it to channel 2"),
    ):
        done = server.yoke("replace", *words)
        true(done.exit == status and text in done.err, f"{words}: {done!r}")
    true(
        "spare.json" in server.succeed("replace", "tv", "--host", spare.address, "--dry-run").out,
        "the dry run names the spare",
    )
    equal(server.snapshot(), before, "the files after refusals and a dry run")

    server.succeed("replace", "news", "--host", new_news.address)
    done = server.succeed("replace", "tv", "--host", spare.address)
    true("removed: the spare spare" in done.out and "is showing news" in done.out and not done.err, repr(done))
    equal((spare.channel, server.config("news")["media"]), (120, {"channel": 120, "group": "239.92.1.20"}), "the route")
    wait_for("the page shows the new device", lambda: control.devices()["tv"]["device"] == spare.address)
    devices = control.devices()
    equal(
        (sorted(devices), devices["tv"]["name"], devices["tv"]["room"]),
        (["news", "other", "sky", "tv"], "Door", "Bar"),
        "control",
    )
    equal(
        (control.call("GET", "/salvos/Match")["lines"], other.commands(), new_news.commands()),
        (preset, [], []),
        "what stays",
    )


def test_a_node_is_removed_from_the_folder_and_the_others_go_on(lab: Lab) -> None:
    server = Installer(lab)
    rack = Rack(lab.host("rack"))
    for role in ("encoder", "decoder", "decoder"):
        rack.add(role=role, channel=1)
    server.add_sheet("id,host\nsky,10.78.0.1\ntv-1,10.78.0.2\ntv-2,10.78.0.3\n")
    for verb in ("remove", "replace"):
        equal(server.succeed("complete", "--", verb, "").out.split(), ["sky", "tv-1", "tv-2"], f"completion of {verb}")
    refused(server.yoke("add", "source", "tv-2", "--stream", "239.10.0.5:5004"), 73, "yoke remove tv-2")
    server.succeed("set", "tv-2", "name=Old", "--timeout", "60")
    server.succeed("remove", "tv-2")
    equal((list(server.box.state.glob("tv-2*")), server.file("tv-2").exists()), ([], False), "what is left")
    server.wait_showing({"tv-1": "sky"})
    server.succeed("remove", "tv-1")
    server.succeed("remove", "sky")
    true(not server.systemd.unit().is_active(), "the agent of an empty folder is stopped")
    assert_only_read(rack)


def test_the_shell_completes_a_replacement_made_in_control(lab: Lab) -> None:
    server = Installer(lab)
    rack = Rack(lab.host("rack"))
    control = server.start_control()
    rack.encoder(channel=1)
    dead, spare = rack.decoder(channel=1), rack.decoder(channel=9999)
    sheet = f"id,host,name,room,number\ntv,{dead.address},TV 1,Bar,1\n"
    server.add_sheet(f"{sheet}sky,10.78.0.1\nspare,{spare.address},Spare\n")
    control.wait_heard("sky", "tv", "spare")
    dead.close()
    wait_for("a spare is offered", lambda: control.devices()["tv"].get("spares"), 90)
    control.call("PUT", "/screens/spare", {"replaces": "tv"})
    wait_for("the spare has the name", lambda: server.nodes()["spare"]["name"] == "TV 1")

    for words in (("list",), ("why", "tv")):
        true(
            'spare has the same name: if it is the replacement, run "yoke remove tv"' in server.yoke(*words).out,
            words[0],
        )
    refused(server.yoke("why", "TV 1"), 64, "2 nodes have this name: spare, tv")
    refused(server.yoke("replace", "tv", "--host", spare.address), 73, '"yoke remove tv"')
    for address in (dead.address, spare.address):
        refused(
            server.yoke("add", "--csv", server.write_sheet(sheet.replace(dead.address, address))),
            78,
            "tv was replaced by spare",
            f"id spare and host {spare.address}",
            "1 error;",
        )
    server.succeed("remove", "tv")
    server.add_sheet(sheet.replace(f"tv,{dead.address}", f"spare,{spare.address}"))
    server.wait_showing({"spare": "sky"})

    same, other = rack.encoder(channel=1), rack.encoder(channel=2)
    refused(
        server.yoke("add", "appliance", "new", "--host", same.address), 73, f"yoke replace sky --host {same.address}"
    )
    true(
        "would retune its screens from channel 1 to channel 2"
        in server.succeed("replace", "sky", "--host", other.address, "--dry-run").out,
        "the preview",
    )
    true("1 screen is still paired with sky" in server.succeed("remove", "sky").err, "the warning")
