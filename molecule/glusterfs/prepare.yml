---
- name: Prepare the nodes
  ansible.builtin.import_playbook: ../../playbooks/base.yml

- name: Set up certificates
  ansible.builtin.import_playbook: ../../playbooks/certificates.yml

- name: Set up the GlusterFS servers
  hosts: glusterfs
  gather_facts: true
  become: true
  roles:
    - role: glusterfs

- name: Mount the share
  hosts: share_mounts
  gather_facts: true
  become: true
  roles:
    - role: share_mounts

- name: Serve the share with NFS
  hosts: nfs_ganesha
  gather_facts: true
  become: true
  roles:
    - role: nfs_ganesha
