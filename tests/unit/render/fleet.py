"""Generate topologies of any size.

A topology has one or more shops, each with load balancers, web servers and a database. The remaining nodes run
no application service.
"""

TEXT = """\
name: fleet
provider: existing
network: {{subnet: 10.0.0.0/16}}
ssh: {{user: deploy}}
time: {{servers: [ops1, ops2], upstream: [ntp.example.com]}}
audit: {{collectors: [ops1]}}
logs: {{nodes: [ops1, ops2]}}
monitoring: {{nodes: [ops1, ops2], receivers: none}}
backup: {{nodes: [ops3]}}
access: {{operators: {{alice: {{role: admin}}}}}}
firewall: {{operators: [192.0.2.0/28]}}
nodes:
{nodes}
load_balancers:
{balancers}
web:
{web}
databases:
{databases}
"""
BALANCER = """\
  edge{shop}:
    nodes: [lb{shop}-1, lb{shop}-2]
    virtual_ips: [{{address: 10.0.0.{last}}}]
    frontends: {{plain: {{bind: 80, redirect: secure}}, secure: {{bind: 443, backend: site, tls: {{}}}}}}
    backends: {{site: {{port: 80, nodes: [{nodes}]}}}}"""
DATABASE = "  data{shop}: {{nodes: [db{shop}-1, db{shop}-2, db{shop}-3], through: edge{shop}}}"


def fleet(count: int, step: int = 1, per_shop: int = 100) -> str:
    """Return the text of a topology of `count` nodes.

    Args:
        step: The difference between the addresses of two consecutive nodes.
        per_shop: The number of nodes per shop. Half of these nodes are web servers.
    """
    web = {
        shop: [f"web{shop}-{number}" for number in range(per_shop // 2)]
        for shop in range(max(1, count // per_shop))
    }
    nodes = ["ops1", "ops2", "ops3"]
    for shop, servers in web.items():
        nodes += [f"lb{shop}-1", f"lb{shop}-2", f"db{shop}-1", f"db{shop}-2", f"db{shop}-3", *servers]
    nodes += [f"node{number}" for number in range(count - len(nodes))]
    lists = {shop: ", ".join(servers) for shop, servers in web.items()}
    return TEXT.format(
        nodes="\n".join(f"  {name}: {{address: {address(i * step)}}}" for i, name in enumerate(nodes)),
        balancers="\n".join(
            BALANCER.format(shop=shop, last=shop + 1, nodes=servers) for shop, servers in lists.items()
        ),
        web="\n".join(f"  site{shop}: {{nodes: [{servers}]}}" for shop, servers in lists.items()),
        databases="\n".join(DATABASE.format(shop=shop) for shop in web),
    )


def address(number: int) -> str:
    """Return the address of a node."""
    return f"10.0.{1 + number // 250}.{1 + number % 250}"
