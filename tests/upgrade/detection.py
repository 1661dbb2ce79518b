"""The checks do notice a loss: each test damages a copy of a release."""

import contextlib
import json
import shutil
import sqlite3

import agency
import certificates
import clinic
import club
import former_files
import hall
import heartbeats
import history
import hotel_probes
import hotel_readers
import inn_readers
import links
import probes
import pub_readers
import readers
import school
import studio
import studio_probes
import venue_network
import venue_probes
import venue_readers
from case import early, equal, true
from compare import Surface, differences
from fake_encoder import FINGERPRINT
from fixtures import DATABASE
from promises import lost_items, lost_values


def copy_release(lab, version="0.1.0"):
    return shutil.copytree(history.folder(version), lab.dir / history.COMMITS[version])


def delete_records(files, condition):
    with contextlib.closing(sqlite3.connect(files / DATABASE)) as database, database:
        database.execute(f"DELETE FROM records WHERE {condition}")


def remove_members(database, kind, *paths):
    with contextlib.closing(sqlite3.connect(database)) as opened, opened:
        for path in paths:
            opened.execute("UPDATE records SET value = json_remove(value, ?) WHERE kind = ?", (path, kind))


def replace(path, old, new):
    path.write_bytes(path.read_bytes().replace(old.encode(), new.encode()))


def expect_losses(lab, release, reader, *wanted):
    places = {
        line.rpartition(": was ")[0] or line.removesuffix(": missing") for line in lost_values(lab, release, reader)
    }
    true(set(wanted) <= places, f"not reported: {set(wanted) - places}; reported: {places}")


def test_lost_control_records_are_reported(lab):
    release = copy_release(lab)
    delete_records(release / "files", "kind IN ('salvos', 'notices', 'locks')")
    expect_losses(lab, release, readers.control, "/salvos", "/browser notices", "/locks")


def test_lost_settings_marks_and_appliance_members_are_reported(lab):
    release = copy_release(lab, "0.2.0")
    files = release / "venue/files"
    (files / "var/lib/yoke/left.json.settings").unlink()
    for node in ("hall", "foyer", "patio"):  # a missing mark would be a boot, after which the agent waits
        replace(files / f"run/yoke/{node}.display", '"stamp":1', '"stamp":2')
    replace(files / "etc/yoke/appliances/bar-1.json", '"hdmi_input": 3', '"hdmi_input": 1')
    expect_losses(
        lab,
        release,
        venue_readers.venue_nodes,
        "/left/settings/volume",
        "/left/name",
        "/left/tile",
        "/displays/hall",
        "/displays/foyer",
        "/expired command/sent",
        "/commands to the TV/1",
    )


def test_lost_schedules_walls_and_alerts_are_reported(lab):
    release = copy_release(lab, "0.2.0")
    delete_records(
        release / "venue/files",
        "kind IN ('schedule_runs', 'alerts', 'alert_queue', 'replaced', 'sites') OR (kind, key) = ('salvos', 'wall')",
    )
    expect_losses(
        lab,
        release,
        venue_readers.venue_control,
        "/schedules/0/last",
        "/salvos",
        "/alerts",
        "/queued",
        "/devices/listed",
        "/site/name",
    )


def test_a_forgotten_host_is_reported(lab):
    release = copy_release(lab, "0.2.0")
    delete_records(release / "venue/files", "kind = 'hosts'")
    expect_losses(lab, release, venue_readers.venue_alerts, "/host/host")


def test_ignored_spreadsheet_columns_are_reported(lab):
    release = copy_release(lab, "0.2.0")
    replace(release / "venue/files/var/lib/site.csv", ";number;video_wall", ";ignored;also ignored")
    expect_losses(lab, release, venue_readers.venue_spreadsheets, "/site.csv: bar-1.json/driver/wall", "/numbers/bar-1")


def test_a_changed_relay_member_is_reported(lab):
    release = copy_release(lab, "0.2.0")
    replace(release / "venue/files/etc/yoke/relay.json", ', "hall-2"', "")
    expect_losses(lab, release, venue_network.venue_relay, "/detail/hear")


def test_a_journal_that_loads_as_empty_is_reported(lab):
    release = copy_release(lab)
    journal = release / "files/var/lib/yoke/usb-port.json.usbip"
    journal.write_text(journal.read_text().replace('"boot":"0', '"boot":"1'))
    equal([line.split(":")[0] for line in lost_values(lab, release, readers.journals)], ["/consumer"], "reported")


def test_a_lost_verb_flag_or_exit_code_is_reported(lab):
    release = copy_release(lab, history.LAST)
    with (release / "surface/commands.txt").open("a") as out:
        out.write("yoke: verbs\n    dance\nyoke list: flags\n    --json VALUE\nyoke keygen\n    exit 0\n")
    equal(
        lost_items(lab, release, probes.commands),
        ["yoke: verbs: dance", "yoke list: flags: --json VALUE", "yoke keygen: exit 0"],
        "reported",
    )


def test_a_lost_member_metric_or_panel_reply_is_reported(lab):
    release = copy_release(lab, history.LAST)
    renames = {"yoke_nodes_not_started": "yoke_nodes_stopped", "blocked_by": "held_by", "OK SET hall": "DONE SET hall"}
    for old, new in renames.items():
        replace(release / "surface/venue_api.txt", old, new)
    equal(
        [line.rpartition(": ")[2] for line in lost_items(lab, release, venue_probes.venue_api)],
        ["yoke_nodes_stopped gauge", "results[].held_by:string", "DONE SET hall power off"],
        "reported",
    )


def test_lost_walls_boxes_outages_and_silences_are_reported(lab):
    release = copy_release(lab, "0.3.0")
    delete_records(
        release / "hotel/office",
        "kind IN ('walls', 'boxes', 'key_rotation', 'silences', 'schedule_deferrals', 'alert_destinations')",
    )
    with contextlib.closing(sqlite3.connect(release / "hotel/office" / DATABASE)) as database, database:
        database.execute("DELETE FROM log")
    outage = next(iter(json.loads((release / "values/hotel_control.json").read_text())["outages"]))
    expect_losses(
        lab,
        release,
        hotel_readers.hotel_control,
        "/walls/0/name",
        "/boxes/adopted",
        "/boxes/key_rotation",
        "/silences",
        "/schedules/0/deferred",
        "/destinations/mail",
        f"/outages/{outage}",
    )


def test_lost_files_of_a_box_are_reported(lab):
    release = copy_release(lab, "0.3.0")
    files = release / "hotel/bar"
    (files / "var/lib/yoke-box/unfinished.json").unlink()
    for name in ("last-update", "update-units"):
        (files / "var/lib/yoke-image" / name).write_text("")
    (files / "etc/yoke/next.psk").write_text("d4" * 32)
    replace(next(files.glob("var/lib/yoke-media/*/.playlist.json")), '"seconds"', '"ignored"')
    expect_losses(
        lab,
        release,
        hotel_readers.hotel_box,
        "/listed",
        "/old version/has_problem",
        "/checked units/yoke-appliances.service",
        "/second key/refused",
        "/files/0/seconds",
    )


def test_lost_appliance_identities_are_reported(lab):
    release = copy_release(lab, "0.4.0")
    for path in release.glob("venue/files/var/lib/yoke/*.device"):
        path.unlink()
    expect_losses(lab, release, hotel_readers.appliance_identities, "/bar-1/mac", "/bar-2/found", "/cellar/mac")


def test_a_lost_list_of_other_hosts_devices_is_reported(lab):
    release = copy_release(lab, "0.3.0")
    (release / "hotel/office/var/lib/yoke/remote-devices").unlink()
    expect_losses(lab, release, hotel_readers.remote_devices, "/mac")


def test_another_stream_key_and_another_partition_layout_are_reported(lab):
    release = copy_release(lab, history.LAST)
    seal = json.loads((release / "stream.json").read_text())["media"]["seal"]
    replace(release / "stream.json", seal, f"{seal[:9]}{'0' * 32}")
    expect_losses(lab, release, links.encrypted_stream, "/datagrams/1", "/datagrams/7")  # the first is a notice
    for old, new in {
        "yoke-box 805": "yoke-box 806",
        "Label=yoke-data": "Label=data",
        "yoke-update 1": "yoke-update 0",
    }.items():
        replace(release / "surface/image_layout.txt", old, new)
    equal(
        [line.rpartition(": ")[2] for line in lost_items(lab, release, hotel_probes.image_layout)],
        ["Label=data", "u yoke-box 806", "yoke-update 0"],
        "reported",
    )


def test_a_damaged_sealed_copy_is_reported(lab):
    release = copy_release(lab, "0.4.0")
    copy = release / "pub/bar/var/lib/yoke-sealed/copy"
    copy.write_bytes(copy.read_bytes()[:-1])
    expect_losses(lab, release, pub_readers.sealed_copy, "/error", "/presets", "/key")


@early
def test_a_backup_without_exports_or_favourites_is_reported(lab):
    release = copy_release(lab, "0.4.0")
    with contextlib.closing(sqlite3.connect(release / "pub/backup.db")) as database, database:
        database.execute(
            "UPDATE records SET value = json_remove(value, '$.export', "
            "'$.favourites') WHERE kind IN ('box_nodes', 'settings')"
        )
    expect_losses(
        lab, release, pub_readers.pub_backup, "/favourites/Sky", "/heirs/Door/state", "/nodes/Menu/seconds", "/lost"
    )


def test_lost_codes_and_node_settings_of_a_first_box_are_reported(lab):
    release = copy_release(lab, "0.4.0")
    files, nodes = release / "pub/office", readers.context_of(release / "pub")["nodes"]
    delete_records(files, "kind = 'recovery'")
    next(files.glob("var/lib/yoke-box/used-*")).unlink()
    replace(files / f"etc/yoke/{nodes['Board']}.json", '"zoom": 150', '"zoom": 100')
    replace(files / f"etc/yoke/appliances/{nodes['Pool']}.json", "true", "false")
    expect_losses(
        lab,
        release,
        pub_readers.pub_first_box,
        "/signs in/recovery code",
        "/signs in/used code",
        f"/nodes/{nodes['Board']}/zoom",
        f"/nodes/{nodes['Pool']}/analog_volume",
    )


def test_lost_files_of_a_replacement_box_are_reported(lab):
    release = copy_release(lab, "0.4.0")
    files, nodes = release / "pub/spare/var/lib", readers.context_of(release / "pub")["nodes"]
    shutil.rmtree(files / "yoke-box/kept")
    next(files.glob("yoke-media/*/.lost.json")).unlink()
    replace(files / "yoke-box/box.json", '"rescue"', '"ignored"')
    expect_losses(lab, release, pub_readers.pub_spare, f"/nodes/{nodes['Door']}", "/lost", "/new code signs in")


def test_lost_records_of_a_recovery_are_reported(lab):
    release = copy_release(lab, "0.4.0")
    delete_records(release / "pub/spare", "kind IN ('continued', 'heirs', 'rescues', 'recovery_drafts')")
    expect_losses(lab, release, pub_readers.pub_control, "/continued", "/heirs/Board", "/rescued", "/confirmed draft")


def test_ignored_hours_are_reported(lab):
    release = copy_release(lab, "0.4.0")
    replace(next(release.glob("pub/office/var/lib/yoke-media/*/.playlist.json")), '"hours"', '"ignored"')
    expect_losses(lab, release, pub_readers.playlist_hours, "/colours/0")


def test_an_ignored_update_key_is_reported(lab):
    release = copy_release(lab, history.LAST)
    replace(release / "new-boxes/boot/efi/yoke.txt", "update_key =", "# update_key =")
    expect_losses(lab, release, pub_readers.update_key, "/root")


def test_a_lost_mode_channel_or_wake_address_is_reported(lab):
    release = copy_release(lab, "0.4.0")
    files = release / "studio/var/lib/yoke"
    for name in ("desk.json.settings", "antenna.json.channel"):
        (files / name).unlink()
    (files / "desk-input.json.wake").write_text('{"cable":"02:00:00:00:00:01"}')
    replace(release / "studio/etc/yoke/lg.json", "hdmi3", "hdmi1")
    expect_losses(lab, release, studio.studio_nodes, "/mode", "/antenna/channel", "/woken", "/inputs/lg")


def test_a_renamed_trait_is_reported(lab):
    release = copy_release(lab, history.LAST)
    replace(release / "surface/studio_api.txt", "tuned.title", "tuned.programme")
    equal(
        lost_items(lab, release, studio_probes.studio_api),
        [f"{subject}: tuned.programme:string" for subject in ("studio: devices in the state", "announcements")],
        "reported",
    )


def test_lost_records_of_runs_and_a_lost_skip_are_reported(lab):
    release = copy_release(lab, "0.5.0")
    with contextlib.closing(sqlite3.connect(release / "club/files" / DATABASE)) as database, database:
        database.execute(
            "UPDATE records SET value = json_remove(value, '$.channels', "
            "'$.lost_screens') WHERE kind IN ('schedules', 'schedule_runs')"
        )
    delete_records(release / "club/files", "kind = 'schedule_deferrals' AND value NOT LIKE '%lounge%'")  # of Match
    expect_losses(
        lab,
        release,
        club.club_schedules,
        "/upcoming/missed_channels",
        "/have a problem",
        "/schedules/Match/deferred",
        "/on time/terrace",
        "/on time/tunes",
    )


def test_a_lost_certificate_or_size_is_reported(lab):
    release = copy_release(lab, "0.5.0")
    for file in release.glob("pub/office/etc/yoke/box-*.json"):
        replace(file, FINGERPRINT, "0" * 64)
        replace(file, '"size": "auto"', '"size": "1280x720"')
    nodes = json.loads((release / "values/pub_first_box.json").read_text())["nodes"]
    card = next(node["id"] for node in nodes.values() if node["name"] == "Card")
    expect_losses(lab, release, pub_readers.pub_first_box, "/pages/Rota/fault", f"/nodes/{card}/size")


def test_a_lost_repair_is_reported(lab):
    release = copy_release(lab, "0.5.0")
    delete_records(release / "pub/office", "kind = 'continued'")
    expect_losses(lab, release, pub_readers.repaired_database, "/continued")


def test_a_lost_link_is_reported(lab):
    release = copy_release(lab, "0.5.0")
    file = release / f"pub/office/etc/yoke/{readers.context_of(release / 'pub')['browser screen']}.json"
    replace(file, json.loads(file.read_text())["driver"]["link_sha256"], "0" * 64)
    expect_losses(lab, release, pub_readers.browser_link, "/stream")


def test_a_changed_input_of_a_switcher_is_reported(lab):
    release = copy_release(lab, "0.6.0")
    replace(release / "hall/files/etc/yoke/appliances/foyer.json", '"8"', '"9"')
    expect_losses(lab, release, hall.hall_nodes, "/routes/2")


def test_a_lost_former_certificate_or_pause_is_reported(lab):
    release = copy_release(lab, "0.6.0")
    for file in release.glob("pub/office/etc/yoke/box-*.json"):
        replace(file, FINGERPRINT, "0" * 64)
    for file in release.glob("pub/office/var/lib/yoke-media/*/.playlist.json"):
        replace(file, "true", "false")
    expect_losses(lab, release, pub_readers.pub_first_box, "/pages/Visitors/fault", "/files/0/paused")


def test_a_lost_low_delay_room_or_authority_of_a_first_box_is_reported(lab):
    release = copy_release(lab, "0.7.0")
    files = release / "pub/office"
    card = next(file for file in files.glob("etc/yoke/box-*.json") if "low_delay" in file.read_text())
    replace(card, '"low_delay": true', '"low_delay": false')
    with contextlib.closing(sqlite3.connect(files / DATABASE)) as database, database:
        database.execute("UPDATE records SET value = json_set(value, '$.sources', json('[]')) WHERE kind = 'rooms'")
    for name in ("authority.key", "page.crt"):
        (files / "etc/yoke-control" / name).unlink()
    expect_losses(
        lab, release, pub_readers.pub_first_box, f"/nodes/{card.stem}/low_delay", "/sources by room/Bar", "/same CA"
    )


def test_a_refused_renewal_or_another_authority_is_reported(lab):
    release = copy_release(lab, "0.7.0")
    (release / "certificates/chosen/files/var/lib/tls/authority.key").unlink()
    expect_losses(
        lab,
        release,
        certificates.renewed_certificates,
        f"/chosen/{certificates.TIMER}/exit",
        f"/chosen/{certificates.TIMER}/replaced",
        "/chosen/control --renew-certificate/same CA",
    )


def test_a_log_without_its_limit_is_reported(lab):
    release = copy_release(lab, "0.7.0")
    (release / "pub/office/etc/yoke-control/first-box").unlink()
    expect_losses(lab, release, pub_readers.full_log, "/new entries/displaces")


def test_a_lost_heartbeat_is_reported(lab):
    release = copy_release(lab, "0.8.0")
    delete_records(release / "pub/office", "kind = 'alert_destinations'")
    expect_losses(lab, release, heartbeats.heartbeat_url, "/path")


def test_an_unknown_key_mark_or_another_former_authority_is_reported(lab):
    release = copy_release(lab, "0.8.0")
    folder = release / "former/files" / former_files.FOLDER
    replace(folder / "page.key", "# yoke created", "# somebody created")
    for kind in ("crt", "key"):
        (folder / f"authority.{kind}.former-2").replace(folder / f"authority.{kind}.former")
    expect_losses(
        lab,
        release,
        former_files.former_files,
        "/a new CA/unchanged copies",
        "/a key without its certificate/new copies",
        "/the former CA/same CA",
    )


def test_a_lost_choice_of_encryption_room_or_former_owner_is_reported(lab):
    release = copy_release(lab, "0.9.0")
    files = release / "agency/files"
    replace(files / "etc/yoke/hotel.json", '"encrypt": false', '"encrypt": true')
    with contextlib.closing(sqlite3.connect(files / DATABASE)) as database, database:
        database.execute("UPDATE records SET value = json_set(value, '$.sources', json('[]')) WHERE kind = 'rooms'")
        database.execute("UPDATE records SET value = replace(value, 'former_owner', 'owner') WHERE kind = 'schedules'")
    expect_losses(
        lab, release, agency.agency_choices, "/encrypted/hotel", "/rooms/0/sources", "/schedules/monday/has_problem"
    )


def test_a_lost_zone_offer_or_kind_of_private_source_is_reported(lab):
    release = copy_release(lab, "0.10.0")
    replace(release / "clinic/zone.env", "TZ=", "ZONE=")
    with contextlib.closing(sqlite3.connect(release / "clinic/files" / DATABASE)) as database, database:
        database.execute("UPDATE records SET value = json_remove(value, '$.everywhere', '$.desktop', '$.laptop')")
    seen = (f"/the guest sees/{source}" for source in clinic.SOURCES)
    expect_losses(lab, release, clinic.clinic_control, "/schedule/time_zone", "/schedule/next", *seen)


def test_a_lost_encryption_of_a_usb_source_is_reported(lab):
    release = copy_release(lab, "0.10.0")
    replace(release / "clinic/files/etc/yoke/scanner.json", '"encrypt": true', '"encrypt": false')
    expect_losses(lab, release, clinic.clinic_nodes, "/USB is encrypted/by default")


@early
def test_an_export_that_has_lost_the_choice_of_a_plain_source_is_reported(lab):
    release = copy_release(lab, "0.10.0")
    with contextlib.closing(sqlite3.connect(release / "pub/backup.db")) as database, database:
        database.execute("UPDATE records SET value = replace(value, 'encryption', 'unknown') WHERE kind = 'box_nodes'")
    expect_losses(lab, release, pub_readers.pub_backup, "/nodes/Antenna/encryption")


def test_a_lost_host_zone_offer_wait_or_derived_name_is_reported(lab):
    release = copy_release(lab, "0.11.0")
    database = release / "school/files" / DATABASE
    remove_members(database, "host_zone", "$.name")
    remove_members(database, "devices", "$.opt_in")
    remove_members(database, "settings", "$.for_computer", "$.derived_name")
    remove_members(database, "schedule_runs", "$.missed_screens")
    replace(database, '"lock":', '"none":')
    expect_losses(
        lab,
        release,
        school.school_control,
        "/time zone",
        "/the guest sees/camera",
        "/the guest sees/card",
        "/renamed keyboard",
        "/missed screens",
        "/waiting runs",
    )


def test_a_lost_presenter_is_reported(lab):
    release = copy_release(lab, "0.11.0")
    remove_members(release / "school/files" / DATABASE, "devices", "$.position[7].presenter")
    expect_losses(lab, release, school.school_screens, "/switched back after/0/presenter")


def test_a_lost_key_mark_is_reported(lab):
    release = copy_release(lab, "0.11.0")
    (release / "school/files/var/lib/yoke/gym.json.keyed").unlink()
    expect_losses(lab, release, school.key_marks, "/exit status")


def test_lost_causes_of_reminders_are_reported(lab):
    release = copy_release(lab, "0.11.0")
    for moment, kind, path in (
        ("saved", "recovery_copy", "$.uploads"),
        ("unsaved", "recovery_copy", "$.dismissed"),
        ("renewed", "recovery_copy", "$.outdated"),
        ("replaced", "box_nodes", "$.export.has_lost_files"),
    ):
        remove_members(release / f"inn/{moment}.db", kind, path)
    replace(release / "inn/exposed.db", "exposed", "exposes")
    expect_losses(lab, release, inn_readers.reminders, *(f"/{moment}/due" for moment in inn_readers.MOMENTS))


@early
def test_a_forgotten_lack_of_a_login_is_reported(lab):
    release = copy_release(lab, "0.11.0")
    remove_members(release / "inn/replaced.db", "box_nodes", "$.lacks")
    expect_losses(lab, release, inn_readers.lacking_logins, "/heirs/Door/needs")


def test_a_reply_may_gain_members_but_a_request_no_arguments(_lab):
    def exchange(arguments, result):
        surface = Surface()
        links.add_exchange(surface, "key", {"request": "log", "arguments": arguments}, {"result": result})
        return surface

    old = Surface(exchange({"node": "a"}, {"lines": []}).text())
    equal(old.missing_from(exchange({"node": "b"}, {"lines": [], "more": True})), [], "a new member")
    true(
        "with the key: log(node:string): reply.result.lines:array"
        in old.missing_from(exchange({"node": "b", "limit": 1}, {"lines": []})),
        "a new argument is reported",
    )


def test_members_may_be_added_but_not_renamed_or_retyped(_lab):
    old, new = Surface(), Surface()
    old.add_json("x", {"v": 1, "type": "t", "rows": [{"renamed": None, "retyped": 1, "filled": None}]})
    new.add_json("x", {"v": 1, "type": "t", "rows": [{"added": None, "retyped": "1", "filled": 2}]})
    equal(
        Surface(old.text()).missing_from(new),
        ["x -> t v1: rows[].renamed", "x -> t v1: rows[].retyped:number"],
        "surface",
    )
    equal(differences({"a": [1], "b": None}, {"a": [True], "c": 2}), ["/a/0: was 1, is True", "/b: missing"], "values")
