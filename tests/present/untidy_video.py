"""Video that a decoder accepts is shown in the right colours, even if it departs from H.264's syntax."""

import bars
import case
from lab import wait_for
from meeting import Meeting
from presenter import DELIMITER, encode
from recorded import record_stream

SPS, PPS = b"\0\0\0\1\x67", b"\0\0\0\1\x68"
AFTER_DELIMITER = len(DELIMITER) + 1


def insert(unit, frame):
    return frame[:AFTER_DELIMITER] + unit + frame[AFTER_DELIMITER:]


HABITS = {
    "filler without a stop bit": lambda frame: frame + b"\0\0\1\x0c" + b"\xff" * 64,
    "an SEI without a stop bit": lambda frame: insert(b"\0\0\1\x06\x05\x11" + b"\x55" * 17, frame),
    "a repeated SPS": lambda frame: insert(frame[frame.find(SPS) : frame.find(PPS)], frame),
}


def test_each_habit_keeps_its_colours(lab):
    meeting, tap = Meeting(lab, encrypt=False), lab.host("tap")
    frames = encode("pal75bars=s=1280x720,drawbox=w=160:color=0xbfbfbf:t=fill", 5, options="-colorspace bt709")
    for name, change in HABITS.items():
        anna = meeting.present([change(frame) for frame in frames], matrix=6)
        meeting.wait_healthy("laptop")
        picture = wait_for("a keyframe", lambda: bars.first_frame(record_stream(tap, 2)))
        case.equal(bars.mismatch(picture), None, name)
        anna.stop()
        meeting.wait_idle()
