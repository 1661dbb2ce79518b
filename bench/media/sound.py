"""Installs the simulated sound card (sound_card.c) on a lab host, and reads what it has played."""

import dataclasses
import os
import shutil

import screen
from lab import BUILD, Host

# The player's sandbox lets it read below /usr and write below /dev/snd. Both are the host's private mounts here.
FOLDER = "usr/src"
LOG = "dev/snd/events"
SAME_DROPOUT_S = 0.1


@dataclasses.dataclass(frozen=True)
class Heard:
    beeps: list[float]
    dropouts: int


def install_card(host: Host) -> dict[str, str]:
    """Returns the environment that makes it ALSA's default device. The host needs a private /dev."""
    host.run(["mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", f"/{FOLDER}"])
    shutil.copy(BUILD / "bench/sound_card.so", host.root / FOLDER)
    (host.root / FOLDER / "alsa.conf").write_text(f'pcm_type.simulated.lib "/{FOLDER}/sound_card.so"\n'
                                                  f'pcm.default {{ type simulated log "/{LOG}" }}\n')
    log = host.root / LOG
    log.parent.mkdir()
    log.touch()
    os.chown(log, screen.USER, screen.USER)
    return {"ALSA_CONFIG_PATH": f"/{FOLDER}/alsa.conf"}


def heard(host: Host, start: float, end: float) -> Heard:
    """All beeps so far, and the dropouts in that period: underruns, stops and silences, counted once if close together."""
    beeps, dropouts, last_gap = [], 0, 0.0
    for event, text in map(str.split, (host.root / LOG).read_text().splitlines()):
        at = float(text)
        if event == "beep":
            beeps.append(at)
        elif start <= at < end:
            dropouts += at - last_gap > SAME_DROPOUT_S
            last_gap = at
    return Heard(beeps, dropouts)
