"""The database commands, such as switchover and recover, for the mode `galera`."""

from cluster_cli.control.database.galera import readmit, recover, switchover, writes
from cluster_cli.control.database.mode import Mode, Readmission, Recovery, Switchover, Writes
from cluster_cli.topology.databases import GALERA_GROUP_PORT

NO_DELAY = ("its nodes apply changes immediately", "to restore an earlier state: cluster restore")

GALERA = Mode(
    switchover=Switchover(switchover.find_candidates, switchover.find_backlog, switchover.move_writes),
    writes=Writes(
        check_block=writes.write_state,
        block=writes.block,
        check_allow=writes.write_state,
        allow=writes.allow,
    ),
    readmission=Readmission(
        preconditions=readmit.preconditions,
        remaining_changes=readmit.remaining_changes,
        gtid_history=readmit.gtid_history,
        carry_out=readmit.carry_out,
        start_node=readmit.start_node,
        check_joined=readmit.check_joined,
    ),
    recovery=Recovery(recover.survey, recover.plan_recovery, recover.carry_out),
    missing_commands={
        "failover": (
            "a Galera group keeps running by itself as long as a majority of its nodes is available",
            "see: cluster status; after a total outage: cluster recover",
        ),
        "rejoin": (
            "a Galera node fetches missing changes automatically when its server starts",
            "start the server: cluster up --only database --node NODE",
        ),
        "hold": NO_DELAY,
        "release": NO_DELAY,
    },
    peer_port=GALERA_GROUP_PORT,
    writable_with_two_nodes=True,
)
