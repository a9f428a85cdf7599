"""Run the test clients of a drill (a fault test), or read or remove what one of them has written.

The first line of standard input is a JSON object with the keys `step` and `clients`. The settings of each client
have the key `program`, which names its module in `cluster_node`. That module has either a class `Entries` (see
entries.py), or a context manager `Clients` that takes the settings of several clients and a `Report`.

    run      Run the clients until standard input closes, so that none outlives the program that started it. Each
             line of output is a JSON array in the format [client, time, kind of result, write number, reason].
    read     Print, as a JSON array, which of the entries in the key `numbers` exist.
    remove   Remove the entries.
"""

import json
import os
import sys
import tempfile
import threading
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, closing, suppress
from importlib import import_module
from pathlib import Path
from typing import Any

from cluster_node.drill.entries import ERRORS, EntryWriters, Settings, error_text


class ResultPrinter:
    """Prints the results that several threads report, one line at a time."""

    def __init__(self) -> None:
        self.lock = threading.Lock()

    def __call__(self, client: str, kind: str, number: int = 0, reason: str = "") -> None:
        line = json.dumps([client, round(time.time(), 4), kind, number, reason])
        with self.lock, suppress(BrokenPipeError):  # the program that started the clients was killed
            os.write(sys.stdout.fileno(), f"{line}\n".encode())


def run_clients(clients: Sequence[Settings]) -> None:
    """Run the clients until the end of standard input."""
    report = ResultPrinter()
    with ExitStack() as stack:
        for program in dict.fromkeys(client["program"] for client in clients):
            module = import_module(f"cluster_node.{program}")
            own = [client for client in clients if client["program"] == program]
            if hasattr(module, "Clients"):
                stack.enter_context(module.Clients(own, report))
            else:
                stack.enter_context(EntryWriters(module.Entries, own, report))
        sys.stdin.read()


def run_step(step: str, client: Settings, numbers: Sequence[int]) -> None:
    """Read or remove a client's entries. If the client has several addresses, try each. Exit if all fail."""
    entries_class, reason = import_module(f"cluster_node.{client['program']}").Entries, ""
    for turn in range(len(client.get("addresses", [""]))):
        try:
            with closing(entries_class(client, turn)) as entries:
                print(json.dumps(sorted(getattr(entries, step)(numbers) or ())))
                return
        except ERRORS as error:
            reason = error_text(error)
    sys.exit(reason)


def main() -> int:
    """Execute the request on standard input."""
    request: Mapping[str, Any] = json.loads(sys.stdin.readline())
    with tempfile.TemporaryDirectory(prefix="cluster-drill-") as folder:
        for number, client in enumerate(request["clients"]):
            client["authority"] = f"{folder}/{number}.pem"
            Path(client["authority"]).write_text(client.get("root_certificate", ""), encoding="utf-8")
        if request["step"] == "run":
            run_clients(request["clients"])
        else:
            run_step(request["step"], request["clients"][0], request["numbers"])
    return 0


if __name__ == "__main__":
    sys.exit(main())
