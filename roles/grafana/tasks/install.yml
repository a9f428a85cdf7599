---
- name: Add the Grafana package repository
  ansible.builtin.include_role:
    name: base
    tasks_from: repositories
  vars:
    base_repositories: "{{ [grafana_repository] }}"
  when: grafana_repository | length > 0

- name: Install Grafana
  block:
    - name: Install the Grafana package
      cluster.core.packages:
        name: "{{ lookup('cluster.core.platform', 'packages', 'grafana') }}"
  rescue:
    - name: Report that the Grafana package is not available
      ansible.builtin.fail:
        msg: >-
          the package grafana is not available: {{ ansible_failed_result.msg | default('its installation failed') }}.
          {{ 'The repository `' ~ grafana_repository.name ~ '` should provide it: ' ~ grafana_repository.uri ~ ' '
             ~ grafana_repository.suite ~ '.' if grafana_repository else
             'Debian has no such package. Name a repository that provides it in `monitoring.grafana.repository`.' }}
          Other services are not affected.
