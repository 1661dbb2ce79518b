"""Compares what a release did with what the current programs do. Additions are allowed, losses are not."""

import collections
import re
import textwrap

# Members that depend on when they are read, or are sentences composed for people at that moment.
VOLATILE = {"left_ms", "until", "since", "at", "why"}
JSON_TYPES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "number", float: "number"}


def stable(value, without=()):
    if isinstance(value, dict):
        return {name: stable(member, without) for name, member in value.items() if name not in {*VOLATILE, *without}}
    return [stable(item, without) for item in value] if isinstance(value, list) else value


def differences(old, new, place=""):
    """One line for each value of `old` that is missing or different in `new`."""
    if isinstance(old, dict) and isinstance(new, dict):
        return [
            line
            for name in old
            for line in (
                differences(old[name], new[name], f"{place}/{name}") if name in new else [f"{place}/{name}: missing"]
            )
        ]
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        return [line for index, item in enumerate(old) for line in differences(item, new[index], f"{place}/{index}")]
    same = old == new and JSON_TYPES.get(type(old)) == JSON_TYPES.get(type(new))
    return [] if same else [f"{place}: was {old!r}, is {new!r}"]


def members(value, path=""):
    """Yields `a.b[].c:TYPE` for each member of a JSON value. A null has no type."""
    if path:
        yield path if value is None else f"{path}:{JSON_TYPES[type(value)]}"
    if isinstance(value, dict):
        for name, member in value.items():
            yield from members(member, f"{path}.{name}".lstrip("."))
    elif isinstance(value, list):
        for item in value:
            yield from members(item, f"{path}[]")


class Surface:
    """Items by subject. In the text form, a subject is followed by indented items, separated by two spaces."""

    def __init__(self, text=""):
        self.items = collections.defaultdict(set)
        for subject, body in re.findall(r"^(\S.*)\n((?: .*\n)+)", text, re.MULTILINE):
            self.add(subject, *re.split(r"\s{2,}", body.strip()))

    def add(self, subject, *items):
        self.items[subject].update(" ".join(item.split()) for item in items)

    def add_json(self, subject, value):
        self.add(
            f"{subject} -> {value['type']} v{value['v']}",
            *members(value),
            *(f"{name}={value[name]}" for name in ("rule", "what", "error", "outcome") if name in value),
        )

    def offers(self, subject, item):
        """A member that was only ever null may have any type."""
        return not self.items[subject].isdisjoint({item, *(f"{item}:{kind}" for kind in JSON_TYPES.values())})

    def missing_from(self, other):
        return [
            f"{subject}: {item}"
            for subject, items in self.items.items()
            for item in sorted(items)
            if not other.offers(subject, item)
        ]

    def text(self):
        lines = []
        for subject, items in self.items.items():
            parents = {item[: found.start()] for item in items for found in re.finditer(r"[.[]", item)}
            implied = {item.rpartition(":")[0] for item in items} | {
                f"{parent}:{kind}" for parent in parents for kind in ("object", "array")
            }
            words = "  ".join(item.replace(" ", "\0") for item in sorted(items - implied))
            wrapped = textwrap.wrap(words, 120, break_long_words=False, break_on_hyphens=False)
            lines += [subject, *("    " + line.replace("\0", " ") for line in wrapped)] if wrapped else []
        return "".join(f"{line}\n" for line in lines)
