---
argument_specs:
  main:
    short_description: Run the arbiter of a Galera group, which votes but stores no data
    options:
      garbd_name:
        type: str
        description: Name of the Galera group.
      garbd_address:
        type: str
        description: Address at which the other members of the group reach this node.
      garbd_members:
        type: list
        elements: str
        description: Addresses of all voting members of the group.
      garbd_certificate:
        type: str
        description: Directory with the certificate and key for connections to other members.
      garbd_authority:
        type: str
        description: CA certificate that all members trust.
