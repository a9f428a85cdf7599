---
- name: Make the node a voting member of its ensemble, and create the accounts' znodes
  cluster.core.coordination:
    engine: zookeeper
    name: "{{ zookeeper_service }}"
    members: "{{ zookeeper_members | map(attribute='name') | list }}"

- name: Restart ZooKeeper if its configuration changed
  cluster.core.service_config:
    service: "{{ __zookeeper_unit }}"
    restart_config:
      - "{{ __zookeeper_folder }}/zoo.cfg"
      - "{{ __zookeeper_units }}/{{ __zookeeper_unit }}.service"
      - "{{ zookeeper_certificate }}"
      - "{{ zookeeper_authority }}"
    reload: false
    healthy: python3 -IB {{ __zookeeper_program }} healthy
    timeout: "{{ 2 * __zookeeper_copy_seconds }}" # to load its own data, and then to copy the leader's
    in_use: python3 -IB {{ __zookeeper_program }} leads

- name: Start the unit that stops ZooKeeper when this member is removed from the ensemble
  cluster.core.service_config:
    service: "{{ __zookeeper_watch }}.path"
    restart_config: ["{{ __zookeeper_units }}/{{ __zookeeper_watch }}.path"]
    reload: false

- name: Start the unit that retires the member when its service is removed from the topology
  cluster.core.service_config:
    service: "{{ __zookeeper_unit }}@{{ zookeeper_service }}"
    reload: false

- name: Report metrics
  cluster.core.service_config:
    service: "{{ __zookeeper_reporter }}"
    restart_config: "{{ __zookeeper_reporter_units | map(attribute='path') }}"
    reload: false
    canary: true
  when: zookeeper_metrics_seconds > 0
