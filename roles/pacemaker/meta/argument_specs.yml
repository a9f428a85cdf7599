---
argument_specs:
  main:
    short_description: Run Pacemaker and configure its resources
    options:
      pacemaker_members:
        type: list
        elements: str
        description: Names of all members. Pacemaker forgets other nodes once they have stopped.
      pacemaker_standby:
        type: list
        elements: str
        description: Members that run no resources.
      pacemaker_configuration:
        type: str
        description: The element configuration of the CIB. Resources need the description 'Defined in the topology', and constraints,
          fencing levels and options need an ID that begins with 'cluster.'.
      pacemaker_agents:
        type: list
        elements: str
        description: Agents that this node must have, such as systemd:nginx. Their units no longer start at boot.
      pacemaker_secrets:
        type: list
        elements: dict
        description: Parameters whose value in the configuration is lrm://, each with resource, parameter and secret (the name
          of a secret).
      pacemaker_metrics_seconds:
        type: int
        description: Seconds between two updates of the metrics for node_exporter. 0 turns the metrics off.
      pacemaker_ports:
        type: list
        elements: list
        description: Pairs of an address and a TCP port to which the verification connects.
