"""Measures the media path from source to screen, with default settings. Run it with make bench-media, as root.

Prints `name key=value` lines and applies no thresholds. The parts:

  latency   desktop to screen at 720p30 and 720p60, CPU time and SSIM, for yoke and for GStreamer
  typing    the same at 1080p30, for a still desktop with four small changes a second
  moving    the same at 1080p30, for a desktop that scrolls
  yuyv      frames, pixels, CPU time and SSIM of a 1080p60 capture card, set to that mode and to auto, beside ffmpeg
  mjpeg     the same for a card that delivers MJPEG, set to 1080p60
  slide     CPU time for a slide and a dense still picture from both cards, relative to a moving picture
  sync      skew of three screens, wire-to-screen delay, lip sync and audio dropouts, for several senders
  tv        an HDMI stick with sound on a 60 Hz display: delay, lip sync and frames, also after a stall,
            with and without low delay, beside GStreamer
  tv-loss   the same stick at 1 % loss: delay and damage with low delay, beside AAC
  tv-long   dropouts and skew of two screens that show it with low delay, for 100 s a round
  keyframes dropouts of the sound while that stick sends 1080p
  wall      skew of a 2x2 video wall, with and without sound
  loss      time with a damaged picture at 0.1 % and 1 % loss, repair overhead and the largest burst
  cable     a healthy screen's picture while another screen loses 10 %
  switch    from `yoke pair` to the new picture, and black frames
  start     from the start of a source's agent to the picture, for the test pattern and an HDMI stick, beside GStreamer
  blank     a player's CPU time with power=off, relative to playing 720p25, and the time until its picture is back
  hours     only if named: private memory of agents, encoder and player, each minute for two hours on one stream

Screens are Xvfb servers, polled every millisecond. The last line has the share of polls that came late: above a few
percent, the machine was too busy for the times to be trusted. Exits 1 if a part could not be measured.
"""

import argparse
import pathlib
import sys

sys.path[:1] = [
    str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("bench", "tests/lib", "tests/upgrade")
]
sys.dont_write_bytecode = True

import lab
from case import Skip
from figures import describe_machine, say
from media import card, latency, loss, starting, studio, switching, sync, unattended, viewing, wall

PARTS = {
    "latency": latency.run,
    "typing": latency.run_typing,
    "moving": latency.run_moving,
    "sync": sync.run,
    "wall": wall.run,
    "loss": loss.run,
    "cable": loss.run_bad_cable,
    "switch": switching.run,
    "start": starting.run,
    "tv": viewing.run,
    "tv-loss": viewing.run_loss,
    "tv-long": viewing.run_long,
    "keyframes": viewing.run_keyframes,
    "blank": unattended.run_blank,
    "hours": unattended.run_hours,
}
CARD_PARTS = {"yuyv": card.run_yuyv, "mjpeg": card.run_mjpeg, "slide": card.run_slide}
NAMES = [*PARTS, *CARD_PARTS]
DEFAULT_NAMES = [name for name in NAMES if name != "hours"]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="bench/media", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("parts", metavar="PART", nargs="*", help="default: all but hours")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3; a round of all parts takes about 12 minutes")
    parser.add_argument(
        "--clip", type=pathlib.Path, help="a video whose first frames the capture card delivers; default: a pan"
    )
    options = parser.parse_args()
    for part in options.parts:
        if part not in NAMES:
            parser.error(f"unknown part {part!r}; choose from {', '.join(NAMES)}")
    if options.rounds < 1:
        parser.error(f"--rounds is {options.rounds}; give 1 or more")
    return options


def main() -> int:
    options = parse_arguments()
    lab.enter()
    describe_machine()
    status = 0
    with studio.files_in_memory():
        for part in options.parts or DEFAULT_NAMES:
            try:
                if part in CARD_PARTS:
                    CARD_PARTS[part](options.rounds, options.clip)
                else:
                    PARTS[part](options.rounds)
            except (lab.LabError, Skip) as error:
                print(f"bench/media: {part}: {error}", file=sys.stderr)
                status = 1
    say("polls", count=studio.POLLS.count, late_pct=100 * studio.POLLS.late / max(studio.POLLS.count, 1))
    return status


if __name__ == "__main__":
    sys.exit(main())
