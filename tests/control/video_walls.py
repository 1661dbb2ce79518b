"""Video walls through the control server: the shell, panels and the web API. The rules' edges are in
tests/unit/control/core."""

from case import equal, exits, true
from crowd import Crowd
from lab import BUILD, ROOT, Lab, wait_for
from line import converse
from panel import ROUTING, Site
from switch import ANNA, as_anna

WALL = [f"wall-{number}" for number in range(1, 5)]
TILES = [[2, 2, row, column] for row in (1, 2) for column in (1, 2)]


def test_the_shell_makes_a_wall_and_a_panel_ends_it(lab: Lab) -> None:
    site = Site(lab, screens=1, desks=1)
    control, crowd = site.control, Crowd(lab.host("walls"))
    for screen in WALL:
        crowd.add(screen, "consumer", screen)
        crowd.nodes[screen]["can"] = ["tile"]
    control.wait_heard(*WALL)
    site.call("PUT", "/screens/wall-2", {"number": 2})

    def wait_tiles(wanted: list[list[int] | None]) -> None:
        wait_for(
            f"the tiles {wanted}",
            lambda: (
                [
                    (screen["tile"], screen["look"])
                    for screen in site.call("GET", "/state")["screens"]
                    if screen["id"] in WALL
                ]
                == [(tile, "ok") for tile in wanted]
            ),
        )

    def says(words: list[str], status: int, part: str) -> None:
        done = exits(control.yoke(*words), status, " ".join(words))
        true(part in done.out + done.err, done.out + done.err)

    says(
        ["switch", *WALL[:3], "sat", "--wall", "2x2"],
        1,
        'needs 4 different screens, but got 3: wall-1, wall-2, wall-3 (source: "sat")',
    )
    says(["switch", *WALL, "--off", "--wall", "2x2"], 64, "SCREEN... SOURCE --wall LAYOUT")
    says(["switch", *WALL, "sat", "--wall", "2x2"], 0, "saved: wall-2 to sat (row 1, column 2 of a 2x2 wall)")
    wait_tiles(TILES)
    says(["preset", "--record", "all"], 0, "wall-3 to sat (row 2, column 1 of a 2x2 wall)")
    says(["preset", "turned", *WALL[::-1], "pc", "--wall", "2x2"], 0, "wall-4 to pc (row 1, column 1 of a 2x2 wall)")

    line = site.line()
    converse(line, ("ROUTE 2 1", "OK ROUTE 2 1"))
    wait_tiles([TILES[0], None, *TILES[2:]])
    converse(line, ("SALVO all", "OK SALVO all"))
    wait_tiles(TILES)
    site.hub().ask(ROUTING, "1 1")
    wait_tiles([TILES[0], None, *TILES[2:]])
    says(["salvo", "turned"], 0, "saved: wall-1 to pc (row 2, column 2 of a 2x2 wall)")
    says(["undo"], 0, "saved: wall-2 to sat\n")
    says(["log"], 0, "wall-4 to pc (row 1, column 1 of a 2x2 wall)")

    site.call("PUT", f"/accounts/{ANNA}", {"role": "staff"})
    site.call("PUT", "/locks", {"screens": ["wall-3"]})
    true(
        "wall-3: locked by root"
        in exits(as_anna(control, "switch", "wall-*", "--to", "news", "--wall", "2x2"), 75, "a lock").err,
        "the reason",
    )
    crowd.stop("wall-4")
    control.wait_heard("wall-4", heard=False)
    says(["switch", *WALL, "news", "--wall", "2x2"], 1, "wall-4: offline")
    equal({crowd.nodes[screen]["pairing"]["producer"] for screen in WALL}, {"sat"}, "the sources after the refusals")

    site.call("DELETE", "/locks/wall-3")
    site.call("PUT", "/walls/Main%20wall", {"layout": "2x2", "screens": WALL})
    says(
        ["switch", "main wall", "--to", "news"], 69, "saved: wall-3 to news (row 2, column 1 of a 2x2 wall)"
    )  # wall-4 is offline
    says(["complete", "--", "switch", ""], 0, "\nMain wall\n")
    converse(line, ('LOCK "Main wall" 5', 'OK LOCK "Main wall" 5'), ('UNLOCK "Main wall"', 'OK UNLOCK "Main wall"'))
    site.call("PUT", "/walls/Main%20wall", {"layout": "1x2", "screens": ["wall-2", "wall-1"]})
    converse(line, ('ROUTE "Main wall" 1', 'OK ROUTE "Main wall" 1'), ('STATUS "Main wall"', "STATUS 2 1"))
    equal([wall["state"] for wall in site.call("GET", "/state")["walls"] if wall["name"]], ["joined"], "the named wall")
    for words in (
        ["pair", "Main wall", "sat"],
        ["set", "Main wall", "mute=on"],
        ["identify", "Main wall"],
        ["why", "Main wall"],
    ):
        says([*words, "--config", str(control.config_file)], 64, "for a wall, use yoke switch")
    for typed, offered in (("Main\\ w", "Main\\ wall"), ('"Main w', "Main wall")):
        script = 'source "$0"; COMP_WORDS=("$@"); COMP_CWORD=2; _yoke; echo "${COMPREPLY[@]}"'
        equal(
            control.host.run(
                ["bash", "-c", script, ROOT / "completions/yoke.bash", str(BUILD / "yoke"), "switch", typed]
            ),
            offered + "\n",
            f"the completion of {typed}",
        )
    says(["switch", "Main wall", "--split", "--off"], 64, "WALL --split")
    says(["switch", "Main wall", "--split", "--to", "sat"], 0, "saved: wall-2 to sat\n")
    says(["log"], 0, "created wall Main wall")
