"""Return the path of Hadoop's archive on the control machine."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase
from ansible_collections.cluster.core.plugins.plugin_utils import hadoop_sources

from cluster_cli.base.errors import ClusterError

DOCUMENTATION = r"""
name: hadoop_archive
author: the cluster maintainers
short_description: Return the path of Hadoop's archive on the control machine
description:
  - Checks the archive. One that is not on this machine is fetched once, into the cache.
options:
  _terms:
    description: The URL or path, the version, and the SHA-512. Without a URL or path, Maven fetches the servers.
    required: true
"""

EXAMPLES = r"""
src: "{{ lookup('cluster.core.hadoop_archive', hadoop_source, hadoop_version, hadoop_checksum) }}"
"""

RETURN = r"""
_raw: {description: The path., type: list, elements: str}
"""


class LookupModule(LookupBase):  # type: ignore[misc]
    """See the documentation above."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        self.set_options(var_options=variables, direct=kwargs)
        try:
            return [str(hadoop_sources.archive(*map(str, terms)))]
        except ClusterError as error:
            raise AnsibleError("; ".join(filter(None, (error.what, error.why, error.hint)))) from None
