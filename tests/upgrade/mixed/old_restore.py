"""A new box continues a site whose boxes run an earlier release."""

import history
from case import equal, true
from continuing import Owner, destroy, expect_refusal, new_box, site_key
from box_host import BoxHost
from lab import BUILD


def released_boxes(lab, version, *names):
    programs = history.unpack(history.COMMITS[version], lab.dir / version).parent
    (programs / "yoke-encoder").unlink(missing_ok=True)
    (programs / "yoke-player.so").touch()
    old = [BoxHost(lab, name) for name in names]
    for box in old:
        for folder in (box.programs, BUILD):
            box.host.run(["mount", "--bind", programs, folder])
        equal(box.boot().yoke("version", "--json").json()[0]["yoke"], version, "the box's version")
    return old


def test_boxes_of_0_4_0_may_have_a_newer_copy_which_their_code_opens(lab):
    office, bar = released_boxes(lab, "0.4.0", "office", "bar")
    spare = new_box(lab, "spare")
    owner = Owner(lab, office, bar)
    backup, code = owner.download(), owner.print_code()
    destroy(office)
    check = owner.restore(spare, backup, check=True)
    true("Bar may have a newer copy" in check["remark"], check)
    equal(
        owner.start(spare, restore=True, recovery_code=code, check=True).get("newer_copy"),
        None,
        "the warning for the code",
    )
    equal(owner.start(spare, restore=True, recovery_code=code).get("error"), None, "the error")
    owner.sign_in(spare, recovery_code=code)
    owner.expect_managed(bar)


def test_old_boxes_get_a_new_key_also_after_an_interruption(lab):
    office, bar, patio = old = released_boxes(lab, "0.3.0", "office", "bar", "patio")
    spare = new_box(lab, "spare")
    owner = Owner(lab, *old)
    backup, old_key = owner.download(), site_key(office)
    expect_refusal(owner.restore(spare, backup), "still runs on Office")
    destroy(office)

    refusal = owner.restore(spare, backup, alone=True)
    expect_refusal(refusal, "not boxes")
    equal((refusal["field"], site_key(bar)), ("rekey", old_key), "the question, and the key without its answer")

    def refuse_to_sign(_):  # Bar signs with the new key, and Patio goes back to the old one
        if site_key(patio) == old_key:
            return None
        (patio.etc / "next.psk").write_bytes(site_key(patio))
        (patio.etc / "site.psk").write_bytes(old_key)
        return "power cut"

    patio.systemd.before_command = refuse_to_sign
    expect_refusal(owner.start(spare, restore=True, rekey=True), patio.id)
    true(site_key(bar) != site_key(patio), "the boxes have different keys")
    patio.systemd.before_command = lambda _: None

    equal(owner.start(spare, restore=True, rekey=True).get("error"), None, "the second attempt's error")
    true(site_key(spare) == site_key(bar) == site_key(patio) != old_key, "all have one new key")
    owner.sign_in(spare)
    for box in (bar, patio):
        owner.expect_managed(box)
