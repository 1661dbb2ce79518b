"""Each release's public surface still exists, and each kind of file opens whole from its first and its last release.

The folder `middle` reads the releases in between.
"""

import json

import case
import catalog
import history
from compare import Surface, differences


def lost_values(lab, release, reader):
    expected = json.loads(catalog.values_file(release, reader).read_text(encoding="utf-8"))
    case.true(expected, f"{release.name}: no values are recorded for {reader.__name__}")
    return differences(expected, reader(lab, release))


def lost_items(lab, releases, probe):
    """Runs the probe once for all releases. Only the first must have items, because a later one may have added none."""
    recorded = {
        release.name: Surface(catalog.surface_file(release, probe).read_text(encoding="utf-8")) for release in releases
    }
    case.true(recorded[releases[0].name].items, f"{releases[0].name}: no surface is recorded for {probe.__name__}")
    current = probe(lab)
    return [f"{name}: {item}" for name, expected in recorded.items() for item in expected.missing_from(current)]


def make_test(find_losses, recorded, observer):
    def test(lab):
        lost = find_losses(lab, recorded, observer)
        case.true(not lost, "\n".join(["lost since the release (see tests/upgrade/README.md):", *lost]))

    test.early = getattr(observer, "early", False)
    return test


def stored_tests(module, select):
    """Returns tests by name. `select` chooses from the releases that have a reader's files."""
    tests = {
        f"test_{release.name}_stored_{reader.__name__}": make_test(lost_values, release, reader)
        for reader, since in catalog.READERS.items()
        for release in select(history.recorded(since))
    }
    for test in tests.values():
        test.__module__ = module  # the runner ignores imported tests
    return tests


def test_every_recorded_file_is_checked(_lab):
    checked = {
        file_of(release, observer)
        for file_of, observers in ((catalog.values_file, catalog.READERS), (catalog.surface_file, catalog.PROBES))
        for observer, since in observers.items()
        for release in history.recorded(since)
    }
    case.equal(
        {*history.RELEASES.glob("*/values/*"), *history.RELEASES.glob("*/surface/*")} ^ checked,
        set(),
        "unchecked or missing",
    )


globals().update(
    {
        f"test_surface_{probe.__name__}": make_test(lost_items, history.recorded(since), probe)
        for probe, since in catalog.PROBES.items()
    }
)
globals().update(stored_tests(__name__, lambda releases: (releases[0], releases[-1])))
