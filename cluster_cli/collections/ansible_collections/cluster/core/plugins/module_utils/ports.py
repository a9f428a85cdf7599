"""Free the ports that a new configuration needs, by stopping services that the user allowed to be replaced."""

import contextlib
from collections.abc import Iterator, Sequence

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils import accepted_services


@contextlib.contextmanager
def free_ports(module: AnsibleModule, paths: Sequence[str]) -> Iterator[None]:
    """Stop the services that occupy the ports that these configuration files need.

    If the task fails in the `with` block, for example because a file is invalid, start those services again.
    """
    units = [unit for unit, path in accepted_services.read()[accepted_services.STOP_FOR_PORT] if path in paths]
    for unit in units:
        module.run_command(["systemctl", "stop", unit])
    try:
        yield
    except SystemExit:
        for unit in units:
            module.run_command(["systemctl", "start", unit])
        raise
    for unit in units:
        module.run_command(["systemctl", "disable", unit])
        accepted_services.record_stopped(unit)
