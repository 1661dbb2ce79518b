"""What has passed in one stage, kept in build/stages for --resume."""

import hashlib
import json
import os
import pathlib

FOLDER = pathlib.Path("build/stages")
Totals = tuple[int, int, int]  # passed, failed, skipped


class Journal:
    """Starts empty unless the stored results have the same key, which covers the files that the stage depends on.
    Each set of options has its own journal."""

    def __init__(self, name: str, options: object, key: str) -> None:
        self.path, self.key = FOLDER / f"{name}.{hashlib.sha256(repr(options).encode()).hexdigest()[:12]}.json", key
        try:
            stored = json.loads(self.path.read_text())
        except (OSError, ValueError):
            stored = {}
        self.seconds: int | None = stored.get("seconds")  # of the last whole run, whatever its key
        stored = stored if stored.get("key") == key else {}
        self.tests: dict[str, int] = stored.get("tests", {})  # those that passed, and as how many each counts
        self.runs: dict[str, Totals] = stored.get("runs", {})  # selections that passed; "" is the whole stage
        self.has_failed: bool = stored.get("has_failed", False)  # in the last run that ended

    def save(self) -> None:
        FOLDER.mkdir(parents=True, exist_ok=True)
        temporary = self.path.with_suffix(f".{os.getpid()}")
        temporary.write_text(json.dumps({name: value for name, value in vars(self).items() if name != "path"}))
        temporary.replace(self.path)
