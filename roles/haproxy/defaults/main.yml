---
# Frontends: the ports that clients connect to. meta/argument_specs.yml describes their fields.
haproxy_frontends: []

# Backends: the pools of servers that get the traffic. meta/argument_specs.yml describes their fields.
haproxy_backends: []

# Listener that serves the statistics (/), Prometheus metrics (/metrics) and the load balancer's own health check (/healthz).
haproxy_stats:
  address: 127.0.0.1
  port: 8404
  allow: [127.0.0.0/8]

# TLS listener that serves metrics to monitoring nodes, as {address, port, certificate, authority}. Empty for none.
haproxy_metrics: {}

# Maximum number of concurrent connections. Each connection needs two open files, so the node's limit must be high enough.
haproxy_maxconn: 4000

# Timeout of inactive clients in milliseconds.
haproxy_client_timeout_ms: 30000

# Passwords that health checks use, for example [{name: sessions, secret: cache_sessions.cluster_watcher}].
haproxy_passwords: []

# Additional sections for the end of haproxy.cfg.
haproxy_extra_config: ''

# The name of this node, and all load balancers as {name, address, port}. Only backends with one_at_a_time need these variables.
haproxy_node: "{{ inventory_hostname }}"
haproxy_peers: []

# How the load balancers in haproxy_peers reach each other, as {port, certificate, authority, name}.
haproxy_peers_tls: {}
