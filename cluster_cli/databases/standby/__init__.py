"""Commands for standbys. A standby replicates a database, but is not one of the database's nodes."""

from cluster_cli.databases.mode import HoldAndRelease, Rejoin
from cluster_cli.databases.standby import nodes, rejoin

HOLD = HoldAndRelease(nodes.applier_state, nodes.run_step)
REJOIN = Rejoin(rejoin.compare, rejoin.carry_out)
