"""Tests of IPsec: each peer proves itself, and the kernel would drop the packets without strongSwan."""

import units

COLLECT = {
    "services": units.state("cluster-ipsec", "cluster-ipsec-guard"),
    "guards": "ip xfrm policy list action block | grep -c '^src'",
    "peers": lambda node: "; ".join(
        f"swanctl --list-sas --ike {name} | grep -q INSTALLED || swanctl --initiate --timeout 60 --ike {name} "
        f"--child {child} >&2 || echo {name}"
        for name, child in map(first_child, node.vars["ipsec_peers"])
    ),
}


def first_child(peer):
    """Return strongSwan's names of a peer, and of one of its ports."""
    child = f"other-{peer['ports'][0]}" if peer["ports"] else f"own-{peer['own_ports'][0]}"
    return f"peer-{peer['address'].replace('.', '-')}", child


def test_services_run_and_start_at_boot(observed):
    words = observed["services"].stdout.split()
    assert (words.count("active"), words.count("enabled")) == (2, 2)


def test_each_peer_has_agreed_on_keys(observed):
    assert observed["peers"].stdout.split() == [], observed["peers"].stderr[-1000:]


def test_no_port_is_left_unguarded(node, observed):
    ports = sum(len(peer["ports"]) + len(peer["own_ports"]) for peer in node.vars["ipsec_peers"])
    assert int(observed["guards"].stdout) >= 2 * ports
