"""The site of `make demo STAY=1` on a small laptop."""

import sys

from case import equal
from lab import ROOT
from screen import need_everything

sys.path.append(str(ROOT / "tests/browser"))

import sight
from demo_visit import Visit


def test_an_admin_sees_every_tile_and_name_without_scrolling(lab):
    need_everything()
    with Visit(lab, (1280, 800)) as visit:
        page = visit.page
        page.resize((1280, 800))
        page.wait_text("[data-screen=bar-3]", "offline")
        equal((len(page.texts(".tile")), sight.tiles_in_view(page)), (13, 13), "all tiles, and those in view")
        names = sight.read(page, ".caption > .cut, .mark-warning, .source-name, .run-lines")
        equal([seen for name, seen in names if seen != name], [], "cut names")
