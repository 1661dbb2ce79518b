"""The tests of tests/netns and tests/upgrade that `make check` runs. `make check-more` runs all others.

Each name must be a test's whole name, or both targets fail. A test here uses less than 2 s of CPU time, waits for no
long timer, and is not marked `case.alone`.
"""

import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "upgrade"))

import history

NETNS = [
    # The commands.
    "tools.keygen_makes_a_private_key_once",
    "states.a_missing_state_needs_commissioning",
    "pairing.pair_is_saved_acknowledged_and_announced",
    "pairing.unpair_releases_and_keeps_the_version",
    "pairing.list_shows_every_node_with_the_agreed_members",
    "snoop.an_operation_is_followed_from_request_to_picture",
    "snoop_check.agents_that_pair_and_unpair_keep_all_rules",
    "why.a_picture_that_comes_is_whole",
    # The protocol.
    "pairing.a_producer_that_comes_later_is_shown_when_it_comes",
    "convergence.a_decoder_that_was_off_when_paired_comes_and_follows",
    "restart.a_restarted_decoder_shows_its_saved_pairing_again",
    "hostile.a_wrong_key_or_none_is_counted_as_auth",
    "interop.an_agent_shows_a_python_producer",
    "interop.the_tools_pair_a_python_consumer",
    # The drivers.
    "agent_page.each_role_of_each_driver_has_a_valid_example",
    "igmp.active_means_joined_running_and_packets_arrive",
    "igmp.a_stream_killed_from_outside_is_restarted_after_a_backoff",
    "jap.unpairing_parks_and_reads_back",
    "jap.a_producer_checks_its_encoder_and_sets_nothing",
    "adding_usb.a_stored_source_follows_its_key_at_each_start",
    "adding_usb.a_port_needs_no_usbip_but_a_writable_sys",
]
UPGRADE = [
    f"promises.{history.COMMITS[history.LAST]}_stored_{reader}"
    for reader in ("nodes", "journals", "invitation", "recording", "control", "venue_nodes", "encrypted_stream")
]
