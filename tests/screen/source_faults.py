"""A source's faults and warnings reach `yoke why`, `yoke list`, control's state and alerts."""

import json

import case
from control import Control, many_screens
from encoding import MEDIA, need_encoder
from encoding import source as driver
from lab import wait_for
from media_losses import CENC, damaged
from servers import H264, VIDEO, ffmpeg
from webhook import DIRECT, Webhook


@case.light
def test_faults_and_warnings_reach_every_surface(lab):
    need_encoder()
    (lab.dir / "text.srt").write_text("1\n00:00:00,000 --> 00:00:01,000\nHello\n")
    files = {
        "encrypted": ffmpeg(f"{VIDEO} -t 2 {H264} {CENC}", lab.dir / "drm.mp4"),
        "picture-damaged": damaged(
            ffmpeg(f"{VIDEO} -t 10 {H264}", lab.dir / "clip.ts"), "noise.ts", lambda number: True
        ),
        "subtitles-unsupported": ffmpeg(
            f"{VIDEO} -i {lab.dir / 'text.srt'} -t 2 {H264} -c:s srt", lab.dir / "text.mkv"
        ),
    }
    office = lab.host("office")
    webhook = Webhook(office)
    screens = many_screens(lab.host("wall"), len(files))
    sources = {
        code: case.encoder(
            lab, f"source-{i}", driver=driver(f"file:{path}"), media={**MEDIA, "group": f"239.255.9.{i + 1}"}
        )
        for i, (code, path) in enumerate(files.items())
    }
    control = Control(office, alerts={"webhook": webhook.url, "after_s": 5})
    control.start(DIRECT)
    control.wait_heard(*(node.id for node in [*screens, *sources.values()]))
    for screen, (code, source) in zip(screens, sources.items(), strict=True):
        control.switch([screen.id], source.id)
        wait_for(
            f"{code} in the state",
            lambda code=code, source=source: f'"{code}"' in json.dumps(control.devices()[source.id]),
            explain=control.devices,
        )
    for screen, (code, source) in zip(screens, sources.items(), strict=True):
        for words in (("why", screen.id), ("why", source.id), ("list",)):
            wait_for(
                f"{code} in {words}",
                lambda code=code, source=source, words=words: f"[{code}]" in source.yoke(*words).out,
            )
    case.equal({webhook.next()["alert"]["code"] for _ in range(2)}, {"encrypted", "picture-damaged"}, "the alerts")
