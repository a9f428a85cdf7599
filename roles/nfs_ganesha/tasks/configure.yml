---
- name: Read the export IDs of the shares
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'glusterfs.exports') }}"
    arguments: "{{ nfs_ganesha_shares }}"
  register: __nfs_ganesha_exports

- name: Write the configuration and the unit
  cluster.core.managed_files:
    files: "{{ __nfs_ganesha_files }}"

- name: Name the shares whose clients must mount again
  cluster.core.notes:
    texts: "{{ (__nfs_ganesha_exports.stdout | from_json).notes }}"
  when: (__nfs_ganesha_exports.stdout | from_json).notes | length > 0
