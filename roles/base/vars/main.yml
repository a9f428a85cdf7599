---
# Timezones other than UTC and locales other than C need additional packages.
__base_packages: >-
  {{ (base_packages + lookup('cluster.core.platform', 'packages', 'base',
        *((['base/time_zones'] if base_timezone not in ['', 'UTC', 'Etc/UTC', 'Universal', 'Zulu'] else [])
          + (['base/locales'] if base_locale not in ['', 'C', 'C.UTF-8', 'POSIX'] else [])))) | unique }}

# The request that is passed, as JSON, to the program preparation.node.
__base_request:
  hostname: "{{ base_hostname }}"
  domain: "{{ base_domain }}"
  hosts: "{{ base_hosts }}"
  hosts_template: "{{ lookup('cluster.core.platform', 'hosts_template') }}"
  packages: "{{ __base_packages }}"
  sysctl: "{{ base_sysctl }}"
  timezone: "{{ base_timezone }}"
  locale: "{{ base_locale }}"
  locale_file: "{{ lookup('cluster.core.platform', 'locale_file') }}"
  admin_group: "{{ lookup('cluster.core.platform', 'admin_group') }}"
  units: "{{ base_units }}"
  has_applications: "{{ base_has_applications }}"
  removable_units: "{{ base_removable_units }}"
  admin_user: "{{ base_admin_user }}"
  admin_keys: "{{ base_admin_keys }}"
  install_mb: "{{ base_install_mb | int }}"
  spare_mb: "{{ base_spare_mb | int }}"
  clock_tolerance: "{{ base_clock_tolerance | int }}"
  now: "{{ now().timestamp() }}"

# For each repository, the files that are written first, and the files that are then checked.
__base_repository_files: >-
  {%- set found = [] -%}
  {%- for each in base_repositories -%}
  {%- set _ = found.append(lookup('cluster.core.platform', 'repository', each)) -%}
  {%- endfor -%}
  {{ found }}

# Files of repositories that are no longer in the topology.
__base_obsolete_repository_files: >-
  {%- set found = [] -%}
  {%- for name in (__base_state.stdout | from_json).repositories
     | difference(base_repositories | map(attribute='name') | list + base_repositories_of_roles) -%}
  {%- set _ = found.append(lookup('cluster.core.platform', 'repository', {'name': name}) | reverse | list) -%}
  {%- endfor -%}
  {{ found | flatten | map('combine', {'state': 'absent'}) | list }}
