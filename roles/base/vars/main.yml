---
# Timezones other than UTC and locales other than C need additional packages.
__base_packages: >-
  {{ (base_packages + ['sudo']
     + (['tzdata'] if base_timezone not in ['UTC', 'Etc/UTC', 'Universal', 'Zulu'] else [])
     + (['locales'] if base_locale not in ['C', 'C.UTF-8', 'POSIX'] else [])) | unique }}

# The request that is passed, as JSON, to the program preparation.node.
__base_request:
  hostname: "{{ base_hostname }}"
  domain: "{{ base_domain }}"
  hosts: "{{ base_hosts }}"
  packages: "{{ __base_packages }}"
  sysctl: "{{ base_sysctl }}"
  timezone: "{{ base_timezone }}"
  locale: "{{ base_locale }}"
  units: "{{ base_units }}"
  removable_units: "{{ base_removable_units }}"
  admin_user: "{{ base_admin_user }}"
  admin_keys: "{{ base_admin_keys }}"
  install_mb: "{{ base_install_mb | int }}"
  spare_mb: "{{ base_spare_mb | int }}"
  clock_tolerance: "{{ base_clock_tolerance | int }}"
  now: "{{ now().timestamp() }}"

# Signing keys and APT preferences of the repositories. Preferences limit a repository to the packages that the topology lists for it.
__base_repository_keys_and_pins: >-
  {%- set found = [] -%}
  {%- for each in base_repositories -%}
  {%- set _ = found.append({'path': '/etc/apt/keyrings/cluster-%s.asc' % each.name,
                            'content': lookup('ansible.builtin.file', each.key) ~ '\n'}) -%}
  {%- set _ = found.append({'path': '/etc/apt/preferences.d/cluster-%s.pref' % each.name,
                            'content': lookup('cluster.core.template', 'repository.pref.j2',
                                              template_vars={'repository': each}),
                            'state': 'present' if each.packages else 'absent'}) -%}
  {%- endfor -%}
  {{ found }}

# Succeeds if the index of a repository can be downloaded and has a valid signature. Otherwise, APT reports the reason.
__base_repository_check: >-
  apt-get update -q --error-on=any -o Dir::Etc::SourceList=%s -o Dir::Etc::SourceParts=- -o APT::Get::List-Cleanup=0
  -o Acquire::Retries=1 -o Acquire::http::Timeout=20 -o Acquire::https::Timeout=20

__base_repository_sources: >-
  {%- set found = [] -%}
  {%- for each in base_repositories -%}
  {%- set _ = found.append({'path': '/etc/apt/sources.list.d/cluster-%s.sources' % each.name,
                            'content': lookup('cluster.core.template', 'repository.sources.j2',
                                              template_vars={'repository': each}),
                            'validate': __base_repository_check}) -%}
  {%- endfor -%}
  {{ found }}

# Files of repositories that are no longer in the topology.
__base_obsolete_repository_files: >-
  {%- set found = [] -%}
  {%- for name in (__base_state.stdout | from_json).repositories
     | difference(base_repositories | map(attribute='name') | list + base_repositories_of_roles) -%}
  {%- for path in ['sources.list.d/cluster-%s.sources', 'preferences.d/cluster-%s.pref', 'keyrings/cluster-%s.asc'] -%}
  {%- set _ = found.append({'path': '/etc/apt/' ~ path % name, 'state': 'absent'}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ found }}
