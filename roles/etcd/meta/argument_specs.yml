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
        description: Address on which this node serves metrics to clients with a certificate. Empty for none.
      etcd_certificate:
        type: path
        description: Directory with the node's certificate and key, cert.pem and key.pem.
      etcd_authority:
        type: path
        description: CA certificate that signed the certificates of all nodes and clients.
      etcd_quota_megabytes:
        type: int
        description: Maximum size of the data, in MiB. Writes fail once it is reached.
      etcd_root_secret:
        type: str
        description: Name of the secret with the password of the account C(root), which has all rights.
      etcd_accounts:
        type: list
        elements: dict
        description: Accounts of applications. Accounts that this role created are removed when they are no longer listed.
        options:
          name:
            type: str
            required: true
            description: Name of the account.
          secret:
            type: str
            required: true
            description: Name of the secret with the account's password.
          prefixes:
            type: list
            elements: str
            required: true
            description: Key prefixes. The account can use only the keys that begin with one of them.
          rights:
            type: str
            required: true
            choices: [read, write]
            description: With read, the account can only read its keys. With write, it can also change and delete them.
