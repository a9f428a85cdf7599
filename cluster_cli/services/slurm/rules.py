"""Validate the section `slurm`."""

from collections.abc import Iterator

from cluster_cli.contract.software import Software
from cluster_cli.services.slurm.configuration import RESERVED, key_of, own_keys, refuses_mail
from cluster_cli.services.slurm.network import NAME, SECTION
from cluster_cli.topology.addresses import separate_addresses
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_cli.topology.slurm import Slurm

MAX_CONTROLLERS = 2  # slurmdbd has one backup at most
SYSTEM_NAMES = ("root", "nobody", "slurm", "munge")


def check_nodes(topology: Topology, slurm: Slurm) -> Iterator[Problem]:
    """Report too many controllers, and nodes that lack MPI's network."""
    if len(slurm.controllers) > MAX_CONTROLLERS:
        yield Problem((*SECTION, "controllers"), "Slurm's accounting takes only two hosts", "use one or two nodes")
    known = [node for node in slurm.nodes if node in topology.nodes]
    for node in slurm.compute_nodes if topology.networks.compute else ():
        if node in known and node not in separate_addresses(topology, "compute"):
            hint = f"add it to `networks.compute.nodes`, or set `nodes.{node}.addresses.compute`"
            yield Problem(("networks", "compute"), f"{node} runs MPI, but is not on this network", hint)
    if "default" in slurm.partitions:
        yield Problem((*SECTION, "partitions", "default"), "Slurm reserves this name", "use another, such as main")


def check_shares(topology: Topology, slurm: Slurm) -> Iterator[Problem]:
    """Report shares that do not exist, or that a node does not mount."""
    for field, name, nodes in (("state", slurm.state, slurm.controllers), ("home", slurm.home, slurm.user_nodes)):
        if name is None:
            continue
        path, share = (*SECTION, field), topology.shares.get(name)
        if not share:
            yield Problem(
                path, f'there is no "{name}" under shares', did_you_mean(name, topology.shares) or "add it"
            )
        elif missing := [node for node in nodes if node in topology.nodes and node not in share.mounting_nodes]:
            message = f"the share {name} is not mounted on {', '.join(missing)}"
            yield Problem(path, message, f"add them to `shares.{name}.mount.nodes`")
        elif share.second_site:
            yield Problem(path, f"{name} is a read-only copy", f"use {share.second_site.of}")


def check_accounting(topology: Topology, slurm: Slurm) -> Iterator[Problem]:
    """Report a database that slurmdbd cannot reach, or in which it cannot create tables."""
    name, account, path = slurm.accounting.database, slurm.accounting.account, (*SECTION, "accounting")
    if not (database := topology.databases.get(name)):
        hint = did_you_mean(name, topology.databases) or "add it"
        yield Problem((*path, "database"), f'there is no "{name}" under databases', hint)
        return
    if len(database.nodes) > 1 and not database.through:
        message = f"{name} has no load balancer, so Slurm cannot find the node that accepts writes"
        yield Problem((*path, "database"), message, f"set `databases.{name}.through`")
    if account not in database.accounts or database.accounts[account].rights != "owner":
        hint = f"under `databases.{name}.accounts`, write: {account}: {{schemas: [slurm], rights: owner}}"
        yield Problem(path, f"{name} has no account `{account}` that can create tables", hint)


def check_users(topology: Topology, slurm: Slurm) -> Iterator[Problem]:
    """Report users that share an ID, or whose name another account has."""
    admins = (ssh.user or DEFAULT_USER for ssh in (topology.ssh, *(node.ssh for node in topology.nodes.values())))
    taken, owners = {*SYSTEM_NAMES, *admins, *topology.access.operators}, dict[int, str]()
    for name, user in slurm.users.items():
        path = (*SECTION, "users", name)
        if name in taken:
            yield Problem(path, f"{name} is an operator, or an account of the system", "use another name")
        if owners.setdefault(user.uid, name) != name:
            yield Problem((*path, "uid"), f"{owners[user.uid]} has this ID too", "give each user their own")


def check_own_lines(_: Topology, slurm: Slurm) -> Iterator[Problem]:
    """Report lines that set what the cluster must decide."""
    for line in (slurm.config or "").splitlines():
        if (key := key_of(line)) in RESERVED:
            hint = f"use `slurm.{RESERVED[key]}`" if RESERVED[key] else "remove the line"
            yield Problem(
                (*SECTION, "config"), f"the cluster sets `{line.partition('=')[0].strip()}` itself", hint
            )


def check_mail(_: Topology, slurm: Slurm) -> Iterator[Problem]:
    """Report settings with which the mail of jobs would be dropped, or its password exposed."""
    if refuses_mail(slurm) and "jobsubmitplugins" in own_keys(slurm):
        message = "`JobSubmitPlugins` replaces the plugin that refuses --mail-type, so the mail would be lost"
        yield Problem((*SECTION, "config"), message, "set `slurm.mail`, or add your own line `MailProg=`")
    if not (mail := slurm.mail):
        return
    if "mailprog" in own_keys(slurm):
        yield Problem((*SECTION, "mail"), "`MailProg` in `config` replaces this", "remove one of them")
    if bool(mail.user) != bool(mail.password):
        yield Problem((*SECTION, "mail"), "a login needs `user` and `password`", "set both, or neither")
    elif mail.password and not mail.tls:
        yield Problem((*SECTION, "mail", "tls"), "the password would be sent in the clear", "remove this field")


def rules(topology: Topology) -> Iterator[Problem]:
    """Report all problems of the section."""
    for check in (check_nodes, check_shares, check_accounting, check_users, check_own_lines, check_mail):
        yield from check(topology, topology.slurm) if topology.slurm else ()


def software(topology: Topology) -> Iterator[Software]:
    """Yield the packages that some systems lack."""
    if topology.slurm:
        yield Software((), topology.slurm.nodes, NAME, "Slurm")
