"""Look up the dashboards that the services declare."""

from __future__ import annotations

from typing import Any

from ansible.plugins.lookup import LookupBase

DOCUMENTATION = r"""
name: dashboards
author: the cluster maintainers
short_description: Return the dashboards of all services, as Grafana reads them
description:
  - Takes no terms.
"""

EXAMPLES = r"""
- name: Show the names of the dashboards
  ansible.builtin.debug:
    msg: "{{ lookup('cluster.core.dashboards') | list }}"
"""

RETURN = r"""
_raw:
  description: The text of each dashboard's file, by the dashboard's name.
  type: list
  elements: dict
"""


class LookupModule(LookupBase):  # type: ignore[misc]
    """See the documentation above."""

    def run(self, *_: Any, **__: Any) -> list[dict[str, str]]:
        # Every run loads all lookups, and most clusters have no Grafana.
        from cluster_cli.contract.dashboards import declared_dashboards
        from cluster_cli.services import SERVICES
        from cluster_cli.services.monitoring.dashboards.grafana_json import file_text

        return [{dashboard.name: file_text(dashboard) for dashboard in declared_dashboards(SERVICES)}]
