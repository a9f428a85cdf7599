"""Example paths and keys of the machine that runs `cluster`, for tests that render an inventory."""

from cluster_cli.contract.connection import Access

ACCESS = Access(
    topology="/cluster/topology.yml",
    secrets="/cluster/secrets.yml",
    known_hosts="/state/known_hosts",
    sockets="/run/sockets",
    lab_key="/state/operator_ed25519",
    admin_keys=("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEoperator operator",),
)
