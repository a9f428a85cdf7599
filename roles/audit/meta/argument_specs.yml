---
argument_specs:
  main:
    short_description: Collect records of logins and commands from all nodes
    options:
      audit_node_name:
        type: str
        description: Name under which a collector stores this node's records.
      audit_collectors:
        type: list
        elements: dict
        description: Other nodes that collect records. Each receives all records.
        options: &node
          name:
            type: str
            required: true
            description: Name of the node, as in its certificate.
          address:
            type: str
            required: true
            description: IP address of the node.
      audit_collects:
        type: bool
        description: Whether this node collects records.
      audit_senders:
        type: list
        elements: dict
        description: Nodes from which a collector accepts records.
        options: *node
      audit_port:
        type: int
        description: Port on which the collectors listen (RELP over TLS).
      audit_certificate:
        type: path
        description: Directory with the node's certificate and key, cert.pem and key.pem.
      audit_authority:
        type: path
        description: CA certificate that is used to verify the other nodes' certificates.
      audit_keep_days:
        type: int
        description: Days for which a collector keeps records.
      audit_spool_size:
        type: str
        description: Maximum size of each disk queue, such as 256m. A queue holds the records for one unreachable collector.
