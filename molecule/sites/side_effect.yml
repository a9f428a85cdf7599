---
- name: Break the service by hand
  hosts: sites
  gather_facts: false
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: cluster-sites
    drift_files: [/etc/cluster/sites.json, /etc/systemd/system/cluster-sites.service, /usr/local/lib/cluster/sites]
    drift_works: python3 -IB /usr/local/lib/cluster/sites healthy
  tasks:
    - name: Repair a witness with invalid settings, and a stopped service with a damaged program at the second site
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          case $(hostname) in
          witness1) echo nonsense > /etc/cluster/sites.json;;
          west2) systemctl stop cluster-sites; rm /usr/local/lib/cluster/sites/cluster_node/sites/state.py;;
          esac
