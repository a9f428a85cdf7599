---
argument_specs:
  main:
    short_description: Mount GlusterFS shares
    options:
      share_mounts_list:
        type: list
        elements: dict
        description: Shares to mount. Shares that the role mounted earlier and that are no longer listed are unmounted.
        options:
          name:
            type: str
            required: true
            description: Name of the share.
          path:
            type: path
            required: true
            description: Mount point, which must be empty or missing.
          servers:
            type: list
            elements: str
            required: true
            description: Addresses of the GlusterFS nodes that hold a copy of the share.
