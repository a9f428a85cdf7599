#!/usr/bin/python
"""Stop and disable systemd units, and list them in the diff."""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask

DOCUMENTATION = r"""
module: ended_units
short_description: Stop and disable systemd units
description:
  - Stops and disables the units in the given order. Their files and data are kept.
  - The diff lists the units, so that C(cluster plan) shows them.
options:
  names:
    description: The units. They must exist. The module does not check whether they are running.
    type: list
    elements: str
    required: true
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Stop services that this node no longer needs
  cluster.core.ended_units:
    names: [keepalived, haproxy]
"""

RETURN = r"""# only the common return values"""


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={"names": {"type": "list", "elements": "str", "required": True}}, supports_check_mode=True
    )
    names = module.params["names"]
    for name in () if module.check_mode else names:
        rc, out, err = module.run_command(["systemctl", "disable", "--now", name])
        if rc != 0:
            module.fail_json(msg=f"cannot stop and disable {name}: {(err or out).strip()}")
        # A server can end with an error, if what it needs has ended first. It must not stay listed as failed.
        module.run_command(["systemctl", "reset-failed", name])
    before = "".join(f"{name}\n" for name in names)
    header = "active or enabled units"
    diff = {"before_header": header, "after_header": header, "before": before, "after": ""}
    module.exit_json(changed=bool(names), diff=[diff])


if __name__ == "__main__":
    main()
