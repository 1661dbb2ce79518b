"""A site of boxes admits a control system without a shell, and still does after a restore."""

from backup_file import DATABASE, download
from case import equal
from continuing import PASSWORD, Owner, destroy, new_box
from lab import wait_for
from panel import Hub, Line, need_pyatem
from uploads import FileSource

PYATEM = """
import sys
from pyatem.videohub import VideoHub
address, screen, source = sys.argv[1:]
hub = VideoHub(address)
def number(labels, name):
    return next(index for index, label in labels.items() if label == name)
def on_connect(_):
    hub.on("route-change", lambda _, index, source: print(hub.output_label[index], "shows", hub.input_label[source]))
    hub.set_source(number(hub.output_label, screen), number(hub.input_label, source))
hub.on("connect", on_connect)
hub.connect()
while True:
    hub.loop()
"""


def switch_by_panel(owner, panel, box, screen, source):
    def is_ready():
        state = owner.state()
        devices = [one for one in state["screens"] + state["sources"] if one["id"] in (screen, source.id)]
        is_open = any(one["name"] == "videohub" and one["open"] for one in state["surfaces"])
        return is_open and [bool(one["number"] and one["look"] != "unreached") for one in devices] == [True, True]

    wait_for("the port is open, and both devices are online", is_ready, explain=owner.state)
    screen_name, source_name = (
        owner.api.call("GET", path)["name"] for path in (f"/screens/{screen}", f"/sources/{source.id}")
    )
    argv = ["/usr/bin/python3", "-uc", PYATEM, box.host.address, screen_name, source_name]
    pyatem = panel.spawn(f"pyatem-{box.host.name}", argv)
    pyatem.wait_log(f"{screen_name} shows {source_name}")
    equal(owner.api.call("GET", f"/screens/{screen}")["shows"], source.id, "the screen's source")
    pyatem.kill()
    for kind in (Hub, Line):
        equal(kind(owner.laptop, box.host.address).rest(), "", "a host that is not listed")


def test_a_videohub_client_switches_on_a_first_box_and_on_its_spare(lab):
    need_pyatem()
    office, bar, spare = (new_box(lab, name) for name in ("office", "bar", "spare"))
    owner, panel = Owner(lab, office, bar), lab.host("panel")
    menu, adverts = (FileSource(owner.api, bar, name) for name in ("Menu", "Adverts"))
    equal([office.listens(kind.PORT) for kind in (Hub, Line)], [False, False], "the ports by default")
    owner.api.call("PUT", "/accounts/panels", {"role": "staff", "addresses": [panel.address]})
    switch_by_panel(owner, panel, office, bar.id, menu)

    sealed = download(owner.api, PASSWORD)[0].members[DATABASE]
    destroy(office)
    equal(owner.restore(spare, sealed, password=PASSWORD).get("error"), None, "the restore's error")
    owner.sign_in(spare)
    switch_by_panel(owner, panel, spare, bar.id, adverts)
