"""The database commands, such as switchover and recover, for the mode `group_replication`."""

from cluster_cli.control.database.group_replication import readmit, recover, rejoin, switchover, writes
from cluster_cli.control.database.mode import Mode, Readmission, Recovery, Rejoin, Switchover, Writes

NO_DELAY = ("its nodes apply changes immediately", "to restore an earlier state: cluster restore")

GROUP_REPLICATION = Mode(
    switchover=Switchover(switchover.find_candidates, switchover.find_backlog, switchover.move_writes),
    writes=Writes(writes.check_block, writes.block, writes.check_allow, writes.allow),
    readmission=Readmission(
        preconditions=readmit.preconditions,
        remaining_changes=readmit.remaining_changes,
        gtid_history=readmit.gtid_history,
        carry_out=readmit.carry_out,
        start_node=readmit.start_node,
    ),
    rejoin=Rejoin(rejoin.compare, rejoin.carry_out),
    recovery=Recovery(recover.survey, recover.plan_recovery, recover.carry_out),
    missing_commands={
        "failover": (
            "the group elects a new primary automatically as long as a majority of its nodes is available",
            "see: cluster status; after a total outage: cluster recover",
        ),
        "hold": NO_DELAY,
        "release": NO_DELAY,
    },
)
