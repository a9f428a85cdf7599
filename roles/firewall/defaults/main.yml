---
# Whether to filter packets. If false, the role removes the rules.
firewall_enabled: true

# Permitted connections, in addition to those that every machine needs. meta/argument_specs.yml describes their fields.
firewall_rules: []

# Servers that get a TCP reset if they send a packet that belongs to no known connection. Each has an `address` and a `port`.
firewall_resets: []

# Ports to which only root and some accounts of this node may connect: {address, ports, accounts}.
firewall_guards: []

# Virtual services of LVS, whose packets bypass connection tracking: {protocol, address, port}.
firewall_untracked: []

# Ranges of ports, each as [first, last], that the node forwards to containers. They are closed unless a rule opens them.
firewall_forwarded: []

# What to do with an active ufw or firewalld: `open` the same ports in it, `replace` it, or `ignore` it. Empty means `open`,
# unless firewall_enabled is false and that firewall has no rules of the cluster.
firewall_existing: ""

# Whether Docker's containers may connect to all ports of their own node.
firewall_trust_docker: false

# Seconds after which the node restores the old rules, unless the control machine has opened a new connection.
firewall_rollback: 30

# Limits for `limited` rules: the number of new connections that one source may open per second, and in a single burst.
firewall_limit_rate: 5
firewall_limit_burst: 50
