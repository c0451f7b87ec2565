"""Read the JSON Schemas of the commands' output, and list the keys that they describe."""

import json

from ..manual import ROOT

FILES = sorted((ROOT / "checker/reporting/schema").glob("*.json"))
SCHEMAS = {schema["$id"]: schema for schema in (json.loads(file.read_text()) for file in FILES)}


def list_objects(schema, part=None, path=""):
    """Yield the path of each object whose keys the schema lists, such as `.coverage.runs[]`, and those properties."""
    part = schema if part is None else part
    if "$ref" in part:
        yield from list_objects(schema, schema["$defs"][part["$ref"].removeprefix("#/$defs/")], path)
    for option in part.get("anyOf", ()):
        yield from list_objects(schema, option, path)
    if "items" in part:
        yield from list_objects(schema, part["items"], f"{path}[]")
    if "properties" in part:
        yield path, part["properties"]
        for key, value in part["properties"].items():
            yield from list_objects(schema, value, f"{path}.{key}")


def json_api():
    return {name + path: list(keys) for name, schema in SCHEMAS.items() for path, keys in list_objects(schema)}


def list_undescribed(value, described, path):
    """Yield the path of each key in a value that its schema lacks."""
    if isinstance(value, list):
        for item in value:
            yield from list_undescribed(item, described, f"{path}[]")
    elif isinstance(value, dict) and path in described:
        for key, item in value.items():
            if key not in described[path]:
                yield f"{path}.{key}"
            yield from list_undescribed(item, described, f"{path}.{key}")
