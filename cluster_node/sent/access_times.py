"""Summarise the newest lines of a web server's access log, and print the summary as JSON.

The arguments are the log file and the length of the period in seconds. Only paths leave the node: no address, no
query string, and no part of a path that looks like a number or a token.
"""

import json
import os
import re
import sys
import time
from collections import Counter
from collections.abc import Iterable, Iterator
from datetime import datetime
from functools import lru_cache
from typing import Any

LINE = re.compile(
    rb'\[(?P<at>\d\d/\w{3}/[\d:]+ [+-]\d{4})\] "(?P<method>[A-Z]+) (?P<path>/[^ ?]*)[^ ]* [^"]*" '
    rb"(?P<status>\d{3}) .* port=(?P<port>\d+) time=(?P<time>\d+(?:\.\d+)?)(?P<unit>s|us)$"
)
VARIABLE_SEGMENT = re.compile(r"(?<=/)(?:\d+|(?=[^/]*\d)[\w=-]{12,}|[^/]*(?:@|%40)[^/]*|[^/]{40,})(?=/|$)")
MAX_LINES, MAX_ROUTES, SHOWN_ROUTES, CHUNK = 200_000, 5000, 50, 1 << 20
LONGEST_SECONDS = 30  # a longer request is a download or a stream, and would dominate every mean
DISORDER_SECONDS = 120  # Apache writes a line at the end of a request, with the time of its start
SLOT_SECONDS = 10
SWITCHING_PROTOCOLS, CLIENT_LEFT = 101, 499


def lines_backwards(paths: Iterable[str]) -> Iterator[bytes]:
    """Yield the lines of the files that exist, each from its end."""
    for path in filter(os.path.exists, paths):
        with open(path, "rb") as file:
            end, rest = file.seek(0, os.SEEK_END), b""
            while end:
                start = file.seek(max(0, end - CHUNK))
                rest, *lines = (file.read(end - start) + rest[:CHUNK]).split(b"\n")
                yield from reversed(lines)
                end = start
            yield rest


@lru_cache(maxsize=1000)
def unix_time(text: bytes) -> float:
    """Return the time of a line, or 0 if it is damaged."""
    try:
        return datetime.strptime(text.decode(), "%d/%b/%Y:%H:%M:%S %z").timestamp()
    except ValueError:
        return 0


class Site:
    """The requests to one port."""

    def __init__(self) -> None:
        self.served = self.failed = 0
        self.seconds = self.squares = 0.0
        self.slots: Counter[int] = Counter()  # the microseconds of work in each slot
        self.routes: dict[str, list[float]] = {}  # requests, their total time, and the longest time

    def add(self, match: "re.Match[bytes]", age: float) -> None:
        """Count a request."""
        seconds = min(LONGEST_SECONDS, float(match["time"]) / (1e6 if match["unit"] == b"us" else 1))
        self.slots[int(age // SLOT_SECONDS)] += round(seconds * 1e6)
        if int(match["status"]) >= CLIENT_LEFT:
            self.failed += 1
            return
        self.served, self.seconds, self.squares = (
            self.served + 1,
            self.seconds + seconds,
            self.squares + seconds**2,
        )
        path = VARIABLE_SEGMENT.sub("*", match["path"].decode("ascii", "replace"))[:100]
        route = f"{match['method'].decode()} {path}"
        if int(match["status"]) < 400 and (route in self.routes or len(self.routes) < MAX_ROUTES):
            number, total, longest = self.routes.get(route, (0, 0, 0))
            self.routes[route] = [number + 1, total + seconds, max(longest, seconds)]

    def summary(self, period: float) -> dict[str, Any]:
        """Return the counts. `concurrent` is the 90th percentile of the requests in progress."""
        slots = sorted(self.slots[slot] for slot in range(max(1, int(period // SLOT_SECONDS))))
        return {
            "period": period,
            **{name: getattr(self, name) for name in ("served", "failed", "seconds", "squares")},
            "concurrent": slots[int(0.9 * (len(slots) - 1))] / 1e6 / min(period, SLOT_SECONDS),
            "routes": dict(sorted(self.routes.items(), key=lambda item: -item[1][1])[:SHOWN_ROUTES]),
        }


def summarise(lines: Iterable[bytes], now: float, period: float) -> dict[str, dict[str, Any]]:
    """Return a summary for each port. `lines` begin with the newest. With too many lines, the period shrinks."""
    sites: dict[str, Site] = {}
    age = 0.0
    for number, line in enumerate(lines):
        if number == MAX_LINES:
            period = min(period, max(1, age))
            break
        if (match := LINE.search(line)) and (at := unix_time(match["at"])):
            age = max(0, now - at)
            if age > period + DISORDER_SECONDS:
                break
            if age <= period and int(match["status"]) != SWITCHING_PROTOCOLS:
                sites.setdefault(match["port"].decode(), Site()).add(match, age)
    return {port: site.summary(period) for port, site in sites.items()}


if __name__ == "__main__":
    newest_first = lines_backwards([sys.argv[1], f"{sys.argv[1]}.1"])
    print(json.dumps(summarise(newest_first, time.time(), float(sys.argv[2]))))
