---
blackbox_exporter_port: 9115
# The exporter's modules, by name. Each module describes a probe.
blackbox_exporter_modules: {}
