---
- name: Check whether this version of chrony supports the option waitunsynced
  ansible.builtin.command:
    argv: [chronyd, -p, -f, /dev/stdin]
    stdin: "local orphan{{ __ntp_waitunsynced }}\n"
  register: __ntp_waitunsynced_check
  when: ntp_role == 'server' and not ntp_upstream
  check_mode: false
  changed_when: false # the command only reads
  failed_when: false # a non-zero exit code only means that the option is not supported

- name: Find the time sources that this machine had
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'ntp.sources') }}"
    arguments: ["{{ __ntp_config }}", "{{ 'container' if __ntp_in_container else 'machine' }}"]
  register: __ntp_found_sources
  when: ntp_role == 'server' and ntp_own_sources and not ntp_upstream

- name: Write the configuration of chrony
  cluster.core.managed_files:
    files:
      - path: "{{ __ntp_key_file }}" # written before chrony.conf, which refers to it
        content: |
          # Managed by cluster (role ntp). While the key is rotated, there are two.
          {% for key in __ntp_keys | sort(attribute='number') %}
          {{ key.number }} SHA256 HEX:{{ key.value }}
          {% endfor %}
        group: "{{ lookup('cluster.core.platform', 'chrony_group') }}"
        mode: "0640"
        secret: true
      - path: "{{ __ntp_config }}"
        content: "{{ lookup('cluster.core.template', 'chrony.conf.j2') }}"
        validate: chronyd -p -f %s
      - path: "{{ __ntp_options }}"
        content: |
          # Managed by cluster (role ntp). -F {{ __ntp_filter }}: system call filter; -x: do not set the clock.
          {{ lookup('cluster.core.platform', 'chrony_variable') }}="-F {{ __ntp_filter }}{{ ' -x' if __ntp_in_container else '' }}"
      - path: /etc/systemd/system/{{ __ntp_unit }}.service.d/40-sandbox.conf
        content: "{{ lookup('cluster.core.template', lookup('cluster.core.platform', 'family') ~ '/sandbox.conf.j2') }}"
      - path: /etc/systemd/system/{{ __ntp_unit }}.service.d/10-cluster.conf
        # Debian's unit starts only if it has the capability to set the clock, and some containers lack that capability. In a
        # container, this file removes the condition, because chronyd -x does not set the clock.
        content: |
          # Managed by cluster (role ntp).
          {% if __ntp_in_container %}
          [Unit]
          ConditionCapability=

          {% endif %}
          [Service]
          ExecReload=/usr/bin/chronyc rekey
