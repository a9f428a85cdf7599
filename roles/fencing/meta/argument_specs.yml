---
argument_specs:
  main:
    short_description: Prepare a member of Pacemaker for fencing
    options:
      fencing_node: {type: str, description: Name of this node in Pacemaker.}
      fencing_members: {type: list, elements: str, description: Names of all members.}
      fencing_rejoin_seconds: {type: int, description: Time from the beginning of a boot until Corosync may start.}
      fencing_devices:
        type: list
        elements: dict
        description: The fence devices.
        options:
          id: {type: str, required: true, description: ID of the device's resource.}
          agent: {type: str, required: true, description: Name of the fence agent.}
          plugs: {type: dict, required: true, description: The device's name for each node that it fences.}
          params: {type: dict, required: true, description: Parameters of the agent.}
          files: {type: list, elements: str, required: true, description: Names of the secrets that the role writes.}
          secrets: {type: dict, required: true, description: 'Names of the secrets that Pacemaker passes, by parameter.'}
      fencing_agents: {type: list, elements: str, description: 'Agents to install, as their packages call them: ipmilan.'}
      fencing_packages: {type: list, elements: str, description: Further packages.}
      fencing_sbd:
        type: dict
        description: Settings of sbd; empty for no sbd.
        options:
          watchdog: {type: str, description: The watchdog device; empty for that of softdog in a lab.}
          softdog: {type: bool, description: Whether to load the kernel's software watchdog.}
          disks: {type: list, elements: str, description: The shared disks.}
          seconds: {type: int, description: Timeout of the watchdog.}
          action: {type: str, choices: [reboot, 'off'], description: What a node does when it fences itself.}
