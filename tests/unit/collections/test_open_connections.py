"""Finding a node's outgoing connections in the output of `ss`, so that a new firewall does not break them."""

from ansible_collections.cluster.core.plugins.module_utils.open_connections import parse_outgoing

LISTING = """\
LISTEN    0 128  *:3306                   *:*
LISTEN    0 128  127.0.0.53%lo:53         0.0.0.0:*
ESTAB     0 0    10.0.0.2:3306            10.0.0.9:41000
ESTAB     0 0    127.0.0.1:42000          127.0.0.1:3306
TIME-WAIT 0 0    10.0.0.2:43000           10.0.0.1:80
ESTAB     0 0    [::ffff:10.0.0.2]:44000  [::ffff:10.0.0.1]:3306
SYN-SENT  0 1    [fe80::2]%eth0:45000     [fe80::1]:443
"""


def test_only_outgoing_connections_are_tracked() -> None:
    connections = [
        (str(local[0]), local[1], str(remote[0]), remote[1]) for local, remote in parse_outgoing(LISTING)
    ]
    assert connections == [("10.0.0.2", 44000, "10.0.0.1", 3306), ("fe80::2", 45000, "fe80::1", 443)]
