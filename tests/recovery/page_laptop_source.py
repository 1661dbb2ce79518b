"""A Laptop source runs only on the first box, and returns with its replacement."""

from box_host import BoxHost
from case import Skip, equal, true
from continuing import Owner, destroy
from engineer import choose, dialog
from lab import BUILD, Lab, wait_for
from networks import keep
from presenter import Presenter, slide
from replacement import heir
from venue import SIZES, Person

ENCODER = BUILD / "yoke-encoder"


def add_in_the_page(lab: Lab, owner: Owner, first: BoxHost, other: BoxHost) -> None:
    with Person(lab, owner.laptop, *SIZES[0]) as admin:
        admin.devtools("Security.setIgnoreCertificateErrors", ignore=True)
        admin.open(first.yoke("control", "--link").out.split()[0])
        admin.wait_status("live")
        admin.tab(f"devices/{other.id}")
        admin.press("Add a device")
        keep(admin, "add-menu")
        with dialog(admin, "Laptop", "Add"):
            admin.keys("Slides")
            equal(
                admin.run("return [...document.querySelectorAll('.field-row.names option')].map((e) => e.value)"),
                [first.id],
                "the boxes",
            )
            choose(admin, "This site's screens, except browsers", "[data-member=encrypt]")
            admin.audit("the dialog")
            keep(admin, "add-laptop")
        admin.wait_text(".box-panel", "Type Laptop")
        keep(admin, "laptop-panel")


def test_it_is_added_in_the_page_and_presents_after_a_restore(lab: Lab) -> None:
    if not ENCODER.exists():
        raise Skip("yoke-encoder is not built; run make encoder")
    office, bar, spare = (BoxHost(lab, name, encoder=ENCODER).boot() for name in ("office", "bar", "spare"))
    owner = Owner(lab, office, bar)

    def laptop() -> dict:
        (source,) = (source for source in owner.state()["sources"] if source["name"] == "Slides")
        return source

    equal(
        [owner.api.call("GET", f"/boxes/{box.id}")["can_present"] for box in (office, bar)],
        [True, False],
        "can_present",
    )
    refusal = owner.api.call("POST", f"/boxes/{bar.id}/nodes", {"type": "laptop", "name": "Slides"}, 400)
    true("control server's box" in refusal["text"], refusal)
    add_in_the_page(lab, owner, office, bar)
    source, backup = heir(laptop()["id"], spare), owner.download()
    destroy(office)

    equal(owner.restore(spare, backup).get("error"), None, "the restore")
    owner.sign_in(spare)
    owner.replace(office, spare)
    equal(
        [
            (node["id"], node["encrypt"])
            for node in owner.api.call("GET", f"/boxes/{spare.id}")["nodes"]
            if node["type"] == "laptop"
        ],
        [(source, True)],
        "the restored source",
    )
    wait_for("an idle source", lambda: laptop().get("laptop", {}).get("ready") and laptop()["warnings"], explain=laptop)
    presenter = Presenter(owner.api, source).play(slide("red"))
    wait_for(
        "the encoder sends the slide",
        lambda: (laptop()["look"], laptop().get("warnings")) == ("ok", []),
        explain=laptop,
    )
    presenter.stop()
