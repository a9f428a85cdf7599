---
# Names of all members. Pacemaker forgets other nodes once they have stopped.
pacemaker_members: []
# Members that run no resources.
pacemaker_standby: []
# The element configuration of the CIB. Resources need the description 'Defined in the topology', and constraints, fencing levels
# and options need an ID that begins with 'cluster.'.
pacemaker_configuration: <configuration/>
# Agents that this node must have, such as systemd:nginx. Their units no longer start at boot.
pacemaker_agents: []
# Parameters whose value in the configuration is lrm://, each with resource, parameter and secret (the name of a secret).
pacemaker_secrets: []
# Seconds between two updates of the metrics for node_exporter. 0 turns the metrics off.
pacemaker_metrics_seconds: 0
# Pairs of an address and a TCP port to which the verification connects.
pacemaker_ports: []
