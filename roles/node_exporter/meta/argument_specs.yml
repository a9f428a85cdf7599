---
argument_specs:
  main:
    short_description: Serve metrics of a node and its services
    options:
      node_exporter_address:
        type: str
        description: Address to listen on.
      node_exporter_port:
        type: int
        description: Port to listen on.
      node_exporter_certificate:
        type: path
        description: Directory with the node's certificate.
      node_exporter_authority:
        type: path
        description: CA certificate that clients' certificates are checked against.
      node_exporter_interval_seconds:
        type: int
        description: Seconds between two checks of the node's services.
      node_exporter_units:
        type: list
        elements: dict
        description: systemd units to check.
        options:
          name:
            type: str
            required: true
            description: Name of the unit.
          balances:
            type: bool
            required: true
            description: Whether the unit is the node's load balancer.
      node_exporter_clock:
        type: bool
        description: Whether to report the state of the clock.
      node_exporter_certificates:
        type: str
        description: Directory with certificates whose validity is reported. Empty for none.
      node_exporter_certificate_names:
        type: list
        elements: str
        description: Names of the certificates to report. If the list is empty, all certificates in the directory are reported.
      node_exporter_virtual_ips:
        type: list
        elements: str
        description: Virtual IPs to watch. The node reports whether it holds each one.
      node_exporter_backends:
        type: list
        elements: dict
        description: Backend servers to check on behalf of nginx, which has no active health checks.
        options:
          backend:
            type: str
            required: true
            description: Name of the backend.
          name:
            type: str
            required: true
            description: Name of the server.
          address:
            type: str
            required: true
            description: Address of the server.
          port:
            type: int
            required: true
            description: Port of the server.
          check:
            type: str
            required: true
            description: Type of the check, http or tcp.
          path:
            type: str
            required: true
            description: Path of the HTTP request.
          host:
            type: str
            required: true
            description: Host header of the HTTP request. Empty for none.
          expect:
            type: int
            required: true
            description: Expected HTTP status.
      node_exporter_one_at_a_time:
        type: list
        elements: dict
        description: haproxy backends that use one server at a time.
        options:
          name:
            type: str
            required: true
            description: Name of the backend.
          servers:
            type: list
            elements: str
            required: true
            description: Names of the backend's servers, in the same order as in haproxy.cfg.
      node_exporter_databases:
        type: list
        elements: dict
        description: Databases whose state is reported.
        options:
          name:
            type: str
            required: true
            description: Name of the database.
          address:
            type: str
            required: true
            description: Address of the database's health check endpoint, which the role `doorbell` serves.
          port:
            type: int
            required: true
            description: Port of the database's health check endpoint.
      node_exporter_runs:
        type: str
        description: File in which control machines record the latest runs of `cluster`. Empty for none.
      node_exporter_textfiles:
        type: list
        elements: path
        description: Files with metrics of other programs on the node.
      node_exporter_collectors:
        type: list
        elements: str
        description: Further collectors of the exporter, such as drbd.
