---
- name: Install Java
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'spark') }}"

- name: Create the directory for Spark
  cluster.core.managed_files:
    files:
      - path: "{{ __spark_root }}/.removed-by-cluster-down"

- name: Look for this version of Spark
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'spark.software') }}"
    arguments: [look, "{{ __spark_home }}", "{{ spark_version }}"]
    output_as_report: true
  register: __spark_found

- name: Install Spark
  when: __spark_found is changed and not ansible_check_mode
  block:
    - name: Send the archive of Spark
      ansible.builtin.copy:
        src: "{{ lookup('cluster.core.archive', 'spark', spark_archive, spark_version, spark_checksum) }}"
        dest: "{{ __spark_root }}/archive"
        mode: '0600'
      diff: false

    - name: Unpack the archive of Spark
      cluster.core.run_program:
        source: "{{ lookup('cluster.core.program', 'spark.software') }}"
        arguments: [install, "{{ __spark_home }}", "{{ spark_version }}", "{{ __spark_root }}/archive"]
      changed_when: true # it runs only if Spark is missing
