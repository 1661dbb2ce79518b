"""What is recorded of a release. Each writer, reader and probe applies from the version given here."""

import fixtures
import hotel_fixtures
import hotel_probes
import hotel_readers
import links
import probes
import readers
import venue_fixtures
import venue_probes
import venue_readers


def by_version(steps):
    return {step: version for version, group in steps.items() for step in group}


WRITERS = by_version({"0.1.0": [fixtures.write], "0.2.0": [venue_fixtures.write],
                      "0.3.0": [hotel_fixtures.write_hotel, hotel_fixtures.write_new_boxes, links.write_stream]})
READERS = by_version({"0.1.0": readers.READERS, "0.2.0": venue_readers.READERS, "0.3.0": [*hotel_readers.READERS, links.encrypted_stream]})
PROBES = by_version({"0.1.0": probes.PROBES, "0.2.0": venue_probes.PROBES, "0.3.0": [*hotel_probes.PROBES, *links.PROBES]})
HELPERS = {"journals": "0.1.0", "streams": "0.3.0"}  # C programs


def values_file(release, reader):
    return release / f"values/{reader.__name__}.json"


def surface_file(release, probe):
    return release / f"surface/{probe.__name__}.txt"
