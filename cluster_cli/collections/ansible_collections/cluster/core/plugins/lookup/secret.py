"""Look up secrets of the cluster when a task needs them."""

from __future__ import annotations

from typing import Any

from ansible_collections.cluster.core.plugins.plugin_utils.secrets_lookup import SecretsLookup

DOCUMENTATION = """
name: secret
author: the cluster maintainers
extends_documentation_fragment: [cluster.core.secrets]
short_description: Return a secret of the cluster
description:
  - Returns the current value. The secret of a service is created when it is first needed. In check mode,
    nothing is stored, and a missing secret has a temporary value.
  - With C(valid), returns a list of all valid values, with the current value first. During a rotation, two
    values are valid.
options:
  _terms: {description: Names of the secrets., required: true}
  valid: {description: Return all valid values., type: bool, default: false}
  numbered:
    description: Return C({number, value}) instead of the value. Each value of a secret has a unique number, which
      never changes.
    type: bool
    default: false
"""

EXAMPLES = """
- name: Write the users of the statistics page
  cluster.core.managed_files:
    files:
      - path: /etc/nginx/status_users
        content: "stats:{{ lookup('cluster.core.secret', 'stats_password') | cluster.core.ssha }}\\n"
        mode: '0600'
        secret: true
"""

RETURN = """
_raw: {description: 'For each name, the value, or a list of values with C(valid).', type: list, elements: raw}
"""


class LookupModule(SecretsLookup):
    """See the documentation above."""

    def find(self, terms: list[Any]) -> list[Any]:
        return [self._format_values(self.secret(str(name)).accepted_values) for name in terms]

    def _format_values(self, valid: dict[int, str]) -> Any:
        """Return the values in the format that the options select."""
        numbered = self.get_option("numbered")
        values = [{"number": n, "value": value} if numbered else value for n, value in valid.items()]
        return values if self.get_option("valid") else values[0]
