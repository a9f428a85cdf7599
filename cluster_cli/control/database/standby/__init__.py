"""Commands for standbys. A standby replicates a database, but is not one of the database's nodes."""

from cluster_cli.control.database.mode import HoldAndRelease, Rejoin
from cluster_cli.control.database.standby import nodes, rejoin

HOLD = HoldAndRelease(nodes.applier_state, nodes.run_step)
REJOIN = Rejoin(rejoin.compare, rejoin.carry_out)
