"""Wait for a node while it makes progress, and show that progress."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.progress import report_progress

SHORTEST_PAUSE, LONGEST_PAUSE = 0.2, 5.0


def progress_text(result: Mapping[str, Any]) -> str:
    """Return the JSON string that the module `command` has printed, or its error."""
    if result.get("rc") == 0:
        return str(json.loads(result["stdout"]))
    return str(result.get("stderr") or result.get("msg") or "the node does not answer")


def follow_progress(node: str, ask: Callable[[], str], patience: float) -> str:
    """Call `ask` until it returns "", and then return "". Report each text that it returns for the first time.

    If there is no new text for `patience` seconds, return the last one. A repeated text is no progress, so work
    that keeps starting over ends the wait, too.
    """
    seen: set[str] = set()
    pause, deadline = SHORTEST_PAUSE, time.monotonic() + patience
    while text := ask():
        if text not in seen:
            seen.add(text)
            report_progress(node, text)
            deadline = time.monotonic() + patience
        elif time.monotonic() > deadline:
            return text
        time.sleep(pause)
        pause = min(1.5 * pause, LONGEST_PAUSE)
    return ""
