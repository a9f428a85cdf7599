"""Let one thread at a time fork. ansible-runner forks to start Ansible, and stages run in parallel threads.

Once filelock is imported, a fork raises RuntimeError while another thread is forking.
"""

import pty
import threading

LOCK = threading.Lock()
FORK = pty.fork


def fork() -> tuple[int, int]:
    """Call `pty.fork` when no other thread does."""
    with LOCK:
        return FORK()


def serialize_forks() -> None:
    """Replace the function with which ansible-runner forks."""
    pty.fork = fork
