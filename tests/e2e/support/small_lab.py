"""A three-node lab. The tests of operator access, of logs and of the firewall all use it."""

import subprocess
from pathlib import Path

NETWORK = "10.89.65"
VIP = f"{NETWORK}.100"
ADDRESSES = {"lb1": f"{NETWORK}.11", "lb2": f"{NETWORK}.12", "web1": f"{NETWORK}.13"}
TOPOLOGY = """\
name: e2e-small
provider: podman
network: {{subnet: 10.89.65.0/24}}
nodes: {{lb1: {{}}, lb2: {{}}, web1: {{}}}}
time: {{servers: [lb1]}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{{address: 10.89.65.100, prefer: lb1}}]
    frontends:
      shop: {{bind: 80, backend: shop}}
      behind: {{bind: 8081, address: 10.89.65.100, mode: tcp, backend: connections}}
    backends:
      shop: {{nodes: [web1], port: 80}}
      connections: {{nodes: [web1], port: 80, mode: tcp, sticky: source}}
web: {{shop: {{nodes: [web1]}}}}
firewall:
  open: [{{port: 9100, sources: [10.89.65.12/32], nodes: [web1]}}]
access: # this comment must survive `cluster access revoke`
  operators:
    alice: {{role: admin, keys: [{alice}]}}
    bob: {{role: operator, keys: [{bob}]}} # this one, too
    carol: {{role: read-only}}
audit: {{collectors: [lb1, web1]}}
logs: {{nodes: [lb1, lb2], queue: 64m}}
"""


def create_keys(folder: Path) -> Path:
    """Create SSH key pairs: one per operator, one for a stranger, and one for a short-lived certificate.

    Return the directory.
    """
    folder.mkdir(exist_ok=True)
    for name in ("alice", "bob", "carol", "stranger", "short"):
        if not (folder / name).exists():  # keep existing keys, because a reused lab still trusts them
            argv = ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", name, "-f", str(folder / name)]
            subprocess.run(argv, check=True)
    return folder


def topology(keys: Path) -> str:
    """Return the topology, with the operators' public keys from the directory `keys`."""
    return TOPOLOGY.format(**{name: (keys / f"{name}.pub").read_text().strip() for name in ("alice", "bob")})
