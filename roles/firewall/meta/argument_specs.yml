---
argument_specs:
  main:
    short_description: Use nftables to permit only declared connections
    options:
      firewall_enabled:
        type: bool
        description: Whether to filter packets. If false, the role removes the rules.
      firewall_rules:
        type: list
        elements: dict
        description: Rules for permitted incoming connections, in addition to those that every machine needs.
        options:
          name:
            type: str
            required: true
            description: Name of the rule. The nftables counter for the rule's packets has the same name.
          who:
            type: str
            required: true
            description: Name of the service that the rule is for. It appears as a comment in the ruleset.
          protocol:
            type: str
            choices: [tcp, udp, vrrp, ipip]
            required: true
            description: Protocol that the rule permits. vrrp (IP protocol 112) and ipip (4) have no ports.
          port:
            type: int
            required: true
            description: Destination port that the rule permits. Use 0 for vrrp and ipip.
          last_port:
            type: int
            description: If set, the rule permits all ports from port to last_port.
          addresses:
            type: list
            elements: str
            required: true
            description: Destination addresses on the node to which the rule applies. An empty list means all of the node's addresses.
          sources:
            type: list
            elements: str
            required: true
            description: Networks from which connections are permitted, in CIDR form.
          limited:
            type: bool
            required: true
            description: >-
              Whether to limit the rate of new connections from each source (see firewall_limit_rate and firewall_limit_burst).
      firewall_resets:
        type: list
        elements: dict
        description: >-
          Servers that get a TCP reset if they send a packet that belongs to no known connection. Such a packet from any other
          sender is silently dropped.
        options:
          address:
            type: str
            required: true
            description: Address of the server.
          port:
            type: int
            required: true
            description: TCP port of the server.
      firewall_guards:
        type: list
        elements: dict
        description: TCP ports to which only root and some accounts of this node may connect.
        options:
          address: {type: str, required: true, description: IPv4 address of the server. Empty for all addresses of this node.}
          ports: {type: list, elements: int, required: true, description: The first and the last port.}
          accounts: {type: list, elements: str, required: true, description: The accounts. Missing ones are created as system accounts.}
      firewall_forwarded:
        type: list
        elements: list
        description: Ranges of ports that the node forwards to containers, such as NodePorts. Only the rules open them.
      firewall_untracked:
        type: list
        elements: dict
        description: Virtual services of LVS, whose packets bypass connection tracking. They also need a rule.
        options:
          protocol: {type: str, choices: [tcp, udp], required: true, description: Protocol of the service.}
          address: {type: str, required: true, description: IPv4 address of the service.}
          port: {type: int, required: true, description: Port of the service.}
      firewall_existing:
        type: str
        choices: ["", open, replace, ignore]
        description: >-
          What to do with an active ufw or firewalld. Empty means open, unless firewall_enabled is false and that firewall has no
          rules of the cluster.
      firewall_trust_docker:
        type: bool
        description: Whether Docker's containers may connect to all ports of their own node.
      firewall_rollback:
        type: int
        description: Seconds after which the old rules are restored, unless the control machine has opened a new connection.
      firewall_limit_rate:
        type: int
        description: Number of new connections per second that a limited rule accepts from one source.
      firewall_limit_burst:
        type: int
        description: Number of new connections that a limited rule accepts from one source in a single burst.
