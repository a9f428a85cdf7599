---
argument_specs:
  main:
    short_description: Issue TLS certificates for a node's services
    options:
      certificates_wanted:
        type: list
        elements: dict
        description: Certificates of the node's services.
        options:
          name:
            type: str
            required: true
            description: Name of the certificate's directory below /etc/cluster/certificates.
          names:
            type: list
            elements: str
            description: DNS names in the certificate.
          addresses:
            type: list
            elements: str
            description: IP addresses in the certificate.
          usage:
            type: str
            choices: [server, client, both]
            description: Whether the certificate is for a server, a client, or both. The default is server.
          group:
            type: str
            description: Group that can read the key. By default, only root can read the key.
          combined:
            type: bool
            description: Whether to also write the chain and the key to one file, combined.pem.
          source:
            type: str
            choices: [authority, files, acme]
            description: Source of the certificate. The default is C(authority), which means the cluster's CA.
          certificate:
            type: str
            description: Path of your own certificate and its chain on the control machine. Used if C(source) is C(files).
          key:
            type: str
            description: Path of that certificate's private key on the control machine. Used if C(source) is C(files).
          renew:
            type: bool
            description: Whether to renew the certificate even if it is still valid.
      certificates_scope:
        type: dict
        description: >-
          Names and networks for which the cluster's CA can issue certificates. Adding a name or network requires a new CA certificate.
        options:
          names:
            type: list
            elements: str
            required: true
            description: DNS names. Each includes all its subdomains.
          networks:
            type: list
            elements: str
            required: true
            description: Networks in CIDR form.
      certificates_life_seconds:
        type: int
        description: Lifetime of a certificate in seconds. A certificate is renewed in the last third of its lifetime.
      certificates_unattended_seconds:
        type: int
        description: How far ahead successors are signed, which the node installs by itself.
      certificates_timer:
        type: dict
        description: When the node renews the certificates that are due.
        options:
          calendar: {type: str, required: true, description: A calendar event of systemd.}
          round_seconds: {type: int, required: true, description: Seconds from one turn of the node to the next.}
      certificates_acme:
        type: dict
        description: >-
          The C(directory) of the ACME service, the secret with the key of the C(account), the path of the service's
          C(authority) on the control machine, and the C(names) to order for each certificate. Empty without ACME.
      certificates_turn:
        type: dict
        description: >-
          What the node checks before it restarts a service. C(groups) has, for each C(title), the C(peers) that it asks over SSH as
          C(user), and how many C(may_be_down). C(units) must run for the peers to count this C(node) as up. Of every
          C(nights) nights, which begin at C(window), it uses the one with the number C(night).
