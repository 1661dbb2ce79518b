"""Sums up skipped tests. Each suite reports them as `skip NAME: CAUSE; REMEDY`, or `skip N tests of NAME: ...`."""

import collections
import pathlib
import re

LINE = re.compile(r"^skip (?:(\d+) tests of )?[^:\n]+: (.+)$", re.MULTILINE)
# The causes that unit tests have too, by name: the summary groups only equal texts.
NEEDS: dict[str, str] = dict(
    re.findall(
        r'#define SUITE_NEEDS_(\w+)[^"]+"(.+)"', pathlib.Path(__file__).with_name("suite.h").read_text(encoding="utf-8")
    )
)


def summary(output: str, total: int) -> list[str]:
    """One line for each cause, the most frequent first. The counts add up to the total."""
    causes: collections.Counter[str] = collections.Counter()
    for count, cause in LINE.findall(output):
        causes[cause] += int(count or 1)
    if causes.total() < total:
        causes["other causes; see the output above"] = total - causes.total()
    return [f"{count:5} skipped: {cause}" for cause, count in causes.most_common()]
