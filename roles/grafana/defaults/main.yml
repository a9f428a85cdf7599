---
grafana_address: "{{ ansible_facts['default_ipv4']['address'] }}"
grafana_port: 3000
# Directory with the certificate and key that Grafana presents to browsers and to Prometheus.
grafana_certificate: /etc/cluster/certificates/monitoring
# Path of the CA certificate.
grafana_authority: /etc/cluster/certificates/ca.pem
# Group that can read the key.
grafana_certificate_group: prometheus
# Name of the cluster, and of the Grafana folder with its dashboards.
grafana_cluster: cluster
# Interval at which Prometheus scrapes its targets.
grafana_interval_seconds: 15
# Prometheus servers, each as {name, url}. The first is the default data source.
grafana_sources: []
# Names of the dashboards to install. `overview` is the home page.
grafana_dashboards: [overview, nodes]
# Grafana package repository, in the same format as a base_repositories entry. Empty if the node can already install Grafana.
grafana_repository: {}
