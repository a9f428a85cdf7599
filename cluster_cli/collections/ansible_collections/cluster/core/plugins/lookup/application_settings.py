"""Look up the settings of applications, with their secrets."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.secrets_lookup import SecretsLookup

from cluster_cli.contract.secret_names import TLS_ISSUING
from cluster_cli.security.secrets import application_settings as settings

DOCUMENTATION = """
name: application_settings
author: the cluster maintainers
extends_documentation_fragment: [cluster.core.secrets]
short_description: Return the settings of applications, with their passwords
description:
  - Returns the settings by the name of the application. C(ca_certificate) has the root certificate as PEM.
  - With C(files), returns a list for M(cluster.core.managed_files) instead.
options:
  _terms: {description: A list in the format of the variable C(application_settings_list)., required: true}
  files: {description: Return the files for the node., type: bool, default: false}
"""

EXAMPLES = """
- name: Write the settings
  cluster.core.managed_files:
    files: "{{ lookup('cluster.core.application_settings', application_settings_list, files=true) }}"
"""

RETURN = """
_raw: {description: The settings or the files., type: raw}
"""


class LookupModule(SecretsLookup):
    """See the documentation above."""

    def find(self, terms: list[Any]) -> list[Any]:
        if self.get_option("files"):
            return [[file for row in terms[0] for file in self._files(row)]]
        return [{row["name"]: self._document(row) | self._ca(row) for row in terms[0]}]

    def _document(self, row: settings.Row) -> settings.Document:
        return settings.settings_document(row, lambda name: self.secret(name).value)

    def _ca(self, row: settings.Row) -> dict[str, str]:
        """Return the root certificate, if the application needs it. The plan of a new cluster has no CA yet."""
        if not settings.needs_ca(row):
            return {}
        is_missing = self.dry_run and TLS_ISSUING not in self.secrets.entries()
        return {"ca_certificate": "(a new CA)\n" if is_missing else settings.root_certificate(self.secrets)}

    def _files(self, row: settings.Row) -> Iterator[dict[str, Any]]:
        document, folder = self._document(row), f"{settings.FOLDER}/{row['name']}"
        private = {"folder": settings.FOLDER, "owner": row["user"], "mode": "0400", "secret": True}
        for text in self._ca(row).values():
            yield {"path": document["ca_file"], "content": text, "folder": settings.FOLDER}
        yield {"path": f"{folder}/settings.json", "content": settings.as_json(document), **private}
        yield {"path": f"{folder}/settings.env", "content": settings.as_environment(document), **private}
