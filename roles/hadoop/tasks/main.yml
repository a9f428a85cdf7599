---
- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Run HDFS
  ansible.builtin.import_tasks: hdfs.yml

- name: Run YARN
  ansible.builtin.import_tasks: yarn.yml

- name: Report metrics
  cluster.core.service_config:
    service: cluster-hadoop-metrics
    restart_config: "{{ __hadoop_reporter_units | map(attribute='path') }}"
    reload: false
    canary: true
  when: __hadoop_reports
