---
- name: Find out whether this node has been in a cluster, and which version it runs
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'opensearch.history') }}"
    arguments: [look, "{{ __opensearch_home }}"]
  register: __opensearch_look

- name: Let the nodes form a cluster, because none has been in one
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'opensearch.history') }}"
    arguments: [first-start]
  when: __opensearch_is_new and not ansible_check_mode
  changed_when: true # it runs only until the nodes have joined

- name: Run OpenSearch
  cluster.core.service_config:
    service: cluster-opensearch
    restart_config: ["{{ __opensearch_folder }}/server", "{{ __opensearch_unit }}"]
    reload: false
    healthy: "{{ __opensearch_command }} healthy"
    timeout: 400
    catch_up: "{{ __opensearch_command }} missing"
    may_restart: "{{ __opensearch_command }} settled"
    in_use: "{{ __opensearch_command }} manager"
    roll_back: "{{ __opensearch_history['runs'] }}" # another version may have changed the files for good
  register: __opensearch_server

- name: Record that this node is in the cluster
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'opensearch.history') }}"
    arguments: [joined]
  when: opensearch_members > 1 and not __opensearch_history['recorded'] and not ansible_check_mode
  changed_when: true # it runs only once

- name: Write the index template
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'opensearch.main') }}"
    arguments: [set-up, "{{ 'look' if ansible_check_mode else 'write' }}", "{{ __opensearch_program_settings | to_json }}"]
    output_as_report: true
  throttle: 1
  when: not (ansible_check_mode and __opensearch_server is changed)

- name: Run the proxy
  cluster.core.service_config:
    service: cluster-opensearch-proxy
    restart_config:
      - "{{ __opensearch_folder }}/proxy"
      - "{{ __opensearch_proxy_unit }}"
      - "{{ opensearch_certificate }}"
      - "{{ opensearch_authority }}"
    reload: false
    healthy: ss -Hltn 'src {{ opensearch_addresses[0] }}:{{ opensearch_port }}' | grep -q .
    timeout: 60

- name: Report metrics, and delete old indexes
  cluster.core.service_config:
    service: cluster-opensearch-upkeep
    restart_config: "{{ __opensearch_upkeep_units | map(attribute='path') }}"
    reload: false
    canary: true
