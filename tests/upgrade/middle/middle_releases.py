"""The files of the releases between a reader's first and the last open whole. tests/upgrade/promises.py has the rest."""

import case
import promises

globals().update(promises.stored_tests(__name__, lambda releases: releases[1:-1]))


def test_every_release_is_read_by_one_of_the_two_stages(_lab):
    needed = promises.stored_tests(__name__, lambda releases: releases)
    case.equal(set(needed) - {*globals(), *vars(promises)}, set(), "tests that neither stage has")
