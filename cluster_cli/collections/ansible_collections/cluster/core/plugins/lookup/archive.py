"""Return the path of a role's archive on the control machine."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from cluster_cli.base.errors import ClusterError

DOCUMENTATION = r"""
name: archive
author: the cluster maintainers
short_description: Return the path of a role's archive on the control machine
description:
  - Checks the archive. One that is not on this machine is fetched once, into the cache.
options:
  _terms:
    description: The role, the URL or path (empty for the role's default), the version, and the checksum.
    required: true
"""

EXAMPLES = r"""
src: "{{ lookup('cluster.core.archive', 'hadoop', hadoop_source, hadoop_version, hadoop_checksum) }}"
"""

RETURN = r"""
_raw: {description: The path., type: list, elements: str}
"""


class LookupModule(LookupBase):  # type: ignore[misc]
    """See the documentation above."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        # Every run loads all lookups, and few install an archive.
        from cluster_cli.contract.software import Archive
        from cluster_cli.control.archives import fetch

        self.set_options(var_options=variables, direct=kwargs)
        try:
            return [str(fetch(Archive(*map(str, terms))))]
        except ClusterError as error:
            raise AnsibleError("; ".join(filter(None, (error.what, error.why, error.hint)))) from None
