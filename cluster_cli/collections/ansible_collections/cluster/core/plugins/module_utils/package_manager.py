"""Load `cluster_node.packages` in a module.

Ansible sends only code of its collections to a node. So the action plugin passes the source as an argument.
"""

from types import ModuleType
from typing import Any

from ansible.module_utils.basic import AnsibleModule

ARGUMENT = {"package_manager": {"type": "str", "required": True, "no_log": True}}


def load(module: AnsibleModule) -> ModuleType:
    """Return `cluster_node.packages`."""
    names: dict[str, Any] = {}
    exec(compile(module.params.pop("package_manager"), "package_manager", "exec"), names)  # noqa: S102
    return names["packages"]
