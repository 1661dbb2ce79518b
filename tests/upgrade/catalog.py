"""What is recorded of a release. Each writer, reader and probe applies from the version given here."""

import fixtures
import probes
import readers
import venue_fixtures
import venue_probes
import venue_readers

WRITERS = {fixtures.write: "0.1.0", venue_fixtures.write: "0.2.0"}
READERS = dict.fromkeys(readers.READERS, "0.1.0") | dict.fromkeys(venue_readers.READERS, "0.2.0")
PROBES = dict.fromkeys(probes.PROBES, "0.1.0") | dict.fromkeys(venue_probes.PROBES, "0.2.0")


def values_file(release, reader):
    return release / f"values/{reader.__name__}.json"


def surface_file(release, probe):
    return release / f"surface/{probe.__name__}.txt"
