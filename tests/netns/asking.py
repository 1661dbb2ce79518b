"""A tool on a host without an agent asks nodes to announce themselves."""

import agent
import case
from announce_flood import broken_rules
from case import equal, exits, true
from lab import Lab


def is_request(body: dict) -> bool:
    return body["event"] == "announce"


def test_tools_ask_for_the_ids_that_they_wait_for(lab: Lab) -> None:
    observer, laptop = case.observe(lab), lab.host("laptop")
    site = ("--psk-file", agent.key_file(lab.agent_dir), "--interface", "eth0")
    for words, status in (
        (("pair", "tv-a", "sky-a", "--timeout", "3"), 69),
        (("set", "tv-b", "volume=5"), 69),
        (("identify", "tv-c"), 64),
    ):
        exits(agent.yoke(laptop, *words, *site), status, words[0])
    for node in ("tv-a", "sky-a", "tv-b", "tv-c"):
        observer.wait(
            f"a request for {node}",
            "evt",
            None,
            lambda body, node=node: is_request(body) and body["detail"] == {"node": node},
        )
    true(len(observer.select("evt", None, is_request)) <= 3 * 4, "at most three requests for each")


def test_the_version_and_the_roles_are_learned_as_before(lab: Lab) -> None:
    enc, dec, laptop = case.encoder(lab), case.decoder(lab, start=False), lab.host("laptop")
    dec.state_file.write_bytes(agent.state_text(1, None, (41, "op-1")))
    dec.state_file.chmod(0o600)
    case.wait_both(enc, dec.start())
    case.decoder(lab, "other")
    site = ("--psk-file", dec.key_file, "--interface", "eth0")
    equal(
        exits(agent.yoke(laptop, "pair", "dec", "enc", "--json", *site), 0, "pair").json()[-1]["version"][0],
        42,
        "version",
    )
    for words in (("enc", "dec"), ("dec", "other")):
        exits(agent.yoke(laptop, "pair", *words, *site), 64, f"pair {words}")


def test_a_flood_of_requests_breaks_no_rule(lab: Lab) -> None:
    enc, dec = case.encoder(lab), case.decoder(lab)
    case.wait_both(enc, dec)
    equal(broken_rules(enc, dec, case.observe(lab), agent.YOKE), set(), "broken rules")
