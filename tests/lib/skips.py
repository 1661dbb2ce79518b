"""Sums up skipped tests. Each suite reports them as `skip NAME: CAUSE; REMEDY`, or `skip N tests of NAME: ...`."""

import collections
import re

LINE = re.compile(r"^skip (?:(\d+) tests of )?[^:\n]+: (.+)$", re.MULTILINE)


def summary(output: str, total: int) -> list[str]:
    """One line for each cause, the most frequent first. The counts add up to the total."""
    causes: collections.Counter[str] = collections.Counter()
    for count, cause in LINE.findall(output):
        causes[cause] += int(count or 1)
    if causes.total() < total:
        causes["other causes; see the output above"] = total - causes.total()
    return [f"{count:5} skipped: {cause}" for cause, count in causes.most_common()]
