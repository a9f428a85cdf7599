# The ports of a mail server. Idle timeouts: an hour for mailboxes, five minutes for deliveries, otherwise one minute.
# Source: forthy42/stalwart-haproxy-docker, etc/haproxy/haproxy.cfg
name: configurations
provider: podman
network: {subnet: 10.89.80.0/24}
networks: {service: {subnet: 10.89.81.0/24, nodes: [lb1, lb2, lb3]}}
nodes: {lb1: {}, lb2: {}, lb3: {}, app1: {}}
load_balancers:
  mail:
    nodes: [lb1]
    frontends:
      smtp: {bind: 25, mode: tcp, backend: smtp}
      submission: {bind: 465, mode: tcp, backend: submission}
      imap: {bind: 993, mode: tcp, backend: imap}
    backends:
      smtp: {nodes: [app1], port: 3001, mode: tcp, send_proxy: v2, stream_timeout: 5m}
      submission: {nodes: [app1], port: 3001, mode: tcp, send_proxy: v2, stream_timeout: 1m}
      imap: {nodes: [app1], port: 3011, mode: tcp, send_proxy: v2, stream_timeout: 1h}
