"""Run the SQL client of a MariaDB or MySQL server, which may have reached its limit of connections."""

import time
from collections.abc import Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule

TOO_MANY_CONNECTIONS = "ERROR 1040 "
ATTEMPTS, PAUSE_SECONDS = 300, 0.05


def run_client(module: AnsibleModule, argv: Sequence[str], sql: str, **options: Any) -> tuple[int, str, str]:
    """Send SQL to a client, and return its exit code, output and errors. `options` are those of `run_command`.

    A full server keeps one connection for root, but each client that it refuses holds that connection for a
    moment. So a refused login is repeated. If the server stays full, the task fails, because a caller would take
    the refusal for a stopped server or a rejected setting.
    """
    for _ in range(ATTEMPTS):
        rc, out, err = module.run_command(list(argv), data=sql, **options)
        if TOO_MANY_CONNECTIONS not in err:
            break
        time.sleep(PAUSE_SECONDS)
    else:
        module.fail_json(
            msg="the database server has no free connection, not even for root. "
            "Next: stop some of its clients, then run: cluster up"
        )
    return rc, out, err
