"""Define the topology's section `runners`: machines near the nodes that carry out the commands."""

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import HostKey, HostName, Port, UserName
from cluster_cli.topology.path_types import LoginKey

RECEPTOR_PORT = 27199


class RunnerSsh(Model):
    """SSH access to a runner. It is used only to set the runner up."""

    user: UserName | None = Field(default=None, description="User to log in as. Default: `ssh.user`.")
    port: Port = Field(default=22, description="Port of the SSH server.")
    key: LoginKey | None = Field(default=None, description="Private key file. Default: `ssh.key`.")
    host_key: HostKey | None = Field(
        default=None,
        description="Expected SSH host key, in the format of known_hosts (`ssh-ed25519 AAAA...`). Default: the "
        "key that the runner presents at the first connection.",
    )


class Runner(Model):
    """A machine with Debian 13 that reaches the nodes by SSH. It serves one cluster, and is not a node."""

    address: HostName = Field(description="Address or host name at which the control machine reaches the runner.")
    port: Port = Field(default=RECEPTOR_PORT, description="Port on which Receptor accepts work.")
    ssh: RunnerSsh = Field(default_factory=RunnerSsh, description="SSH access, to set the runner up.")
