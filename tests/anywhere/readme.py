"""The README's `make demo` and `make check`, and `make check-more`, in a checkout without a build."""

import case
from elsewhere import EARLY, LATE, LIMIT_S, Checkout
from lab import Lab


def print_skips_and_totals(output: str) -> None:
    print(*(line.strip() for line in output.splitlines() if " skipped: " in line), output.splitlines()[-1], sep="; ")


def run_readme(lab: Lab, date: str) -> None:
    checkout = Checkout(lab, date)
    checkout.env["HOME"] = str(home := lab.agent_dir / "home")
    home.mkdir()
    output = checkout.run("make demo")
    case.true("The screen plays player-1" in output, output)
    case.true("before this program was built" not in output and "Clock skew" not in output, output)
    for target in ("check", "check-more"):
        print_skips_and_totals(checkout.run(f"make {target}"))
    case.equal([str(path) for path in home.rglob("*") if path.is_file()], [], "files outside the checkout")


def test_before_the_sources_date(lab: Lab) -> None:
    run_readme(lab, EARLY)


def test_after_2038(lab: Lab) -> None:
    run_readme(lab, LATE)


def test_under_gvisor(lab: Lab) -> None:
    checkout = Checkout(lab)
    checkout.run("make test-programs")  # gVisor compiles several times slower
    print_skips_and_totals(checkout.run_in_gvisor("sh -c 'make demo && make check'"))
    print_skips_and_totals(checkout.run_in_gvisor("make check-more"))


for each in (test_before_the_sources_date, test_after_2038, test_under_gvisor):
    vars(each).update(alone=True, limit_s=2 * LIMIT_S)
