"""Start a job on a runner, in a file system that exists only in memory. Receptor runs this module.

Standard input has one line of JSON, and then the job's payload. In the sandbox, the system's programs are
read-only, and everything else is empty. So the cluster's files get the same paths as on the control machine, and
nothing that the job writes can reach a disk.

If the line has `message`, it is not a job, but an answer or an interruption for a job that is running.
"""

import json
import os
import secrets
import sys
from pathlib import Path

HOME = "/opt/cluster-runner"
PYTHON = f"{HOME}/venv/bin/python"
MEMORY = "/run/cluster-runner"
MESSAGES, CACHE = f"{MEMORY}/messages", f"{MEMORY}/cache"
SYSTEM = ("/usr", "/bin", "/sbin", "/lib", "/lib64", "/sys", HOME)
SETTINGS = (
    *("alternatives", "hosts", "ld.so.cache", "localtime", "nsswitch.conf", "os-release", "resolv.conf"),
    *("services", "ssl"),
)


def sandbox_command(account: str, home: str) -> list[str]:
    """Return the command line that runs a job. Its user has the name and home of the operator's account."""
    files = {
        "/etc/passwd": f"{account}:x:{os.getuid()}:{os.getgid()}::{home}:/bin/sh\n",
        "/etc/group": f"{account}:x:{os.getgid()}:\n",
        # Jobs share no lock file. So each must count as a machine of its own for the locks on the nodes.
        "/etc/machine-id": f"{secrets.token_hex(16)}\n",
    }
    argv = ["bwrap", "--unshare-user", "--die-with-parent", "--dev", "/dev", "--bind", "/proc", "/proc"]
    for path in (*SYSTEM, *(f"/etc/{name}" for name in SETTINGS)):
        argv += ["--ro-bind-try", path, path]
    for path in (MESSAGES, CACHE):
        argv += ["--bind", path, path]
    for path, text in files.items():
        descriptor = os.memfd_create("file", flags=0)
        os.pwrite(descriptor, text.encode(), 0)
        argv += ["--file", str(descriptor), path]
    argv += ["--dir", "/tmp", "--dir", "/var/tmp", "--dir", home]
    return [*argv, PYTHON, "-I", "-m", "cluster_cli.commands.runner_job"]


def main() -> None:
    """Deliver a message, or start a job."""
    with open(0, "rb", buffering=0, closefd=False) as stdin:  # unbuffered, to leave the payload unread
        header = json.loads(stdin.readline())
    for path in (MESSAGES, CACHE):
        Path(path).mkdir(exist_ok=True)
    if "message" in header:
        staged = Path(MESSAGES, secrets.token_hex(8))
        staged.write_text(json.dumps(header["content"]))
        staged.replace(Path(MESSAGES, Path(header["message"]).name))
        sys.exit(0)
    environment = {"PATH": f"{HOME}/venv/bin:/usr/local/bin:/usr/bin:/usr/sbin", "LANG": "C.UTF-8"}
    environment |= {"HOME": header["home"], "USER": header["account"], "XDG_CACHE_HOME": CACHE}
    os.execvpe("bwrap", sandbox_command(header["account"], header["home"]), environment)


if __name__ == "__main__":
    main()
