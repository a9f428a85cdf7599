---
# Frontends: the ports that clients connect to. meta/argument_specs.yml describes their fields.
nginx_frontends: []

# Backends: the pools of servers that get the traffic. meta/argument_specs.yml describes their fields.
nginx_backends: []

# Address at which the load balancer serves its counters (/status) and its own health check (/healthz).
nginx_stats:
  address: 127.0.0.1
  port: 8404
  allow: [127.0.0.0/8]

# Maximum number of concurrent connections of a worker process. Each connection needs two open files.
nginx_maxconn: 4000

# Idle timeout for clients in milliseconds.
nginx_client_timeout_ms: 30000

# Additional lines for the http block of nginx.conf.
nginx_extra_config: ''
