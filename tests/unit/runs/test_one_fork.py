"""Parallel stages start Ansible at the same moment."""

import os
import pty
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

from cluster_cli.base import locks  # noqa: F401 (it imports filelock, which watches forks)
from cluster_cli.runs.one_fork import serialize_forks


def fork_and_wait(_):
    child, terminal = pty.fork()
    if not child:
        os._exit(7)
    status = os.waitpid(child, 0)[1]
    os.close(terminal)
    return os.waitstatus_to_exitcode(status)


def test_threads_can_fork_at_the_same_time():
    done = subprocess.run([sys.executable, "-P", __file__], capture_output=True, text=True, timeout=120)
    assert done.stdout == "{7}\n", done.stderr


if __name__ == "__main__":
    serialize_forks()
    sys.setswitchinterval(1e-6)
    with ThreadPoolExecutor(8) as pool:
        print(set(pool.map(fork_and_wait, range(200))))
