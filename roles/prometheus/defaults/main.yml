---
prometheus_address: "{{ ansible_facts['default_ipv4']['address'] }}"
prometheus_port: 9090
# The directory with the certificate and key for connections with clients and targets, and the file with the CA certificate.
prometheus_certificate: /etc/cluster/certificates/monitoring
prometheus_authority: /etc/cluster/certificates/ca.pem
# Name of the cluster. It is added to all alerts as a label.
prometheus_cluster: cluster
prometheus_interval_seconds: 15
prometheus_retention_seconds: 1296000
# Maximum size of all metrics. The oldest samples are removed first. 0 for no limit.
prometheus_retention_gigabytes: 0
# Scrape jobs with their targets. meta/argument_specs.yml describes their fields.
prometheus_jobs: []
# Alertmanagers, as address:port.
prometheus_alertmanagers: []
# Groups of rules in Prometheus's format. In annotations, a name in angle brackets, such as <instance>, stands for that label.
# <value> stands for the alert's value, and <duration> shows a value in seconds as a duration.
prometheus_groups: []
# Files with further rules, which are copied unchanged. Each has its `source` on the control machine and its `name` on the node.
prometheus_rule_files: []
# A status page as a console template, with [[ ... ]] as template delimiters. Empty for none.
prometheus_page: ''
