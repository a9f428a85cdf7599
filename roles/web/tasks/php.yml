---
- name: Install PHP-FPM and its extensions
  cluster.core.packages:
    name: "{{ __web_php_packages }}"

- name: Write the unit of PHP-FPM, and the guards of the sites
  cluster.core.managed_files:
    files: "{{ __web_php_unit_files + __web_php_guard_files }}"
  vars:
    __web_php_unit_files:
      - path: "{{ __web_php_program }}"
        content: "{{ lookup('cluster.core.template', 'php/php-fpm.sh.j2') }}"
        mode: '0755'
      - path: "{{ __web_php_unit }}"
        content: "{{ lookup('cluster.core.template', 'php/cluster-php.service.j2') }}"

- name: Write the configuration of PHP-FPM
  cluster.core.managed_files:
    files:
      - path: "{{ __web_php_config }}"
        content: "{{ lookup('cluster.core.template', 'php/php-fpm.conf.j2') }}"
        validate: "{{ __web_php_program }} --test --fpm-config %s"

- name: Run PHP-FPM with this configuration
  cluster.core.service_config:
    service: cluster-php
    config: >-
      {{ [__web_php_config] + __web_php_guard_files | map(attribute='path') | list
         + lookup('cluster.core.platform', 'php_settings') | list }}
    restart_config: ["{{ __web_php_unit }}", "{{ __web_php_program }}"]
    check: "{{ __web_php_program }} --test --fpm-config {{ __web_php_config }}"
    healthy: test "$(systemctl is-active cluster-php)" = active
    timeout: 30
