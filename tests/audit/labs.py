"""Topologies that several audits share."""

BOTH_ENGINES = """\
provider: podman
nodes: {lb1: {}, lb2: {}, web1: {}}
time: {servers: [lb2, web1]}
load_balancers:
  edge: {nodes: [lb1], frontends: {shop: {bind: 80, backend: shop}}, backends: {shop: {nodes: [web1], port: 80}}}
  inner:
    engine: nginx
    nodes: [lb2]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1], port: 80}}
web: {shop: {nodes: [web1]}}
"""


def both_engines_topology(name: str, subnet: str) -> str:
    """Return a topology with an haproxy and an nginx load balancer, one web server, and two time servers."""
    return f"name: {name}\nnetwork: {{subnet: {subnet}}}\n{BOTH_ENGINES}"
