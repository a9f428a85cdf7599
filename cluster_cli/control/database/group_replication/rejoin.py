"""Let a node join its group again.

If the node has transactions that the group lacks, its data is first replaced by a copy from another node.
"""

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.group_replication.nodes import (
    describe_nodes,
    disable_auto_join,
    enable_auto_join,
    member_states,
    online_members,
    run_checked,
    wait_for_server,
    wait_until_joined,
)
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Comparison
from cluster_cli.control.plan import Plan, refusal_error, refuse_unknown_nodes
from cluster_cli.services.database.status_rows import ServerRow
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_node.mysql.gtid_sets import GtidSet, union

JOIN_SECONDS, COPY_SECONDS = 180.0, 3600.0
RESTART_SECONDS = 60  # a cloned server must restart before it uses the new data
DATA_DIR, ASIDE_DIR, INNER_ASIDE_DIR = "/var/lib/mysql", "/var/lib/mysql-aside", "/var/lib/mysql/cluster-aside"
PRE_RESTORE_DIR = "/var/lib/mysql/.cluster-aside"  # the node's data from before a restore (roles/backup_source)
INODE_COMMAND = (
    f"stat -c %i {DATA_DIR}/mysql.ibd"  # a clone replaces this file, so a new inode shows that it succeeded
)
# This script preserves a node's old data before a clone replaces it. It copies the data to a directory next to the
# data directory. If the data does not fit there, but fits on the data directory's own file system, the script
# writes a tar archive inside the data directory instead. It must be an archive, because the server would find
# plain copies of the tablespace files in any subdirectory and load them.
SET_ASIDE_SCRIPT = f"""set -eu
megabytes() {{ echo $(($1 / 1048576)); }}
room() {{ df --output=avail --block-size=1 "$1" | tail -1; }}
need=$(du -s --block-size=1 --exclude={INNER_ASIDE_DIR} --exclude={PRE_RESTORE_DIR} {DATA_DIR} | cut -f1)
beside=$(room /var/lib) inside=0 time=$(date -u +%Y%m%dT%H%M%SZ)
if mountpoint -q {DATA_DIR}; then inside=$(room {DATA_DIR}); fi
if [ "$beside" -gt "$need" ]; then kept={ASIDE_DIR}/$time
elif [ "$inside" -gt "$need" ]; then kept={INNER_ASIDE_DIR}/$time.tar
else
    most=$((beside > inside ? beside : inside)) lacking=$((need - most + 1048576))
    echo "there is not enough disk space to keep the old data ($(megabytes $need) MB):" \\
        "$(megabytes $beside) MB are free in /var/lib, and $(megabytes $inside) MB in {DATA_DIR}" \\
        "(counted only if it is a mount point); free another $(megabytes $lacking) MB," \\
        "for example by moving away data that was set aside earlier" >&2
    exit 1
fi
trap 'systemctl start mysql' EXIT
systemctl stop mysql
install -d -m 0700 -o mysql -g mysql "${{kept%/*}}"
rm -rf "${{kept%/*}}"/*.part
case $kept in
*.tar)
    tar -C {DATA_DIR} --exclude=./cluster-aside --exclude=./.cluster-aside --exclude=./lost+found \\
        -cf "$kept.part" .
    ;;
*)
    install -d -m 0700 "$kept.part"
    find {DATA_DIR} -mindepth 1 -maxdepth 1 ! -name cluster-aside ! -name .cluster-aside ! -name lost+found \\
        -exec cp -a -t "$kept.part" {{}} +
    ;;
esac
mv "$kept.part" "$kept"
echo "$kept"
"""


def compare(live: LiveDatabase, node: str) -> Comparison:
    """Return how the node can return to its group. Raises ClusterError if the group or the node is down."""
    refuse_unknown_nodes(live, node)
    nodes = member_states(live)
    lines, row, online = describe_nodes(nodes), nodes[node], online_members(nodes)
    if not online:
        raise refusal_error(
            "there is no group to join", "the group is not running:", "see: cluster recover", lines
        )
    if row["state"] is None:
        hint = f"cluster exec -n {node} 'systemctl start mysql'; if it has no data: cluster up --only database"
        raise refusal_error(f"the server of {node} does not answer", "its data cannot be compared:", hint, lines)
    errant = errant_transactions(nodes, node, online)
    if errant:  # check again: the other nodes might have received these transactions after the first query
        errant -= transactions_of_others(member_states(live), node, online)
    donors = sorted((name for name in online if name != node), key=lambda name: nodes[name]["role"] == "PRIMARY")
    donor = next(iter(donors), "")
    errant_text = (
        f"; {len(errant)} transactions that the group lacks ({errant}) will remain only in the old data"
        if errant
        else ""
    )
    folder = f"{ASIDE_DIR} (or under {INNER_ASIDE_DIR} if only that file system has space)"
    return Comparison(
        lines,
        joined_message=f"{node} is already in the group" if node in online else "",
        keep_description=""
        if errant
        else f"let {node} rejoin the group; it just needs to catch up on newer changes",
        copy_description=f"copy the data of {donor} to {node}",
        stake=f"the data of {node} will be set aside under {folder} and replaced by a copy{errant_text}",
        is_primary=node in online and row["role"] == "PRIMARY",
        details={"donor": donor},
    )


def errant_transactions(nodes: dict[str, ServerRow], node: str, online: list[str]) -> GtidSet:
    """Return the transactions that a node has and the group lacks."""
    return GtidSet.parse(nodes[node]["has"]) - transactions_of_others(nodes, node, online)


def transactions_of_others(nodes: dict[str, ServerRow], node: str, online: list[str]) -> GtidSet:
    """Return the transactions of the other members."""
    return union(GtidSet.parse(nodes[name]["has"] or "") for name in online if name != node)


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Let the node join. If the plan requires a copy, first save the node's old data and clone another node."""
    if plan.details["copy"]:
        saved_path = set_aside(live, plan.node)
        live.report("", f"the old data of {plan.node} is kept: {saved_path}")
        clone_donor(live, plan.node, plan.details["donor"], saved_path)
    enable_auto_join(live, plan.node)
    wait_until_joined(live, plan.node, JOIN_SECONDS)
    live.report("", f"{plan.node} is a member of {live.name} again")


def set_aside(live: LiveDatabase, node: str) -> str:
    """Keep the node out of the group, save its data, and return the path of the saved data.

    Raises ClusterError if that is not possible; the node then stays unchanged.
    """
    disable_auto_join(live, node)
    try:
        return run_checked(live, node, SET_ASIDE_SCRIPT, COPY_SECONDS).strip()
    except ClusterError as error:
        enable_auto_join(live, node)
        raise refusal_error(f"{node} was not changed", error.why, "see: cluster status") from error


def clone_donor(live: LiveDatabase, node: str, donor: str, saved_path: str) -> None:
    """Replace the data of a node with that of the donor (MySQL's manual, "Cloning Remote Data").

    The node logs in to the donor with the password that the node has stored for its replication channel
    `group_replication_recovery`. The password is sent only over TLS.
    """
    address, port = live.address(donor), DATABASE_PORT
    wait_for_server(live, node)
    live.query(node, f"SET GLOBAL super_read_only = OFF; SET GLOBAL clone_valid_donor_list = '{address}:{port}'")
    inode = run_checked(live, node, INODE_COMMAND).strip()
    live.report(node, f"copying the data of {donor}")
    statement = f"""SELECT CONCAT('CLONE INSTANCE FROM ', QUOTE(User_name), '@', QUOTE('{address}'), ':{port}',
        ' IDENTIFIED BY ', QUOTE(User_password), ' REQUIRE SSL')
        FROM mysql.slave_master_info WHERE Channel_name = 'group_replication_recovery'"""
    client = "mysql --no-defaults -BN --raw"
    # The server restarts at the end, which can close the connection. So check the data, not the exit code.
    result = live.run(node, f"{client} | {client}", stdin=" ".join(statement.split()), seconds=COPY_SECONDS)
    copied = live.run(node, clone_wait_command(inode), seconds=2 * RESTART_SECONDS).rc == 0
    wait_for_server(live, node)
    nodes = member_states(live)
    if not copied or errant_transactions(nodes, node, online_members(nodes)) or not nodes[node]["has"]:
        raise refusal_error(
            f"copying to {node} failed", result.err.strip(), f"its old data is kept: {saved_path} on {node}"
        )


def clone_wait_command(old_inode: str) -> str:
    """Return a shell command that waits for a clone to finish, that is, for mysql.ibd to get a new inode."""
    return f"""for second in $(seq {RESTART_SECONDS}); do
        now=$({INODE_COMMAND}) && [ "$now" != {old_inode} ] && exit 0
        sleep 1
    done
    exit 1"""
