"""What the tests of display control share: a screen with a "display", and its announced state."""

import json
import pathlib
import signal
from typing import Any

import case
from agent import Agent
from lab import Host, Lab, wait_for


def screen(lab: Lab, display: dict[str, object] | None, node_id: str = "tv", host: Host | None = None) -> Agent:
    """A running screen with the null driver."""
    made: Agent = case.decoder(lab, node_id, host, more={"display": display} if display else {})
    return made


def set_power(made: Agent, value: str) -> None:
    case.exits(made.yoke("set", made.id, f"power={value}", "--timeout", "40"), 0, f"power={value}")


def wait_display(made: Agent, state: str | None, *faults: str) -> dict[str, Any]:
    """Waits until the screen announces this state of its display and exactly these faults."""

    def matches(status: dict[str, Any]) -> bool:
        own = status["self"]
        return (own.get("display"), own["faults"]) == (state, list(faults))

    return made.wait_status(f"display {state}, faults {faults}", matches, 60)["self"]


def output(made: Agent) -> str:
    """The null driver's last output settings."""
    made.status()  # the agent announces a change before it sets the output, but responds only afterwards
    return made.process.log().rsplit("output: ", 1)[1].splitlines()[0]


def reload(made: Agent) -> None:
    before = made.process.log().count("configuration reloaded")
    made.write_config()
    made.process.signal(signal.SIGHUP)
    wait_for("the reload", lambda: made.process.log().count("configuration reloaded") > before)


def mark_file(made: Agent) -> pathlib.Path:
    path: pathlib.Path = made.host.root / f"run/yoke/{made.id}.display"
    return path


def mark_of(made: Agent) -> dict[str, Any]:
    mark: dict[str, Any] = json.loads(mark_file(made).read_text()) if mark_file(made).exists() else {}
    return mark


def boot(made: Agent) -> Agent:
    """Starts a stopped agent. Of a boot, it notices only that /run is empty."""
    made.host.run(["sh", "-c", "rm /run/yoke/*"])
    made.start()
    return made


def skip_boot_wait(made: Agent) -> None:
    """Moves the boot 150 s into the past, for an agent that is waiting to restore its display."""
    made.stop()
    mark = mark_of(made)
    case.true(mark["booted_at"], f"the agent has nothing to restore: {mark}")
    mark_file(made).write_text(json.dumps({**mark, "booted_at": max(1, mark["booted_at"] - 150 * 10**9)}))
    made.start()
