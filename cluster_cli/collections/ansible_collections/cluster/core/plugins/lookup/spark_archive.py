"""Return the path of Spark's archive on the control machine."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase
from ansible_collections.cluster.core.plugins.plugin_utils.spark_sources import archive

from cluster_cli.base.errors import ClusterError

DOCUMENTATION = r"""
name: spark_archive
author: the cluster maintainers
short_description: Return the path of Spark's archive on the control machine
description:
  - An archive that is not on this machine is fetched once, into the cache. Its checksum is always checked.
options:
  _terms: {description: 'URL or path of the archive. If it is empty, pip fetches C(pyspark).', required: true}
  version: {description: The version of Spark., type: str, required: true}
  checksum: {description: The SHA-256 or SHA-512 of the archive., type: str, required: true}
"""

EXAMPLES = r"""
src: "{{ lookup('cluster.core.spark_archive', spark_archive, version=spark_version, checksum=spark_checksum) }}"
"""

RETURN = r"""
_raw: {description: The path., type: list, elements: str}
"""


class LookupModule(LookupBase):  # type: ignore[misc]
    """See the documentation above."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        self.set_options(var_options=variables, direct=kwargs)
        try:
            return [str(archive(term, self.get_option("version"), self.get_option("checksum"))) for term in terms]
        except ClusterError as error:
            raise AnsibleError("; ".join(filter(None, (error.what, error.why, error.hint)))) from None
