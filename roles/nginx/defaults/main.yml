---
# Frontends: the ports that clients connect to. meta/argument_specs.yml describes their fields.
nginx_frontends: []

# Backends: the pools of servers that get the traffic. meta/argument_specs.yml describes their fields.
nginx_backends: []

# Address of the counters (/status) and the health of the load balancer itself (/healthz).
nginx_stats:
  address: 127.0.0.1
  port: 8404
  allow: [127.0.0.0/8]

# Maximum number of concurrent connections of a worker process. Each needs two open files.
nginx_maxconn: 4000

# Timeout of inactive clients in milliseconds.
nginx_client_timeout_ms: 30000

# Additional lines for the http block of nginx.conf.
nginx_extra_config: ''
