"""A key rotation ends a presentation. The admin is told before, and the presenter afterwards."""

from box_host import BoxHost
from case import Skip, true
from continuing import Owner
from lab import BUILD, wait_for
from networks import keep
from page_box_replacement import SUBMIT
from presenter import Presenter, slide
from venue import SIZES, Person

ENCODER = BUILD / "yoke-encoder"


def test_both_dialogs_name_the_presentation_that_will_end(lab):
    if not ENCODER.exists():
        raise Skip("yoke-encoder is not built; run make encoder")
    office = BoxHost(lab, "office", encoder=ENCODER).boot()
    owner = Owner(lab, office)

    def present(name, encrypt):
        form = {"type": "laptop", "name": name, "encrypt": encrypt}
        node = owner.api.call("POST", f"/boxes/{office.id}/nodes", form)["node"]
        wait_for(
            f"{name} is ready",
            lambda: any(one["id"] == node and one.get("laptop", {}).get("ready") for one in owner.state()["sources"]),
        )
        return Presenter(owner.api, node).play(slide("red"))

    with Person(lab, owner.laptop, *SIZES[0]) as admin:
        admin.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        admin.open(office.yoke("control", "--link").out.split()[0])
        admin.wait_status("live")
        plain, talk = present("Lobby", False), present("Slides", None)
        admin.wait(
            "both talks",
            lambda: admin.run("return [...model.sources.values()].filter((e) => e.laptop?.presenter).length") == 2,
        )
        admin.tab("setup/key")
        for title, answer in (("Replace all keys", "Cancel"), ("Replace site key", SUBMIT)):
            admin.activate(title)
            admin.wait_text("dialog[open]", "Each encrypted picture freezes briefly")
            admin.wait_text("dialog[open]", "admin is presenting on Slides, and must then press Present again.")
            true("Lobby" not in admin.text("dialog[open]"), "a plain source is not interrupted")
            admin.audit(title)
            keep(admin, title.lower().replace(" ", "-"))
            admin.press(answer)
        admin.wait_text("#tab-setup", "The old key no longer works")
    ended = wait_for("the talk ends", lambda: talk.answer.get("ended"))
    true("has failed or was restarted" in str(ended), ended)
    true("ended" not in plain.answer, plain.answer)
