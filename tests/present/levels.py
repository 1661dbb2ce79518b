"""The levels that the page chooses on different links, on a simulated clock."""

import contextlib
import pathlib

import browser
import case
from lab import ROOT
from wifi import OFFICE, Shape

SCRIPTS = [
    pathlib.Path(__file__).with_name("simulated_link.js"),
    *(ROOT / f"src/page/control/present/{name}.js" for name in ("records", "levels", "round_trip", "uplink")),
]
FILM = {"isFilm": True, "hasSound": True}
TALKS = (FILM, {"isFilm": False, "hasSound": True}, {"isFilm": False, "hasSound": False})
FAST, OUTAGE = Shape(kbits=100000), Shape(kbits=0)
BEST, WITHOUT_WARNING, FULL_SIZE = 8000, 4000, 2000


@contextlib.contextmanager
def simulator(lab):
    """Gives simulate() of simulated_link.js. Each phase is a number of seconds and a Shape."""
    script = "".join(path.read_text() for path in SCRIPTS) + "return simulate(...arguments)"
    with browser.Browser(lab, lab.host("anna")) as page:
        yield lambda talk, *phases: page.run(
            script, talk, [{"seconds": seconds, **shape._asdict()} for seconds, shape in phases]
        )


def test_a_long_round_trip_keeps_the_size(lab):
    with simulator(lab) as simulate:
        for talk in TALKS:
            for shape in (OFFICE, OFFICE._replace(trip_ms=300)):
                for fast_s in (0, 9, 12):
                    _, levels = simulate(talk, (fast_s, FAST), (40, shape))
                    case.true(
                        min(levels) >= FULL_SIZE and min(levels[20:]) >= WITHOUT_WARNING,
                        f"{talk} on {shape} from {fast_s} s on: {levels}",
                    )


def test_single_outages_lower_nothing(lab):
    with simulator(lab) as simulate:
        for talk in TALKS:
            for shape in (FAST, OFFICE._replace(kbits=FAST.kbits)):
                phases = [phase for seconds in (1, 2, 3, 4) for phase in ((seconds, OUTAGE), (13, shape))]
                levels = simulate(talk, (3, shape), *phases)
                case.true(min(map(min, levels)) == BEST, f"{talk} on {shape}: {levels}")


def test_a_narrow_link_lowers_the_level_until_it_widens(lab):
    with simulator(lab) as simulate:
        for shape in (FAST, OFFICE):
            for kbits, fitting in ((2200, {400, 1000}), (1000, {400})):
                _, narrow, wide = simulate(FILM, (9, shape), (30, shape._replace(kbits=kbits)), (20, shape))
                limit_s = 12 if (shape, kbits) == (OFFICE, 1000) else 10  # the manual's worst case
                case.true(set(narrow[limit_s:]) <= fitting, f"{shape} at {kbits} kbit/s: {narrow}")
                case.true(wide[-1] >= WITHOUT_WARNING, f"{shape} after {kbits} kbit/s: {wide}")
