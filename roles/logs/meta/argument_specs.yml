---
argument_specs:
  main:
    short_description: Collect the logs of all nodes on one or two receiver nodes
    options:
      logs_receivers:
        type: list
        elements: dict
        description: Nodes that receive logs. Each receives the logs of all nodes.
        options: &node
          name:
            type: str
            required: true
            description: Name of the node, as in its certificate.
          address:
            type: str
            required: true
            description: IP address of the node.
      logs_files:
        type: list
        elements: dict
        description: Log files of services on this node that do not log to the journal.
        options:
          service:
            type: str
            required: true
            description: Name of the service.
          path:
            type: str
            required: true
            description: Path of a file, or a glob pattern that matches several files.
      logs_queue_size:
        type: str
        description: Maximum size of each disk queue, such as 512m. A queue grows while its receiver is unreachable.
      logs_receives:
        type: bool
        description: Whether this node receives logs.
      logs_address:
        type: str
        description: Address on which this node receives logs.
      logs_senders:
        type: list
        elements: dict
        description: Nodes from which this node accepts logs, including itself.
        options: *node
      logs_port:
        type: int
        description: Port of the receivers (RELP over TLS).
      logs_certificate:
        type: path
        description: Directory with the node's certificate and key, cert.pem and key.pem.
      logs_authority:
        type: path
        description: CA certificate that other nodes' certificates are checked against.
      logs_keep_days:
        type: int
        description: Days for which a receiver keeps logs.
      logs_keep_security_days:
        type: int
        description: Days for which a receiver keeps security logs (logins, sudo, auditd and installed packages).
      logs_keep_megabytes:
        type: int
        description: >-
          Maximum size of all logs on a receiver, in MiB; 0 for no limit. The oldest logs are removed first. Security logs are
          removed only if no other logs remain.
      logs_reserve_megabytes:
        type: int
        description: >-
          A receiver accepts no logs while less than this many MiB are free. If a tenth of the disk is smaller, that tenth is the limit.
      logs_ship:
        type: list
        elements: dict
        description: Endpoints to which a receiver sends all logs.
        options:
          name:
            type: str
            required: true
            description: Name of the endpoint.
          kind:
            type: str
            required: true
            choices: [elasticsearch, loki]
            description: Protocol of the endpoint. For OpenSearch, use elasticsearch.
          url:
            type: str
            required: true
            description: Base URL of the endpoint, without the API path (/_bulk or /loki/api/v1/push).
          index:
            type: str
            description: >-
              Only for elasticsearch. Name of the index, for example cluster-%Y.%m.%d. The placeholders are filled with the time
              of each record (strftime(3)).
          tenant:
            type: str
            description: Only for loki. Name of the tenant, or empty for none.
          ca:
            type: str
            description: >-
              File on the control machine with the CA certificate of the endpoint. If empty, the node's system CAs
              are used.
          authorization:
            type: str
            choices: ['', basic, ApiKey, Bearer]
            description: Authentication scheme. Empty for none.
          user:
            type: str
            description: User name for basic authentication.
          secret:
            type: str
            description: Name of the secret with the password, key or token.
          own_index:
            type: dict
            description: >-
              Only for the cluster's own index, which also gets the logs that are already stored. It has C(hosts), the addresses
              of its servers, C(ca), a file on the node, and C(keep_days).
      logs_cluster:
        type: str
        description: Name of the cluster. It is added to the records that are sent to the endpoints.
