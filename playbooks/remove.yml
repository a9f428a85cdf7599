---
- name: Remove what was installed
  hosts: all
  gather_facts: false
  become: true
  tasks:
    # What a node runs counts here, not what the topology says: a section may have been deleted since the last `up`.
    # A member whose resources cannot stop, or that loses its quorum meanwhile, would be fenced.
    - name: Stop Pacemaker, while its storage and all its votes are still there
      ansible.builtin.command: # noqa: command-instead-of-module (the module has no patterns)
        argv: [systemctl, stop, pacemaker*]
        removes: /usr/local/lib/cluster/pacemaker
      changed_when: false # `undo` reports what is removed

    - name: Unmount the shares and images of Ceph, while its daemons still run
      ansible.builtin.command: # noqa: command-instead-of-module (the module has no patterns)
        argv: "{{ ['systemctl', 'stop', 'cluster-ceph-image@*'] + (['cluster-shares*'] if ceph_is_client | default(false) else []) }}"
      changed_when: false

    - name: Undo all changes that are recorded on the node
      cluster.core.undo:
      when: san_target_name is not defined

    - name: Undo the changes on the iSCSI target, now that the other nodes have unmounted its LUNs
      cluster.core.undo:
      when: san_target_name is defined

    - name: Remove the additional Python
      ansible.builtin.command:
        argv: "{{ ['/usr/bin/python3', '-IB', '-', 'remove'] + lookup('cluster.core.platform', 'python') }}"
        stdin: "{{ lookup('cluster.core.program', 'preparation.python') }}"
      register: __removed_python
      when: lookup('cluster.core.platform', 'python') | length > 0
      changed_when: __removed_python.stdout | default("") | length > 0 # the program prints what it changed
