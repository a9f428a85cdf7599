---
# The certificates of the node's services. Each is stored in /etc/cluster/certificates/NAME. meta/argument_specs.yml describes
# their fields.
certificates_wanted: []

# DNS names (with all subdomains) and networks for which the cluster's CA can issue certificates.
certificates_scope:
  names: []
  networks: []

# Lifetime of a certificate. A certificate is renewed in the last third of its lifetime.
certificates_life_seconds: 7776000

# How far ahead successors are signed: 400 days.
certificates_unattended_seconds: 34560000

# When the node renews the certificates that are due.
certificates_timer: {calendar: "*-*-* 02:00:30", round_seconds: 86400}

# The ACME service from which the node orders certificates.
certificates_acme: {}

# The nodes that must be up before a renewal restarts a service.
certificates_turn: {node: '', user: admin, window: "02:00", night: 0, nights: 1, groups: [], units: []}
