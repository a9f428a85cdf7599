"""Look up the accounts that `cluster` once made for a database, and that the topology no longer lists."""

from __future__ import annotations

from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.secrets_lookup import SecretsLookup

from cluster_cli.contract.secret_names import former_database_accounts

DOCUMENTATION = """
name: former_accounts
author: the cluster maintainers
extends_documentation_fragment: [cluster.core.secrets]
short_description: Return the accounts of a database that have a secret, and are no longer listed
options:
  _terms: {description: Names of the databases in their secrets. An empty name has no accounts., required: true}
  listed: {description: The accounts that are listed now., type: list, elements: dict, required: true}
"""

EXAMPLES = """
- name: Lock the accounts that have left the topology
  cluster.core.mariadb_accounts:
    former: "{{ query('cluster.core.former_accounts', 'main', listed=[{'name': 'shop'}]) }}"
"""

RETURN = """
_raw: {description: The names of the accounts., type: list, elements: str}
"""


class LookupModule(SecretsLookup):
    """See the documentation above."""

    def find(self, terms: list[Any]) -> list[Any]:
        listed, secrets = [account["name"] for account in self.get_option("listed")], self.secrets.names()
        return [name for database in terms for name in former_database_accounts(database, listed, secrets)]
