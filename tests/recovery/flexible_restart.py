"""A receiver's audio channel is never read, so only the agent's record shows that it was refused."""

from appliance import Flexible
from appliance_rack import Rack
from case import equal
from installer import Installer
from lab import Lab, wait_for


def test_a_refused_audio_channel_is_a_fault_after_a_restart_until_it_is_accepted(lab: Lab) -> None:
    server, rack = Installer(lab), Rack(lab.host("rack"))
    sky, tv = rack.encoder(channel=2), rack.decoder(channel=1, flexible=Flexible(answer="OK", channel="no audio"))
    server.add_sheet(f"id,host\nsky,{sky.address}\ntv,{tv.address}\n")
    server.yoke("pair", "tv", "sky")
    record = next(server.box.state.rglob("tv*.device"))
    wait_for("the stored refusal", lambda: "refuses_audio" in record.read_text())
    for mode, result in (
        (tv.flexible, ("error", ["wrong-channel"])),
        (Flexible(answer="OK"), ("active", ["channel-unconfirmed"])),
    ):
        server.systemd.unit().stop()
        tv.flexible = mode
        server.systemd.unit().start()
        wait_for(
            f"the result {result}",
            lambda wanted=result: (node := server.nodes()["tv"]) and (node["state"], node["faults"]) == wanted,
        )
    equal(tv.audio, 2, "the audio channel")
    wait_for("the record is cleared", lambda: "refuses_audio" not in record.read_text(), 60)
