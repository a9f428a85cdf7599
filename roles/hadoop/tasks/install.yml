---
- name: Install Java
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'hadoop', *(['hadoop/kerberos'] if hadoop_kerberos else [])) }}"

- name: Look for Hadoop and its data
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hadoop.preparation') }}"
    arguments: "{{ ['look', __hadoop_home, hadoop_version] + hadoop_directories }}"
    output_as_report: true
  register: __hadoop_found

- name: Create the directory for Hadoop
  cluster.core.managed_files:
    files: [{path: "{{ __hadoop_root }}/.removed-by-cluster-down"}]

- name: Send the archive of Hadoop
  ansible.builtin.copy:
    src: "{{ lookup('cluster.core.archive', 'hadoop', hadoop_source, hadoop_version, hadoop_checksum) }}"
    dest: "{{ __hadoop_root }}/archive"
    mode: '0600'
  diff: false
  when: __hadoop_state.actions | length > 0 and not ansible_check_mode

- name: Unpack the archive of Hadoop
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'hadoop.preparation') }}"
    arguments: [install, "{{ __hadoop_home }}", "{{ hadoop_version }}", "{{ __hadoop_root }}/archive"]
  changed_when: true # it runs only if this version is missing
  when: __hadoop_state.actions | length > 0 and not ansible_check_mode
