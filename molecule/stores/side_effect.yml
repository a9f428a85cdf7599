---
- name: Test the role redis
  ansible.builtin.import_playbook: ../redis/side_effect.yml
  vars: {role_tested: redis}

- name: Test the role memcached
  ansible.builtin.import_playbook: ../memcached/side_effect.yml
  vars: {role_tested: memcached}

- name: Test the role etcd
  ansible.builtin.import_playbook: ../etcd/side_effect.yml
  vars: {role_tested: etcd}

- name: Test the role zookeeper
  ansible.builtin.import_playbook: ../zookeeper/side_effect.yml
  vars: {role_tested: zookeeper}

- name: Test the role glusterfs, and those that use its shares
  ansible.builtin.import_playbook: ../glusterfs/side_effect.yml
  vars: {role_tested: glusterfs}

- name: Test the role logs
  ansible.builtin.import_playbook: ../logs/side_effect.yml
  vars: {role_tested: logs}
