---
- name: Set up Pacemaker, its quorum device
  hosts: "{{ 'cluster_role_quorum_device' if 'cluster_role_quorum_device' in groups else 'quorum_device' }}"
  gather_facts: true
  become: true
  roles:
    - role: quorum_device

- name: Set up Pacemaker, its fencing
  hosts: "{{ 'cluster_role_fencing' if 'cluster_role_fencing' in groups else 'fencing' }}"
  gather_facts: true
  become: true
  roles:
    - role: fencing

- name: Set up Pacemaker, its replicated disks
  hosts: "{{ 'cluster_role_drbd' if 'cluster_role_drbd' in groups else 'drbd' }}"
  gather_facts: true
  become: true
  any_errors_fatal: true # Pacemaker must not get a resource that has no file system yet
  roles:
    - role: drbd

- name: Set up Pacemaker, its links
  hosts: "{{ 'cluster_role_corosync' if 'cluster_role_corosync' in groups else 'corosync' }}"
  gather_facts: true
  become: true
  roles:
    - role: corosync

- name: Set up Pacemaker, its resources
  hosts: "{{ 'cluster_role_pacemaker' if 'cluster_role_pacemaker' in groups else 'pacemaker' }}"
  gather_facts: true
  become: true
  roles:
    - role: pacemaker
