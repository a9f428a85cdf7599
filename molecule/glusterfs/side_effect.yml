---
- name: Break GlusterFS by hand, then try invalid variables
  hosts: glusterfs
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: glusterd
    drift_files: [/etc/glusterfs/glusterd.vol, /etc/cluster/glusterfs.json, /usr/local/lib/cluster/glusterfs]
    drift_works: >-
      python3 -IB /usr/local/lib/cluster/glusterfs check && for i in $(seq 30); do
      ls /var/lib/cluster-shares/uploads/brick/kept && exit; sleep 1; done; exit 1
  tasks:
    - name: Write a file
      ansible.builtin.command:
        cmd: touch /srv/uploads/kept
      run_once: true
      changed_when: true # the file is new

    - name: Refill a node that lost its disk
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          [ {{ drift_on_first }} = True ] || exit 0; systemctl stop glusterd; echo nonsense > /etc/glusterfs/glusterd.vol;
          cd /var/lib; rm -rf glusterd/glusterd.info glusterd/peers glusterd/vols cluster-shares/*

    - name: Refuse a share without nodes
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        glusterfs_shares: [{name: lost, arbiter: false, allowed_addresses: [], allowed_names: []}]
        drift_words: "missing required arguments: nodes"

    - name: Change nothing on a correct node
      ansible.builtin.include_tasks: ../shared/tasks/no_changes.yml

- name: Break the mounts by hand, then try invalid variables
  hosts: share_mounts
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: cluster-shares
    drift_files: [/etc/cluster/share-mounts.json, /etc/systemd/system/srv-uploads.mount]
    drift_works: mountpoint -q /srv/uploads && ls /srv/uploads/kept
  tasks:
    - name: Mount a share again
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_role: share_mounts
        drift_break: systemctl stop cluster-shares; rm /etc/systemd/system/srv-uploads.mount

    - name: Refuse to hide existing files
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        drift_role: share_mounts
        share_mounts_list: [{name: uploads, path: /etc/systemd, servers: [10.89.176.2]}]
        drift_words: /etc/systemd has files that the share would hide

- name: Break the NFS server by hand, then try invalid variables
  hosts: nfs_ganesha
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: cluster-nfs
    drift_files: [/etc/cluster/ganesha.conf]
    drift_works: >-
      python3 -c 'import socket; socket.create_connection(("{{ nfs_ganesha_address }}", 2049), 1)'
  tasks:
    - name: Repair a server that has an invalid configuration
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_role: nfs_ganesha
        drift_break: echo nonsense > /etc/cluster/ganesha.conf; systemctl restart cluster-nfs

    - name: Refuse shares that are not a list
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        drift_role: nfs_ganesha
        nfs_ganesha_shares: {uploads: true}
        drift_words: nfs_ganesha_shares
