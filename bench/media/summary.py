"""Statistics that give NaN without samples, so that a missing figure cannot pass for a good one."""

import math
import statistics
from collections.abc import Sequence


def median(values: Sequence[float]) -> float:
    return float(statistics.median(values)) if values else math.nan


def mean(values: Sequence[float]) -> float:
    return statistics.fmean(values) if values else math.nan


def p95(values: Sequence[float]) -> float:
    return sorted(values)[math.ceil(0.95 * len(values)) - 1] if values else math.nan


def percent(part: float, whole: float) -> float:
    return 100 * part / whole if whole else math.nan


def worst(values: Sequence[float]) -> float:
    """The value farthest from zero."""
    return max(values, key=abs) if values and not any(map(math.isnan, values)) else math.nan
