---
# See "YARN Secure Containers" in Hadoop's manual.
- name: Create the missing accounts of the users
  ansible.builtin.shell:
    cmd: getent passwd {{ item }} >/dev/null || { useradd --shell /usr/sbin/nologin --no-create-home {{ item }} && echo created; }
  loop: "{{ hadoop_kerberos.users }}"
  register: __hadoop_user
  changed_when: "'created' in __hadoop_user.stdout"

- name: Configure the program that changes to a user's account
  cluster.core.managed_files:
    files:
      - path: "{{ __hadoop_home }}/etc/hadoop/container-executor.cfg"
        content: |
          # Written by cluster.
          yarn.nodemanager.linux-container-executor.group=yarn
          banned.users=hdfs,yarn,yarn-manager
          allowed.system.users=spark
          min.user.id=1000
        group: yarn
        mode: '0400'

- name: Let only the NodeManager run that program
  ansible.builtin.file:
    path: "{{ __hadoop_home }}/bin/container-executor"
    owner: root
    group: yarn
    mode: '6050'
