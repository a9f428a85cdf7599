---
argument_specs:
  main:
    short_description: Replicate shared files with GlusterFS
    options:
      glusterfs_management_tls:
        type: list
        elements: str
        description: The directory of the certificate and the file of the CA for connections to port 24007. Empty for no TLS.
      glusterfs_address:
        type: str
        description: Address at which the other nodes of the pool reach this node.
      glusterfs_peers:
        type: list
        elements: str
        description: Addresses of all nodes with this role, including this one.
      glusterfs_shares:
        type: list
        elements: dict
        description: All shares of the pool.
        options:
          name:
            type: str
            required: true
            description: Name of the share and its volume.
          nodes:
            type: list
            elements: str
            required: true
            description: Addresses of the nodes that hold a brick of the share. If the share has an arbiter, list it last.
          arbiter:
            type: bool
            required: true
            description: Whether the last node is an arbiter, which stores the names of the files but not their content.
          two_sites:
            type: bool
            description: Whether the share has two sites. If so, it is read-only unless the role `sites` allows writes. False by default.
          allowed_addresses:
            type: list
            elements: str
            required: true
            description: Addresses from which the share can be accessed.
          allowed_names:
            type: list
            elements: str
            required: true
            description: Common names of the client certificates that are allowed to access the share.
      glusterfs_certificate:
        type: path
        description: Directory with the node's certificate and key, cert.pem and key.pem. The path must be the same on all nodes.
      glusterfs_authority:
        type: path
        description: Certificate of the CA that signed the certificates of all nodes.
      glusterfs_metrics_seconds:
        type: int
        description: Seconds between two updates of the metrics for node_exporter. 0 turns the metrics off.
