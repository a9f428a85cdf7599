---
# Whether to filter packets. If false, the role removes the rules.
firewall_enabled: true

# Permitted connections, in addition to those that every machine needs. meta/argument_specs.yml describes their fields.
firewall_rules: []

# Servers whose packets get a TCP reset if they belong to no connection, each with `address` and `port`.
firewall_resets: []

# Seconds after which the node restores the old rules, unless the control machine has opened a new connection.
firewall_rollback: 30

# For rules with `limited`: how many new connections one source may open per second, and how many in a burst.
firewall_limit_rate: 5
firewall_limit_burst: 50
