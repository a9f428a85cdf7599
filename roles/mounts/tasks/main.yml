---
- name: Check that no data would be hidden
  cluster.core.run_program:
    source: "{{ __mounts_source }}"
    arguments: [check, "{{ mounts_filesystems | to_json }}"]
  register: __mounts_checked

- name: Install the tools of the file systems
  cluster.core.packages:
    name: >-
      {{ lookup('cluster.core.platform', 'packages',
                *(mounts_filesystems | map(attribute='type') | map('regex_replace', '^', 'mounts/'))) }}

- name: Make file systems on empty devices
  cluster.core.run_program:
    source: "{{ __mounts_source }}"
    arguments: ["{{ 'look' if ansible_check_mode else 'format' }}", "{{ mounts_filesystems | to_json }}"]
    output_as_report: true
  throttle: "{{ 1 if mounts_filesystems | rejectattr('directory', 'defined') | list else 0 }}" # one node formats a shared device

- name: Write the mount units, and bind the services to them
  cluster.core.managed_files:
    files: "{{ __mounts_files }}"
  register: __mounts_written

- name: Make systemd read the units
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: __mounts_written.paths | length > 0 and not ansible_check_mode

- name: Mount the file systems
  cluster.core.service_config:
    service: "{{ item.unit }}"
    config: ["/etc/systemd/system/{{ item.unit }}"] # a reload applies new options
    healthy: mountpoint -q {{ item.directory | quote }}
  loop: "{{ __mounts_state.mounts }}"
  loop_control:
    label: "{{ item.directory }}"
