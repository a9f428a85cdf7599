"""Run the SQL client of a MariaDB or MySQL server, which may have reached its limit of connections."""

import select
import time
from collections.abc import Sequence

from ansible.module_utils.basic import AnsibleModule

TOO_MANY_CONNECTIONS = "ERROR 1040 "
ATTEMPTS, PAUSE_SECONDS = 300, 0.05


def run_client(module: AnsibleModule, argv: Sequence[str], sql: str) -> tuple[int, str, str]:
    """Send SQL to a client, and return its exit code, output and errors. Raises OSError if it cannot start.

    A full server keeps one connection for root, but each client that it refuses holds that connection for a
    moment. So a refused login is repeated. If the server stays full, the task fails, because a caller would take
    the refusal for a stopped server or a rejected setting.
    """
    for _ in range(ATTEMPTS):
        try:
            rc, out, err = module.run_command(list(argv), data=sql, handle_exceptions=False)
            if TOO_MANY_CONNECTIONS not in err:
                return rc, out, err
        except BrokenPipeError:  # the client has ended, and its error is lost
            if len(sql.encode()) >= select.PIPE_BUF:  # it may have run the beginning of a long text
                raise
        time.sleep(PAUSE_SECONDS)
    module.fail_json(
        msg="the database server has no free connection, not even for root. "
        "Next: stop some of its clients, then run: cluster up"
    )
    raise AssertionError("fail_json does not return")
