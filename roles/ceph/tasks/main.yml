---
- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Run the monitors
  ansible.builtin.import_tasks: monitors.yml

# A plan cannot ask a cluster that does not exist yet.
- name: Run the other daemons
  when: ceph_daemons | length > 0 and (__ceph_state.fsid | length > 0 or not ansible_check_mode)
  block:
    - name: Prepare the cluster
      ansible.builtin.import_tasks: layout.yml

    - name: Store the data
      ansible.builtin.import_tasks: disks.yml

    - name: Serve the clients
      ansible.builtin.import_tasks: offers.yml

    - name: Wait until Ceph can do without a drained node
      cluster.core.wait_for_work:
        command: "{{ __ceph_command }} needed"
        patience: "{{ __ceph_patience }}"
        hint: undrain the node, and see `cluster status`
      when: ceph_is_drained

- name: Use the images
  ansible.builtin.import_tasks: images.yml
  when: ceph_images | length > 0

- name: Report metrics
  cluster.core.service_config:
    service: cluster-ceph-metrics
    restart_config: "{{ __ceph_reporter_units | map(attribute='path') }}"
    reload: false
    canary: true
  when: ceph_metrics_seconds > 0
