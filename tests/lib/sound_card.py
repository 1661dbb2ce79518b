"""Installs the simulated sound card (sound_card.c) on a lab host, and reads what it has played."""

import contextlib
import dataclasses
import os
import pathlib
import shutil

import case
import screen
from lab import BUILD, Host

PLUGIN = BUILD / "tests/sound_card.so"
# The player's sandbox lets it read below /usr and write below /dev/snd. Both are the host's private mounts here.
FOLDER = "usr/src"
LOG = "dev/snd/events"
SAME_DROPOUT_S = 0.1


@dataclasses.dataclass(frozen=True)
class Heard:
    beeps: list[float]
    dropouts: int


@dataclasses.dataclass(frozen=True)
class Traits:
    """How a card differs from an ideal one."""

    fast_ppm: int = 0  # its clock against the host's
    buffer_ms: int = 0  # the shortest buffer that it grants
    latency_ms: int = 0  # after the buffer; the card reports it
    is_batch: bool = False  # its position moves in whole periods


IDEAL = Traits()


def install_card(host: Host, traits: Traits = IDEAL, plugin: str = f"/{FOLDER}/{PLUGIN.name}") -> dict[str, str]:
    """Returns the environment that makes it ALSA's default device. The host needs a private /dev. Another `plugin`
    is a copy that the program preloads."""
    if not PLUGIN.exists():
        raise case.Skip(f"{PLUGIN.name} is not built; run make screen-basics")
    settings = " ".join(f"{name} {value:d}" for name, value in dataclasses.asdict(traits).items())
    host.run(["mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", f"/{FOLDER}"])
    shutil.copy(PLUGIN, host.root / FOLDER)
    (host.root / FOLDER / "alsa.conf").write_text(
        f'pcm_type.simulated.lib "{plugin}"\n'
        f'pcm.default {{ type simulated log "/{LOG}" {settings} }}\n'
        "pcm.plug { @args [ NAME ] @args.NAME.type string type plug slave.pcm $NAME }\n"
    )
    (host.root / LOG).parent.mkdir()
    plug_in(host)
    return {"ALSA_CONFIG_PATH": f"/{FOLDER}/alsa.conf"}


def plug_in(host: Host) -> None:
    new = (host.root / LOG).with_suffix(".new")
    new.touch()
    os.chown(new, screen.USER, screen.USER)
    new.rename(host.root / LOG)


def unplug(host: Host) -> None:
    """The program has to preload the plugin. What was heard is forgotten."""
    (host.root / LOG).unlink()


def is_open(host: Host, pid: int) -> bool:
    """True if the process has opened the card since it was last plugged in."""
    for descriptor in pathlib.Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            if descriptor.samefile(host.root / LOG):
                return True
    return False


def heard(host: Host, start: float, end: float) -> Heard:
    """All beeps so far, and the dropouts in that period: underruns, stops and silences, counted once if close
    together."""
    beeps, dropouts, last_gap = [], 0, 0.0
    for event, text in map(str.split, (host.root / LOG).read_text().splitlines()):
        at = float(text)
        if event == "beep":
            beeps.append(at)
        elif start <= at < end:
            dropouts += at - last_gap > SAME_DROPOUT_S
            last_gap = at
    return Heard(beeps, dropouts)
