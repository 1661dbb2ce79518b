"""A new box continues a site whose boxes run the last release."""

from case import equal, true
from continuing import Owner, destroy, new_box
from box_host import BoxHost
from lab import BUILD
from old_nodes import RELEASE, released_yoke


def released_boxes(lab, *names):
    programs = released_yoke(lab).parent
    (programs / "yoke-encoder").unlink(missing_ok=True)
    (programs / "yoke-player.so").touch()
    old = [BoxHost(lab, name) for name in names]
    for box in old:
        for folder in (box.programs, BUILD):
            box.host.run(["mount", "--bind", programs, folder])
        equal(box.boot().yoke("version", "--json").json()[0]["yoke"], RELEASE, "the box's version")
    return old


def test_old_boxes_have_a_newer_copy_which_their_code_opens(lab):
    office, bar = released_boxes(lab, "office", "bar")
    spare = new_box(lab, "spare")
    owner = Owner(lab, office, bar)
    backup, code = owner.download(), owner.print_code()
    destroy(office)
    check = owner.restore(spare, backup, check=True)
    true("Bar has a newer copy" in check["remark"], check)
    equal(
        owner.start(spare, restore=True, recovery_code=code, check=True).get("newer_copy"),
        None,
        "the warning for the code",
    )
    equal(owner.start(spare, restore=True, recovery_code=code).get("error"), None, "the error")
    owner.sign_in(spare, recovery_code=code)
    owner.expect_managed(bar)
