"""What a real box makes of each node type and field of box/link/form.def.

Each line of box_forms.jsonl has a request, and what the first release with its fields made of it: the command,
the node's file and the node in `describe`, or the refusal. To record a new line, write its `request` and run
the test with RECORD=1.
"""

import json
import os
import pathlib
import re

import api
from appliance import Appliance
from box_sources import Admin, Json, plug_in_hardware
from case import early, equal, exits
from directv_sim import DirecTV
from lab import ROOT
from projector import Model, Projector
from signage import Lg, Samsung

RECORDING = pathlib.Path(__file__).with_suffix(".jsonl")
ROWS = [
    re.split(r", +", row)
    for row in re.findall(
        r"^ +X\((.*?)\) *(?:/\*.*)?\\?$", (ROOT / "src/servers/box/link/form.def").read_text(), re.MULTILINE
    )
]
TYPES = {row[1].strip('"'): row for row in ROWS if row[0].isupper()}
FIELDS = {row[0]: row[:2] + row[3:] for row in ROWS if row[0].islower()}  # without the minimum
TRY, ADD, CHANGE = 4, 5, 6  # columns of both
# /proc cannot get a new entry, so it is replaced with links to the real one.
SOUND_CARD = """
    mkdir /run/proc; mount --rbind /proc /run/proc; mount -t tmpfs tmpfs /proc
    for entry in /run/proc/[a-z]*; do [ $entry = /run/proc/asound ] || ln -s $entry /proc; done
    for device in pcm0c pcm0p; do mkdir -p /proc/asound/Mic/$device; touch /proc/asound/Mic/$device/info; done"""


def prepare(box) -> None:
    plug_in_hardware(box)
    box.host.run(["sh", "-ec", SOUND_CARD])
    os.environ["LSAN_OPTIONS"] = box.env["LSAN_OPTIONS"] = "detect_leaks=0"  # LeakSanitizer needs /proc/PID
    (box.programs / "yoke-web").touch()  # the box and `yoke add` only look for it
    box.pretend_gateway()
    box.record_commands()


def write_appliances(box) -> None:
    """As an import leaves them. Their service is not enabled."""
    folder = box.etc / "appliances"
    folder.mkdir()
    for node, role, media in (
        ("tv", "consumer", {}),
        ("sky", "producer", {"media": {"channel": 1, "group": "239.92.0.1"}}),
    ):
        (folder / f"{node}.json").write_text(
            json.dumps(
                {"node": {"role": role, "kind": "hdmi"}, "driver": {"type": "jap", "host": "127.0.0.1"}, **media}
            )
        )


def replace_all(value: object, pairs) -> object:
    text = json.dumps(value)
    for old, new in pairs:
        text = text.replace(old, new)
    return json.loads(text)


def observe(admin: Admin, request: list, ids: dict[str, str]) -> Json:
    """`ids` maps placeholders, such as <Door> for the node of that name, to IDs."""
    command = admin.box.host.root / "run/command"
    command.write_text("")
    answer = admin.call(*replace_all(request, ids.items()), None)
    if "node" not in answer:
        return {"answer": {key: answer[key] for key in ("error", "reason", "field", "text", "works") if key in answer}}
    view = admin.nodes()[answer["node"]]
    if request[0] == "POST" and not view["id"].endswith("-input"):
        ids[f"<{view['name']}>"] = view["id"]
    if "link" in answer:
        ids.update({"<hash>": view["link_sha256"], "<base>": view["link_base"]})
    document = json.loads(next(admin.box.etc.rglob(f"{view['id']}.json")).read_text())
    if view["type"] != "appliance":
        document.pop("media", None)  # its group is random
    return {
        "command": [word for word in command.read_text().split() if word != "--json"],
        "file": document,
        "view": {**view, "revision": "x"},
    }


@early
def test_commands_files_and_views_equal_their_recordings(lab):
    admin = Admin(lab, prepare)
    Projector(admin.box.host, Model(password="secret"))
    Samsung(admin.box.host)
    Lg(admin.box.host)
    DirecTV(admin.box.host)
    Appliance(admin.box.host, address="127.0.0.1", port=80)  # a receiver that does not answer would give up its display
    exits(
        admin.box.yoke("add", "source", "lectern", "--from", "desktop", "--display", ":7", "--size", "640x360"),
        0,
        "add",
    )
    write_appliances(admin.box)
    (
        admin.box.etc.parent / "systemd/system/multi-user.target.wants/yoke-control.service"
    ).touch()  # for the Laptop source
    ids, seen = {"<box>": admin.box.id}, []
    recorded = [json.loads(line) for line in RECORDING.read_text().splitlines()]
    for line in recorded:
        result = observe(admin, line["request"], ids)
        result = replace_all(
            result, [(node, name) for name, node in reversed(ids.items())]
        )  # the others begin with the box's ID
        result.get("command", []).sort()
        seen.append({"request": line["request"], **result})
    if os.environ.get("RECORD"):
        RECORDING.write_text("".join(json.dumps(line) + "\n" for line in seen))
        return
    for got, expected in zip(seen, recorded, strict=True):
        equal(got, expected, "the recording")
    equal({field for line in recorded for field in line["request"][2] or ()}, set(FIELDS), "the recorded fields")
    equal(
        {line["view"]["type"] for line in recorded if "view" in line},
        {name for name, row in TYPES.items() if "1" in (row[ADD], row[CHANGE])},
        "the recorded types",
    )


def test_openapi_has_the_fields_and_types_of_the_table(_lab):
    kinds = {"TEXT": "string", "INTEGER": "integer", "NUMBER": "number", "BOOLEAN": "boolean", "ARRAY": "array"}
    for route, column in (
        (("POST", "/boxes/{id}/try"), TRY),
        (("POST", "/boxes/{id}/nodes"), ADD),
        (("PUT", "/boxes/{id}/nodes/{node}"), CHANGE),
    ):
        members = api.OPERATIONS[route]["requestBody"]["content"]["application/json"]["schema"]["properties"]
        equal(
            {
                name: member["type"][0] if isinstance(member["type"], list) else member["type"]
                for name, member in members.items()
            },
            {name: kinds[row[1]] for name, row in FIELDS.items() if row[column] == "1"},
            f"the fields of {route}",
        )
        equal(
            [word for word in re.findall(r"\w+", members["type"]["description"]) if word in TYPES],
            [name for name, row in TYPES.items() if row[column] == "1"],
            f"the types of {route}",
        )
