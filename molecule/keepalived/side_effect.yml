---
- name: Break keepalived by hand, then try invalid variables
  hosts: keepalived
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: keepalived
    drift_files: [/etc/keepalived, /etc/systemd/system/keepalived.service.d, /usr/local/lib/keepalived]
    # Check that each node holds the virtual IP for which it has the highest priority.
    drift_works: >-
      for try in $(seq 30); do ip -4 -o address show |
      grep -qF {{ keepalived_instances | selectattr('priority', 'equalto', 150) | map(attribute='virtual_address') | first }}
      && exit 0; sleep 0.1; done; exit 1
    config: /etc/keepalived/keepalived.conf
  tasks:
    - name: Repair a stopped keepalived that has an invalid configuration and a missing script, and one with a wrong router ID
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "{{ stopped if drift_on_first else other }}"
        stopped: echo 'vrrp_instance {' > {{ config }}; rm /usr/local/lib/keepalived/prepare; systemctl stop keepalived
        other: "sed -Ei 's/virtual_router_id 10/virtual_router_id 20/' {{ config }} && systemctl reload keepalived"

    - name: Refuse an invalid router ID
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        keepalived_instances:
          - {name: edge-vip1, router_id: 999, priority: 100, virtual_address: 10.89.117.100/24, peers: [10.89.117.11]}
