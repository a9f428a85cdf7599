"""Tests of SSH certificates: nodes can log in to each other, and the server refuses all other logins."""

from datetime import UTC, datetime, timedelta

import files
import pytest
import ssh_client
from cryptography.hazmat.primitives.serialization import load_ssh_public_identity

# With the nodes' usual log level, ssh prints nothing if the server accepts the connection but does not respond.
LOG_IN = (
    "ssh -n -o BatchMode=yes -o StrictHostKeyChecking=yes -o UserKnownHostsFile=/dev/null "
    f"-o {ssh_client.QUICK_KEY_EXCHANGE} -o ControlPath=none -o ConnectTimeout=10 -o LogLevel=INFO {{}} hostname"
)


def neighbour(node):
    """Return the name of the node that follows `node` in the list of all nodes.

    Each node logs in only to the next node, so that it opens one connection and accepts one connection.
    """
    patterns = node.vars["ssh_trust_host_patterns"]  # for each node: its names, then its address
    address = node.vars["ssh_trust_source_addresses"][0]
    return patterns[(patterns.index(address) + 1) % len(patterns)]


def neighbour_login(node):
    """Return the command that logs in to the next node."""
    return f"runuser -u {node.vars['ssh_trust_user']} -- {LOG_IN.format(neighbour(node))}"


COLLECT = {
    "next": neighbour_login,
    "pinned": lambda node: f"cat ~{node.vars['ssh_trust_user']}/.ssh/known_hosts",
    "host certificate": files.content("/etc/ssh/ssh_host_ed25519_key-cert.pub"),
    "user certificate": lambda node: f"cat ~{node.vars['ssh_trust_user']}/.ssh/id_cluster-cert.pub",
    "config": "/usr/sbin/sshd -t",
    "mode": files.access("/etc/ssh/sshd_config"),
}


def test_node_can_log_in_to_the_next_node(node, observed):
    login = observed["next"]
    last_line = login.stderr.strip().rpartition("\n")[2]  # the server's banner can precede the error
    assert login.rc == 0, f"cannot log in to {neighbour(node)}: {last_line}"
    # An existing machine may have a domain and capital letters in its name.
    label = login.stdout.strip().lower().partition(".")[0]
    assert label == neighbour(node).partition(".")[0]


def test_host_certificate_has_all_names_of_the_node(node, observed):
    certificate = load_ssh_public_identity(observed["host certificate"].stdout.encode())
    assert {name.decode() for name in certificate.valid_principals} == set(node.vars["ssh_trust_principals"])


@pytest.mark.parametrize("which", ["host certificate", "user certificate"])
def test_certificates_are_renewed_in_time(node, observed, which):
    certificate = load_ssh_public_identity(observed[which].stdout.encode())
    lifetime = timedelta(days=node.vars["ssh_trust_certificate_days"])
    expiry = datetime.fromtimestamp(certificate.valid_before, UTC)
    assert expiry - datetime.now(UTC) > lifetime / 3 - timedelta(days=1), (
        f"it expires at {expiry}; `cluster up` renews it"
    )


def test_user_certificate_is_bound_to_the_addresses_of_the_node(node, observed):
    certificate = load_ssh_public_identity(observed["user certificate"].stdout.encode())
    allowed = certificate.critical_options[b"source-address"].decode().split(",")
    assert sorted(allowed) == sorted(node.vars["ssh_trust_source_addresses"])


def test_only_root_can_change_configuration(observed):
    assert observed["mode"].stdout.startswith("600 root ")


def test_configuration_on_disk_is_valid(observed):
    assert observed["config"].rc == 0, observed["config"].stderr


ASK = {"login": ssh_client.log_in_to_node}


def test_server_presents_its_host_certificate(node, asked):
    assert asked["login"].code == 0, asked["login"].errors
    assert asked["login"].host_names == set(node.vars["ssh_trust_principals"])


def test_server_accepts_certificates_and_no_passwords(asked):
    assert (asked["login"].offered, asked["login"].accepted) == (3, 1), asked["login"].errors
    assert asked["login"].methods == {"publickey"}


def test_known_hosts_is_empty(observed):
    assert observed["pinned"].stdout == ""
