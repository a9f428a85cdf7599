---
argument_specs:
  main:
    short_description: Run a member of a ZooKeeper ensemble
    options:
      zookeeper_service:
        type: str
        description: Name of the service in the topology. When the service is removed from the topology, ZooKeeper stops on this node.
      zookeeper_node:
        type: str
        description: Name of this node, as in C(zookeeper_members).
      zookeeper_members:
        type: list
        elements: dict
        description: >-
          Nodes that hold the data and vote, including this node. Members that are not listed are removed from the ensemble.
        options:
          name:
            type: str
            required: true
            description: Name of the member's node.
          address:
            type: str
            required: true
            description: IP address of the member. It must be in the node's certificate.
      zookeeper_certificate:
        type: path
        description: Directory with the node's certificate and key (combined.pem, cert.pem and key.pem).
      zookeeper_authority:
        type: path
        description: CA certificate that signed the certificates of all nodes and clients.
      zookeeper_memory_megabytes:
        type: int
        description: Memory of the server, in MiB. All data must fit into half of this amount.
      zookeeper_metrics_seconds:
        type: int
        description: Seconds between two updates of the metrics for node_exporter. 0 turns the metrics off.
      zookeeper_root_secret:
        type: str
        description: Name of the secret with the password of the account C(root), which has all permissions.
      zookeeper_open_prefixes:
        type: list
        elements: str
        description: Paths of the znodes on which every client with a certificate gets all permissions, without a password.
      zookeeper_max_session_milliseconds:
        type: int
        description: The longest session timeout that a client gets.
      zookeeper_accounts:
        type: list
        elements: dict
        description: Accounts of applications.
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
            description: >-
              Paths of the znodes on which the account gets all permissions. The application itself sets the ACLs of the znodes
              that it creates below these paths.
