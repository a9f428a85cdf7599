---
- name: Make the node a voting member of its cluster, and create the accounts
  cluster.core.coordination:
    engine: etcd
    name: "{{ etcd_cluster }}"
    members: "{{ etcd_members | map(attribute='name') | list }}"

- name: Restart etcd if its configuration changed
  cluster.core.service_config:
    service: etcd
    config: ["{{ etcd_certificate }}"]
    restart_config: ["{{ __etcd_environment }}", "{{ __etcd_drop_ins }}", "{{ etcd_authority }}"]
    healthy: python3 -IB {{ __etcd_program }} healthy
    timeout: 60
    in_use: python3 -IB {{ __etcd_program }} leads

- name: Start the timer that defragments the data every night
  cluster.core.service_config:
    service: "{{ __etcd_defragment_unit }}.timer"
    restart_config: ["/etc/systemd/system/{{ __etcd_defragment_unit }}.timer"]
    reload: false

- name: Start the unit that retires the member when its service is removed from the topology
  cluster.core.service_config:
    service: cluster-etcd@{{ etcd_service }}
    reload: false
