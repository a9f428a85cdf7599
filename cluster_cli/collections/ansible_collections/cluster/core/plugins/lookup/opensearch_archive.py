"""Return the path of OpenSearch's archive on the control machine."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase
from ansible_collections.cluster.core.plugins.plugin_utils.archives import named_archive

from cluster_cli.base.errors import ClusterError

DOCUMENTATION = r"""
name: opensearch_archive
author: the cluster maintainers
short_description: Return the path of OpenSearch's archive on the control machine
description:
  - Checks the archive. One that is not on this machine is fetched once, into the cache.
options:
  _terms:
    description: The URL or path, the version, and the checksum. Without a URL or path, micromamba fetches a build.
    required: true
"""

EXAMPLES = r"""
src: "{{ lookup('cluster.core.opensearch_archive', opensearch_source, opensearch_version, opensearch_checksum) }}"
"""

RETURN = r"""
_raw: {description: The path., type: list, elements: str}
"""
HINT = "check `source` and `checksum` in `logs.search`"


class LookupModule(LookupBase):  # type: ignore[misc]
    """See the documentation above."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        from cluster_cli.providers.loading import lab_opensearch  # slow, and needed only for an installation

        self.set_options(var_options=variables, direct=kwargs)
        source, version, checksum = map(str, terms)
        try:
            return [str(named_archive(source, checksum, HINT) if source else lab_opensearch(version))]
        except ClusterError as error:
            raise AnsibleError("; ".join(filter(None, (error.what, error.why, error.hint)))) from None
