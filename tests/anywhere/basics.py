"""A sample of readme.py that reuses this checkout's build."""

import case
from elsewhere import EARLY, LATE, Checkout
from lab import Lab

SAMPLE = {
    "netns": "agents_and_tools_need_no_option a_kernel_without_landlock a_clock_far_from_the_others",
    "upgrade": "852e31e6_stored_pub_first_box stored_studio",
}


def run_sample(lab: Lab, date: str) -> None:
    checkout = Checkout(lab, date)
    checkout.take_build()
    checkout.run("make -s programs LDFLAGS=-Wl,-S")
    for suite, names in SAMPLE.items():
        output = checkout.run(f"tests/{suite}/run {names}")
        case.true(output.endswith(" 0 failed, 0 skipped\n"), output)


def test_tests_pass_before_the_sources_date(lab: Lab) -> None:
    run_sample(lab, EARLY)


def test_tests_pass_after_2038(lab: Lab) -> None:
    run_sample(lab, LATE)


def test_the_demo_pairs_and_catches_up_under_gvisor(lab: Lab) -> None:
    checkout = Checkout(lab)
    checkout.take_build()
    output = checkout.run_in_gvisor("tools/demo")
    case.true("the screen has caught up" in output, output)
    case.true(("No stream can arrive here" in output) != ("The screen plays player-2" in output), output)
