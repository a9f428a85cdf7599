---
argument_specs:
  main:
    short_description: Run a member of an etcd cluster
    options:
      etcd_cluster:
        type: str
        description: Name of the cluster. Members of different clusters refuse each other.
      etcd_service:
        type: str
        description: Name of the service in the topology. When the service is removed from the topology, etcd stops on this node.
      etcd_node:
        type: str
        description: Name of this node, as in C(etcd_members).
      etcd_members:
        type: list
        elements: dict
        description: Nodes that hold the data and vote, including this node. Members that are not listed are removed from the cluster.
        options:
          name:
            type: str
            required: true
            description: Name of the member's node.
          address:
            type: str
            required: true
            description: IP address of the member. It must be in the node's certificate.
      etcd_metrics_address:
        type: str
        description: Address on which this node serves metrics to clients with a certificate. If empty, no metrics port is opened.
      etcd_certificate:
        type: path
        description: Directory with the node's certificate and key, cert.pem and key.pem.
      etcd_authority:
        type: path
        description: CA certificate that signed the certificates of all nodes and clients.
      etcd_port:
        type: int
        description: Port for clients. Members and metrics use the next two.
      etcd_quota_megabytes:
        type: int
        description: Maximum size of the data, in MiB. Writes fail once the data reaches this size.
      etcd_root_secret:
        type: str
        description: Name of the secret that holds the password of the account C(root), which has all permissions.
      etcd_accounts:
        type: list
        elements: dict
        description: Application accounts. Accounts that this role created are removed when they are no longer listed.
        options:
          name:
            type: str
            required: true
            description: Name of the account.
          secret:
            type: str
            required: true
            description: Name of the secret that holds the account's password.
          prefixes:
            type: list
            elements: str
            required: true
            description: Key prefixes. The account can use only the keys that begin with one of these prefixes.
          rights:
            type: str
            required: true
            choices: [read, write]
            description: With C(read), the account has read-only access to its keys. With C(write), it can also change and delete them.
