"""Input beyond the limits ends its presentation with a reason, and leaves the source ready."""

import random
import struct

import case
from meeting import Meeting
from presenter import H264, PCM, VP8, encode, record, slide


def test_each_ends_with_its_reason_and_the_next_presenter_starts_at_once(lab):
    key, delta, *_ = slide("white")
    vp8_key, vp8_delta, *_ = slide("white", kind=VP8)
    noise = random.Random(1).randbytes(5000)
    (large,) = encode("color=white:s=1920x1200", 1)

    def frames(*payloads, kind=H264):
        return b"".join(record(kind, payload, 100) for payload in payloads)

    cases = {
        "noise": (noise, "bad-record"),
        "a record of 4 GiB": (struct.pack(">HHIIQ", H264, 0, 0, 2**32 - 1, 0), "bad-record"),
        "six channels": (record(PCM, bytes(1200), 100, 6, 48000), "bad-record"),
        "noise as H.264": (frames(noise), "bad-video"),
        "no keyframe": (frames(delta), "bad-video"),
        "no keyframe of VP8": (frames(vp8_delta, kind=VP8), "bad-video"),
        "a keyframe without SPS": (frames(key[key.index(b"\0\0\1\x68") :]), "bad-video"),
        "B-frames": (frames(*encode("color=white", 5, options="-bf 2")), "bad-video"),
        "two codecs": (frames(key) + frames(vp8_key, kind=VP8), "bad-video"),
        "above 1080p": (frames(large), "too-large"),
        "growing above 1080p": (frames(key, large), "too-large"),
        "VP8 above 720p": (frames(*encode("color=white:s=1280x800", 1, VP8), kind=VP8), "too-large"),
        "a jump forward": (frames(key) + record(H264, delta, 3700), "bad-time"),
        "a jump back": (frames(key) + record(H264, delta, 1), "bad-time"),
        "a flood of frames": (frames(key, *[delta] * 2000), "too-fast"),
        "half a record": (frames(key)[:-1], "silent"),
    }
    meeting = Meeting(lab)
    tv, pid = meeting.add_player(), meeting.encoder_pid()
    for number, (name, (data, reason)) in enumerate(cases.items()):
        presenter = meeting.presenter(sound=number % 2 == 0)
        presenter.send(data)
        case.equal(presenter.wait_ended(), reason, name)
    meeting.present(slide("red"))
    tv.eye.wait("red")
    case.equal(meeting.encoder_pid(), pid, "the encoder")
