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
