"""Define the dashboards of load balancers, one per module."""

from cluster_cli.services.load_balancer.dashboards.balancers import BALANCERS
from cluster_cli.services.load_balancer.dashboards.haproxy import HAPROXY

DASHBOARDS = (BALANCERS, HAPROXY)
