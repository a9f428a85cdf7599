"""Encode what a job reports: one line of JSON for each frame, with the key `kind`.

event     An event of the operation.
output    Text that the command printed.
question  A question, which the control machine answers with a message.
change    A change of the cluster's files (see changes.py).
alive     Nothing has happened for a while.
end       The command has ended with the exit code `code`.
"""

import json
from dataclasses import asdict
from functools import cache
from typing import Any, get_args

from pydantic import TypeAdapter

from cluster_cli.base.events import OperationEvent

MARK = b"\x1e"  # starts a frame (RFC 7464); other output is that of a program which bypassed the job's streams
EVENT_TYPES = {kind.__name__: kind for kind in get_args(OperationEvent)}
Frame = dict[str, Any]


def encode(kind: str, **fields: object) -> bytes:
    """Return the line for a frame."""
    return MARK + json.dumps({"kind": kind, **fields}, default=str).encode() + b"\n"


def decode(line: bytes) -> list[Frame]:
    """Return the frames of a line. Text outside a frame counts as output on standard error."""
    text, _, frame = line.partition(MARK)
    stray = [{"kind": "output", "stream": "stderr", "text": text.decode(errors="replace")}] if text else []
    return [*stray, json.loads(frame)] if frame else stray


def event_fields(event: OperationEvent) -> dict[str, Any]:
    """Return the fields of the frame for an event."""
    return {"type": type(event).__name__, "fields": asdict(event)}


def event_of(frame: Frame) -> OperationEvent:
    """Return the event in a frame."""
    return adapter(frame["type"]).validate_python(frame["fields"])


@cache
def adapter(name: str) -> TypeAdapter[OperationEvent]:
    """Return the parser of one type of event."""
    return TypeAdapter(EVENT_TYPES[name])
