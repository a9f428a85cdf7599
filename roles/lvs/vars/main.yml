---
__lvs_config: /etc/cluster/lvs/keepalived.conf
__lvs_settings: /etc/cluster/lvs/director.json
__lvs_program: /usr/local/lib/cluster/lvs
__lvs_run: /usr/bin/python3 -IB {{ __lvs_program }}
__lvs_check: /usr/sbin/keepalived --check --config-test --use-file
__lvs_unit: /etc/systemd/system/cluster-lvs.service
__lvs_clean_drop_in: "{{ __lvs_unit }}.d/70-clean.conf"
__lvs_socket: /etc/systemd/system/cluster-lvs-connections.socket
__lvs_weight_script: /usr/local/lib/cluster/lvs-weight
__lvs_follows_load: "{{ lvs_services | map(attribute='servers') | flatten | selectattr('agent', 'defined') | list | length > 0 }}"
__lvs_reporter: cluster-lvs-metrics
__lvs_reporter_units: >-
  {{ ('ExecStart=' ~ __lvs_run ~ ' metrics /run/' ~ __lvs_reporter ~ '/lvs.prom\n' ~ __lvs_helper_sandbox)
     | cluster.core.metrics_units(__lvs_reporter, lvs_metrics_seconds) }}

__lvs_values:
  address: "{{ lvs_address }}"
  peers: "{{ lvs_peers }}"
  sync_id: "{{ lvs_sync_id }}"
  drain_seconds: "{{ lvs_drain_seconds }}"
  services: "{{ lvs_services }}"

__lvs_files:
  - path: "{{ __lvs_config }}"
    content: "{{ lookup('cluster.core.template', 'keepalived.conf.j2') }}"
    validate: "{{ __lvs_check }} %s"
  - {path: "{{ __lvs_settings }}", content: "{{ __lvs_values | to_nice_json }}\n"}
  - {path: "{{ __lvs_unit }}", content: "{{ lookup('cluster.core.template', 'cluster-lvs.service.j2') }}"}
  - {path: "{{ __lvs_clean_drop_in }}", content: "{{ lookup('cluster.core.template', 'clean.conf.j2') }}"}
  - {path: "{{ __lvs_socket }}", content: "{{ lookup('cluster.core.template', 'connections.socket.j2') }}"}
  - path: /etc/systemd/system/cluster-lvs-connections@.service
    content: "{{ lookup('cluster.core.template', 'connections.service.j2') }}"

# For the programs that only read the kernel's tables.
__lvs_helper_sandbox: |-
  CapabilityBoundingSet=
  NoNewPrivileges=yes
  ProtectSystem=strict
  ProtectHome=yes
  PrivateTmp=yes
  PrivateDevices=yes
  {{ 'AF_INET AF_NETLINK' | cluster.core.sandbox(without=['RemoveIPC']) }}
