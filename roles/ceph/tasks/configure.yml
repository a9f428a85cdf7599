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
