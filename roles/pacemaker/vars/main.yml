---
__pacemaker_program: /usr/local/lib/cluster/pacemaker
__pacemaker_step: "{{ 'look' if ansible_check_mode else 'change' }}"
__pacemaker_request:
  configuration: "{{ pacemaker_configuration }}"
  members: "{{ pacemaker_members }}"
  standby: "{{ pacemaker_standby }}"

__pacemaker_reporter: cluster-pacemaker-metrics
__pacemaker_reporter_units: >-
  {{ lookup('cluster.core.template', 'reporter.conf.j2') | cluster.core.metrics_units(__pacemaker_reporter, pacemaker_metrics_seconds) }}

# A drop-in tells `cluster down` to enable or disable the unit as it was before. Secrets have the form of cibsecret(8).
__pacemaker_files: >-
  {%- set files = [] -%}
  {%- for unit in ['pacemaker'] + pacemaker_agents | reject('match', 'ocf:') | map('regex_replace', '^\w+:|\.service$', '') | list -%}
  {%- set _ = files.append({
    'path': '/etc/systemd/system/' ~ (unit if unit is search('\.(mount|path|socket|timer)$') else unit ~ '.service') ~ '.d/50-cluster.conf',
    'content': '# Written by cluster.'
      ~ ('' if loop.first else ' Pacemaker starts this unit, so it must not start at boot.') ~ __pacemaker_newline,
  }) -%}
  {%- endfor -%}
  {%- for row in pacemaker_secrets -%}
  {%- set value = lookup('cluster.core.secret', row.secret) | trim -%}
  {%- for suffix, text in [('', value), ('.sign', value | md5)] -%}
  {%- set _ = files.append({
    'path': '/var/lib/pacemaker/lrm/secrets/' ~ row.resource ~ '/' ~ row.parameter ~ suffix,
    'content': text, 'mode': '0600', 'secret': true, 'validate': __pacemaker_check_secret,
  }) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ files }}
__pacemaker_newline: "\n"
__pacemaker_check_secret: >-
  sh -c 'test $(wc -c <%s) -lt 255 -a $(wc -l <%s) = 0 || { echo "Pacemaker reads only one line of 254 bytes of a secret" >&2; exit 1; }'
