---
argument_specs:
  main:
    short_description: Check services as clients do
    options:
      blackbox_exporter_port:
        type: int
        description: Port to listen on. Only programs on the same node can connect.
      blackbox_exporter_modules:
        type: dict
        description: Modules of the exporter by name. Each describes a check.
