---
argument_specs:
  main:
    short_description: Balance connections in the kernel, with health checks by keepalived
    options:
      lvs_address: {type: str, description: Address of this node on the network on which connections are synchronised.}
      lvs_peers: {type: list, elements: str, description: The corresponding addresses of the other directors.}
      lvs_sync_id: {type: int, description: Number that tells these directors' messages from those of others.}
      lvs_services:
        type: list
        elements: dict
        description: The virtual services.
        options:
          frontend: {type: str, required: true, description: Name of the frontend.}
          backend: {type: str, required: true, description: Name of the backend.}
          protocol: {type: str, required: true, choices: [tcp, udp], description: Protocol of the service.}
          address: {type: str, required: true, description: The virtual IP.}
          port: {type: int, required: true, description: The port that clients connect to.}
          forwarding: {type: str, required: true, choices: [direct, nat, tunnel], description: How packets reach the servers.}
          scheduler: {type: str, required: true, description: The kernel's scheduler.}
          flags: {type: list, elements: str, required: true, description: 'Flags of the scheduler, such as mh-port.'}
          persistence: {type: int, required: true, description: Seconds for which a client stays on its server. 0 for none.}
          config: {type: str, required: true, description: Additional lines for the virtual_server block.}
          check:
            type: dict
            required: true
            description: >-
              The health check, with `type` (http, tcp, udp or none), `interval_ms`, `timeout_ms`, `fall`, and optionally `port`.
              An HTTP check also has `path`, `host` and `expect`.
          servers:
            type: list
            elements: dict
            required: true
            description: >-
              The real servers, each with `name`, `address`, `port`, `weight`, `backup`, and optionally `options`, which is a line
              for its real_server block. At most one is a backup server. With `agent`, which has `port` and `min_percent`, the
              weight follows the server's load.
      lvs_tcp_timeout: {type: int, description: Seconds after which the kernel forgets an idle TCP connection.}
      lvs_drain_seconds: {type: int, description: Seconds that a reload waits for the connections of a server that leaves.}
      lvs_metrics_seconds: {type: int, description: Seconds between two updates of the metrics. 0 for no metrics.}
