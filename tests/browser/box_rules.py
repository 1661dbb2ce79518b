"""A box's forms predict two rules of the box. Both must give the same answers for the cases in rules.json."""

import usb_sound
from box_desks import adopt_box_with_card
from box_host import CARD, BoxHost
from case import equal
from lab import Lab
from rules import CASES
from venue import Person, Venue

# Builds the form that changes a node, enters a value, and gives the form's text and its ticked members.
ENTER = """const [box, node, member, value] = arguments, fields = nodeTypeOf(node).fields(node);
fields.offer(box);
const control = Object.assign(fields.root.querySelector(`[data-member=${member}]`), {value});
["input", "change"].forEach((type) => control.dispatchEvent(new Event(type)));
return [fields.root.textContent, [...fields.root.querySelectorAll("input:checked")].map((e) => e.dataset.member)]"""
SECRETS = {"login": {"user": "me", "password": "secret"}, "token": {"user": "", "token": "secret"}}


class Node:
    def __init__(self, venue: Venue, box: BoxHost, **settings: object) -> None:
        self.call, self.box_path = venue.control.call, f"/boxes/{box.id}"
        self.id = self.call("POST", f"{self.box_path}/nodes", settings)["node"].removesuffix("-input")

    def find(self, answer: dict) -> dict:
        return next(node for node in answer["nodes"] if node["id"] == self.id)

    def change(self, **settings: object) -> dict:
        return self.find(self.call("PUT", f"{self.box_path}/nodes/{self.id}", settings))

    def enter(self, admin: Person, member: str, value: str) -> tuple[str, list[str]]:
        box = self.call("GET", self.box_path)
        return admin.run(ENTER, box, self.find(box), member, value)


def check_secrets(venue: Venue, admin: Person, box: BoxHost) -> None:
    stored = CASES["secrets"]["stored"]
    for name, secret in SECRETS.items():
        page = Node(venue, box, type="page", name=name, url=stored, **secret)
        for url, kept in CASES["secrets"]["kept"].items():
            text, _ = page.enter(admin, "url", url)
            equal(f"deletes the stored {name}" not in text, name in kept, f"the page keeps the {name} for {url}")
            page.change(url=url)
            is_kept = "secret" in (box.etc / f"{page.id}.json").read_text()
            equal(is_kept, name in kept, f"the box keeps the {name} for {url}")
            page.change(url=stored, **secret)


def check_low_delay(venue: Venue, admin: Person, box: BoxHost) -> None:
    for case in CASES["low_delay"]:
        source = Node(venue, box, name="PC", device=CARD, **case["added"])
        if case.get("loses_keyboard"):
            source.call("DELETE", f"{source.box_path}/nodes/{source.id}-input")
        _, ticked = source.enter(admin, "sound_input", "auto")
        equal("low_delay" in ticked, case["gets"], f"the page's low delay for {case}")
        equal(source.change(sound_input="auto")["low_delay"], case["gets"], f"the box's low delay for {case}")
        source.call("DELETE", f"{source.box_path}/nodes/{source.id}")


def test_the_forms_and_the_box_give_the_same_answers(lab: Lab) -> None:
    venue = Venue(lab, {}, [])
    box = adopt_box_with_card(venue)
    (box.programs / "yoke-web").touch()  # the box only looks for it
    usb_sound.plug_in(box.host, 2, 1)
    with venue.page("admin") as admin:
        check_low_delay(venue, admin, box)
        check_secrets(venue, admin, box)
