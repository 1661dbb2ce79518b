"""The files of the releases between a reader's first and the last open whole. tests/upgrade/promises.py has the rest."""

from promises import stored_tests

globals().update(stored_tests(__name__, lambda releases: releases[1:-1]))
