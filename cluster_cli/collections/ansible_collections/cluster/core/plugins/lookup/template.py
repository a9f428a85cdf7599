"""Render a template without copying all variables."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase
from ansible.template import trust_as_template

DOCUMENTATION = r"""
name: template
author: the cluster maintainers
short_description: Render a template of the role
description:
  - Returns the same text as the lookup C(ansible.builtin.template), but faster. The built-in lookup makes a
    deep copy of all variables for each template, and each node gets dozens of templates.
options:
  _terms:
    description: File name of the template.
    required: true
  template_vars:
    description: Additional variables.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Write the configuration of the load balancer
  cluster.core.managed_files:
    files:
      - path: /etc/haproxy/haproxy.cfg
        content: "{{ lookup('cluster.core.template', 'haproxy.cfg.j2') }}"
"""

RETURN = r"""
_raw:
  description: The rendered text.
  type: list
  elements: str
"""


class LookupModule(LookupBase):  # type: ignore[misc]
    """See the documentation above."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        self.set_options(var_options=variables, direct=kwargs)
        all_variables = {**(variables or {}), **self.get_option("template_vars")}
        templar = self._templar.copy_with_new_env(available_variables=all_variables)
        return [self._render(templar, all_variables, term) for term in terms]

    def _render(self, templar: Any, all_variables: dict[str, Any], term: str) -> str:
        path = self.find_file_in_search_path(all_variables, "templates", term)
        if not path:
            raise AnsibleError(f"there is no template {term}")
        text = trust_as_template(self._loader.get_text_file_contents(path))
        return str(templar.template(text, escape_backslashes=False, overrides={"trim_blocks": True}))
