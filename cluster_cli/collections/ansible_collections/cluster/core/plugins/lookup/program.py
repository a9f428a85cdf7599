"""Look up a program for nodes, with the modules that it imports."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase
from ansible_collections.cluster.core.plugins.plugin_utils.node_platform import node_platform

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.node_programs import library_files, managed_files, program_script
from cluster_cli.platforms import PYTHON_FOLDER

DOCUMENTATION = r"""
name: program
author: the cluster maintainers
short_description: Return a program for nodes, with the modules that it imports
description:
  - Returns the files of a program of the Python package C(cluster_node), for C(cluster.core.managed_files).
  - A program is a module with the function C(main), which may return an exit code.
  - The files are the module and all modules of C(cluster_node) that it imports, even inside functions. Start
    the program with C(python3 -IB PATH).
  - A program that imports no other module of C(cluster_node) is installed as one file, and any other program as a
    directory. Either form replaces the other.
  - Files of earlier versions in the program's directory are removed.
  - On a system with an additional Python, an installed program changes to that Python when it starts.
options:
  _terms:
    description: The name of the module without the prefix C(cluster_node), such as C(logs.receiver).
    required: true
  path:
    description:
      - Where the program is installed.
      - Without this option, the lookup returns the source of the program, as one script, to be piped into Python.
    type: str
  library:
    description: A package of pure Python on the control machine, which is installed in the program's directory.
    type: str
    default: ''
"""

EXAMPLES = r"""
- name: Install the program
  cluster.core.managed_files:
    files: "{{ lookup('cluster.core.program', 'logs.receiver', path='/usr/local/lib/cluster/log-receiver') }}"

- name: Run the program once
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hardening.node') }}"
    arguments: [look, "{{ request | to_json }}"]
"""

RETURN = r"""
_raw:
  description: For each program, its files if C(path) is set, and otherwise its source.
  type: list
  elements: raw
"""


class LookupModule(LookupBase):  # type: ignore[misc]
    """See the documentation above."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        self.set_options(var_options=variables, direct=kwargs)
        path = self.get_option("path")
        python = f"{PYTHON_FOLDER}/python3" if path and node_platform(self._templar, variables).python else ""
        try:
            if not path:
                return [program_script(term) for term in terms]
            library = library_files(name, path) if (name := self.get_option("library")) else []
            return [managed_files(term, path, python) + library for term in terms]
        except ClusterError as error:
            raise AnsibleError(str(error)) from None
