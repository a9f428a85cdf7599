---
# A container shares the clock of its host, so chronyd only measures it there (-x).
__ntp_in_container: >-
  {{ ansible_facts['virtualization_role'] == 'guest'
     and ansible_facts['virtualization_type']
     in ['podman', 'docker', 'container', 'containerd', 'lxc', 'systemd-nspawn'] }}

__ntp_unit: "{{ lookup('cluster.core.platform', 'chrony_unit') }}"
__ntp_config: "{{ lookup('cluster.core.platform', 'chrony_config') }}"
__ntp_options: "{{ lookup('cluster.core.platform', 'chrony_options') }}"
__ntp_filter: "{{ lookup('cluster.core.platform', 'chrony_filter') }}"
__ntp_key_file: "{{ lookup('cluster.core.platform', 'chrony_keys') }}"

# The valid keys, the current one first. While the key is rotated, there are two. The number of a key never changes.
__ntp_keys: "{{ lookup('cluster.core.secret', 'ntp_key', valid=true, numbered=true) }}"

# A time server without an upstream server distributes its own time. chrony 4.3 starts doing so immediately, but chrony 4.9 first
# waits for 300 s. This option removes the wait.
__ntp_waitunsynced: " waitunsynced 0"
__ntp_waitunsynced_if_supported: "{{ __ntp_waitunsynced if __ntp_waitunsynced_check['rc'] | default(1) == 0 else '' }}"

# The machine's own sources, as directives of chrony.
__ntp_own_sources: "{{ __ntp_found_sources['stdout'] | default('[]') | from_json }}"
