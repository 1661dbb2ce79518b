"""What is recorded of a release. Each writer, reader and probe applies from the version given here."""

import certificates
import club
import club_probes
import fixtures
import former_files
import hall
import hall_probes
import heartbeats
import hotel_fixtures
import hotel_probes
import hotel_readers
import links
import probes
import pub_fixtures
import pub_probes
import pub_readers
import readers
import studio
import studio_probes
import venue_fixtures
import venue_probes
import venue_readers


def by_version(steps):
    return {step: version for version, group in steps.items() for step in group}


WRITERS = by_version(
    {
        "0.1.0": [fixtures.write],
        "0.2.0": [venue_fixtures.write],
        "0.3.0": [hotel_fixtures.write_hotel, hotel_fixtures.write_new_boxes, links.write_stream],
        "0.4.0": [pub_fixtures.write_pub, studio.write_studio],
        "0.5.0": [club.write_club],
        "0.6.0": [hall.write_hall],
        "0.7.0": [certificates.write_certificates],
        "0.8.0": [former_files.write_former_files],
    }
)
READERS = by_version(
    {
        "0.1.0": readers.READERS,
        "0.2.0": venue_readers.READERS,
        "0.3.0": [*hotel_readers.READERS, links.encrypted_stream],
        "0.4.0": [*pub_readers.READERS, studio.studio_nodes],
        "0.5.0": [club.club_schedules, pub_readers.browser_link, pub_readers.repaired_database],
        "0.6.0": [hall.hall_nodes, pub_readers.offline_devices],
        "0.7.0": [certificates.renewed_certificates, pub_readers.full_log],
        "0.8.0": [former_files.former_files, heartbeats.heartbeat_url],
    }
)
PROBES = by_version(
    {
        "0.1.0": probes.PROBES,
        "0.2.0": venue_probes.PROBES,
        "0.3.0": [*hotel_probes.PROBES, *links.PROBES],
        "0.4.0": [pub_probes.pub_link, *studio_probes.PROBES],
        "0.5.0": club_probes.PROBES,
        "0.6.0": hall_probes.PROBES,
        "0.7.0": [*hall_probes.LATER_PROBES, certificates.renewal_statuses],
        "0.8.0": [former_files.replacement_statuses, heartbeats.heartbeat_api],
    }
)
HELPERS = {"journals": "0.1.0", "streams": "0.3.0"}  # C programs


def values_file(release, reader):
    return release / f"values/{reader.__name__}.json"


def surface_file(release, probe):
    return release / f"surface/{probe.__name__}.txt"
