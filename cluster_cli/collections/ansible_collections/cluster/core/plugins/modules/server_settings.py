#!/usr/bin/python
"""Apply settings to a running MariaDB or MySQL server, without a restart if possible."""

import json
import os
from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import umask
from ansible_collections.cluster.core.plugins.module_utils.running_settings import ARGUMENTS, Server, diff_settings
from ansible_collections.cluster.core.plugins.module_utils.time_zones import TimeZones

DOCUMENTATION = r"""
module: server_settings
short_description: Apply settings to a running database server
description:
  - Compares the wanted settings with those in use, and changes the running server with C(SET GLOBAL).
  - Writes settings that need a restart to the file that C(pending) names. Add this file to C(restart_config) of
    M(cluster.core.service_config). That module then restarts the servers one at a time.
  - Fills the time zone tables if they are empty and the server accepts writes.
options:
  pending: {description: File for the settings that wait for a restart., type: path, required: true}
  time_zone: {description: 'Name of the time zone, such as Europe/Athens.', type: str, default: ''}
extends_documentation_fragment: [cluster.core.running_settings]
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Apply the settings
  cluster.core.server_settings:
    settings: {max_connections: 300}
    config: /etc/mysql/mariadb.conf.d/91-settings.cnf
    pending: /var/lib/cluster/mariadb-settings
    unit: mariadb
    client: [mariadb, --no-defaults, --skip-ssl]
"""

RETURN = r"""
applied: {description: Settings that were changed without a restart., type: list, elements: str, returned: always}
pending: {description: Settings that wait for a restart., type: list, elements: str, returned: always}
"""


def save_pending(path: str, settings: Mapping[str, Any]) -> None:
    """Write the settings that wait for a restart to a file."""
    os.makedirs(os.path.dirname(path), mode=0o755, exist_ok=True)
    with open(path, "w", encoding="utf-8") as handle:
        json.dump(settings, handle)


def main() -> None:
    umask.reset()
    extra_arguments = {"pending": {"type": "path", "required": True}, "time_zone": {"type": "str", "default": ""}}
    module = AnsibleModule(argument_spec={**ARGUMENTS, **extra_arguments}, supports_check_mode=True)
    server = Server(module)
    before, wanted_settings = server.settings_in_use(), server.wanted_settings()
    changed = diff_settings(before or {}, wanted_settings)
    zones = TimeZones(server, module.params["time_zone"])
    if module.check_mode:
        module.exit_json(changed=bool(changed) or zones.should_fill(), applied=[], pending=[])
    pending = server.apply(changed)
    if pending:
        save_pending(module.params["pending"], {name: wanted_settings.get(name) for name in pending})
    if before is None or changed or not os.path.exists(server.record):
        server.save_record()
    filled = zones.fill()
    applied = [name for name in changed if name not in pending]
    module.exit_json(changed=bool(changed) or filled, applied=applied, pending=pending)


if __name__ == "__main__":
    main()
