"""Map each database command to the functions that implement it for the mode `replication`."""

from cluster_cli.control.database.mode import HoldAndRelease, Mode, Readmission, Rejoin, Switchover, Writes
from cluster_cli.control.database.replication import delay, failover, readmit, rejoin, switchover, writes

REPLICATION = Mode(
    switchover=Switchover(switchover.find_candidates, switchover.find_backlog, switchover.move_writes),
    writes=Writes(writes.check_block, writes.block, writes.check_allow, writes.allow),
    readmission=Readmission(
        preconditions=readmit.preconditions,
        remaining_changes=readmit.remaining_changes,
        gtid_history=readmit.gtid_history,
        carry_out=readmit.carry_out,
        start_node=readmit.start_node,
    ),
    hold=HoldAndRelease(delay.applier_state, delay.run_step),
    rejoin=Rejoin(rejoin.compare, rejoin.carry_out),
    failover=failover,
    missing_commands={
        "recover": (
            "this mode has no elections, so there is no group to recover",
            "if the primary is back: cluster up --only database; if it is lost: cluster failover",
        )
    },
    recovery_command="cluster failover",
)
