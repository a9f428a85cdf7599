---
argument_specs:
  main:
    short_description: Manage operator accounts and their privileges
    options:
      access_operators:
        type: list
        elements: dict
        description: Operators who get an account. The accounts of operators who are no longer listed are locked.
        options:
          name:
            type: str
            required: true
            description: Name of the account.
          role:
            type: str
            required: true
            choices: [admin, operator, read-only]
            description: The operator's role, which decides what the operator may run with sudo.
          keys:
            type: list
            elements: str
            description: Public SSH keys of the operator.
          principal:
            type: str
            required: true
            description: Principal that an SSH certificate must contain to log in to this account.
      access_services:
        type: list
        elements: dict
        description: The cluster's services on this node. Operators may inspect, reload and restart them.
        options:
          name:
            type: str
            required: true
            description: Name of the systemd unit.
          check:
            type: list
            elements: str
            description: Command that checks the service's configuration, as a list of arguments. Empty if there is none.
