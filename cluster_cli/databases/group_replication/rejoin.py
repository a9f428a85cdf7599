"""Let a node join its group again.

If the node has transactions that the group lacks, its data is first replaced by a copy from another node.
"""

from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.group_replication.nodes import (
    evidence,
    keep_out,
    let_join,
    members,
    online_members,
    run_checked,
    wait_answers,
    wait_joined,
)
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Comparison
from cluster_cli.databases.plan import Plan, refuse_unknown, refused
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_node.mysql.gtid_sets import GtidSet, union

JOIN_SECONDS, COPY_SECONDS = 180.0, 3600.0
RESTART_SECONDS = 60  # a server that received a copy uses it when it has restarted
DATA, ASIDE, INSIDE = "/var/lib/mysql", "/var/lib/mysql-aside", "/var/lib/mysql/cluster-aside"
KEPT = "/var/lib/mysql/.cluster-aside"  # the node's data from before a restore (roles/backup_source)
INODE = f"stat -c %i {DATA}/mysql.ibd"  # a clone replaces this file, so a new inode shows that it succeeded
# Copies the old data to a directory next to the data directory. If only the data directory's file system has
# enough space, the data is stored there as a tar archive. A plain copy is not possible there, because the server
# would load the tablespaces in any subdirectory.
SET_ASIDE = f"""set -eu
megabytes() {{ echo $(($1 / 1048576)); }}
room() {{ df --output=avail --block-size=1 "$1" | tail -1; }}
need=$(du -s --block-size=1 --exclude={INSIDE} --exclude={KEPT} {DATA} | cut -f1)
beside=$(room /var/lib) inside=0 time=$(date -u +%Y%m%dT%H%M%SZ)
if mountpoint -q {DATA}; then inside=$(room {DATA}); fi
if [ "$beside" -gt "$need" ]; then kept={ASIDE}/$time
elif [ "$inside" -gt "$need" ]; then kept={INSIDE}/$time.tar
else
    most=$((beside > inside ? beside : inside)) lacking=$((need - most + 1048576))
    echo "no disk space to keep the old data: it has $(megabytes $need) MB, $(megabytes $beside) MB are free" \\
        "in /var/lib, $(megabytes $inside) MB in {DATA} itself (0: no mount point); $(megabytes $lacking) MB" \\
        "are missing: free disk space, or move data elsewhere that was set aside before" >&2
    exit 1
fi
trap 'systemctl start mysql' EXIT
systemctl stop mysql
install -d -m 0700 -o mysql -g mysql "${{kept%/*}}"
rm -rf "${{kept%/*}}"/*.part
case $kept in
*.tar)
    tar -C {DATA} --exclude=./cluster-aside --exclude=./.cluster-aside --exclude=./lost+found -cf "$kept.part" .
    ;;
*)
    install -d -m 0700 "$kept.part"
    find {DATA} -mindepth 1 -maxdepth 1 ! -name cluster-aside ! -name .cluster-aside ! -name lost+found \\
        -exec cp -a -t "$kept.part" {{}} +
    ;;
esac
mv "$kept.part" "$kept"
echo "$kept"
"""


def compare(live: Live, node: str) -> Comparison:
    """Return how the node can return to its group. Raises ClusterError if the group or the node does not run."""
    refuse_unknown(live, node)
    nodes = members(live)
    lines, row, alive = evidence(nodes), nodes[node], online_members(nodes)
    if not alive:
        raise refused("there is no group to join", "it is not running:", "see: cluster recover", lines)
    if row["state"] is None:
        hint = f"cluster exec -n {node} 'systemctl start mysql'; if it has no data: cluster up --only database"
        raise refused(f"the server of {node} does not answer", "its data cannot be compared:", hint, lines)
    own = own_transactions(nodes, node, alive)
    if own:  # check again: the other nodes may have received these transactions after they were queried
        own -= transactions_of_others(members(live), node, alive)
    donors = sorted((name for name in alive if name != node), key=lambda name: nodes[name]["role"] == "PRIMARY")
    donor = next(iter(donors), "")
    more = f"; {len(own)} transactions that the group lacks ({own}) then exist only in the old data" if own else ""
    folder = f"{ASIDE} (or {INSIDE} if only that has space)"
    return Comparison(
        lines,
        joined=f"{node} is already in the group" if node in alive else "",
        follow="" if own else f"let {node} join the group again: it only lacks newer changes",
        copy=f"copy the data of {donor} to {node}",
        stake=f"the data of {node} is set aside under {folder} and replaced by a copy{more}",
        primary=node in alive and row["role"] == "PRIMARY",
        details={"donor": donor},
    )


def own_transactions(nodes: dict[str, dict[str, Any]], node: str, alive: list[str]) -> GtidSet:
    """Return the transactions that a node has and the group lacks."""
    return GtidSet.parse(nodes[node]["has"]) - transactions_of_others(nodes, node, alive)


def transactions_of_others(nodes: dict[str, dict[str, Any]], node: str, alive: list[str]) -> GtidSet:
    """Return the transactions of the other members."""
    return union(GtidSet.parse(nodes[name]["has"] or "") for name in alive if name != node)


def carry_out(live: Live, plan: Plan) -> None:
    """Let the node join. If the plan requires a copy, first save the node's old data and clone another node."""
    if plan.details["copy"]:
        kept = set_aside(live, plan.node)
        live.tell("", f"the old data of {plan.node} is kept: {kept}")
        copy(live, plan.node, plan.details["donor"], kept)
    let_join(live, plan.node)
    wait_joined(live, plan.node, JOIN_SECONDS)
    live.tell("", f"{plan.node} takes part in {live.name}")


def set_aside(live: Live, node: str) -> str:
    """Keep the node out of the group, save its data, and return the path.

    Raises ClusterError if that is not possible; the node then stays unchanged.
    """
    keep_out(live, node)
    try:
        return run_checked(live, node, SET_ASIDE, COPY_SECONDS).strip()
    except ClusterError as error:
        let_join(live, node)
        raise refused(f"{node} was not changed", error.why, "see: cluster status") from error


def copy(live: Live, node: str, donor: str, kept: str) -> None:
    """Replace the data of a node with that of the donor (MySQL's manual, "Cloning Remote Data").

    The password is the one that the server stores for its recovery channel. It is sent only over TLS.
    """
    address, port = live.address(donor), DATABASE_PORT
    wait_answers(live, node)
    live.ask(node, f"SET GLOBAL super_read_only = OFF; SET GLOBAL clone_valid_donor_list = '{address}:{port}'")
    inode = run_checked(live, node, INODE).strip()
    live.tell(node, f"copying the data of {donor}")
    statement = f"""SELECT CONCAT('CLONE INSTANCE FROM ', QUOTE(User_name), '@', QUOTE('{address}'), ':{port}',
        ' IDENTIFIED BY ', QUOTE(User_password), ' REQUIRE SSL')
        FROM mysql.slave_master_info WHERE Channel_name = 'group_replication_recovery'"""
    client = "mysql --no-defaults -BN --raw"
    # The server restarts at the end, which can close the connection. Check the data instead of the exit code.
    result = live.run(node, f"{client} | {client}", stdin=" ".join(statement.split()), seconds=COPY_SECONDS)
    copied = live.run(node, replaced(inode), seconds=2 * RESTART_SECONDS).rc == 0
    wait_answers(live, node)
    nodes = members(live)
    if not copied or own_transactions(nodes, node, online_members(nodes)) or not nodes[node]["has"]:
        raise refused(f"copying to {node} failed", result.err.strip(), f"its old data is kept: {kept} on {node}")


def replaced(inode: str) -> str:
    """Return the shell command that waits until a clone has replaced mysql.ibd. `inode` is the old file's."""
    return f"""for second in $(seq {RESTART_SECONDS}); do
        now=$({INODE}) && [ "$now" != {inode} ] && exit 0
        sleep 1
    done
    exit 1"""
