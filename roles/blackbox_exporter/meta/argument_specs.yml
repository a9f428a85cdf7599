---
argument_specs:
  main:
    short_description: Probe services as a client would
    options:
      blackbox_exporter_port:
        type: int
        description: Port to listen on. Only programs on the same node can connect.
      blackbox_exporter_modules:
        type: dict
        description: The exporter's modules, by name. Each module describes a probe.
