---
- name: Install Java and nginx
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'opensearch') }}"

- name: Create the directory for OpenSearch, and keep the package's nginx from starting
  cluster.core.managed_files:
    files:
      - path: "{{ __opensearch_root }}/.removed-by-cluster-down"
      - path: /etc/systemd/system/nginx.service.d/50-cluster.conf
        content: "{{ lookup('cluster.core.template', 'not-used.conf.j2') }}"

- name: Look for this version of OpenSearch
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'opensearch.software') }}"
    arguments: [look, "{{ __opensearch_home }}", "{{ opensearch_version }}"]
    output_as_report: true
  register: __opensearch_found

- name: Install OpenSearch
  when: __opensearch_found is changed and not ansible_check_mode
  block:
    - name: Send the archive of OpenSearch
      ansible.builtin.copy:
        src: "{{ lookup('cluster.core.archive', 'opensearch', opensearch_source, opensearch_version, opensearch_checksum) }}"
        dest: "{{ __opensearch_root }}/archive"
        mode: '0600'
      diff: false

    - name: Unpack the archive of OpenSearch
      cluster.core.run_program:
        source: "{{ lookup('cluster.core.program', 'opensearch.software') }}"
        arguments: [install, "{{ __opensearch_home }}", "{{ opensearch_version }}", "{{ __opensearch_root }}/archive"]
      changed_when: true # it runs only if OpenSearch is missing
