"""What a real box makes of each node type and field.

Each line of box_forms.jsonl has a request, and what release 0.3.0 made of it: the command, the node's file and the
node in `describe`, or the refusal. To record a new line, write its `request` and run the test with RECORD=1.
"""

import json
import os
import pathlib

from box_sources import Admin, Json, plug_in_hardware
from case import early, equal, exits
from projector import Model, Projector

RECORDING = pathlib.Path(__file__).with_suffix(".jsonl")
SPY = '#!/bin/sh\necho "$*" >/run/command\nexec {yoke} "$@"\n'
# /proc cannot get a new entry, so it is replaced with links to the real one.
SOUND_CARD = """
    mkdir /run/proc; mount --rbind /proc /run/proc; mount -t tmpfs tmpfs /proc
    for entry in /run/proc/[a-z]*; do [ $entry = /run/proc/asound ] || ln -s $entry /proc; done
    for device in pcm0c pcm0p; do mkdir -p /proc/asound/Mic/$device; touch /proc/asound/Mic/$device/info; done"""


def prepare(box) -> None:
    plug_in_hardware(box)
    box.host.run(["sh", "-ec", SOUND_CARD])
    spy = box.host.root / "run/bin/yoke"
    spy.write_text(SPY.format(yoke=box.programs / "yoke"))
    spy.chmod(0o755)
    box.env["PATH"] = f"/run/bin:{box.env['PATH']}"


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
    document = json.loads((admin.box.etc / f"{view['id']}.json").read_text())
    document.pop("media", None)  # its group is random
    return {"command": [word for word in command.read_text().split() if word != "--json"], "file": document, "view": {**view, "revision": "x"}}


@early
def test_commands_files_and_views_equal_their_recordings(lab):
    admin = Admin(lab, prepare)
    Projector(admin.box.host, Model(password="secret"))
    exits(admin.box.yoke("add", "source", "lectern", "--from", "desktop", "--display", ":7", "--size", "640x360"), 0, "add")
    ids, seen = {"<box>": admin.box.id}, []
    recorded = [json.loads(line) for line in RECORDING.read_text().splitlines()]
    for line in recorded:
        result = observe(admin, line["request"], ids)
        result = replace_all(result, [(node, name) for name, node in reversed(ids.items())])  # the others begin with the box's ID
        result.get("command", []).sort()
        seen.append({"request": line["request"], **result})
    if os.environ.get("RECORD"):
        RECORDING.write_text("".join(json.dumps(line) + "\n" for line in seen))
        return
    for got, expected in zip(seen, recorded, strict=True):
        equal(got, expected, "the recording")
