"""yoke scan and yoke add --csv, against a rack of fake appliances."""

import csv
import io
import json
import os
import signal

import agent
from appliance import Appliance, Request
from appliance_rack import Rack
from case import Skip, equal, exits, refused, true
from installer import Installer, assert_only_read
from lab import Lab, wait_for

OTHER_USER = 1234
SMALL = (
    "id,name,host,room,number\nsky,Sky,10.78.0.1,,1\nnews,News,10.78.0.2,,2\n"
    "bar-1,Bar 1,10.78.0.3,Bar,7\nbar-2,Bar 2,10.78.0.4,bar,8\n"
)


class Latin1Appliance(Appliance):
    """Returns its name in the encoding in which it was entered."""

    def _obey(self, request: Request, name: str | None) -> tuple[int, bytes]:
        status, body = super()._obey(request, name)
        return status, json.dumps(json.loads(body), ensure_ascii=False).encode("latin-1")


def small_bar(lab: Lab, *, has_key: bool = True) -> tuple[Installer, Rack]:
    """The devices of SMALL."""
    server = Installer(lab, has_key=has_key)
    rack = Rack(lab.host("rack"))
    for role, channel in (("encoder", 1), ("encoder", 2), ("decoder", 1), ("decoder", 2)):
        rack.add(role=role, channel=channel)
    return server, rack


def rows_of(text: str) -> list[dict[str, str]]:
    return list(csv.DictReader(io.StringIO(text.removeprefix("\ufeff"))))


def test_two_commands_set_up_48_devices_and_no_tv_changes(lab: Lab) -> None:
    server = Installer(lab, has_key=False)
    rack = Rack(lab.host("rack"))
    for number in range(8):
        rack.encoder(channel=number, name=f"Sky {number}")
    for number in range(40):
        rack.decoder(channel=number % 8, name=f"Bar TV {number}")
    sheet = server.succeed("scan", "10.78.0.0/24").out
    before = server.snapshot()
    true(
        'would add: bar-tv-9 "Bar TV 9", screen at 10.78.0.18, showing sky-1'
        in server.add_sheet(sheet, "--dry-run").out,
        "the preview",
    )
    equal((server.snapshot(), server.systemd.commands), (before, []), "after a dry run")
    done = server.add_sheet(sheet)
    true("new site" in done.out and "48 added, 0 updated, 0 unchanged" in done.out and not done.err, repr(done))
    server.wait_showing({f"bar-tv-{number}": f"sky-{number % 8}" for number in range(40)})
    assert_only_read(rack)
    equal(server.succeed("scan", "10.78.0.0/24").out, sheet, "a second scan")
    true("0 added, 0 updated, 48 unchanged" in server.add_sheet(sheet).out, "a second import")
    equal(server.systemd.unit().starts, 1, "starts of the agent")


def test_a_scan_stays_in_its_range_and_flags_problems(lab: Lab) -> None:
    server = Installer(lab)
    rack = Rack(lab.host("rack"))
    rack.decoder(firmware="B1.2.1")
    rack.encoder(flexible=True)
    rack.encoder(channel=9999)
    rack.encoder(channel=9999)
    redirecting, web_page = rack.decoder(), rack.decoder()
    broadcast, outside = rack.decoder(), rack.decoder()
    redirecting.trouble("redirect")
    web_page.trouble("html")
    proxy = {"http_proxy": f"http://{outside.address}", "ALL_PROXY": f"http://{outside.address}"}
    done = exits(server.yoke("scan", "10.78.0.0/29", "--json", env=proxy), 0, "scan")
    equal(
        [(line["host"], line["old_firmware"], line["flexible"], line["channel"]) for line in done.json()],
        [
            ("10.78.0.1", True, False, 0),
            ("10.78.0.2", False, True, None),
            ("10.78.0.3", False, False, 9999),
            ("10.78.0.4", False, False, 9999),
        ],
        "devices",
    )
    for text in (
        "minimum is B2.1.0",
        "10.78.0.2 does not report its channel",
        "10.78.0.3 sends on the channel to which unpaired",
        "same channel as 10.78.0.4",
        "not listed: 10.78.0.6",
    ):
        true(text in done.err, f"{text} in {done.err}")
    equal(
        (broadcast.requests, outside.requests, len(redirecting.requests)), ([], [], 1), "requests that must not be sent"
    )
    assert_only_read(rack)
    refused(server.yoke("scan", "10.78.1.0/30"), 69, "no appliance")
    for words, text in (
        ((), "missing argument"),
        (("10.78.0.0/21",), "/22"),
        (("10.78.0.9/24",), "ambiguous"),
        (("rack",), "IPv4"),
    ):
        refused(server.yoke("scan", *words), 64, text)


def test_device_names_stay_text_and_come_back_unchanged(lab: Lab) -> None:
    server = Installer(lab)
    rack = Rack(lab.host("rack"))
    names = ["=1+1", "+44 Bar", "-5", "@home", "\tTab\tbed", "'=quoted", "'Til dawn", '55" TV; left, top', "電視"]
    for name in (*names, "Same", "Same"):
        rack.decoder(channel=9999, name=name)
    Latin1Appliance(rack.host, address="10.78.0.14", port=80, channel=9999, name="Café")
    sheet = server.succeed("scan", "10.78.0.0/28").out
    rows = rows_of(sheet)
    equal(
        [cell for row in rows for cell in row.values() if cell.startswith(("=", "+", "-", "@", "\t"))], [], "formulas"
    )
    server.add_sheet(sheet, "--no-service")
    equal([server.config(row["id"])["node"].get("name") for row in rows], [*names, None, None, "Café"], "names")


def test_a_sheet_from_polish_excel_is_refused_until_it_is_saved_as_unicode(lab: Lab) -> None:
    server, _ = small_bar(lab)
    sheet = SMALL.replace("Bar 2", "Łódź")
    before = server.snapshot()
    done = server.yoke("add", "--csv", server.write_sheet(sheet.encode("cp1250")))
    refused(done, 78, "line 5", "is not UTF-8", '"CSV UTF-8"')
    equal((server.snapshot(), server.systemd.commands), (before, []), "the host")
    server.add_sheet(sheet.encode("utf-8-sig"), "--no-service")
    equal(server.config("bar-2")["node"]["name"], "Łódź", "the name")
    true("4 unchanged" in server.add_sheet(sheet.encode("utf-16"), "--no-service").out, "the same sheet in UTF-16")


def test_all_errors_are_reported_at_once_and_nothing_changes(lab: Lab) -> None:
    server, rack = small_bar(lab)
    rack.encoder(flexible=True)
    rack.encoder(channel=1)
    before = server.snapshot()
    done = server.yoke(
        "add",
        "--csv",
        server.write_sheet(
            "Site survey\n\nHost;ID;Role;Channel\n10.78.0.1;sky;tx;1\n10.78.0.2;news;tx;9\n"
            "10.78.0.3;bar 1\n10.78.0.4;bar-2;source\n"
            "10.78.0.5;bar-3\n10.78.0.6;copy\n10.78.0.99;off\nhttp://10.78.0.001/;SKY\n"
        ),
    )
    equal(
        (done.exit, [line.split(": ")[2] for line in done.err.splitlines()]),
        (
            78,
            [
                "row 5, column D (channel)",
                "row 6, column B (id)",
                "row 7, column C (role)",
                "row 8, column D (channel)",
                "row 9, column D (channel)",
                "row 10, column A (host)",
                "row 11, column A (host)",
                "row 11, column B (id)",
                "row 11, column D (channel)",
                "9 errors; nothing was changed",
            ],
        ),
        done.err,
    )
    refused(server.yoke("add", "--csv", server.write_sheet(b"PK\3\4\0\0")), 78, ".xlsx", "save it as CSV")
    for content in ("PK\\3\\4", "id,host\\nbar 1,10.78.0.3"):
        done = server.host.call(
            ["sh", "-c", f"printf '{content}' | {agent.QUOTED_YOKE} add --csv -"], server.systemd.env
        )
        equal(
            (done.returncode, {line.split(": ")[1] for line in done.stderr.splitlines()}),
            (78, {"standard input"}),
            done.stderr,
        )
    refused(server.yoke("add", "appliance", "--csv", server.write_sheet(SMALL)), 64, "--csv")
    equal((server.snapshot(), server.systemd.commands), (before, []), "the host")


def test_a_second_import_updates_and_keeps_everything_else(lab: Lab) -> None:
    server, rack = small_bar(lab)
    server.succeed("add", "appliance", "bar-2", "--host", "10.78.0.4")
    true("no control server runs" in server.add_sheet(SMALL).err, "rooms without a server")
    server.wait_showing({"bar-1": "sky", "bar-2": "news"})
    equal(
        (server.file("bar-2").parent, server.config("bar-2")["node"]["name"]),
        (server.box.etc, "Bar 2"),
        "updated where it was",
    )
    assert_only_read(rack)

    server.succeed("pair", "bar-1", "news", "--wait", "active")
    edited = {**server.config("bar-1"), "log_level": "debug"}
    edited["driver"]["park_channel"] = 42
    server.file("bar-1").write_text(json.dumps(edited))
    server.file("bar-1").chmod(0o640)
    rack.devices[3].close()
    done = server.add_sheet("id,host,name,channel\nbar-1,10.78.0.3,Front,1\nbar-2,10.78.0.4,,\n")
    true("0 added, 1 updated, 1 unchanged" in done.out and "10.78.0.4" in done.err, repr(done))
    edited["node"]["name"] = "Front"
    equal((server.config("bar-1"), server.file("bar-1").stat().st_mode & 0o777), (edited, 0o640), "the edited file")
    server.wait_showing({"bar-1": "news"})
    equal(
        (sorted(server.nodes()), rack.devices[2].commands()),
        (["bar-1", "bar-2", "news", "sky"], [2]),
        "nodes and switches",
    )


def test_rooms_numbers_and_new_names_go_to_control(lab: Lab) -> None:
    server, rack = small_bar(lab)
    control = server.start_control()
    done = server.add_sheet(SMALL.replace("10.78.0.1,,", "10.78.0.1,Rack,"))
    true("sky is not assigned to the room Rack" in done.err, done.err)
    equal(
        {one["id"]: (one.get("room"), one["number"]) for one in control.devices().values()},
        {"sky": (None, 1), "news": (None, 2), "bar-1": ("Bar", 7), "bar-2": ("Bar", 8)},
        "rooms and numbers",
    )
    control.wait_heard("bar-1", "bar-2")
    for screen in ("bar-1", "bar-2"):
        control.call("PUT", f"/screens/{screen}", {"name": f"Renamed {screen}"})
    wait_for(
        "the nodes have their names",
        lambda: all(server.nodes()[one]["name"].startswith("Renamed") for one in ("bar-1", "bar-2")),
    )
    server.add_sheet(SMALL.replace("Bar 1,10.78.0.3,Bar", "Door,10.78.0.3,Patio"))
    wait_for(
        "only the name that changed in the file wins",
        lambda: (
            [(one["name"], one["room"]) for key, one in sorted(control.devices().items()) if "bar" in key]
            == [("Door", "Patio"), ("Renamed bar-2", "Bar")]
        ),
        explain=control.devices,
    )
    rack.decoder()
    refused(
        server.yoke("add", "--csv", server.write_sheet("id,host,number\nbar-3,10.78.0.5,7\n")),
        78,
        "row 2, column C (number)",
        "bar-1",
    )
    server.succeed("add", "appliance", "bar-3", "--host", "10.78.0.5", "--room", "patio")
    equal(control.devices()["bar-3"]["room"], "Patio", "--room")


def test_a_transmitter_stays_available_where_it_is_shown(lab: Lab) -> None:
    server, _ = small_bar(lab)
    control = server.start_control()
    sheet = SMALL.replace("bar,8", "Patio,8")

    def offered() -> dict[str, list[str]]:
        return {room["name"]: sorted(room["sources"]) for room in control.call("GET", "/state")["rooms"]}

    server.add_sheet(sheet.replace("10.78.0.1,,", "10.78.0.1,Rack,"))
    equal(offered(), {"Bar": [], "Patio": []}, "transmitters without a room")
    sheet = sheet.replace(",,", ",Bar,")
    note = 'also available: news, in the room "Patio", where a receiver shows it'
    for options in (["--dry-run"], []):
        lines = server.add_sheet(sheet, *options).out.splitlines()
        equal([line for line in lines if line.startswith("also")], [note], "the summary")
    equal(offered(), {"Bar": ["news", "sky"], "Patio": ["news"]}, "transmitters that the import limits")
    control.call("PUT", "/rooms/Patio", {"sources": []})
    server.add_sheet(sheet)
    equal(offered(), {"Bar": ["news", "sky"], "Patio": []}, "a transmitter that an admin has taken from a room")


def test_adding_a_source_without_a_room_says_who_cannot_use_it(lab: Lab) -> None:
    server, rack = small_bar(lab)
    control = server.start_control()

    def notes(result: agent.Result) -> list[str]:
        return [line for line in result.out.splitlines() if line.startswith("note: ")]

    def add(node_id: str, channel: int, *words: str) -> list[str]:
        return notes(
            server.succeed("add", "appliance", node_id, "--host", rack.encoder(channel=channel).address, *words)
        )

    equal(notes(server.add_sheet(SMALL)), [], "without a limited account")
    control.call("PUT", "/accounts/tablet", {"role": "staff", "rooms": ["Bar"]})
    note = "note: accounts limited to rooms cannot use {} until you offer it in the Devices tab"
    equal(add("film", 3), [note.format("film")], "without a room")
    as_json = server.succeed("add", "appliance", "golf", "--host", rack.encoder(channel=7).address, "--json")
    true(note.format("golf") in as_json.err, f"with --json: {as_json.err}")
    equal(add("quiz", 4, "--room", "Bar"), [], "with a room")
    equal(notes(server.succeed("add", "appliance", "tv", "--host", rack.decoder().address)), [], "a screen")
    sheet = f"id,host\nmusic,{rack.encoder(channel=5).address}\n"
    equal(notes(server.add_sheet(sheet)), [note.format("a new transmitter")], "an import")
    equal(notes(server.add_sheet(sheet)), [], "the same import again")
    control.process.end()
    equal(
        add("radio", 6),
        ["note: if the site has accounts limited to rooms, offer radio to them in the Devices tab"],
        "without a server on this host",
    )


def test_a_dry_run_shows_rooms_numbers_and_the_screens_to_retune(lab: Lab) -> None:
    server, rack = small_bar(lab)
    server.start_control()
    server.add_sheet(SMALL)
    server.wait_showing({"bar-1": "sky", "bar-2": "news"})

    def preview(sheet: str) -> list[str]:
        return sorted(
            line
            for line in server.add_sheet(sheet, "--dry-run").out.splitlines()
            if line.startswith(("would retune", "would assign"))
        )

    equal(preview(SMALL), [], "the same file")
    equal(preview(SMALL.replace("bar,8", "Café,9")), ['would assign: bar-2, new room "Café", number 9'], "another room")
    equal(
        preview("id,host\nbar-1,10.78.0.4\nbar-2,10.78.0.3\n"),
        [
            "would retune: bar-1 from channel 2 to channel 1 (sky)",
            "would retune: bar-2 from channel 1 to channel 2 (news)",
        ],
        "swapped receivers",
    )
    equal(
        preview("id,host\nsky,10.78.0.2\nnews,10.78.0.1\nbar-1,10.78.0.3\n"),
        ["would retune: bar-1 from channel 1 to channel 2 (sky)", "would retune: bar-2 to channel 1 (news)"],
        "swapped transmitters",
    )
    assert_only_read(rack)
    server.file("bar-1").write_text(server.file("bar-1").read_text().replace('"host"', '"hots"'))
    refused(server.yoke("add", "--csv", server.write_sheet(SMALL)), 78, "bar-1.json is invalid")


def test_files_belong_to_the_agents_user_whatever_the_umask(lab: Lab) -> None:
    server, _ = small_bar(lab)
    try:
        for path in (server.box.etc, server.box.state, *server.box.etc.iterdir()):
            os.chown(path, OTHER_USER, OTHER_USER)
    except OSError as error:
        raise Skip(f"there is no second user: {error}") from None
    server.box.etc.chmod(0o750)
    for sheet in (SMALL, SMALL.replace("Bar 1", "Door")):
        server.host.run(
            ["sh", "-c", f"umask 077; exec {agent.QUOTED_YOKE} add --no-service --csv {server.write_sheet(sheet)}"]
        )
    made = (server.file("bar-1").parent, server.file("bar-1"), server.box.state / "bar-1.json")
    equal(
        [(path.stat().st_uid, path.stat().st_mode & 0o777) for path in made],
        [(OTHER_USER, 0o750), (OTHER_USER, 0o644), (OTHER_USER, 0o600)],
        "owners and modes",
    )


def test_open_nodes_in_the_folder_do_not_get_a_key_by_surprise(lab: Lab) -> None:
    server = Installer(lab, has_key=False)
    (server.box.etc / "appliances").mkdir()
    server.box.write("appliances/tv.json", {"node": {"role": "consumer", "kind": "hdmi"}, "driver": {"type": "null"}})
    (server.box.state / "tv.json").write_bytes(agent.state_text())
    refused(server.yoke("keygen"), 78, "appliances/tv.json", "psk_file")


def test_a_failure_rolls_all_rows_back(lab: Lab) -> None:
    server, rack = small_bar(lab)
    server.add_sheet("id,host\nsky,10.78.0.1\nbar-1,10.78.0.3\n")
    before = server.snapshot()
    server.systemd.before_command = lambda line: "Job failed" if line.startswith("restart") else None
    refused(server.yoke("add", "--csv", server.write_sheet(SMALL)), 78, "Job failed")
    equal(server.snapshot(), before, "the files")

    importing = server.host.spawn("import", [agent.YOKE, "add", "--csv", server.write_sheet(SMALL)], server.systemd.env)
    server.systemd.before_command = lambda line: importing.signal(signal.SIGINT) if line.startswith("restart") else None
    equal((importing.wait(), server.snapshot()), (75, before), "after Ctrl+C")
    server.wait_showing({"bar-1": "sky"})
    assert_only_read(rack)


def test_an_import_that_was_killed_can_be_run_again(lab: Lab) -> None:
    server, rack = small_bar(lab)
    server.add_sheet("id,host\nsky,10.78.0.1\n")
    importing = server.host.spawn("import", [agent.YOKE, "add", "--csv", server.write_sheet(SMALL)], server.systemd.env)
    server.systemd.before_command = lambda _: f"killed with {importing.kill()}"
    equal(importing.wait(), -9, "the first run")
    server.systemd.before_command = lambda _: None
    (server.box.state / "bar-2.json").unlink()  # as if it had been killed between the two files of a node
    server.add_sheet(SMALL)
    server.wait_showing({"bar-1": "sky", "bar-2": "news"})
    equal(server.nodes()["sky"]["name"], "Sky", "the name that the first run had only written")
    equal(list(server.box.state.glob("*.importing")), [], "markers")
    assert_only_read(rack)


def test_a_second_import_applies_the_edits_of_a_killed_one(lab: Lab) -> None:
    server, _ = small_bar(lab)
    control = server.start_control()
    server.add_sheet(SMALL)
    control.wait_heard("bar-2")
    control.call("PUT", "/screens/bar-2", {"name": "Given"})
    wait_for("the node has its name", lambda: server.nodes()["bar-2"]["name"] == "Given")
    sheet = "id,host,name,video_wall\nsky,10.78.0.1\nbar-1,10.78.0.3,,yes\nbar-2,10.78.0.4,Door\n"
    importing = server.host.spawn(
        "import", [agent.YOKE, "add", "--preview", "--csv", server.write_sheet(sheet)], server.systemd.env
    )
    server.systemd.before_command = lambda _: f"killed with {importing.kill()}"
    equal(importing.wait(), -9, "the first run")
    server.systemd.before_command = lambda _: None
    true("0 added, 3 updated, 0 unchanged" in server.add_sheet(sheet, "--preview").out, "the second run")
    wait_for(
        "walls, preview and name",
        lambda: (
            "tile" in (nodes := server.nodes())["bar-1"]["can"]
            and "preview" in nodes["sky"]
            and nodes["bar-2"]["name"] == "Door"
        ),
        explain=server.nodes,
    )
    true("3 unchanged" in server.add_sheet(sheet, "--preview").out, "the third run")
    equal((server.systemd.unit().starts, list(server.box.state.glob("*.importing"))), (2, []), "starts and markers")


def test_a_second_import_removes_the_temporary_files_of_a_killed_one(lab: Lab) -> None:
    server, _ = small_bar(lab)
    server.add_sheet("id,host\nsky,10.78.0.1\n", "--no-service")
    files = [
        server.box.state / name
        for name in ("sky.json.edit.importing", "news.json.importing", "news.json", "news.json.device")
    ]
    files += [server.box.etc / "appliances" / name for name in ("sky.json", "news.json")]
    leftovers = [path.with_name(f".{path.name}.0123456789abcdef.tmp") for path in files]
    foreign = server.box.state / ".news.json.mine.tmp"
    for path in (*leftovers, foreign):
        path.touch()
    server.add_sheet(SMALL, "--no-service")
    equal([path for path in (*leftovers, foreign) if path.exists()], [foreign], "temporary files")


def test_a_full_state_directory_stops_the_import_before_it_restarts_the_agent(lab: Lab) -> None:
    server, _ = small_bar(lab)
    server.host.run(["mount", "-t", "tmpfs", "-o", "size=200k,mode=0755", "tmpfs", "/var/lib/yoke"])
    server.add_sheet(SMALL)
    server.host.call(["sh", "-c", "cat /dev/zero >/var/lib/yoke/fill"])
    before = server.snapshot()
    refused(
        server.yoke("add", "--csv", server.write_sheet("id,host,video_wall\nbar-1,10.78.0.3,yes\n")),
        73,
        "/var/lib/yoke/",
        "No space left on device",
    )
    equal((server.snapshot(), server.systemd.unit().starts), (before, 1), "the files and the agent's starts")


def test_a_lost_state_file_needs_explicit_recovery(lab: Lab) -> None:
    server, rack = small_bar(lab)
    state, file = "/var/lib/yoke/bar-2.json", "/etc/yoke/appliances/bar-2.json"
    remedy = f"yoke agent --config {file} --commission"
    server.add_sheet(SMALL, "--no-service")
    (server.box.state / "bar-2.json").write_text("")
    refused(server.yoke("add", "--csv", server.write_sheet(SMALL)), 78, state, "corrupt", remedy)
    (server.box.state / "bar-2.json").unlink()
    before = server.snapshot()
    for options in ((), ("--dry-run",)):
        refused(
            server.yoke("add", "--csv", server.write_sheet(SMALL), *options), 78, "row 5, column A (id)", state, remedy
        )
    refused(server.yoke("replace", "bar-2", "--host", rack.decoder(channel=1).address), 78, state, remedy)
    refused(server.yoke("replace", "bar-1", "--host", "10.78.0.4"), 73, "bar-2", "state file is missing")
    true(server.systemd.unit().start(), "the other nodes start")
    process = server.systemd.unit().process
    assert process is not None
    process.wait_log(f"bar-2: not started: state_file {state}: does not exist")
    wait_for("the remedy in yoke list", lambda: remedy in server.yoke("list").err)
    true(remedy in server.yoke("why", "bar-2").out, "the remedy in yoke why")
    true(remedy in server.yoke("agent", "--config", "/etc/yoke/appliances", "--check").err, "the remedy of --check")
    process.signal(signal.SIGHUP)
    process.wait_log("configuration reloaded")
    equal(server.snapshot(), before, "the files after the refusals, a start and a reload")
    server.succeed(*remedy.split()[1:], "--blind")
    server.add_sheet(SMALL)
    server.wait_showing({"bar-1": "sky", "bar-2": "news"})
    assert_only_read(rack)


def test_an_unfinished_import_does_not_excuse_a_node_that_has_run(lab: Lab) -> None:
    server, _ = small_bar(lab)
    importing = server.host.spawn("import", [agent.YOKE, "add", "--csv", server.write_sheet(SMALL)], server.systemd.env)
    server.systemd.before_command = lambda _: f"killed with {importing.kill()}"
    equal(importing.wait(), -9, "the first run")
    server.systemd.before_command = lambda _: None
    true(server.systemd.unit().start(), "the agent starts, as after a reboot")
    server.wait_showing({"bar-2": "news"})
    server.systemd.unit().stop()
    (server.box.state / "bar-2.json").unlink()
    refused(server.yoke("add", "--csv", server.write_sheet(SMALL)), 78, "bar-2.json: does not exist", "--commission")
    server.succeed("remove", "bar-2")
    equal(list(server.box.state.glob("bar-2*.importing")), [], "the marker of a removed node")


def test_a_row_with_the_name_in_the_file_of_a_renamed_node_gets_a_remedy(lab: Lab) -> None:
    server, rack = small_bar(lab)
    server.add_sheet(SMALL)
    server.succeed("set", "bar-1", "name=Patio")
    sheet = f"id,name,host\nbar-3,Bar 1,{rack.decoder(channel=1).address}\n"
    refused(
        server.yoke("add", "--csv", server.write_sheet(sheet)),
        78,
        '"Bar 1" is still the name in the file of bar-1 "Patio"',
        "change node.name in /etc/yoke/appliances/bar-1.json",
    )
    file = server.box.etc / "appliances/bar-1.json"
    file.write_text(file.read_text().replace('"Bar 1"', '"Patio"'))
    server.add_sheet(sheet)
    equal([server.nodes()[node]["name"] for node in ("bar-1", "bar-3")], ["Patio", "Bar 1"], "the names")
