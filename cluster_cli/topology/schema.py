"""Generate the topology's JSON Schema for editors, from the same models that validate the topology."""

from typing import Any

from cluster_cli.topology.fields import SECOND, UNIT_SECONDS
from cluster_cli.topology.model import Topology

FILE_NAME = "topology.schema.json"
HEADER = f"# yaml-language-server: $schema={FILE_NAME}"
DIALECT = "https://json-schema.org/draft/2020-12/schema"


def schema() -> dict[str, Any]:
    """Return the schema (draft 2020-12) of a topology file. It covers single fields, not rules across fields."""
    document = Topology.model_json_schema()
    for model in (document, *document["$defs"].values()):
        for name, field in model.get("properties", {}).items():
            field["title"] = name
            adjust_field(field)
            # Pydantic omits a description that equals the docstring of the field's model, so copy the docstring.
            if "description" not in field:
                field["description"] = document["$defs"][field["$ref"].rpartition("/")[2]]["description"]
    document["patternProperties"] = {"^x-": {}}  # allow `x-` keys, which exist to hold YAML anchors
    return {"$schema": DIALECT, **document, "title": "Topology of a cluster"}


def adjust_field(field: dict[str, Any]) -> None:
    """Adjust the schema of a field for editors.

    A default that is a duration is written as text, and an empty default is removed. If the field is a map with a
    pattern for its keys, keys that do not match the pattern are forbidden.
    """
    if "patternProperties" in field:
        field["additionalProperties"] = False
    if "default" not in field:
        return
    if field["default"] in (None, [], {}):
        del field["default"]
    elif field.get("type") == "string" and isinstance(field["default"], int):
        field["default"] = duration_in_largest_unit(field["default"])


def duration_in_largest_unit(milliseconds: int) -> str:
    """Return a duration as people write it, such as 14d or 90s."""
    for unit in ("d", "h", "m", "s"):
        count, remainder = divmod(milliseconds, UNIT_SECONDS[unit] * SECOND)
        if count and not remainder:
            return f"{count:.0f}{unit}"
    return f"{milliseconds}ms"
