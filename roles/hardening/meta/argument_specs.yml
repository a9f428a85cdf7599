---
argument_specs:
  main:
    short_description: Harden the kernel, accounts and permissions, and install security updates
    options:
      hardening_banner:
        type: str
        description: Text shown before a login.
      hardening_admin_user:
        type: str
        description: Administrator's account. Ansible also logs in with it.
      hardening_updates:
        type: dict
        description: Time window in which this node installs security updates.
        options:
          enabled:
            type: bool
            required: true
            description: Whether security updates are installed automatically.
          start:
            type: str
            required: true
            description: Start of the window in the node's time zone, in the format "HH:MM".
          minutes:
            type: int
            required: true
            description: Length of the window in minutes. At its end, the node finishes the current package and stops updating.
          reboot:
            type: bool
            required: true
            description: Whether the node reboots if an update requires it.
      hardening_turn:
        type: dict
        description: >-
          What the node checks before it installs updates. C(groups) has, for each C(title), the C(peers) that it asks over SSH as
          C(user), and how many C(may_be_down). C(units) must run for the peers to count this C(node) as up. Of every
          C(nights) nights, which begin at C(window), it uses the one with the number C(night).
      hardening_sysctl:
        type: dict
        description: Kernel settings by name. An asterisk stands for all network interfaces.
      hardening_modules:
        type: list
        elements: str
        description: Kernel modules to block from loading.
      hardening_idle_seconds:
        type: int
        description: Seconds after which an idle shell exits. 0 disables this timeout.
