"""For every recorded release: its files open whole, and its public surface still exists."""

import json

import case
import history
from compare import Surface, differences
from probes import PROBES
from readers import READERS


def lost_values(lab, release, reader):
    expected = json.loads((release / f"values/{reader.__name__}.json").read_text(encoding="utf-8"))
    case.true(expected, f"{release.name}: no values are recorded for {reader.__name__}")
    return differences(expected, reader(lab, release))


def lost_items(lab, release, probe):
    expected = Surface((release / f"surface/{probe.__name__}.txt").read_text(encoding="utf-8"))
    case.true(expected.items, f"{release.name}: no surface is recorded for {probe.__name__}")
    return expected.missing_from(probe(lab, release))


def make_test(find_losses, release, observer):
    def test(lab):
        lost = find_losses(lab, release, observer)
        case.true(not lost, "\n".join([f"lost since {release.name} (see docs/testing.md#upgrade-tests):", *lost]))
    return test


globals().update({f"test_{release.name}_{kind}_{observer.__name__}": make_test(find_losses, release, observer)
                  for release in history.recorded()
                  for kind, find_losses, observers in (("surface", lost_items, PROBES), ("stored", lost_values, READERS))
                  for observer in observers})
