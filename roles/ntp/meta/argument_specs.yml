---
argument_specs:
  main:
    short_description: Synchronise the clocks of all nodes with chrony
    options:
      ntp_role:
        type: str
        choices: [server, client]
        description: Whether this node is a time server of the cluster or a client.
      ntp_address:
        type: str
        description: Only for a server. The address from which it replies, or empty for any address.
      ntp_servers:
        type: list
        elements: dict
        description: Only for a client. The time servers of the cluster.
        options: &server
          name:
            type: str
            required: true
            description: Name of the time server. It appears only as a comment in the configuration.
          address:
            type: str
            required: true
            description: IP address of the time server.
      ntp_peers:
        type: list
        elements: dict
        description: Only for a server. The other time servers of the cluster.
        options: *server
      ntp_upstream:
        type: list
        elements: str
        description: Only for a server. Names or addresses of its upstream time sources.
      ntp_own_sources:
        type: bool
        description: Only for a server without ntp_upstream. Whether it keeps the machine's sources, or gets those of its distribution.
      ntp_allow:
        type: list
        elements: str
        description: Only for a server. The networks whose clients it serves, in CIDR notation.
      ntp_minpoll:
        type: int
        description: Shortest polling interval within the cluster, as a power of 2 in seconds.
      ntp_maxpoll:
        type: int
        description: Longest polling interval within the cluster, as a power of 2 in seconds. For ntp_peers, the value is capped at 3.
