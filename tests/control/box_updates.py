"""Updates and factory reset, up to the tools that write the disk. tests/image runs those."""

import api
from box_host import adopted_box
from case import equal, true
from image_host import NEW, OLD, Builder, ImageHost
from lab import Lab, wait_for
from updates import HEADER_BYTES, MANIFEST_BYTES, Updater
from uploads import FileSource, Json


def says(error: Json, words: str) -> None:
    true(words in error["text"], error)


def has_problem(admin: Updater, words: str) -> None:
    image = admin.image()
    true(image and image["version"] == OLD and words in image["problem"], image)


def refuse_bad_files(admin: Updater, builder: Builder, stranger: Builder) -> None:
    good = builder.build()
    for data, words in (
        (b"\x1f\x8b", "not an update"),
        (stranger.build(), "not signed"),
        (good[:500], "not signed"),
        (good[:MANIFEST_BYTES] + bytes(64) + good[HEADER_BYTES:], "not signed"),
        (good.replace(b"0.10.0", b"0.11.0"), "not signed"),
        (good[:-1], f"instead of {len(good)}"),
        (good + b"\0", f"instead of {len(good)}"),
        *(
            (builder.build(version), f"already runs {OLD}")
            for version in (OLD, "0.9.0-20260301115959", "0.8.9-20270101000000")
        ),
    ):
        says(admin.update(data, 400), words)
    says(admin.call("POST", "/update", {"file": "../x"}, 400), "ID of an upload")
    says(admin.call("POST", "/update", {"file": "0" * 16}, 409), "send the file again")
    equal(
        admin.image(),
        {
            "version": OLD,
            "built": "2026-03-01",
            "state": "idle",
            "problem": None,
            "has_control": False,
            "key_fingerprint": builder.fingerprint(),
        },
        "the image",
    )


def resume_and_displace(admin: Updater, host: ImageHost, good: bytes) -> None:
    first = admin.begin(good)["id"]
    admin.put(first, 0, good[:5000])
    host.box.cut_power()
    equal(host.box.yoke("box", "--check").exit, 75, "the check without the service")
    equal(host.box.boot().yoke("box", "--check").exit, 0, "the check")
    equal(admin.begin(good)["offset"], 5000, "where the upload resumes")
    admin.begin(b"another admin's file")
    says(admin.put(first, 5000, good[5000:], 404), "someone else is updating")


def fail_to_install(admin: Updater, host: ImageHost, good: bytes) -> None:
    file = admin.upload(good)
    (part,) = (host.box.media / "@update").glob(".*.part")
    with part.open("r+b") as still_open:
        admin.call("POST", "/update", {"file": file})
        still_open.seek(-1, 2)
        still_open.write(b"!")
    host.install()
    has_problem(admin, "is damaged")

    file = admin.upload(good)
    (part,) = (host.box.media / "@update").glob(".*.part")
    part.symlink_to(part.rename(part.with_name("elsewhere")))
    says(admin.call("POST", "/update", {"file": file}, 409), "send the file again")

    host.box.host.run(["mount", "-t", "tmpfs", "-o", f"size={len(good) + 50_000}", "tmpfs", "/var/lib/yoke-image"])
    admin.update(good)
    host.install()
    has_problem(admin, "disk is full")
    host.box.host.run(["umount", "/var/lib/yoke-image"])

    (host.root / "run/faulty").touch()
    admin.update(good)
    host.install()
    has_problem(admin, "could not be written")
    (host.root / "run/faulty").unlink()

    admin.update(good)
    says(admin.update(good, 409), "being updated")
    for path in ("/reset", "/restart"):
        says(admin.call("POST", path, status=409), "being updated")
    host.boot(OLD)
    has_problem(admin, "was interrupted")
    true(
        not (host.root / "boot/root").exists() and "--no-block reboot" not in host.box.systemd.commands,
        "a failed update was installed",
    )


def roll_back_and_install(admin: Updater, host: ImageHost, builder: Builder) -> None:
    admin.update(builder.build("0.9.0-20260301120001"))
    host.install()
    true(admin.image("restarting") and "--no-block reboot" in host.box.systemd.commands, "the box does not restart")
    host.boot(OLD)
    has_problem(admin, "returned to its previous version")

    admin.update(builder.build())
    host.install()
    equal((host.root / "boot/root").read_bytes(), (builder.folder / "root").read_bytes(), "the root")
    equal(
        {entry.name for entry in host.entries.iterdir()},
        {f"yoke_{OLD}.conf", f"yoke_{NEW}+1-0.conf"},
        "the loader entries",
    )
    host.boot(NEW, is_good=False)
    says(admin.update(builder.build("1.0.0-20270101000000"), 409), "being updated")
    host.boot(NEW)
    equal(admin.image()["problem"], None, "the problem")


def test_a_box_takes_only_intact_newer_updates_and_leaves_after_a_reset(lab: Lab) -> None:
    control, box = adopted_box(lab)
    admin = Updater(api.Client(control.host, api.token(control)), box.id)
    for error in (
        admin.begin(b"x", 409),
        admin.call("POST", "/update", {"file": "0"}, 409),
        admin.call("POST", "/reset", status=409),
    ):
        says(error, "with apt")
    builder = Builder(lab)
    host = ImageHost(box, builder)
    refuse_bad_files(admin, builder, Builder(lab, "stranger"))
    resume_and_displace(admin, host, builder.build())
    fail_to_install(admin, host, builder.build())
    roll_back_and_install(admin, host, builder)

    control.wait_heard(box.id, FileSource(admin.client, box).id)
    admin.call("POST", "/reset")
    true(
        (host.root / "boot/efi/reset").exists() and "reboot" in (host.root / "run/commands.log").read_text(),
        "no reset was requested",
    )
    equal(len(admin.call("GET", "")["nodes"]), 2, "the nodes before the restart")
    for unit in list(box.systemd.units.values()):
        unit.stop()
    wait_for(
        "the box has left", lambda: not control.devices() and not control.call("GET", "/state")["boxes"]["adopted"]
    )
    equal(
        {
            "uploaded yoke.update on Bar TV",
            "could not start an update on Bar TV",
            "started a factory reset on Bar TV",
            "could not update Bar TV",
            "updated Bar TV",
        }
        - {row.get("summary") for row in admin.client.call("GET", "/log?limit=1000")["rows"]},
        set(),
        "missing log entries",
    )
