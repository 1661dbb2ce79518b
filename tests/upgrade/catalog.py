"""What is recorded: the example sites with their writers and readers, and the probes."""

import dataclasses
import pathlib
from collections.abc import Callable, Sequence

import agency
import certificates
import clinic
import club
import club_probes
import fixtures
import former_files
import hall
import hall_probes
import heartbeats
import history
import hotel_fixtures
import hotel_probes
import hotel_readers
import inn
import inn_probes
import inn_readers
import links
import probes
import pub_fixtures
import pub_probes
import pub_readers
import readers
import school
import studio
import studio_probes
import venue_fixtures
import venue_probes
import venue_readers


Step = Callable[..., object]


@dataclasses.dataclass(frozen=True)
class Site:
    """It is kept from the last release and from `earlier`: the first that wrote it, and those that have more."""

    writer: Step
    earlier: tuple[str, ...]
    readers: dict[str, Sequence[Step]]  # by the first version that wrote what they read

    def releases(self, since: str = "0.1.0") -> list[pathlib.Path]:
        kept = [history.folder(version) for version in (*self.earlier, history.LAST)]
        return [release for release in history.recorded(since) if release in kept]


# By their paths in a release's folder.
SITES = {
    "files": Site(fixtures.write, ("0.1.0",), {"0.1.0": readers.READERS}),
    "venue": Site(
        venue_fixtures.write,
        ("0.2.0", "0.4.0"),
        {"0.2.0": venue_readers.READERS, "0.3.0": hotel_readers.VENUE_READERS},
    ),
    "hotel": Site(hotel_fixtures.write_hotel, ("0.3.0",), {"0.3.0": hotel_readers.READERS}),
    "new-boxes": Site(
        hotel_fixtures.write_new_boxes,
        ("0.3.0",),
        {"0.3.0": [hotel_readers.new_boxes, hotel_readers.settings_files], "0.4.0": [pub_readers.update_key]},
    ),
    "stream.json": Site(links.write_stream, ("0.3.0",), {"0.3.0": [links.encrypted_stream]}),
    "pub": Site(
        pub_fixtures.write_pub,
        ("0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0"),
        {
            "0.4.0": pub_readers.READERS,
            "0.5.0": [pub_readers.browser_link, pub_readers.repaired_database],
            "0.6.0": [pub_readers.offline_devices],
            "0.7.0": [pub_readers.full_log],
            "0.8.0": [heartbeats.heartbeat_url],
        },
    ),
    "studio": Site(studio.write_studio, ("0.4.0",), {"0.4.0": [studio.studio_nodes]}),
    "club": Site(club.write_club, ("0.5.0",), {"0.5.0": [club.club_schedules]}),
    "hall": Site(hall.write_hall, ("0.6.0",), {"0.6.0": [hall.hall_nodes]}),
    "certificates": Site(certificates.write_certificates, ("0.7.0",), {"0.7.0": [certificates.renewed_certificates]}),
    "former": Site(former_files.write_former_files, ("0.8.0",), {"0.8.0": [former_files.former_files]}),
    "agency": Site(agency.write_agency, ("0.9.0",), {"0.9.0": [agency.agency_choices, agency.open_node]}),
    "clinic": Site(clinic.write_clinic, ("0.10.0",), {"0.10.0": [clinic.clinic_control, clinic.clinic_nodes]}),
    "school": Site(school.write_school, ("0.11.0",), {"0.11.0": school.READERS}),
    "inn": Site(inn.write_inn, ("0.11.0",), {"0.11.0": inn_readers.READERS}),
}
# Each with the releases whose files it applies to, oldest first.
WRITERS = {site.writer: site.releases() for site in SITES.values()}
READERS = {
    reader: site.releases(since) for site in SITES.values() for since, group in site.readers.items() for reader in group
}
PROBES = (
    *probes.PROBES,
    *venue_probes.PROBES,
    *hotel_probes.PROBES,
    *links.PROBES,
    pub_probes.pub_link,
    *studio_probes.PROBES,
    *club_probes.PROBES,
    *hall_probes.PROBES,
    certificates.renewal_statuses,
    former_files.replacement_statuses,
    heartbeats.heartbeat_api,
    agency.agency_api,
    inn_probes.inn_link,
)
HELPERS = {"journals": "0.1.0", "streams": "0.3.0"}  # C programs, from these versions
SURFACE = history.folder(history.LAST)  # only the last release has one


def values_file(release, reader):
    return release / f"values/{reader.__name__}.json"


def surface_file(release, probe):
    return release / f"surface/{probe.__name__}.txt"
