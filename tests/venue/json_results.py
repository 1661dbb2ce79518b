"""The result that add, change and remove print with --json."""

from appliance_rack import Rack
from case import equal, exits, true
from installer import Installer

STREAM = ("--stream", "239.10.0.5:5004")


def refusal(server: Installer, *words: str) -> dict[str, object]:
    """Without --json, the command prints the same for people, and has the same status."""
    plain, result = server.yoke(*words), server.yoke(*words, "--json")
    equal((result.exit, result.err), (plain.exit, plain.out + plain.err), f"{words} with --json")
    (line,) = result.json()
    true(plain.exit != 0 and line.pop("saved") is False, f"{words}: {line}")
    return line


def test_each_command_prints_one_result(lab):
    server = Installer(lab)
    for words, saved in (
        (("add", "source", "tv", *STREAM, "--dry-run"), False),
        (("add", "source", "tv", *STREAM, "--name", "TV; 1"), True),
        (("change", "tv", "--ttl", "4"), True),
        (("change", "tv", "--ttl", "4"), True),
    ):
        equal(exits(server.yoke(*words, "--json"), 0, str(words)).json(), [{"saved": saved}], str(words))

    taken = refusal(server, "add", "source", "other", "--stream", "239.10.0.6:5004", "--name", "TV; 1")
    equal(
        (taken["reason"], taken["option"], taken["remedy"], taken["needs_shell"]),
        ("conflict", "--name", "choose another --name", True),
        "a name",
    )
    true("TV; 1" in str(taken["cause"]), f"a semicolon in a name: {taken}")
    invalid = refusal(server, "change", "tv", "--from", "rtmp://0.0.0.0/live")
    equal(
        (invalid["reason"], invalid["option"], invalid["cause"], invalid["needs_shell"]),
        ("invalid", "--from", "yoke does not listen for RTMP", False),
        "an input",
    )

    equal(server.succeed("remove", "tv", "--json").json(), [{"saved": True}], "remove")
    equal(refusal(server, "remove", "tv")["cause"], "tv: no such node on this host", "a second removal")


def test_an_import_names_its_first_bad_row(lab):
    server = Installer(lab)
    rack = Rack(lab.host("rack"))
    first, second = rack.decoder(channel=1).address, rack.decoder(channel=1).address
    sheet = server.write_sheet(f'id,name,host\na,"Bar; left",{first}\n\nb,"Bar; left",{second}\nc,,nowhere\n')
    true(
        '"Bar; left" is also the name in row 2;' in server.yoke("add", "--csv", sheet).err, "the message without --json"
    )
    equal(
        exits(server.yoke("add", "--csv", sheet, "--json"), 78, "the import").json(),
        [
            {
                "saved": False,
                "reason": "invalid",
                "option": "name",
                "row": 4,
                "cause": f'"Bar; left" is also the name at {first}',
                "remedy": "only screens in different rooms can share a name",
                "needs_shell": True,
            }
        ],
        "the result",
    )
