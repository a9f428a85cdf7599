---
- name: Share files (GlusterFS servers)
  hosts: "{{ 'cluster_role_glusterfs' if 'cluster_role_glusterfs' in groups else 'glusterfs' }}"
  gather_facts: true
  become: true
  roles:
    - role: glusterfs

- name: Share files (nodes that mount the shares)
  hosts: share_mounts
  gather_facts: true
  become: true
  roles:
    - role: share_mounts

- name: Share files with clients outside the cluster
  hosts: nfs_ganesha
  gather_facts: true
  become: true
  roles:
    - role: nfs_ganesha
