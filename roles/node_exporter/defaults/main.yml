---
node_exporter_address: "{{ ansible_facts['default_ipv4']['address'] }}"
node_exporter_port: 9100
# The directory with the node's certificate and key, and the file with the CA certificate. The role `certificates` creates both.
node_exporter_certificate: /etc/cluster/certificates/monitoring
node_exporter_authority: /etc/cluster/certificates/ca.pem
# Seconds between two checks of the node's services.
node_exporter_interval_seconds: 15
# systemd units to check, each as {name, balances}. `balances` is true for the node's load balancer.
node_exporter_units: []
# Whether to report the state of the clock (chrony).
node_exporter_clock: false
# Directory with certificates whose validity is reported; empty for none.
node_exporter_certificates: ''
# Names of the certificates to report. If the list is empty, all certificates in the directory are reported.
node_exporter_certificate_names: []
# Virtual IPs to watch. The node reports whether it holds each one.
node_exporter_virtual_ips: []
# Backend servers to check on behalf of nginx, which has no active health checks. meta/argument_specs.yml describes the fields.
node_exporter_backends: []
# haproxy backends that use one server at a time: {name, servers}.
node_exporter_one_at_a_time: []
# Databases whose health check endpoint (served by the role `doorbell`) is queried: {name, address, port}.
node_exporter_databases: []
# File in which control machines record the latest runs of `cluster`; empty for none.
node_exporter_runs: ''
# Files with metrics of other programs on the node.
node_exporter_textfiles: []
# Further collectors of the exporter, such as drbd.
node_exporter_collectors: []
