"""Checks a response of the control server for what a generated client cannot read: a null, a fraction or an integer
beyond 32 bits that the OpenAPI document does not announce. Unlike a full validation, it is cheap enough for
every call."""

import functools
import json
import pathlib
import re
from collections.abc import Iterator
from typing import Any

import case

OPENAPI = pathlib.Path(__file__).resolve().parents[2] / "src/servers/control/openapi.json"
ITEM = "[]"
NULL, FRACTION, WIDE = "null", "a number with a point", "an integer beyond 32 bits"

is_enforced = False  # on root's calls: tests turn it on, and benchmarks do not

Schema = dict[str, Any]
Place = tuple[str, ...]


@functools.cache
def document() -> Any:
    return json.loads(OPENAPI.read_bytes())


def risks(value: Any, place: Place = ()) -> Iterator[tuple[Place, str]]:
    if isinstance(value, dict):
        for name, member in value.items():
            yield from risks(member, (*place, name))
    elif isinstance(value, list):
        for item in value:
            yield from risks(item, (*place, ITEM))
    elif value is None:
        yield place, NULL
    elif isinstance(value, float):
        yield place, FRACTION
    elif isinstance(value, int) and not -(2**31) <= value < 2**31:
        yield place, WIDE


def schemas_at(schema: Schema, place: Place) -> Iterator[Schema]:
    """Yields each alternative for that place; none if the document does not describe it."""
    if "$ref" in schema:
        schema = document()["components"]["schemas"][schema["$ref"].rpartition("/")[2]]
    for alternative in (*schema.get("oneOf", ()), *schema.get("anyOf", ()), *schema.get("allOf", ())):
        yield from schemas_at(alternative, place)
    if not place:
        yield from [schema] if "type" in schema else []
        return
    inner = (
        schema.get("items")
        if place[0] == ITEM
        else schema.get("properties", {}).get(place[0], schema.get("additionalProperties"))
    )
    if isinstance(inner, dict):
        yield from schemas_at(inner, place[1:])


def allows(schema: Schema, risk: str) -> bool:
    types = schema["type"] if isinstance(schema["type"], list) else [schema["type"]]
    return "null" in types if risk == NULL else "number" in types or (risk == WIDE and schema.get("format") == "int64")


def check(value: Any, schema: Schema) -> None:
    for place, risk in set(risks(value)):
        schemas = list(schemas_at(schema, place))
        case.true(
            not schemas or any(allows(one, risk) for one in schemas),
            f"{'.'.join(place)} is {risk}, but openapi.json has {schemas}",
        )


def check_response(method: str, target: str, status: int, value: Any) -> None:
    if status != 200:
        check(value, {"$ref": "#/components/schemas/Error"})
        return
    for path, item in document()["paths"].items():
        if method.lower() in item and re.fullmatch(re.sub(r"{\w+}", "[^/]+", path), target.split("?")[0]):
            check(value, item[method.lower()]["responses"]["200"]["content"]["application/json"]["schema"])
