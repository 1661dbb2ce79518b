"""The last release's surface still exists, and each kind of file opens whole from its first and its last release.

The folder `middle` reads the releases in between.
"""

import json

import case
import catalog
import changes
import history
from compare import Surface, differences


def lost_values(lab, release, reader):
    expected = json.loads(catalog.values_file(release, reader).read_text(encoding="utf-8"))
    case.true(expected, f"{release.name}: no values are recorded for {reader.__name__}")
    return differences(*changes.comparable(release, reader.__name__, expected, reader(lab, release)))


def promised_surface(release, probe):
    surface = Surface(catalog.surface_file(release, probe).read_text(encoding="utf-8"))
    case.true(surface.items, f"{release.name}: no surface is recorded for {probe.__name__}")
    return changes.without_removed(surface)


def lost_items(lab, release, probe):
    return promised_surface(release, probe).missing_from(probe(lab))


def make_test(find_losses, release, observer):
    def test(lab):
        lost = find_losses(lab, release, observer)
        case.true(not lost, "\n".join(["lost since the release (see tests/upgrade/README.md):", *lost]))

    test.early = getattr(observer, "early", False)
    return test


def stored_tests(module, select):
    """Returns tests by name. `select` chooses from the releases that have a reader's files."""
    tests = {
        f"test_{release.name}_stored_{reader.__name__}": make_test(lost_values, release, reader)
        for reader, releases in catalog.READERS.items()
        for release in select(releases)
    }
    for test in tests.values():
        test.__module__ = module  # the runner ignores imported tests
    return tests


def test_every_recorded_file_is_checked(_lab):
    checked = {
        *(release / path for path, site in catalog.SITES.items() for release in site.releases()),
        *(catalog.values_file(release, reader) for reader, releases in catalog.READERS.items() for release in releases),
        *(catalog.surface_file(catalog.SURFACE, probe) for probe in catalog.PROBES),
    }
    recorded = {
        path for name in (*catalog.SITES, "values/*", "surface/*") for path in history.RELEASES.glob(f"*/{name}")
    }
    case.equal(recorded ^ checked, set(), "unchecked or missing")


globals().update(
    {f"test_surface_{probe.__name__}": make_test(lost_items, catalog.SURFACE, probe) for probe in catalog.PROBES}
)
globals().update(stored_tests(__name__, lambda releases: (releases[0], releases[-1])))
