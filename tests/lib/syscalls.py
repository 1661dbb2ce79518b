"""The system calls that `strace -f -o FILE` has recorded."""

import re

import case

CALL = re.compile(r"^\d+\s+(?P<name>\w+)\((?P<args>.*)")


def traced_calls(path):
    """(name, arguments) of the calls in a trace, in the order they began."""
    calls = []
    for line in path.read_text(errors="replace").splitlines():
        if match := CALL.match(line):
            calls.append((match["name"], match["args"]))
    return calls


def first(calls, begin, what, accept):
    for number in range(begin, len(calls)):
        if accept(*calls[number]):
            return number
    raise case.Failure(f"no {what} after call {begin} of {len(calls)}")
