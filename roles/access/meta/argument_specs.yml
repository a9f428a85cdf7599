---
argument_specs:
  main:
    short_description: Manage the accounts and rights of operators
    options:
      access_operators:
        type: list
        elements: dict
        description: Operators with an account. The accounts of operators who are no longer listed are locked.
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
            description: Principal that an SSH certificate must have for a login to this account.
      access_services:
        type: list
        elements: dict
        description: Services of the cluster on this node, which operators may view, reload and restart.
        options:
          name:
            type: str
            required: true
            description: Name of the systemd unit.
          check:
            type: list
            elements: str
            description: Command that checks the service's configuration, as a list of arguments. Empty if there is none.
