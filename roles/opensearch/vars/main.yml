---
__opensearch_root: /opt/cluster-opensearch
__opensearch_home: "{{ __opensearch_root }}/{{ opensearch_version }}-{{ opensearch_checksum[:8] }}"
__opensearch_folder: /etc/cluster/opensearch
__opensearch_program: /usr/local/lib/cluster/opensearch
__opensearch_command: /usr/bin/python3 -IB /usr/local/lib/cluster/opensearch
__opensearch_unit: /etc/systemd/system/cluster-opensearch.service
__opensearch_proxy_unit: /etc/systemd/system/cluster-opensearch-proxy.service
__opensearch_dashboards_config: /etc/opensearch-dashboards/opensearch_dashboards.yml
__opensearch_upkeep_units: >-
  {{ lookup('cluster.core.template', 'upkeep.conf.j2')
     | cluster.core.metrics_units('cluster-opensearch-upkeep', opensearch_upkeep_seconds) }}

__opensearch_history: "{{ __opensearch_look['stdout'] | from_json }}"
# A node that was not asked may have been in a cluster.
__opensearch_is_new: >-
  {{ opensearch_nodes | length > 1 and opensearch_nodes | difference(ansible_play_hosts) | length == 0
     and not opensearch_nodes | map('extract', hostvars, ['__opensearch_look', 'stdout']) | map('from_json')
     | selectattr('joined') | list }}

__opensearch_program_settings:
  node: "{{ opensearch_settings['node.name'] }}"
  members: "{{ opensearch_members }}"
  replicas: "{{ opensearch_replicas }}"
  keep_days: "{{ opensearch_keep_days }}"

# Without its plugin for security, Dashboards has no login. So it listens only on loopback, behind the proxy.
__opensearch_dashboards_settings:
  server.host: 127.0.0.1
  server.port: 5602
  opensearch.hosts: ["http://127.0.0.1:9201"]
  map.includeOpenSearchMapsService: false

__opensearch_sandbox: |-
  CapabilityBoundingSet=
  NoNewPrivileges=yes
  ProtectSystem=strict
  ProtectHome=yes
  ProtectProc=invisible
  PrivateTmp=yes
  PrivateDevices=yes
