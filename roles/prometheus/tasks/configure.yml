---
# These files come first, because promtool refuses a configuration that names a missing file.
- name: Write the user's rules, and the credentials for the user's targets
  cluster.core.managed_files:
    files: "{{ __prometheus_own_rule_files + __prometheus_credentials }}"

- name: Write the configuration and the rules of Prometheus
  cluster.core.managed_files:
    files:
      - path: "{{ __prometheus_rules }}"
        content: "{{ lookup('cluster.core.template', 'rules.yml.j2') }}"
        validate: promtool check rules %s
      - path: "{{ __prometheus_config }}"
        content: "{{ lookup('cluster.core.template', 'prometheus.yml.j2') }}"
        validate: promtool check config %s
      - path: "{{ __prometheus_page }}"
        content: "{{ lookup('cluster.core.template', 'page.html.j2') }}"
        validate: "{{ __prometheus_check_page }} %s"
        state: "{{ 'present' if prometheus_page else 'absent' }}"
      - path: "{{ __prometheus_runbooks }}"
        content: "{{ lookup('cluster.core.template', 'runbooks.html.j2') }}"
      - path: "{{ __prometheus_web }}"
        content: "{{ lookup('cluster.core.template', 'web.yml.j2') }}"
        validate: promtool check web-config %s
      - path: "{{ __prometheus_arguments }}"
        content: "{{ lookup('cluster.core.template', 'arguments.j2') }}"
        validate: sh -n %s
      - path: "{{ __prometheus_sandbox }}"
        content: "{{ lookup('cluster.core.template', 'sandbox.conf.j2') }}"
