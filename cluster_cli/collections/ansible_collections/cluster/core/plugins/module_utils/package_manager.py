"""Load `cluster_node.packages` in a module.

Ansible sends only code of its collections to a node. So the action plugin passes the source as an argument.
"""

ARGUMENT = {"package_manager": {"type": "str", "required": True, "no_log": True}}


def load(module):
    """Return `cluster_node.packages`."""
    names = {}
    exec(compile(module.params.pop("package_manager"), "package_manager", "exec"), names)  # noqa: S102
    return names["packages"]
