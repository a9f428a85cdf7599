"""Make manual changes on the nodes of the README's lab. `cluster plan` must find them."""

import json
import shlex

from cluster_cli.runs.node_state.work import SOURCE, build_state_request

from ..conftest import Stack

# This command appends a line to all files that roles have written, and prints the files' names. It skips those in
# SHARED, because other programs are allowed to add lines to them.
APPEND_TO_FILES = """python3 -c '
import json
SHARED = ("authorized_keys", "-cert.pub", "/login.defs", "/pam.d/su")
for path in json.load(open("/var/lib/cluster/files.json")):
    if not path.endswith(SHARED):
        print(path)
        with open(path, "a") as file:
            file.write("# drift\\n")'"""
# The other kinds of changes, for a web server. Each row has the command, the kind of state that the command
# changes, and a text that must be in the plan.
OTHER_CHANGES = (
    ("chmod 666 /etc/hostname", "files", "/etc/hostname\n@@ -1 +1 @@\n-owner root, group root, mode 0666"),
    ("chown 4321 /etc/timezone", "files", "/etc/timezone\n@@ -1 +1 @@\n-owner 4321, group root, mode 0644"),
    ("gpasswd --delete admin sudo", "files", "the administrator's account"),
    ("dpkg --remove nginx-light", "packages", "+nginx-light"),
    ("systemctl stop nginx", "units", "start nginx"),
    ("sysctl -qw net.ipv4.tcp_syncookies=0", "kernel", "tcp_syncookies"),
    ("nft delete table inet cluster", "firewall", "+table inet cluster"),
)


def change_all_files(stack: Stack, node: str) -> list[str]:
    """Change the content of the managed files on a node, and return their paths."""
    return stack.on(node, APPEND_TO_FILES).split()


def make_other_changes(stack: Stack, node: str) -> set[str]:
    """Make OTHER_CHANGES on a web server, and return the texts that must be in the plan.

    If any digest of a node differs, `cluster plan` checks all its roles. The plan therefore does not prove that
    every digest works. This function asserts that each command changes the expected digest.
    """
    state = read_state(stack, node)
    for command, kind, _ in OTHER_CHANGES:
        stack.on(node, command)
        previous, state = state, read_state(stack, node)
        assert state[kind] != previous[kind], f"`cluster plan` would not notice `{command}`"
    return {text for _, _, text in OTHER_CHANGES}


def read_state(stack: Stack, node: str) -> dict[str, str]:
    """Return the digests from which a run decides whether a node has changed."""
    request = build_state_request(stack.workspace.topology, node)
    return json.loads(stack.on(node, shlex.join(["python3", "-c", SOURCE, request])))["state"]
