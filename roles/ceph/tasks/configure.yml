---
- name: Install Ceph
  cluster.core.packages:
    name: >-
      {{ lookup('cluster.core.platform', 'packages', 'ceph',
                *(ceph_daemons | map('regex_replace', '^', 'ceph/') | list
                  + ceph_images | map(attribute='type') | map('regex_replace', '^', 'mounts/') | list)) }}

- name: Look for data of Ceph
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'ceph.existing') }}"
    arguments: "{{ ['manager' if 'mgr' in ceph_daemons else 'other'] + ceph_disks }}"
  register: __ceph_found

- name: Check that the disks have room for the data, before any change
  cluster.core.run_program:
    source: "{{ __ceph_source }}"
    arguments: [room, "{{ ceph_layout | to_json }}", "{{ __ceph_listed_disks | to_json }}", early]
  register: __ceph_room
  when: ceph_daemons | length > 0 and __ceph_is_first and __ceph_state.fsid | length > 0

- name: Write the configuration, the keys, the units and the program
  cluster.core.managed_files:
    files: >-
      {{ (lookup('cluster.core.template', 'files.json.j2') | from_json)
         + (__ceph_reporter_units if ceph_metrics_seconds > 0 else [])
         + (lookup('cluster.core.program', 'ceph.main', path=__ceph_program) if ceph_daemons else []) }}

- name: Create the directory of the daemons
  ansible.builtin.file:
    path: "{{ __ceph_folder }}"
    state: directory
    mode: '0755'
  when: ceph_daemons | length > 0
