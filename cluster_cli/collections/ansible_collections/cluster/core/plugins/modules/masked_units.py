#!/usr/bin/python
"""Mask and stop systemd units."""

import os
from collections.abc import Sequence

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask
from ansible_collections.cluster.core.plugins.module_utils.systemctl import full_name, systemctl, unit_state

DOCUMENTATION = r"""
module: masked_units
short_description: Mask and stop systemd units
description:
  - Masks the units, so that nothing can start them, and then stops those that are running.
  - Masking makes systemd reload its configuration, which is slow. This module masks all units with one reload.
options:
  names: {description: The units. They need not exist., type: list, elements: str, required: true}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Mask sockets that would start the server
  cluster.core.masked_units:
    names: [mariadb.socket, mariadb-extra.socket]
"""

RETURN = r"""# only the common return values"""

FOLDER = "/etc/systemd/system"
STOPPED_STATES = ("inactive", "failed")


def needed_calls(module: AnsibleModule, names: Sequence[str]) -> list[list[str]]:
    """Return the calls of systemctl that leave these units masked and stopped."""
    unmasked = [name for name in names if os.path.realpath(f"{FOLDER}/{name}") != os.devnull]
    states = {name: unit_state(module, name, "ActiveState")["ActiveState"] for name in names}
    running = [name for name in names if states[name] not in STOPPED_STATES]
    return [[verb, *units] for verb, units in (("mask", unmasked), ("stop", running)) if units]


def main() -> None:
    umask.reset()
    module = AnsibleModule(
        argument_spec={"names": {"type": "list", "elements": "str", "required": True}}, supports_check_mode=True
    )
    calls = needed_calls(module, [full_name(name) for name in module.params["names"]])
    for call in () if module.check_mode else calls:
        succeeded, output = systemctl(module, *call)
        if not succeeded:
            module.fail_json(msg=f"systemctl {' '.join(call)} failed: {output}")
    module.exit_json(changed=bool(calls))


if __name__ == "__main__":
    main()
