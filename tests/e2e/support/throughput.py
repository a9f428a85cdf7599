"""Throughput, latency and processor time of a load balancer, compared with a minimal configuration.

The only feature of the minimal configuration is X-Forwarded-For, because every application needs that header.
The real and the minimal load balancer run on the same node, and use the same backend servers. Each round measures
them in the order real, minimal, minimal, real, so that other work on the machine affects both alike.
"""

import re
from dataclasses import dataclass
from statistics import median

from ..conftest import Stack

ROUNDS, SECONDS, MINIMAL_PORT = 30, 1, 9000
TICK_US = 10_000  # unit of processor time in /proc, in microseconds
HAPROXY = """
defaults
    mode http
    timeout connect 5s
    timeout client 30s
    timeout server 30s
listen web
    bind :9000
    option forwardfor
    server app1 10.89.74.21:80
    server app2 10.89.74.22:80
"""
NGINX = """
worker_processes auto;
pid /run/minimal.pid;
events {}
http {
    access_log off;
    upstream web { server 10.89.74.21; server 10.89.74.22; keepalive 32; }
    server {
        listen 9000;
        location / {
            proxy_pass http://web;
            proxy_http_version 1.1;
            proxy_set_header Connection "";
            proxy_set_header X-Forwarded-For $remote_addr;
        }
    }
}
"""
MINIMAL = {
    "haproxy": (HAPROXY, "haproxy -W -f /run/minimal.cfg"),
    "nginx": (NGINX, "nginx -c /run/minimal.cfg -g 'daemon off;'"),
}


# Arguments: pairs of a unit and its port. For each pair, prints wrk's output and the unit's processor time.
ROUND = f"""
ticks() {{
    files=$(grep -l "/$1.service" /proc/[0-9]*/cgroup | sed 's/cgroup$/stat/')
    cat $files | awk '{{n += $14 + $15}} END {{print n}}'
}}
while [ $# -gt 0 ]; do
    before=$(ticks "$1")
    wrk -t 1 -c 16 -d {SECONDS}s --latency "http://127.0.0.1:$2/healthz"
    echo "ticks: $(($(ticks "$1") - before))"
    shift 2
done
"""


@dataclass(frozen=True)
class Measurement:
    """The result of one measurement.

    Attributes:
        rate: Requests per second.
        latency: Median latency in milliseconds.
        processor: Microseconds of processor time per request.
    """

    rate: float
    latency: float
    processor: float


def compare(stack: Stack, node: str, engine: str, port: int) -> float:
    """Return the load balancer's throughput relative to a minimal configuration, and print the figures of both."""
    text, command = MINIMAL[engine]
    stack.on(node, "apt-get install -qy wrk", 300)
    stack.on(node, f"cat > /run/minimal.cfg <<'END'\n{text}\nEND\nsystemd-run --collect --unit=minimal {command}")
    stack.on(node, f"cat > /run/round <<'END'\n{ROUND}\nEND")
    actual, minimal = f"{engine} {port}", f"minimal {MINIMAL_PORT}"
    try:
        rounds = [measure(stack, node, actual, minimal, minimal, actual) for _ in range(ROUNDS)]
    finally:
        stack.on(node, "systemctl stop minimal")
    for name in ("rate", "latency", "processor"):
        medians = [
            median(getattr(results[i], name) for results in rounds for i in side) for side in ((0, 3), (1, 2))
        ]
        print(f"{engine}: {name} {medians[0]:.2f}, minimal {medians[1]:.2f}, ratio {medians[0] / medians[1]:.3f}")
    return median((a.rate + d.rate) / (b.rate + c.rate) for a, b, c, d in rounds)


def measure(stack: Stack, node: str, *targets: str) -> list[Measurement]:
    """Measure each of `targets`, given as "UNIT PORT", from the node itself."""
    output = stack.on(node, f"sh /run/round {' '.join(targets)}")
    assert "Non-2xx" not in output, output
    return [parse_measurement(part) for part in output.split("Running ")[1:]]


def parse_measurement(output: str) -> Measurement:
    """Return the figures in the output of one measurement."""
    latency, unit = re.findall(r"50% +([\d.]+)(us|ms)", output)[0]
    requests, rate, ticks = (
        float(re.findall(pattern, output)[0])
        for pattern in (r"(\d+) requests in", r"Requests/sec: +([\d.]+)", r"ticks: (\d+)")
    )
    return Measurement(rate, float(latency) / (1000 if unit == "us" else 1), ticks * TICK_US / requests)
