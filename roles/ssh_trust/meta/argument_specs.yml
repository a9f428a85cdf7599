---
argument_specs:
  main:
    short_description: Configure SSH between nodes with certificates, and harden the SSH server
    options:
      ssh_trust_user:
        type: str
        description: Account for SSH between nodes.
      ssh_trust_principal:
        type: str
        description: Principal in the certificate of ssh_trust_user. It must be the same on all nodes.
      ssh_trust_principals:
        type: list
        elements: str
        description: Names and addresses of this node, for its host certificate.
      ssh_trust_host_patterns:
        type: list
        elements: str
        description: Names, addresses or patterns that match all nodes. This node trusts host certificates for these hosts.
      ssh_trust_destinations:
        type: list
        elements: dict
        description: Nodes whose SSH port is not 22, or whose account is not ssh_trust_user.
        options:
          names:
            type: list
            elements: str
            required: true
            description: Names and addresses of the node.
          port:
            type: int
            required: true
            description: Port of the node's SSH server.
          user:
            type: str
            required: true
            description: Account on that node.
      ssh_trust_source_addresses:
        type: list
        elements: str
        description: >-
          Addresses or networks from which this node's user certificate is valid. If the list is empty, it is valid from anywhere.
      ssh_trust_certificate_days:
        type: int
        description: Validity period of the certificates in days. The role renews them in the last third of this period.
      ssh_trust_key_id:
        type: str
        description: ID of this node's user certificate. If the previous ID is revoked, the node creates a new key.
      ssh_trust_node_addresses:
        type: list
        elements: str
        description: >-
          Addresses of all nodes. A login as ssh_trust_user is checked for revoked certificates only if it comes from one of
          these addresses. If the list is empty, logins from all addresses are checked.
      ssh_trust_operators:
        type: bool
        description: Whether operators can log in. They are the members of the group cluster-operators, which the role access manages.
      ssh_trust_users:
        type: list
        elements: str
        description: Accounts that log in only with the keys in /etc/ssh/cluster_users.
      ssh_trust_revoked:
        type: list
        elements: str
        description: IDs of revoked certificates, and fingerprints (SHA256:...) of revoked keys.
      ssh_trust_allow_tcp_forwarding:
        type: str
        choices: ["no", "yes", local, remote]
        description: AllowTcpForwarding of the SSH server.
      ssh_trust_permit_root_login:
        type: str
        choices: [prohibit-password, "no", forced-commands-only]
        description: PermitRootLogin of the SSH server.
      ssh_trust_max_auth_tries:
        type: int
        description: Maximum number of keys that a client can try. With 0, the machine keeps its own limit, but at least 3.
      ssh_trust_max_startups:
        type: str
        description: MaxStartups of the SSH server, in the format "start:rate:full".
      ssh_trust_banner:
        type: bool
        description: Whether /etc/issue.net is shown before a login.
