"""Define the type of a field that holds one port, or a range of ports such as 60000-61000."""

import re
from typing import Annotated, Any

from pydantic import BeforeValidator, TypeAdapter, WithJsonSchema

from cluster_cli.topology.fields import PORT, Port, format_value

HINT = "two ports from 1 to 65535, such as 60000-61000"


def check_ports(value: Any) -> int | str:
    """Return a valid port or range. Raises ValueError otherwise."""
    if not isinstance(value, str) or value.strip().isdecimal():
        return SINGLE_PORT.validate_python(value)
    if not re.fullmatch(f"{PORT}-{PORT}", value):
        raise ValueError(f"{format_value(value)} is not a port or a range of ports ({HINT})")
    if not port_range(value):
        raise ValueError(f"the range {value} is empty (write the lower port first)")
    return value


def port_range(ports: int | str) -> range:
    """Return the ports of a valid value. A range includes its last port."""
    first, _, last = str(ports).partition("-")
    return range(int(first), int(last or first) + 1)


def common_ports(first: range, second: range) -> range:
    """Return the ports that are in both ranges."""
    return range(max(first.start, second.start), min(first.stop, second.stop))


def format_ports(ports: range) -> str:
    """Return ports for a message: "port 80" or "ports 60000-61000"."""
    return f"port {ports[0]}" if len(ports) == 1 else f"ports {ports[0]}-{ports[-1]}"


SINGLE_PORT: TypeAdapter[int] = TypeAdapter(Port)
RANGE_SCHEMA = {"type": "string", "pattern": f"^{PORT}-{PORT}$", "$comment": f"a range of ports ({HINT})"}
PortOrRange = Annotated[
    int | str, BeforeValidator(check_ports), WithJsonSchema({"anyOf": [SINGLE_PORT.json_schema(), RANGE_SCHEMA]})
]
